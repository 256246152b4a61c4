/** An experiment on the leases of a service that has not declared them. */
import { leaseMargin } from '../../checkers/models/lease.ts';
import { nsPerMs } from '../support/time.ts';
import type { Round } from './generator/contests.ts';
import type { Completed } from './generator/generator.ts';
import { acquire, grantIn, probePrefix, retryMs } from './lease-moves.ts';

const pollMs = 150;
/** Expiry is lazy in many services. Consul documents twice the requested time. */
export const lazyExpiryFactor = 2;
/** The second probe makes up for a failover that started the first lease again. */
const maxUnexpiredProbes = 2;

/**
 * Starts `scripts` once a lock has expired on time although its holder was still a client. A lock that lasts as long as
 * a session does not. The probes rely on no lease at all.
 */
export function afterExpiryProbe(scripts: readonly Round[], leaseMs: number, series: string): Round {
  function probe(number: number, unexpired: number): Round {
    const move = acquire(`${probePrefix}${series}${number}`, leaseMs, 0);
    const again = (count = unexpired): Round[] =>
      count < maxUnexpiredProbes ? [{ ...probe(number + 1, count), afterMs: retryMs }] : [];
    const poll = (holder: Completed, sinceNs: number, refusal?: Completed): Round => ({
      moves: [{ ...move, notBy: holder.process }],
      afterMs: refusal === undefined ? 0 : pollMs,
      next([response], context, startNs) {
        if (response === undefined) return [];
        const leasesUntil = (ns: number): number => (ns - sinceNs) / nsPerMs / leaseMs;
        if (response.type === 'info' || context.processOf(holder.worker) !== holder.process) return again();
        if (grantIn([response])) return leasesUntil(context.nowNs) >= 1 - leaseMargin ? scripts : again();
        // Some clients report a held lock as a failure. For the others, a failure may have ended the session.
        if (refusal !== undefined && response.type !== refusal.type) return again();
        return leasesUntil(startNs) > lazyExpiryFactor + leaseMargin
          ? again(unexpired + 1)
          : poll(holder, sinceNs, response);
      },
    });
    return {
      moves: [move],
      next(completed, _, startNs) {
        const grant = grantIn(completed);
        return grant === undefined ? again() : poll(grant, startNs);
      },
    };
  }
  return probe(0, 0);
}
