import type { PlantedBug } from '../../contract/planted-bug.ts';
import { plant as plantIn } from '../../kit/node/plant.ts';
import { driftMs, type RedlockRules, rules } from './rules.ts';

/** A planted bug: replaces one rule of RedLock with a wrong one. Documented limitations replace none. */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<RedlockRules>;
}

const clockJumpBreaksExclusion: Bug = {
  description: {
    name: 'clock-jump-breaks-exclusion',
    isDocumented: true,
    defect: 'the wall clocks of some stores jump forward, so locks that are still held expire there',
    inspiredBy: 'Kleppmann, "How to do distributed locking" (2016): Redis expires keys by the wall clock',
    story:
      "A client holds the lock on n1, n2 and n3. n3's clock jumps forward and the lock expires there. n3, n4 and n5 grant it to another client.",
    replaces: 'nothing: the code is correct, but the clocks are not',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'clock:jump', checker: 'definite-hold' },
  },
  wrong: {},
};

const restartWithoutPersistence: Bug = {
  description: {
    name: 'restart-without-persistence',
    isDocumented: true,
    defect: 'stores that keep locks only in memory restart and immediately grant locks again',
    inspiredBy:
      'the Redis documentation, "Distributed Locks with Redis": a restarted store must be unavailable for the maximum TTL',
    story:
      'A client holds the lock on n1, n2 and n3. n3 restarts empty, and n3, n4 and n5 grant the lock to another client.',
    replaces: 'nothing: the options disable what the documentation requires',
    options: { persistence: 'none', restart: 'immediate' },
    shownBy: 'history',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'kill', checker: 'definite-hold' },
  },
  wrong: {},
};

const pauseAfterGrant: Bug = {
  description: {
    name: 'pause-after-grant',
    isDocumented: true,
    defect: 'a client is paused while holding the lock, and writes after it has expired',
    inspiredBy:
      'Kleppmann, "How to do distributed locking" (2016): without a fencing token no client-side check can help',
    story:
      'A client reads the resource under the lock and is paused. The lock expires, and the next client reads and writes. The first client resumes and overwrites that write.',
    replaces: 'nothing: the resource cannot distinguish the lock holder from other clients',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'client-pause', checker: 'lost-updates' },
  },
  wrong: {},
};

const replicatedRedis: Bug = {
  description: {
    name: 'replicated-redis',
    isDocumented: true,
    defect: 'the lock is stored on one master with asynchronous replicas, and assumed to be safe',
    inspiredBy: 'the Redis documentation, "Distributed Locks with Redis": failover is why RedLock exists',
    story:
      'The master grants the lock and fails before replicating it. The replica takes over and grants the lock again.',
    replaces: 'nothing: the option stores=replicated is that deployment',
    options: { stores: 'replicated' },
    shownBy: 'history',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'kill', checker: 'definite-hold' },
  },
  wrong: {},
};

const validityIgnoresElapsed: Bug = {
  description: {
    name: 'validity-ignores-elapsed',
    defect: "a client measures its lock's validity from the last response instead of from its first request",
    inspiredBy: 'the Redis documentation, "Distributed Locks with Redis": validity is the TTL minus the elapsed time',
    story:
      'A store does not respond, and the client waits for it while the TTL runs down on the other stores. They grant the lock to another client while the first still relies on it.',
    replaces: 'rule validityMs',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'pause', checker: 'definite-hold' },
  },
  wrong: { validityMs: (ttlMs) => ttlMs - driftMs(ttlMs) },
};

const noMajority: Bug = {
  description: {
    name: 'no-majority',
    defect: 'a majority of the stores that respond is enough',
    inspiredBy:
      'the Redis documentation, "Distributed Locks with Redis": N/2 + 1 of all instances, whether or not they respond',
    story:
      'The network is partitioned. A client on each side gets responses only from the stores on its side, which all grant the lock, so both clients hold it.',
    replaces: 'rule isMajority',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'partition', checker: 'definite-hold' },
  },
  wrong: {
    isMajority(responses) {
      const received = responses.filter((response) => response !== null);
      return received.filter(Boolean).length > received.length / 2;
    },
  },
};

const blindDelete: Bug = {
  description: {
    name: 'blind-delete',
    defect: 'a release deletes the lock regardless of who holds it',
    inspiredBy:
      'the Redis documentation, "Distributed Locks with Redis": the key is removed only if it still has the value',
    story:
      'A client works past the expiry of its lock. A second client holds the lock when the first releases it, so a third client acquires it too.',
    replaces: 'rule mayDelete',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'none', checker: 'definite-hold' },
  },
  wrong: { mayDelete: () => true },
};

const noUnlockOnFailure: Bug = {
  description: {
    name: 'no-unlock-on-failure',
    defect: 'a client that acquired the lock on only a minority of stores does not release it',
    inspiredBy: 'the Redis documentation, "Distributed Locks with Redis": a client that fails unlocks all instances',
    story:
      'Several clients request the lock at once, and each gets some stores. Before those locks expire, the next clients again get some stores. No client ever gets a majority.',
    replaces: 'rule undoesFailures',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'unfenced-lock', nemesis: 'none', checker: 'makes progress', nodes: 9 },
  },
  wrong: { undoesFailures: () => false },
};

/** The planted bugs of redlock, and the assumptions of the algorithm that can be violated. */
export const bugs: readonly Bug[] = [
  clockJumpBreaksExclusion,
  restartWithoutPersistence,
  pauseAfterGrant,
  replicatedRedis,
  validityIgnoresElapsed,
  noMajority,
  blindDelete,
  noUnlockOnFailure,
];

export const plant = (names: readonly string[]): RedlockRules => plantIn(names, { rules, bugs });
