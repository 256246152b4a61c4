/** Contests at the start of a lease and after its end, and of leases that outlast faults. Each uses a new lock. */
import type { Value } from '../../checkers/history/operation.ts';
import { leaseMargin } from '../../checkers/models/lease.ts';
import { nsPerMs } from '../support/time.ts';
import { type Move, type Round, withContests } from './generator/contests.ts';
import type { Completed, Generator } from './generator/generator.ts';
import { leaseEnds } from './lease-ends.ts';
import { steadyHolders } from './lease-holders.ts';
import {
  acquire,
  asHolder,
  delayAfter,
  grantIn,
  hasPrefix,
  type LeaseContestOptions,
  longPrefix,
  renewalOf,
  retryMs,
  shortPrefix,
} from './lease-moves.ts';
import { overdueRelease } from './lease-overdue.ts';
import { regrants } from './lease-regrants.ts';
import { afterExpiryProbe } from './lease-trials.ts';

/** For each of the two lengths. */
const concurrentLocks = 3;
const maxFinalLocks = 20;

export const isContestedLock = (key: Value | undefined): boolean => hasPrefix(key, shortPrefix, longPrefix);

/** The locks that may still be abandoned, and whose leases are short enough to wait for. */
export const abandonedLocks = (keys: readonly Value[]): string[] =>
  keys
    .map(String)
    .filter((key) => key.startsWith(shortPrefix))
    .slice(-maxFinalLocks);

export function withLeaseContests(background: Generator, options: LeaseContestOptions): Generator {
  if (options.hasSessions) return background;
  const contests = Array.from({ length: concurrentLocks }, (_, number) => [
    longLease(options, number, (number * options.longLeaseMs) / concurrentLocks),
    shortLease(options, number),
  ]).flat();
  const overdue = options.mayExpireLate ? [overdueRelease(options)] : [];
  const scripts = [...contests, leaseEnds(options), ...steadyHolders(options), ...regrants(options), ...overdue];
  return withContests(background, {
    scripts: options.mayIgnoreTtl ? [afterExpiryProbe(scripts, options.leaseMs, options.series)] : scripts,
    backgroundRatio: 2,
  });
}

/** The holder never releases the lock, and other clients ask for it until the lease ends. */
function longLease(options: LeaseContestOptions, number: number, afterMs: number): Round {
  const { series, longLeaseMs: ttlMs } = options;
  const move = acquire(`${longPrefix}${series}${number}`, ttlMs);
  const nextLock = (delayMs: number): Round => longLease(options, number + concurrentLocks, delayMs);

  function holding(holder: Completed, grantedNs: number): Round {
    const endNs = grantedNs + (1 - leaseMargin) * ttlMs * nsPerMs;
    const challenge = (delayMs: number): Round => ({
      moves: [{ ...move, notBy: holder.process }],
      afterMs: delayMs,
      next: (completed, { nowNs }) =>
        grantIn(completed) || nowNs >= endNs ? nextLock(0) : challenge(delayAfter(completed)),
    });
    return challenge(retryMs);
  }

  return {
    moves: [move],
    afterMs,
    next(completed, { nowNs }) {
      const grant = grantIn(completed);
      return grant === undefined ? nextLock(delayAfter(completed)) : holding(grant, nowNs);
    },
  };
}

/** Clients race for a new lock. The winner lets its lease run out, and acts again when another client has the lock. */
function shortLease(options: LeaseContestOptions, number: number, afterMs = 0): Round {
  const { series, leaseMs, renews } = options;
  const move = acquire(`${shortPrefix}${series}${number}`, leaseMs);
  const nextLock = (delayMs = 0): Round => shortLease(options, number + concurrentLocks, delayMs);
  const inTurn = ([first, ...later]: readonly Move[]): Round =>
    first === undefined ? nextLock() : { moves: [first], next: () => inTurn(later) };

  /** The acquire shows whether the late release has freed the successor's lock. */
  function lateActions(former: Completed, successor: Completed): Round {
    return inTurn([
      ...(renews ? [renewalOf(former, options)] : []),
      asHolder(former, 'release'),
      { ...move, notBy: successor.process },
      asHolder(successor, 'release'),
    ]);
  }

  function takeover(holder: Completed, delayMs: number): Round {
    const rival = { ...move, notBy: holder.process };
    return {
      moves: [rival, rival],
      afterMs: delayMs,
      next(completed) {
        const successor = grantIn(completed);
        if (successor !== undefined) return lateActions(holder, successor);
        return completed.length === 0 ? nextLock() : takeover(holder, retryMs);
      },
    };
  }

  function holding(holder: Completed): Round {
    const abandoned = takeover(holder, 0.7 * leaseMs);
    if (!renews || number % 2 === 0) return abandoned;
    return { moves: [renewalOf(holder, options)], afterMs: leaseMs / 2, next: () => abandoned };
  }

  return {
    moves: [move, move, move],
    afterMs,
    next(completed) {
      const grant = grantIn(completed);
      return grant === undefined ? nextLock(retryMs) : holding(grant);
    },
  };
}
