/** Finds the outages that exceed a bound, and decides which of them prove that the system could not serve. */
import { OK } from '../../../checkers/history/history.ts';
import { isTimeout } from '../../client/request-timeout.ts';
import { nsPerMs } from '../../support/time.ts';
import type { Attempts, AttemptsOfKind } from './attempts.ts';
import { joined, noFault } from './measure.ts';
import { minAttempts, type NamedOutage } from './outages.ts';
import { type Interval, lengthOf, type Period } from './periods.ts';

export interface Bound {
  readonly withinMs: number;
  readonly requestTimeoutMs: number;
  readonly hasShortTimeout?: true | undefined;
  /** For how long a lock service may rightly refuse everything. */
  readonly leaseMs?: number | undefined;
  /** The number of nodes that serve clients. */
  readonly nodes: number;
}

export interface MissedBound extends NamedOutage {
  readonly withinMs: number;
  /** The attempts that show that the system did not serve. */
  readonly proof: readonly number[];
  /** Why it is no violation. */
  readonly doubt?: string;
}

/**
 * The proven outages come first. Each lies within one period, because the start or the end of a fault may cause another
 * election. A kind of operation that never succeeded may be a mistake of the client.
 */
export function missedBounds(attempts: Attempts, periods: readonly Period[], bound: Bound): MissedBound[] {
  const { withinMs, leaseMs, nodes } = bound;
  const kinds = attempts.kinds.filter(({ hasSucceeded }) => hasSucceeded);
  const judged = periods.filter(({ healthy }) => healthy.length > 0);
  const outagesIn = (interval: Interval, kind: AttemptsOfKind, minMs = withinMs): MissedBound[] =>
    kind.outagesIn(interval, minMs * nsPerMs).map((outage) => {
      const during = judged.filter(({ fromNs, toNs }) => fromNs < outage.toNs && toNs > outage.fromNs);
      const fault = [...new Set(during.flatMap(({ faults }) => faults))].join() || noFault;
      const healthy = [...(during[0]?.healthy ?? [])];
      const unsuccessful = kind.unsuccessfulIn(outage).length;
      return { ...outage, kind: kind.name, fault, nodes, healthy, unsuccessful, withinMs, proof: [] };
    });

  const inPeriods = judged.flatMap((period) =>
    kinds.flatMap((kind) =>
      outagesIn(period, kind).map((outage) => {
        const proof = proofOf(outage, period, kind, attempts, bound);
        const waited = proof.filter((op) => attempts.isServed(op)).length;
        return { ...outage, proof, unsuccessful: outage.unsuccessful + waited };
      }),
    ),
  );
  const proven = inPeriods.filter(({ proof }) => proof.length > 0);
  if (proven.length > 0) return proven;
  const spans = joined(judged);
  const changes = leaseMs === undefined ? undefined : attempts.changes();
  const doubting = (doubt: string, outages: readonly MissedBound[]) => outages.map((outage) => ({ ...outage, doubt }));
  return [
    ...doubting(
      bound.hasShortTimeout
        ? "clients gave up sooner than the workload's timeout"
        : 'too few requests started after the bound to show that the system could not serve',
      inPeriods,
    ),
    ...doubting(
      'a fault started or ended meanwhile, which may have caused another failover',
      spans.flatMap((span) => kinds.flatMap((kind) => outagesIn(span, kind))),
    ),
    ...doubting(
      'the service refused the requests, which is right if its leases last longer than requested',
      changes?.hasSucceeded ? spans.flatMap((span) => outagesIn(span, changes, withinMs + (leaseMs ?? 0))) : [],
    ),
  ];
}

/**
 * A request that began before the bound expired and never succeeded may have been lost early, and says nothing about the
 * time after that. Proof is one request that the system held for longer than the bound, or several that failed after it.
 */
function proofOf(outage: Interval, period: Period, kind: AttemptsOfKind, attempts: Attempts, bound: Bound): number[] {
  const { withinMs, requestTimeoutMs, hasShortTimeout, leaseMs = 0 } = bound;
  // A client that searches for the leader may first wait for the previous one.
  const allowedNs = (withinMs + (attempts.seeksServer ? requestTimeoutMs : 0)) * nsPerMs;
  const candidates = kind
    .overlapping(outage)
    .map((op) => ({ op, ...attempts.intervalOf(op) }))
    .filter(({ op, fromNs }) => fromNs >= period.fromNs && attempts.isDue(op));
  const isLate = ({ fromNs }: Interval): boolean => fromNs >= outage.fromNs + allowedNs;

  const failed = candidates
    .filter((one) => isLate(one) && one.toNs <= outage.toNs && !attempts.isServed(one.op))
    .filter(({ op }) => !(hasShortTimeout && isTimeout(String(attempts.history.error(op)))));
  if (failed.length >= minAttempts) return failed.map(({ op }) => op);

  const waitOf = ({ fromNs, toNs }: Interval): number =>
    lengthOf({ fromNs: Math.max(fromNs, outage.fromNs), toNs: Math.min(toNs, outage.toNs) });
  // An `acquire` may ask to wait for the lock.
  return candidates
    .filter((one) => waitOf(one) > allowedNs + leaseMs * nsPerMs)
    .filter((one) => isLate(one) || attempts.history.outcome[one.op] === OK)
    .map(({ op }) => op);
}
