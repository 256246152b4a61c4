import { type History, OK, UNKNOWN } from '../../../checkers/history/history.ts';
import { ownerOf, resultOf } from '../../../checkers/properties/locks/lock-operations.ts';
import type { Leases } from '../../../system-under-test/contract/leases.ts';
import { type Grant, grantsIn, heldUntilNs, longLeasesIn, refusalOutcome, shortenedLeases } from '../grants.ts';
import { hasPrefix, longPrefix } from '../lease-moves.ts';
import { overlapping } from './overlaps.ts';
import { type Restart, type Situation, sentOperations } from './situation.ts';

/** The acquires of other clients that started while the lock was certainly held. */
function challengesOf(history: History, grant: Grant): number[] {
  const untilNs = heldUntilNs(history, grant);
  return grant.rivals.filter((op) => history.precedes(grant.acquire, op) && history.invokedNs[op]! < untilNs);
}

const acquiresOfHeldLocks: Situation = {
  name: 'acquires of a held lock',
  isMain: true,
  needsTwoClients: true,
  count: (history) => grantsIn(history).flatMap((grant) => challengesOf(history, grant)).length,
};

const byFormerHolder = (kind: 'renewals' | 'releases'): Situation => ({
  name: `${kind} by a former holder`,
  needsTwoClients: true,
  count: (history) =>
    grantsIn(history).flatMap(({ successor, [kind]: operations }) =>
      operations.filter(
        (op) => successor !== undefined && history.outcome[op] === OK && history.precedes(successor, op),
      ),
    ).length,
});

const renewalsAfterUnknown: Situation = {
  name: 'leases that were renewed after an unknown renewal',
  needs: 'renew',
  needsRestart: true,
  count: (history) =>
    grantsIn(history).filter(({ renewals }) => {
      const unknown = renewals.find((op) => history.outcome[op] === UNKNOWN);
      return unknown !== undefined && renewals.some((op) => op > unknown && history.outcome[op] === OK);
    }).length,
};

const minSteadyRenewals = 3;

const contestedRenewals: Situation = {
  name: 'locks that were contested after three renewals',
  needs: 'renew',
  needsTwoClients: true,
  count: (history) =>
    grantsIn(history).filter((grant) => {
      const renewal = grant.renewals.filter((op) => resultOf(history, op) === true)[minSteadyRenewals - 1];
      return renewal !== undefined && challengesOf(history, grant).some((op) => history.precedes(renewal, op));
    }).length,
};

const lateReleasesOfOwner: Situation = {
  name: 'late releases by the same owner',
  count: (history) =>
    grantsIn(history).filter(
      ({ acquire, successor, releases }) =>
        successor !== undefined &&
        ownerOf(history, successor) === ownerOf(history, acquire) &&
        releases.some((op) => history.outcome[op] === OK && history.precedes(successor, op)),
    ).length,
};

const withoutTokens: Situation = { ...lateReleasesOfOwner, whyImpossible: () => "declare 'leases.checksToken'" };

const expiries: Situation = {
  name: 'grants of an abandoned lock',
  needsTwoClients: true,
  count: (history) =>
    grantsIn(history).filter(
      ({ successor, releases }) => successor !== undefined && releases.every((op) => history.precedes(successor, op)),
    ).length,
};

/** A service that answers this many acquires after a restart has also been asked for the locks that are held. */
const minAnswersAfterRestart = 30;

function couldBeSpanned(history: History, restarts: readonly Restart[]): boolean {
  const grants = grantsIn(history);
  const longestNs = grants.reduce((most, { leaseNs }) => Math.max(most, leaseNs), 0);
  const answered = sentOperations(history, ['acquire']).filter(
    (op) => history.outcome[op] === OK && history.phase(op) === 'load',
  );
  const answersIn = (fromNs: number, toNs: number): number =>
    answered.filter((op) => history.invokedNs[op]! > fromNs && history.completedNs[op]! < toNs).length;
  return restarts.some(
    ({ exitNs, startNs }) =>
      answersIn(exitNs - longestNs / 3, exitNs) > 0 &&
      answersIn(startNs, exitNs + longestNs / 2) >= minAnswersAfterRestart,
  );
}

const leasesAcrossRestarts: Situation = {
  name: 'leases that were contested after a restart',
  isMain: true,
  needsRestart: true,
  needsTwoClients: true,
  count(history, restarts) {
    const refusal = refusalOutcome(history);
    return grantsIn(history).filter((grant) => {
      const last = challengesOf(history, grant).findLast((op) => history.outcome[op] === refusal);
      if (last === undefined) return false;
      return restarts.some(
        ({ exitNs, startNs }) => history.completedNs[grant.acquire]! < exitNs && startNs < history.invokedNs[last]!,
      );
    }).length;
  },
  whyImpossible(history, restarts) {
    if (shortenedLeases(history).length > 0) return 'long leases ended early';
    const [first] = longLeasesIn(history);
    if (first === undefined) return 'no long lease was granted';
    const fromNs = history.operation(first.acquire).completedNs;
    const later = restarts.filter(({ exitNs }) => exitNs > fromNs);
    return couldBeSpanned(history, later)
      ? undefined
      : "too little load followed a restart within one lease; run longer, or declare a longer 'leases.max'";
  },
};

const longLeases: Situation = {
  name: 'long leases',
  count: (history) => longLeasesIn(history).length,
  whyImpossible: (history) =>
    sentOperations(history, ['acquire']).some((op) => hasPrefix(history.operation(op).key, longPrefix))
      ? "none was granted; if the service limits its leases, declare 'leases.max'"
      : "locks may end with their sessions; if they last for ttlMs, set 'leases.session' to false",
};

const ofAnyLeases: readonly Situation[] = [
  acquiresOfHeldLocks,
  overlapping('concurrent acquires of one lock', ['acquire']),
  expiries,
  { ...byFormerHolder('renewals'), needs: 'renew' },
  byFormerHolder('releases'),
];

const ofTimedLeases = [leasesAcrossRestarts, contestedRenewals, renewalsAfterUnknown];

export const leaseSituations: readonly Situation[] = [
  ...ofAnyLeases,
  ...ofTimedLeases,
  lateReleasesOfOwner,
  longLeases,
];

export const situationsWith = (leases: Leases | undefined): readonly Situation[] => [
  ...ofAnyLeases,
  ...(leases?.session ? [] : [...ofTimedLeases, leases?.checksToken ? lateReleasesOfOwner : withoutTokens]),
  ...(leases?.session || leases?.mayBeCapped ? [longLeases] : []),
];

export const fencingSituations: readonly Situation[] = [
  acquiresOfHeldLocks,
  {
    name: 'writes that were fenced off',
    count: (history) =>
      sentOperations(history, ['fenced-write']).filter((op) => resultOf(history, op) === false).length,
  },
];
