/** A lock whose holder neither renews nor releases it must become free. */

import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import { requestField, resultOf } from '../../../checkers/properties/locks/lock-operations.ts';
import { cellOf, endTimesOf } from '../../diagnosis/history-columns.ts';
import type { RunFacts } from '../../diagnosis/run-facts.ts';
import { seconds } from '../../support/format.ts';
import { nsPerMs } from '../../support/time.ts';
import { type Grant, grantsIn } from '../../workloads/grants.ts';
import { isContestedLock } from '../../workloads/lease-contests.ts';
import { lazyExpiryFactor } from '../../workloads/lease-trials.ts';
import { minAttempts } from '../availability/outages.ts';
import type { Interval } from '../availability/periods.ts';

/** The interval starts when the lock should have been free at the latest, and ends at the last refusal. */
export interface StuckLock extends Interval {
  readonly lock: string;
  readonly what: string;
  /** The indexes of the grant and of the last refusal. */
  readonly operations: readonly number[];
}

/**
 * Finds a lock that was refused for more than `withinMs` after its lease. A restart or a new leader may start all leases
 * again, so that must happen within one of the `calm` intervals.
 */
export function stuckLock(
  history: History,
  calm: readonly Interval[],
  withinMs: number,
  grants = grantsIn(history),
): StuckLock | undefined {
  const { invokedNs } = history;
  const endedNs = endTimesOf(history);
  const endOf = (op: number): number => cellOf(endedNs, op);
  const isRefused = (op: number): boolean => history.outcome[op] === OK && resultOf(history, op) === false;
  for (const ofLock of Map.groupBy(grants, ({ acquire }) => history.key[acquire]).values()) {
    // A waiting or indeterminate acquire may have started a lease at any time until it ended.
    let lastStartNs = 0;
    let leaseNs = 0;
    for (const grant of ofLock) {
      const { acquire, renewals, rivals, successor } = grant;
      for (const op of [acquire, ...renewals, ...rivals]) {
        if (op === successor || isRefused(op) || history.outcome[op] === FAILED) continue;
        lastStartNs = Math.max(lastStartNs, endOf(op));
        leaseNs = Math.max(leaseNs, grant.leaseNs, Number(requestField(history, op, 'ttlMs') ?? 0) * nsPerMs);
      }
      // A holder that failed to release may keep its lock through its session, until the final phase retires it.
      const isAbandoned = isContestedLock(history.keys.get(cellOf(history.key, acquire)));
      const refusals = rivals.filter((op) => isRefused(op) && (isAbandoned || history.phase(op) === 'final'));
      if (refusals.length < minAttempts) continue;
      for (const interval of calm) {
        const fromNs = Math.max(interval.fromNs, lastStartNs) + lazyExpiryFactor * leaseNs;
        const late = refusals.filter(
          (op) => cellOf(invokedNs, op) > fromNs + withinMs * nsPerMs && endOf(op) < interval.toNs,
        );
        const last = late.at(-1);
        if (last !== undefined && late.length >= minAttempts) return describe(history, grant, fromNs, last);
      }
    }
  }
  return undefined;
}

/** For a sweep of expired leases, and for a minimum lease that is a little longer than the requested one. */
const minSlackMs = 3000;
/** For a lock-delay, as in Chubby and Nomad. */
const slackPerLease = 2;

/** For a system without a bound. It omits what may last longer by design: sessions, and leases of a wrong clock. */
export function overlongLease(
  history: History,
  calm: readonly Interval[],
  leaseMs: number,
  { schedule, beganNs }: RunFacts,
): StuckLock | undefined {
  const skews = (schedule?.actions ?? []).filter(({ kind }) => kind === 'step-clock' || kind === 'bend-clocks');
  const grants = grantsIn(history).filter(({ acquire }) => isContestedLock(history.operation(acquire).key));
  const endedNs = endTimesOf(history);
  const isSkewed = ({ acquire, renewals, rivals }: Grant): boolean => {
    // An indeterminate acquire may have taken the lock over.
    const unknown = rivals.filter((op) => history.outcome[op] !== OK && history.outcome[op] !== FAILED);
    const fromMs = (history.operation(acquire).invokedNs - beganNs) / nsPerMs;
    const toMs = (Math.max(...[acquire, ...renewals, ...unknown].map((op) => cellOf(endedNs, op))) - beganNs) / nsPerMs;
    return skews.some(({ atMs, untilMs }) => atMs < toMs && untilMs > fromMs);
  };
  // After a fault, leases may start again only once the system serves.
  const served = calm.map(({ fromNs, toNs }) => {
    const first = history.invokedNs.findIndex((ns, op) => ns >= fromNs && history.outcome[op] === OK);
    return { fromNs: first < 0 ? toNs : cellOf(history.completedNs, first), toNs };
  });
  return stuckLock(
    history,
    served,
    Math.max(minSlackMs, slackPerLease * leaseMs),
    grants.filter((grant) => !isSkewed(grant)),
  );
}

function describe(history: History, { acquire, renewals, leaseNs }: Grant, fromNs: number, refusal: number): StuckLock {
  const lock = String(history.keys.get(cellOf(history.key, acquire)));
  const holder = requestField(history, acquire, 'owner');
  const renewal = renewals.findLast((op) => resultOf(history, op) === true);
  const endNs = cellOf(history.completedNs, renewal ?? acquire) + leaseNs;
  const toNs = cellOf(history.invokedNs, refusal);
  return {
    lock,
    fromNs,
    toNs,
    what: `lock ${lock} was still refused at ${seconds(toNs)}, although the lease of its holder ${holder} ended at ${seconds(endNs)}`,
    operations: [acquire, refusal].map((op) => history.index(op)),
  };
}
