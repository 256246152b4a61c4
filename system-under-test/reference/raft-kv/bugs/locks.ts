import type { Lease } from '../../../kit/service/rules.ts';
import { type Bug, wrongServiceRules } from './bug.ts';

export const leaseWithoutFencing: Bug = {
  description: {
    name: 'lease-without-fencing',
    defect: 'the resource ignores fencing tokens: a holder that was paused past its lease still writes',
    inspiredBy: 'the locks of etcd 3.4.3 (jepsen.io/analyses/etcd-3.4.3); Kleppmann 2016',
    story:
      'A client acquires the lock, reads the resource and is paused past its lease. Another client acquires the lock and updates the resource. The first resumes and writes a value based on its stale read, so the update is lost.',
    replaces: 'service rule mayTouchResource',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'fenced-lock', nemesis: 'client-pause', checker: 'fencing' },
  },
  plant: (build) => ({ ...build, serviceRules: { ...build.serviceRules, mayTouchResource: () => true } }),
};

const fenceOnWriteOnly: Bug = {
  description: {
    name: 'fence-on-write-only',
    defect: 'a resource remembers the fencing tokens of writes only, not those of reads',
    inspiredBy: 'fencing as it is usually described, which checks only writes (Kleppmann 2016)',
    story:
      'A holder reads the resource and is paused past its lease. The next holder reads with a higher token. The first resumes and writes, which is still allowed. The second then writes a value based on its own read, and one update is lost.',
    replaces: 'service rule maxTokenAfterRead',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'fenced-lock', nemesis: 'client-pause', checker: 'fencing' },
  },
  plant: wrongServiceRules(() => ({ maxTokenAfterRead: (maxToken) => maxToken })),
};

const releaseByNonHolder: Bug = {
  description: {
    name: 'release-by-non-holder',
    defect: 'any client can release a lock by its name alone',
    inspiredBy:
      'locks on SET NX whose release deletes the key without comparing its value (redis.io, distributed locks)',
    story:
      'A client is paused and its lease expires. A second client acquires the lock. The first resumes and releases it, and a third client acquires the lock too.',
    replaces: 'service rule mayRelease',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'none', checker: 'definite-hold' },
  },
  plant: wrongServiceRules(() => ({ mayRelease: () => true })),
};

const grantToExpiredWaiter: Bug = {
  description: {
    name: 'grant-to-expired-waiter',
    defect: 'a waiter is granted the lock when its turn comes, even if its session has expired',
    inspiredBy: 'the locks of etcd 3.4.3 (jepsen.io/analyses/etcd-3.4.3)',
    story:
      'A client waits for a lock, and its session expires meanwhile. The session is not checked when its turn comes: the client is told that it holds the lock, which actually goes to the next waiter.',
    replaces: 'service rule mayGrantWaiter',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'none', checker: 'definite-hold', options: { 'max-sessions': '8' } },
  },
  plant: wrongServiceRules(() => ({ mayGrantWaiter: () => true })),
};

const tokenResets: Bug = {
  description: {
    name: 'token-resets',
    defect: 'the last fencing token is kept only in memory: a node that restarts from a snapshot counts from zero',
    inspiredBy: 'fencing needs monotonic tokens (Kleppmann 2016)',
    story:
      'A node crashes and restarts from a snapshot, which has no token. Its client is granted a lock with a token that was issued long ago, so the resource confuses the current holder with a stale one.',
    replaces: 'service rule nextToken',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'kill', checker: 'token-order', options: { 'snapshot-entries': '100' } },
  },
  plant: wrongServiceRules(() => {
    let issued = 0;
    return { nextToken: () => ++issued };
  }),
};

const expiryAtApplyByWallClock: Bug = {
  description: {
    name: 'expiry-at-apply-by-wall-clock',
    defect: 'each node decides by its own wall clock whether a lease has expired when it applies an acquire',
    inspiredBy: 'state machines must be deterministic (Schneider 1990)',
    story:
      "One node's wall clock jumps ahead, so it considers all leases expired. It grants its client a lock that the other nodes consider held.",
    replaces: 'service rule hasLapsed',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'clock:strobe', checker: 'definite-hold' },
  },
  plant: wrongServiceRules((_rules, { clock }) => {
    const seenAtMs = new WeakMap<Lease, number>();
    return {
      hasLapsed(lease) {
        const nowMs = clock.wallMs();
        const sinceMs = seenAtMs.get(lease) ?? nowMs;
        seenAtMs.set(lease, sinceMs);
        return nowMs - sinceMs > lease.ttlMs;
      },
    };
  }),
};

const staleLeaderExpires: Bug = {
  description: {
    name: 'stale-leader-expires',
    defect: 'an expiry ends the lease even if that was renewed since the expiry was proposed',
    inspiredBy: 'etcd issues 15247 and 12528: old leaders revoked leases that had been renewed',
    story:
      'The holder renews its lease just before it expires. The disks are slow, so the renewal is in the log but not yet applied when the leader sees the lease expire and proposes the expiry. The renewal is acknowledged, but the lock goes to the next client.',
    replaces: 'service rule mayExpire',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'slow-disk:all', checker: 'definite-hold', timeLimit: '40s' },
  },
  plant: wrongServiceRules(() => ({ mayExpire: (lease, token) => lease.token === token })),
};

const renewAfterExpiry: Bug = {
  description: {
    name: 'renew-after-expiry',
    defect: 'a former holder can renew a lock that has since been granted to another client',
    inspiredBy: 'no incident known; only the current holder may renew, with its token',
    story:
      'A client is paused, its lease expires, and another client acquires the lock. The first resumes and renews, and both are told that they hold the lock.',
    replaces: 'service rule mayRenew',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'lock', nemesis: 'none', checker: 'definite-hold' },
  },
  plant: wrongServiceRules(() => ({ mayRenew: () => true })),
};

const reentrantByRetry: Bug = {
  description: {
    name: 'reentrant-by-retry',
    defect: 'a duplicate of an acquire is treated as a new request and gets its own grant',
    inspiredBy: 'exactly-once sessions apply to locks too (dissertation 6.3)',
    story:
      'An acquire is delayed, its retry is granted, and the client works and releases the lock. The original then arrives and is granted too: the lock is held, but no client knows that it holds it.',
    replaces: 'service rule shouldExecute',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'lock',
      nemesis: 'link:delay',
      checker: 'linearizable',
      timeLimit: '40s',
      options: { 'request-timeout-ms': '100' },
    },
  },
  plant: wrongServiceRules((rules) => ({
    shouldExecute: (latest, call) => (call.op === 'acquire' ? 'execute' : rules.shouldExecute(latest, call)),
  })),
};

export const lockBugs: readonly Bug[] = [
  leaseWithoutFencing,
  fenceOnWriteOnly,
  releaseByNonHolder,
  grantToExpiredWaiter,
  tokenResets,
  expiryAtApplyByWallClock,
  staleLeaderExpires,
  renewAfterExpiry,
  reentrantByRetry,
];
