/**
 * A holder renews its lock again without waiting for the previous renewal, as a timer does. If one is overtaken, the
 * holder stops, because its next renewal would hide that the late one has shortened the lease.
 */
import { integer, type Random } from '../support/random.ts';
import { nsPerMs } from '../support/time.ts';
import type { Move, Round } from './generator/contests.ts';
import type { Completed } from './generator/generator.ts';
import { acquire, delayAfter, grantIn, type LeaseContestOptions, renewalOf, roamingPrefix } from './lease-moves.ts';

const clientsPerScript = 10;
/** In short leases. */
const leaseLength = 2;
/** In leases: the time between the two renewals, and when rivals ask after the second. By then, the first has run out. */
const gap = 0.25;
const rivalTimes = [0.79, 0.84];
/** Some clients report a lost lease as a failure. */
const maxFailures = 8;

/** For a service that accepts a renewal through any client. */
export const overtakenRenewals = (options: LeaseContestOptions, workers: number): Round[] =>
  Array.from({ length: Math.floor(workers / clientsPerScript) }, (_, at) =>
    heldLock(options, `${roamingPrefix}${options.series}-overtaken${at}-`, 0, (at * options.leaseMs) / 5),
  );

/** The clients of a node that is cut off are soon all blocked, so the move chooses its node. */
function atNode({ operation }: Move, nodes: readonly string[], index: number): Move {
  const node = nodes[index % nodes.length];
  return { operation: (process) => ({ ...operation(process), ...(node !== undefined && { node }) }) };
}

function heldLock(options: LeaseContestOptions, name: string, number: number, afterMs: number): Round {
  const ttlMs = Math.min(leaseLength * options.leaseMs, options.longLeaseMs);
  const gapMs = gap * ttlMs;
  const move = acquire(`${name}${number}`, ttlMs);
  const nextLock = (delayMs = 0): Round => heldLock(options, name, number + 1, delayMs);
  const once = (one: Move, delayMs: number): Round => ({
    moves: [one],
    afterMs: delayMs,
    isPunctual: true,
    next: () => [],
  });

  function renewing(holder: Completed, delayMs: number, failures: number, random: Random): Round[] {
    const { nodes = [] } = options;
    const renewal = renewalOf(holder, options);
    const index = integer(random, 0, nodes.length);
    const first: Round = {
      moves: [atNode(renewal, nodes, index)],
      afterMs: delayMs,
      isPunctual: true,
      next([response], { nowNs }, startNs) {
        const tookMs = (nowNs - startNs) / nsPerMs;
        if (response === undefined || response.result === false || failures >= maxFailures) return nextLock();
        if (tookMs < gapMs)
          return renewing(holder, 1.2 * gapMs - tookMs, response.type === 'ok' ? 0 : failures + 1, random);
        const delaysMs = rivalTimes.map((time) => gapMs + time * ttlMs - tookMs).filter((ms) => ms > 0);
        return [nextLock(), ...delaysMs.map((ms) => once({ ...move, notBy: holder.process }, ms))];
      },
    };
    return [first, once(atNode(renewal, nodes, index + 1), delayMs + gapMs)];
  }

  return {
    moves: [move],
    afterMs,
    next(completed, { random }) {
      const grant = grantIn(completed);
      return grant === undefined ? nextLock(delayAfter(completed)) : renewing(grant, 0, 0, random);
    },
  };
}
