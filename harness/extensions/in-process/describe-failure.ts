import type { Failure } from './attempt.ts';
import type { Call, Span } from './call.ts';
import type { CallChecker } from './call-checker.ts';
import { drawTimeline, type Row, truncate } from './timeline.ts';

/** A call whose result alone makes the history non-linearizable. */
interface Culprit {
  readonly call: Call;
  /** The results that would be linearizable. There may be several if the order of the calls is ambiguous. */
  readonly instead: readonly string[];
}

/** Formats a failure as a headline and a timeline of the overlapping calls. */
export async function describeFailure(failure: Failure, checker: CallChecker, objectName: string): Promise<string> {
  const blamed = await blame(failure, checker);
  const clients = new Map<number, string>();
  for (const { client } of failure.calls) if (!clients.has(client)) clients.set(client, `client ${clients.size + 1}`);
  const rows = failure.calls.map(
    (call): Row => ({
      who: clients.get(call.client)!,
      span: call,
      outcome:
        call === blamed?.call ? `${outcome(call)}   ← ${alternatives(blamed.instead)} expected` : quietOutcome(call),
    }),
  );
  const awaited = failure.awaited.map((span): Row => ({ who: '  awaits', span, outcome: quietOutcome(span) }));
  return `${headline(failure, blamed, objectName)}\n\n${drawTimeline([...rows, ...awaited])}`;
}

function headline({ hangs }: Failure, blamed: Culprit | undefined, objectName: string): string {
  const wrong = `${objectName} is not linearizable`;
  if (blamed !== undefined) {
    const { call, instead } = blamed;
    const verb = call.answer === undefined || call.threw === true ? '' : 'returned ';
    return `${wrong}: ${truncate(call.text)} ${verb}${outcome(call)}, but sequential execution gives ${alternatives(instead)}.`;
  }
  if (hangs) return `${wrong}: some calls never returned, but they do in sequential execution.`;
  return `${wrong}: no sequential order of these calls gives these results.`;
}

const alternatives = (answers: readonly string[]): string =>
  answers.length > 3 ? `${answers.slice(0, 3).map(truncate).join(', ')} or others` : answers.map(truncate).join(' or ');

const outcome = ({ answer }: Span): string => (answer === undefined ? 'never returned' : truncate(answer));

/** Empty for a call that returned undefined. */
const quietOutcome = (span: Span): string => (span.answer === 'undefined' ? '' : outcome(span));

/** Finds the last call whose result alone causes the failure. */
async function blame({ calls, hangs }: Failure, checker: CallChecker): Promise<Culprit | undefined> {
  const end = Math.max(...calls.flatMap(({ startedAt, endedAt }) => [startedAt, endedAt ?? 0])) + 1;
  const lastFirst = [...calls].sort((a, b) => (b.endedAt ?? end) - (a.endedAt ?? end));
  for (const call of lastFirst) {
    if (hangs && call.endedAt !== undefined) continue;
    const instead: string[] = [];
    for (const answer of checker.answersTo(call.text)) {
      const corrected = calls.map((each) => (each === call ? { ...call, answer, endedAt: call.endedAt ?? end } : each));
      if (answer !== call.answer && (await checker.isLinearizable(corrected, hangs))) instead.push(answer);
    }
    if (instead.length > 0) return { call, instead };
  }
  return undefined;
}
