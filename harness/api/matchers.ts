import { type AnyModel, checkLinearizability, type HistoryEvent, models, readHistory } from '../../checkers/index.ts';
import { unknownName } from '../support/errors.ts';
import type { RunResult } from './run.ts';

/** The result of a matcher in Vitest and Jest. */
export interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/**
 * A history for `toBeLinearizable`: JSON lines, or a list of events.
 *
 * @example
 * import type { GivenHistory } from 'faultline';
 *
 * export const staleRead: GivenHistory = [
 *   { process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 },
 *   { process: 0, type: 'ok', f: 'write', key: 'x', value: 1 },
 *   { process: 1, type: 'invoke', f: 'read', key: 'x' },
 *   { process: 1, type: 'ok', f: 'read', key: 'x', value: null },
 * ];
 */
export type GivenHistory = string | readonly (Omit<HistoryEvent, 'index' | 'time'> & Partial<HistoryEvent>)[];

/** The `this` of a matcher. */
interface MatcherContext {
  readonly isNot?: boolean;
}

/** `.not` inverts `pass`. Only a violation may satisfy a negated matcher, so any other verdict fails in both forms. */
function matcherResult(context: MatcherContext | undefined, verdict: string, explanation: () => string): MatcherResult {
  if (!context?.isNot) return { pass: verdict === 'pass', message: explanation };
  return { pass: verdict !== 'violation', message: () => `expected a violation, got ${verdict}\n\n${explanation()}` };
}

export function toPass(
  this: MatcherContext | undefined,
  result: Pick<RunResult, 'verdict' | 'explanation'>,
): MatcherResult {
  const { verdict, explanation } = result;
  return matcherResult(this, verdict, () => (verdict === 'pass' ? 'expected the run not to pass' : explanation));
}

/** @throws Error if the history is malformed or the model is unknown */
export function toBeLinearizable(
  this: MatcherContext | undefined,
  given: GivenHistory,
  by: string | AnyModel,
): MatcherResult {
  const model = typeof by === 'string' ? models.get(by) : by;
  if (model === undefined) throw unknownName('model', String(by), [...models.keys()]);
  const text = typeof given === 'string' ? given : given.map((event) => JSON.stringify(event)).join('\n');
  const read = readHistory(text, { format: 'jsonl' });
  if (read.kind === 'malformed') {
    const { line, what, right } = read.problems[0]!;
    throw new Error(`invalid history: event ${line}: ${what}; ${right}`);
  }
  const { verdict, perKey } = checkLinearizability(model, read.history);
  const paragraphs = perKey.flatMap((key) => (key.kind === 'violation' ? [key.explanation.paragraph] : []));
  const why = verdict.kind === 'pass' ? 'expected the history not to be linearizable' : verdict.why;
  return matcherResult(this, verdict.kind, () => [why, ...paragraphs].join('\n\n'));
}
