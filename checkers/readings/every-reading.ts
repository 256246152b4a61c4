import type { History } from '../history/history.ts';
import type { Verdict } from '../verdict.ts';
import { otherReadingOf } from './readings.ts';

interface Finding {
  readonly checker: string;
  readonly verdict: Verdict;
}

/** The histories whose other readings a caller is going to try. */
const covered = new WeakSet<History>();

/** Runs a check that has no model on each reading of the file that could change its verdict, within one time limit. */
export function inEveryReading<Limits extends { readonly timeMs: number; readonly now: () => number }>(
  history: History,
  limits: Limits,
  check: (history: History, limits: Limits) => Finding,
): Finding {
  if (covered.has(history)) return check(history, limits);
  const startedMs = limits.now();
  let finding: Finding;
  covered.add(history);
  try {
    finding = check(history, limits);
  } finally {
    covered.delete(history);
  }
  const second = otherReadingOf(history, finding.verdict);
  if (second === undefined) return finding;
  const timeMs = Math.max(0, limits.timeMs - (limits.now() - startedMs));
  const other = inEveryReading(second.history, { ...limits, timeMs }, check);
  const doubt = second.doubtOf(other.verdict);
  if (doubt === undefined) return finding;
  return doubt === other.verdict ? other : { checker: finding.checker, verdict: doubt };
}
