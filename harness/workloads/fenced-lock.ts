import type { Value } from '../../checkers/history/operation.ts';
import { fencing } from '../../checkers/properties/locks/fencing.ts';
import { tokenOrder } from '../../checkers/properties/locks/token-order.ts';
import { adaptLock, resourceOf } from './adapt-lock.ts';
import { eachProcess } from './generator/combinators.ts';
import type { Context } from './generator/generator.ts';
import {
  everyLockOnce,
  type HeldLock,
  type LeaseSettings,
  type LockCycleOptions,
  leaseSettings,
  leaseTimes,
  lockCycle,
  longPauseMs,
  shortPauseMs,
} from './lock-cycle.ts';
import { forAnySystem, type LockGenerators } from './lock-generators.ts';
import { fencingSituations } from './situations/locks.ts';
import type { Workload } from './workload.ts';

const preferredLeaseMs = 1000;
/** Holders of this lock pause long enough for their lease to expire. */
const slowLock = 'slow';
/** There are several locks because a client that loses its node keeps its lock until the lease expires. */
const locks = ['f1', 'f2', 'f3', slowLock];

/**
 * The critical section reads the resource, pauses, and writes its successor, so overlapping holders lose an update.
 * Every value includes its writer, which makes it unique.
 */
const options = ({ leaseMs }: LeaseSettings, cycles: number, locks: readonly string[]): LockCycleOptions => ({
  locks,
  ttlMs: leaseMs,
  cycles,
  critical(held, context) {
    const { lock, token, done } = held;
    const afterMs = shortPauseMs(context, 10);
    const key = resourceOf(lock);
    if (done === 0) return { kind: 'operation', operation: { f: 'fenced-read', key, value: { token } }, afterMs };
    if (done > 1) return { kind: 'release', afterMs };
    const thinkMs = lock === slowLock ? longPauseMs(context, leaseMs) : shortPauseMs(context, 60);
    const value = { token, value: update(held) };
    return { kind: 'operation', operation: { f: 'fenced-write', key, value, thinkMs }, afterMs: 0 };
  },
});

const update = ({ read, owner, token }: HeldLock): Value => ({
  n: ((read as { readonly n?: number } | null)?.n ?? 0) + 1,
  by: `${owner}/${token}`,
});

function generators(system: Context['system']): LockGenerators {
  const settings = leaseSettings(preferredLeaseMs, system);
  return {
    ...leaseTimes(settings),
    load: () => eachProcess((process) => lockCycle(process, options(settings, Number.POSITIVE_INFINITY, locks))),
    final: () => everyLockOnce(locks, (lock) => options(settings, 1, [lock])),
  };
}

export const fencedLock: Workload = {
  name: 'fenced-lock',
  summary: 'clients that may be paused update a resource with the fencing token of its lock; no update lost',
  operations: ['acquire', 'fenced-read', 'fenced-write', 'release'],
  traits: { unsuitableReads: ['sequential', 'eventual'] },
  clients: 'processes',
  concurrencyMax: 6,
  sessions: true,
  attempts: 2,
  timeoutMs: 4000,
  ...forAnySystem(generators),
  configured: (_, system) => generators(system),
  situations: fencingSituations,
  finalIsLoad: true,
  adapt: adaptLock(update),
  checkers: () => [tokenOrder(), fencing()],
};
