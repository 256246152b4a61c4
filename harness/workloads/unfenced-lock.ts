import type { Value } from '../../checkers/history/operation.ts';
import { definiteHoldOverlap } from '../../checkers/properties/locks/definite-hold.ts';
import { lostUpdates } from '../../checkers/properties/locks/lost-updates.ts';
import { nsPerMs } from '../support/time.ts';
import { adaptLock, resourceOf } from './adapt-lock.ts';
import { eachProcess } from './generator/combinators.ts';
import type { Context } from './generator/generator.ts';
import { abandonedLocks, withLeaseContests } from './lease-contests.ts';
import {
  type CriticalStep,
  everyLockOnce,
  type HeldLock,
  type LeaseSettings,
  type LockCycleOptions,
  leaseSettings,
  leaseTimes,
  lockCycle,
  shortPauseMs,
} from './lock-cycle.ts';
import { forAnySystem, type LockGenerators } from './lock-generators.ts';
import { leaseSituations, situationsWith } from './situations/locks.ts';
import { unfencedAssumptions } from './unfenced-assumptions.ts';
import type { Workload } from './workload.ts';

const preferredLeaseMs = 2000;
/** Holders keep this lock for almost the whole lease, and occasionally release it too late. */
const slowLock = 'u4';
const quickLocks = ['u1', 'u2', 'u3'];
/** Clients start no update with less validity left than this: the longest think time, plus time for the write. */
const reserveMs = 250;

/**
 * Renews the lock, reads the resource, pauses, and writes its successor. Unlike in `fenced-lock`, the resource does not
 * know who holds the lock, so clients must track the lease themselves.
 */
const options = ({ leaseMs, renews }: LeaseSettings, cycles: number, locks: readonly string[]): LockCycleOptions => ({
  locks,
  ttlMs: leaseMs,
  cycles,
  critical(held, context) {
    const { lock, owner, token, done } = held;
    const key = resourceOf(lock);
    const leftMs = (held.validUntilNs - context.nowNs) / nsPerMs;
    const end: CriticalStep = { kind: 'release', afterMs: lock === slowLock ? holdDurationMs(context, leftMs) : 1 };
    switch (renews ? done : done + 1) {
      case 0: {
        const operation = { f: 'renew', key: lock, value: { owner, token, ttlMs: leaseMs } };
        return { kind: 'operation', operation, afterMs: lock === slowLock ? leaseMs / 2 : 1 };
      }
      case 1:
        return { kind: 'operation', operation: { f: 'read', key }, afterMs: 1 };
      case 2: {
        if (held.read === undefined) return end;
        if (leftMs < reserveMs) return { kind: 'release', afterMs: 0 };
        const operation = { f: 'write', key, value: update(held), thinkMs: shortPauseMs(context, 60) };
        return { kind: 'operation', operation, afterMs: 0 };
      }
      default:
        return end;
    }
  },
});

const holdDurationMs = (context: Context, leftMs: number): number =>
  Math.max(0, leftMs) * (context.random() < 0.3 ? 1 + context.random() : 0.95);

const update = ({ read, token }: HeldLock): Value => ({
  n: ((read as { readonly n?: number } | null)?.n ?? 0) + 1,
  by: token,
});

function generators(system: Context['system']): LockGenerators {
  const settings = leaseSettings(preferredLeaseMs, system, 'lease-renew');
  const { isSlow } = settings;
  const locks = isSlow ? quickLocks : [...quickLocks, slowLock];
  const cycle = { ...options(settings, Number.POSITIVE_INFINITY, locks), rotates: isSlow };
  const cycles = eachProcess((process) => lockCycle(process, cycle));
  // A failed renewal would end the cycle before it has read the resource.
  const finalCycle = (lock: string): LockCycleOptions => options({ ...settings, renews: false }, 1, [lock]);
  return {
    ...leaseTimes(settings),
    load: (series = '', nodes) => withLeaseContests(cycles, { ...settings, series, nodes, renewsWithTtl: true }),
    final: (_, keys) => everyLockOnce([...locks, ...abandonedLocks(keys)], finalCycle),
  };
}

export const unfencedLock: Workload = {
  name: 'unfenced-lock',
  summary:
    'clients that may be paused update a resource under a lock without fencing tokens; no two holders, no update lost',
  operations: ['acquire', 'renew', 'read', 'write', 'release'],
  traits: { exposesStaleLeader: true, unsuitableReads: ['sequential', 'eventual'] },
  // Mutual exclusion can be checked even without a protected resource.
  optional: ['renew', 'read', 'write'],
  assumptions: unfencedAssumptions,
  object: 'lease',
  clients: 'processes',
  sessions: false,
  attempts: 1,
  timeoutMs: 1500,
  ...forAnySystem(generators),
  configured: (_, system) => ({ ...generators(system), situations: situationsWith(system.leases) }),
  situations: leaseSituations,
  finalIsLoad: true,
  adapt: adaptLock(update),
  checkers: () => [definiteHoldOverlap(), lostUpdates({ vacuous: 'pass', lateWrites: 'allowed' })],
};
