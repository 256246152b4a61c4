/** Holders that keep a lock for as long as they can, as a leader that is elected through it does. */
import type { Move, Round } from './generator/contests.ts';
import type { Completed } from './generator/generator.ts';
import {
  acquire,
  asHolder,
  delayAfter,
  grantIn,
  type LeaseContestOptions,
  renewalOf,
  renewedPrefix,
  retryMs,
  roamingPrefix,
  roamingProbePrefix,
} from './lease-moves.ts';
import { overtakenRenewals } from './lease-overtaking.ts';

const maxProbes = 4;
/** Some clients report a lost lease as a failure. */
const maxFailures = 40;
/** In short leases. Such a lease ends during a long outage, and the long one outlasts it. */
const mediumLease = 3;
/** A third holder then has a short lease, and so outlives many leases within seconds. */
const clientsForShortLease = 20;

export const steadyHolders = (options: LeaseContestOptions): Round[] => (options.renews ? [probe(options, 0)] : []);

const byAnyClient = ({ operation }: Move): Move => ({ operation });

/**
 * A client is replaced after an indeterminate operation, and a client library may keep a grant to itself. So holders
 * change clients only if that has worked on a lock whose lease no checker relies on.
 */
function probe(options: LeaseContestOptions, attempt: number): Round {
  const { series, leaseMs, longLeaseMs } = options;
  const holders = (prefix: string, workers: number): Round[] =>
    [
      Math.min(mediumLease * leaseMs, longLeaseMs),
      longLeaseMs,
      ...(workers >= clientsForShortLease ? [leaseMs] : []),
    ].map((ttlMs, at) =>
      heldLock({ ...options, name: `${prefix}${series}${at}-`, ttlMs, roams: prefix === roamingPrefix }, 0),
    );
  const again = (workers: number): Round[] =>
    attempt + 1 < maxProbes ? [probe(options, attempt + 1)] : holders(renewedPrefix, workers);
  const release = (grant: Completed, then: Round[]): Round => ({
    moves: [asHolder(grant, 'release')],
    next: () => then,
  });
  return {
    moves: [acquire(`${roamingProbePrefix}${series}${attempt}`, leaseMs, 0)],
    afterMs: attempt * retryMs,
    next(completed, { workers }) {
      const grant = grantIn(completed);
      if (grant === undefined) return again(workers);
      return {
        moves: [{ ...byAnyClient(renewalOf(grant, options)), notBy: grant.process }],
        isPunctual: true,
        next: ([renewal]) =>
          release(
            grant,
            renewal?.result === true
              ? [...holders(roamingPrefix, workers), ...overtakenRenewals(options, workers)]
              : again(workers),
          ),
      };
    },
  };
}

interface HolderOptions extends LeaseContestOptions {
  readonly name: string;
  readonly ttlMs: number;
  readonly roams: boolean;
}

/** The holder and its rivals are separate scripts, so that a rival that hangs does not delay a renewal. */
function heldLock(options: HolderOptions, number: number, afterMs = 0): Round {
  const { name, ttlMs, leaseMs, roams } = options;
  const move = acquire(`${name}${number}`, ttlMs);
  const intervalMs = Math.min(ttlMs / 3, 2 * leaseMs);
  const nextLock = (delayMs: number): Round => heldLock(options, number + 1, delayMs);

  const renewing = (renewal: Move, failures: number): Round => ({
    moves: [renewal],
    afterMs: failures === 0 ? intervalMs : intervalMs / 3,
    isPunctual: true,
    next([response]) {
      if (response === undefined || failures >= maxFailures) return nextLock(0);
      if (response.type !== 'ok') return renewing(renewal, failures + 1);
      return response.result === false ? nextLock(0) : renewing(renewal, 0);
    },
  });

  const challenging = (holder: number, delayMs: number): Round => ({
    moves: [{ ...move, notBy: holder }],
    afterMs: delayMs,
    next: (completed) => (grantIn(completed) === undefined ? challenging(holder, delayAfter(completed)) : []),
  });

  return {
    moves: [move],
    afterMs,
    next(completed) {
      const grant = grantIn(completed);
      if (grant === undefined) return nextLock(delayAfter(completed));
      const renewal = renewalOf(grant, options);
      return [renewing(roams ? byAnyClient(renewal) : renewal, 0), challenging(grant.process, retryMs)];
    },
  };
}
