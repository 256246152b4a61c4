import type { Columns } from '../history/columns.ts';
import { ABSENT, NEVER, UNKNOWN } from '../history/history.ts';
import { excused } from '../verdict.ts';
import type { SecondReading, Violation } from './second-reading.ts';

/** The reading in which the outcomes of operations that may have been misread are unknown. Its violations are certain. */
export function withUnknownOutcomes(
  history: Columns,
  doubtful: readonly number[],
  cause: string,
  { why }: Violation,
): SecondReading {
  const outcome = history.outcome.slice();
  const output = history.output.slice();
  const result = history.result.slice();
  const completedAt = history.completedAt.slice();
  const completedNs = history.completedNs.slice();
  for (const op of doubtful) {
    outcome[op] = UNKNOWN;
    output[op] = ABSENT;
    result[op] = ABSENT;
    completedAt[op] = NEVER;
    completedNs[op] = Number.POSITIVE_INFINITY;
  }
  return {
    history: history.with({ outcome, output, result, completedAt, completedNs }),
    doubtOfKey: 'it may depend on a response that was misread',
    doubtOf: (second) => (second.kind === 'violation' ? second : excused(cause, why)),
  };
}
