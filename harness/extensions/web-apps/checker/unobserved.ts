/** The differences in stored data that may go unobserved, each with the evidence that it needs. */
import { logsIn, sessionColumnOf, withoutSessionContent, withoutTimesOfChange } from './bookkeeping.ts';
import type { LaterReads } from './later-reads.ts';
import { isAmong, isRead, type Outcome, type RowChange, type SerialOutcome, withoutChanges } from './outcome.ts';
import type { Tolerances } from './tolerances.ts';

export interface Unobserved {
  readonly kind: 'time-of-change' | 'log' | 'session' | 'cache' | 'merged-jobs';
  /** Removes what may differ. */
  reduce(outcome: Outcome): Outcome;
  /** What later reads must show, beside equal answers. Absent if the rule applies without any read. */
  isShownBy?(reads: LaterReads, later: Outcome): boolean;
}

/** The candidates for what differs between the two outcomes, to be tried in this order. */
export function unobservedIn(
  outcome: Outcome,
  serial: SerialOutcome,
  knownReads: readonly string[],
  tolerances: Tolerances,
): Unobserved[] {
  const hasFault = outcome.faulted !== undefined;
  return [
    ...(tolerances.isLenient ? bookkeepingIn(outcome, serial, knownReads, tolerances) : []),
    ...(!hasFault && tolerances.has('cache') ? cachesIn(outcome, serial) : []),
    ...(!hasFault && tolerances.has('merged-jobs') ? mergedJobsIn(outcome, serial) : []),
  ];
}

/** Each includes the ones before it. */
function bookkeepingIn(
  outcome: Outcome,
  serial: Outcome,
  knownReads: readonly string[],
  tolerances: Tolerances,
): Unobserved[] {
  const times: Unobserved = { kind: 'time-of-change', reduce: (one) => withoutTimesOfChange(one, tolerances) };
  const logs = logsIn([outcome, serial], knownReads, tolerances);
  const sessions = [...outcome.changes, ...serial.changes].filter((change) => sessionColumnOf(change, tolerances));
  // What is the only effect of the requests is their data.
  if (outcome.changes.every((change) => isAmong(change, logs) || sessions.includes(change))) return [times];
  const log: Unobserved = {
    kind: 'log',
    reduce: (one) => withoutChanges(times.reduce(one), (change) => isAmong(change, logs)),
  };
  const session: Unobserved = {
    kind: 'session',
    reduce: (one) => withoutSessionContent(log.reduce(one), tolerances),
    isShownBy: (reads, later) => sessions.every((change) => reads.shows(later, change)),
  };
  return [times, ...(logs.length > 0 ? [log] : []), ...(sessions.length > 0 ? [session] : [])];
}

/**
 * What a racing read writes may be a cache. It is one if later reads repair it, or if it is a new key that they
 * no longer use. A counter of views is neither.
 */
function cachesIn(outcome: Outcome, serial: SerialOutcome): Unobserved[] {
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
function mergedJobsIn(outcome: Outcome, serial: Outcome): Unobserved[] {
  const jobsIn = ({ changes }: Outcome): RowChange[] => changes.filter(({ isJob }) => isJob);
  function reduce(one: Outcome): Outcome {
    const copies = [...Map.groupBy(jobsIn(one), (job) => JSON.stringify(job)).values()].flatMap((equal) =>
      equal.slice(1),
    );
    return withoutChanges(one, (change) => copies.includes(change));
  }
  return jobsIn(outcome).length < jobsIn(serial).length ? [{ kind: 'merged-jobs', reduce }] : [];
}
