import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { evidenceOf } from '../../../run/verdict/finding-kinds.ts';
import type { Finding, VerdictRecord } from '../../../store/run-record.ts';
import { defined } from '../../../support/defined.ts';
import { nsPerSecond } from '../../../support/time.ts';

/** A violation found in a simulated run, and when it became observable. */
export interface Catch {
  readonly checker: string;
  readonly evidence: ReturnType<typeof evidenceOf>;
  readonly why: string;
  /**
   * Virtual seconds until the last response in the counterexample, or until the end of the run if it has no operations.
   */
  readonly atSeconds: number;
  /** Operations that clients had completed by then. */
  readonly completed: number;
  /** The number of operations in the counterexample, after shrinking. May be 0. */
  readonly size: number;
}

/**
 * `history` is the text of the history file, in which an event's index is its line. O(events) if there is a violation.
 */
export function catchesOf({ findings }: VerdictRecord, history: string): Catch[] {
  const violations = findings.filter(({ verdict }) => verdict === 'violation');
  if (violations.length === 0) return [];
  const events = history
    .trimEnd()
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as HistoryEvent);
  return violations.map((finding) => catchOf(finding, events));
}

function catchOf({ checker, why, operations }: Finding, events: readonly HistoryEvent[]): Catch {
  const seenAt =
    operations.length === 0 ? events.length - 1 : Math.max(...operations.map((at) => completionOf(at, events)));
  const completed = events
    .slice(0, seenAt + 1)
    .filter(({ type, process }) => type !== 'invoke' && process !== 'nemesis');
  return {
    checker,
    evidence: evidenceOf(checker),
    why,
    atSeconds: (events[seenAt]?.time ?? 0) / nsPerSecond,
    completed: completed.length,
    size: operations.length,
  };
}

/** The index of the operation's completion event, or of its invocation if it never completed. */
function completionOf(invocation: number, events: readonly HistoryEvent[]): number {
  const { process } = defined(events[invocation], 'the operations of a finding are in the history');
  const completion = events.findIndex((event, at) => at > invocation && event.process === process);
  return completion < 0 ? invocation : completion;
}

/** Chooses among violated checkers: evidence from the client history, then from node state, then lack of progress. */
export function primaryChecker(violations: readonly { readonly checker: string }[]): string | undefined {
  const by = (evidence: Catch['evidence']) => violations.find(({ checker }) => evidenceOf(checker) === evidence);
  return (by('history') ?? by('state') ?? by('progress'))?.checker;
}
