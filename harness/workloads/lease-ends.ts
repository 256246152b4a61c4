/**
 * A holder releases or renews its lock around the end of the lease, while rivals ask for it. A service may check the
 * holder's request before that end, and apply it after the next grant. The window is about as long as a request takes.
 */
import { pick, type Random } from '../support/random.ts';
import { nsPerMs } from '../support/time.ts';
import type { Move, Round } from './generator/contests.ts';
import type { Completed, Context } from './generator/generator.ts';
import {
  acquire,
  asHolder,
  endingPrefix,
  grantIn,
  type LeaseContestOptions,
  renewalOf,
  retryMs,
} from './lease-moves.ts';

const clientsPerScript = 6;
/** In latencies of the grant: how long before the end the holder acts, and how long after it each rival. */
const holderLeads = [0.05, 0.15, 0.3, 0.5];
const rivalLags = [0.1, 0.35, 0.7];
/** Timers are not more exact than a tenth of this. */
const minLatencyMs = 15;
/** The time to find the clients for a moment, if they are idle. */
const preparationMs = 60;
/** How long a holder may do nothing but wait for its moment. */
const maxReservedMs = 2000;
/** Of this many holders, one tries whether leases last longer than is known. */
const probePeriod = 7;
/** In leases. */
const firstProbe = 0.05;
const maxOverrun = 2;

/**
 * What earlier holders have measured, in milliseconds after the requested end of their leases. Many services end a
 * lease late, in a sweep or after a grace period.
 */
interface MeasuredEnd {
  readonly acceptedMs: number;
  readonly refusedMs?: number;
  /** The last probe was accepted, so another one follows. */
  readonly isGrowing?: boolean;
}

interface Script extends LeaseContestOptions {
  readonly name: string;
}

/** More clients get more scripts, which are spread over one lease. */
export const leaseEnds = (options: LeaseContestOptions): Round => ({
  moves: [],
  next(_, { workers }) {
    const count = Math.ceil(workers / clientsPerScript);
    return Array.from({ length: count }, (_, at) => {
      const script = { ...options, name: `${endingPrefix}${options.series}${at}-` };
      return endingLease(script, at, { acceptedMs: 0 }, (at * options.leaseMs) / count);
    });
  },
});

function probeOf({ acceptedMs, refusedMs }: MeasuredEnd, leaseMs: number): number {
  if (refusedMs !== undefined) return (acceptedMs + refusedMs) / 2;
  return Math.min(maxOverrun * leaseMs, Math.max(firstProbe * leaseMs, 3 * acceptedMs));
}

/** A release that reports nothing measures nothing. */
function measured(end: MeasuredEnd, atMs: number, response: Completed | undefined): MeasuredEnd {
  const { isGrowing: _, ...known } = end;
  if (response?.type !== 'ok' || typeof response.result !== 'boolean') return known;
  if (response.result) return atMs > end.acceptedMs ? { ...known, acceptedMs: atMs, isGrowing: true } : known;
  if (atMs <= 0) return { ...known, acceptedMs: 0 };
  // A failover may have lengthened the lease that was measured before.
  return { acceptedMs: atMs > end.acceptedMs ? end.acceptedMs : 0, refusedMs: atMs };
}

const leadMs = (random: Random, latencyMs: number): number => pick(random, holderLeads) * latencyMs;

function endingLease(script: Script, number: number, end: MeasuredEnd, afterMs: number): Round {
  const { name, leaseMs, renews } = script;
  const move = acquire(`${name}${number}`, leaseMs);

  /** The last acquire shows whether the holder's request has freed the successor's lock. */
  const witness = (holder: Completed, completed: readonly Completed[]): Round[] => {
    const successor = grantIn(completed);
    if (successor === undefined) return [];
    return [{ moves: [{ ...move, notBy: [holder.process, successor.process] }], isPunctual: true, next: () => [] }];
  };

  /** Requests take about as long to arrive as the acquire did, so the lease counts from its start. */
  function holding(holder: Completed, { random, nowNs, workers }: Context, startNs: number): Round[] {
    const elapsedMs = (nowNs - startNs) / nsPerMs;
    const latencyMs = Math.min(leaseMs / 2, Math.max(minLatencyMs, elapsedMs));
    const isProbe = end.isGrowing || number % probePeriod === probePeriod - 1;
    const endMs = isProbe ? probeOf(end, leaseMs) : end.acceptedMs;
    const holderMs = isProbe ? endMs : endMs - leadMs(random, latencyMs);
    const at = (ms: number, timed: Move): Move => ({ ...timed, atNs: startNs + (leaseMs + ms) * nsPerMs });
    const before = (ms: number): number => Math.max(0, leaseMs + ms - elapsedMs - preparationMs);
    const isRenewal = renews && number % 4 === 2;
    const last = isRenewal ? renewalOf(holder, script) : asHolder(holder, 'release');
    // Meanwhile, a request for another lock could delay the holder or retire it. But a renewal counts from its
    // recorded start, which includes the wait.
    const reservedMs = isRenewal || workers < clientsPerScript ? latencyMs : Math.min(leaseMs, maxReservedMs);
    return [
      {
        moves: [at(holderMs, last)],
        afterMs: before(holderMs - reservedMs),
        isPunctual: true,
        next: ([response]) => endingLease(script, number + 1, measured(end, holderMs, response), 0),
      },
      {
        moves: rivalLags.map((lag) => at(endMs + lag * latencyMs, { ...move, notBy: holder.process })),
        afterMs: before(endMs),
        isPunctual: true,
        next: (completed) => witness(holder, completed),
      },
    ];
  }

  return {
    moves: [move],
    afterMs,
    isPunctual: true,
    next(completed, context, startNs) {
      const grant = grantIn(completed);
      if (grant !== undefined) return holding(grant, context, startNs);
      return endingLease(script, number + 1, end, retryMs);
    },
  };
}
