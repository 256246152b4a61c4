/** The grants of the locks in a history, for counting situations and for checking that leases end. */

import { FAILED, type History, OK } from '../../checkers/history/history.ts';
import type { Value } from '../../checkers/history/operation.ts';
import { leaseMargin } from '../../checkers/models/lease.ts';
import { ownerOf, requestField, responseField, resultOf } from '../../checkers/properties/locks/lock-operations.ts';
import { nsPerMs } from '../support/time.ts';
import { hasPrefix, longPrefix } from './lease-moves.ts';
import { isGrant } from './lock-cycle.ts';
import { groupedByKey, sentOperations } from './situations/situation.ts';

export interface Grant {
  readonly acquire: number;
  readonly leaseNs: number;
  /** The holder's renewals and releases that may have taken effect. */
  readonly renewals: number[];
  readonly releases: number[];
  /** The acquires that started after this one, up to and including the next grant. */
  readonly rivals: number[];
  /** The next grant of the lock. */
  successor?: number;
}

export function grantsIn(history: History): Grant[] {
  return groupedByKey(history, sentOperations(history, ['acquire', 'renew', 'release'])).flatMap((operations) => {
    const grants: Grant[] = [];
    const byToken = new Map<string, Grant>();
    const nameOf = (op: number, token: Value | undefined): string => `${ownerOf(history, op)} ${token}`;
    for (const op of operations) {
      const f = history.names.get(history.f[op]!);
      if (f !== 'acquire') {
        if (history.outcome[op] !== FAILED)
          byToken
            .get(nameOf(op, requestField(history, op, 'token')))
            ?.[f === 'renew' ? 'renewals' : 'releases'].push(op);
        continue;
      }
      const previous = grants.at(-1);
      previous?.rivals.push(op);
      if (history.outcome[op] !== OK || !isGrant(resultOf(history, op))) continue;
      if (previous !== undefined) previous.successor = op;
      const leaseNs = Number(responseField(history, op, 'validMs') ?? requestField(history, op, 'ttlMs')) * nsPerMs;
      const grant = { acquire: op, leaseNs, renewals: [], releases: [], rivals: [] };
      grants.push(grant);
      byToken.set(nameOf(op, resultOf(history, op)), grant);
    }
    return grants;
  });
}

/** Until when the holder could rely on its lock. */
export function heldUntilNs(history: History, { acquire, leaseNs, renewals, releases: [release] }: Grant): number {
  const renewal = renewals.findLast((op) => resultOf(history, op) === true);
  const expiryNs = history.invokedNs[renewal ?? acquire]! + (1 - leaseMargin) * leaseNs;
  return release === undefined ? expiryNs : Math.min(expiryNs, history.invokedNs[release]!);
}

/** The outcome of an acquire of a held lock. Some clients report that as a failure. */
export const refusalOutcome = (history: History): number =>
  sentOperations(history, ['acquire']).some((op) => resultOf(history, op) === false) ? OK : FAILED;

/** How long a lease can have lasted at most, from its last renewal before the next grant. */
export function maxLengthNs(history: History, { acquire, renewals, successor }: Grant): number {
  if (successor === undefined) return Infinity;
  const renewal = renewals.findLast((op) => resultOf(history, op) === true && history.precedes(op, successor));
  return history.operation(successor).completedNs - history.operation(renewal ?? acquire).invokedNs;
}

export const longLeasesIn = (history: History): Grant[] =>
  grantsIn(history).filter(({ acquire }) => hasPrefix(history.operation(acquire).key, longPrefix));

/** The long leases that ended early. */
export const shortenedLeases = (history: History): Grant[] =>
  longLeasesIn(history).filter((grant) => maxLengthNs(history, grant) < (1 - leaseMargin) * grant.leaseNs);
