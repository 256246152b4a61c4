import { definiteHoldOverlap, linearizable, tokenOrder } from '../../checkers/index.ts';
import { adaptLock } from './adapt-lock.ts';
import { eachProcess } from './generator/combinators.ts';
import type { ClientOperation } from './generator/generator.ts';
import { everyLockOnce, type LockCycleOptions, lockCycle, longPauseMs, shortPauseMs } from './lock-cycle.ts';
import type { Workload } from './workload.ts';

const leaseMs = 1000;
/** Clients renew and release this one late: just before their lease ends, or when another client holds the lock. */
const slowLock = 'slow';
const locks = ['l1', 'l2', 'l3', 'l4', slowLock];
/**
 * These locks are renewed on time repeatedly, because a system may lose a lock that is held for many lease periods. A
 * few dedicated clients hold them and the others avoid them, so that there are still enough acquires and releases.
 */
const longHeldLocks = ['kept1', 'kept2', 'kept3', 'kept4', 'kept5', 'kept6'];
const longHoldRenewals = 30;
const longHoldRenewIntervalMs = 200;

const isLongHolder = (process: number): boolean => process % 4 === 3;

const options = (cycles: number, locks: readonly string[]): LockCycleOptions => ({
  locks,
  ttlMs: leaseMs,
  cycles,
  toleratesFailedRenewal: locks === longHeldLocks,
  critical(held, context) {
    const { lock, owner, token } = held;
    const renew: ClientOperation = { f: 'renew', key: lock, value: { owner, token } };
    if (locks === longHeldLocks) {
      const isOver = held.done >= longHoldRenewals;
      return isOver
        ? { kind: 'release', afterMs: 1 }
        : { kind: 'operation', operation: renew, afterMs: longHoldRenewIntervalMs };
    }
    const slow = lock === slowLock;
    const afterMs = slow ? longPauseMs(context, leaseMs) : shortPauseMs(context, 30);
    const renews = held.done === 0 && context.random() < (slow ? 0.7 : 0.4);
    if (!renews) return { kind: 'release', afterMs };
    return { kind: 'operation', operation: renew, afterMs };
  },
});

export const lock: Workload = {
  name: 'lock',
  summary:
    'acquire (with and without waiting), renew and release leases; tokens in order, no two definite holders, linearizable',
  operations: ['acquire', 'renew', 'release'],
  clients: 'in-process',
  sessions: true,
  attempts: 2,
  timeoutMs: 1500,
  leaseMs,
  load: () =>
    eachProcess((process) =>
      lockCycle(process, options(Number.POSITIVE_INFINITY, isLongHolder(process) ? longHeldLocks : locks)),
    ),
  final: () => everyLockOnce([...locks, ...longHeldLocks], (lock) => options(1, [lock])),
  finalIsLoad: true,
  adapt: adaptLock(),
  checkers: () => [tokenOrder(), definiteHoldOverlap(), linearizable('fenced-mutex', { vacuous: 'pass' })],
};
