/** The differences in data that may be harmless, each with the evidence that it needs. */
import { logsIn, sessionColumnOf, withoutSessionContent, withoutTimesOfChange } from './bookkeeping.ts';
import type { LaterReads } from './later-reads.ts';
import { isAmong, isRead, type Outcome, type RowChange, type SerialOutcome, withoutChanges } from './outcome.ts';

export interface Tolerance {
  readonly kind: 'time-of-change' | 'log' | 'session' | 'cache' | 'merged-jobs';
  /** Removes what may differ. */
  reduce(outcome: Outcome): Outcome;
  /** What later reads must show, beside equal answers. Absent if the tolerance applies without any read. */
  isShownBy?(reads: LaterReads, later: Outcome): boolean;
}

/** For a lenient race. Each includes the ones before it. */
export function bookkeepingTolerances(outcome: Outcome, serial: Outcome, knownReads: readonly string[]): Tolerance[] {
  const times: Tolerance = { kind: 'time-of-change', reduce: withoutTimesOfChange };
  const logs = logsIn([outcome, serial], knownReads);
  const sessions = [...outcome.changes, ...serial.changes].filter(sessionColumnOf);
  // What is the only effect of the requests is their data.
  if (outcome.changes.every((change) => isAmong(change, logs) || sessions.includes(change))) return [times];
  const log: Tolerance = {
    kind: 'log',
    reduce: (one) => withoutChanges(times.reduce(one), (change) => isAmong(change, logs)),
  };
  const session: Tolerance = {
    kind: 'session',
    reduce: (one) => withoutSessionContent(log.reduce(one)),
    isShownBy: (reads, later) => sessions.every((change) => reads.shows(later, change)),
  };
  return [times, ...(logs.length > 0 ? [log] : []), ...(sessions.length > 0 ? [session] : [])];
}

/**
 * What a racing read writes may be a cache. It is one if later reads repair it, or if it is a new key that they
 * no longer use. A counter of views is neither.
 */
export function cacheTolerances(outcome: Outcome, serial: SerialOutcome): Tolerance[] {
  const readersIn = ({ responses }: Outcome) => responses.flatMap((one) => (one && isRead(one) ? [one] : []));
  const written = [outcome, serial].flatMap(readersIn).flatMap(({ writes = [] }) => writes);
  if (written.length === 0) return [];
  const isCached = (change: RowChange): boolean => isAmong(change, written);
  function isShownBy(reads: LaterReads, later: Outcome): boolean {
    const used = later.responses.flatMap((one) => [...(one!.reads ?? []), ...(one!.writes ?? [])]);
    const mustConverge = (change: RowChange): boolean =>
      isCached(change) && (change.table !== undefined || change.before !== undefined || isAmong(change, used));
    return (
      readersIn(outcome).every(({ request }) => reads.hasRepeated(later, request)) &&
      reads.hasConverged(serial.order, later, mustConverge)
    );
  }
  return [{ kind: 'cache', reduce: (one) => withoutChanges(one, isCached), isShownBy }];
}

/** An application may debounce equal jobs. More of them than in the serial order are still a violation. */
export function jobTolerances(outcome: Outcome, serial: Outcome): Tolerance[] {
  const jobsIn = ({ changes }: Outcome): RowChange[] => changes.filter(({ isJob }) => isJob);
  function reduce(one: Outcome): Outcome {
    const copies = [...Map.groupBy(jobsIn(one), (job) => JSON.stringify(job)).values()].flatMap((equal) =>
      equal.slice(1),
    );
    return withoutChanges(one, (change) => copies.includes(change));
  }
  return jobsIn(outcome).length < jobsIn(serial).length ? [{ kind: 'merged-jobs', reduce }] : [];
}
