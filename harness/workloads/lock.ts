import { linearizable } from '../../checkers/linearizability/checker.ts';
import { definiteHoldOverlap } from '../../checkers/properties/locks/definite-hold.ts';
import { tokenOrder } from '../../checkers/properties/locks/token-order.ts';
import type { Leases } from '../../system-under-test/contract/leases.ts';
import { adaptLock } from './adapt-lock.ts';
import { eachProcess } from './generator/combinators.ts';
import type { ClientOperation, Context, Generator } from './generator/generator.ts';
import { abandonedLocks, withLeaseContests } from './lease-contests.ts';
import {
  everyLockOnce,
  type LeaseSettings,
  type LockCycleOptions,
  leaseSettings,
  leaseTimes,
  lockCycle,
  longPauseMs,
  shortPauseMs,
} from './lock-cycle.ts';
import { forAnySystem, type LockGenerators } from './lock-generators.ts';
import { leaseSituations, situationsWith } from './situations/locks.ts';
import type { Workload } from './workload.ts';

const preferredLeaseMs = 1000;
/** Clients renew and release this one late: just before their lease ends, or when another client holds the lock. */
const slowLock = 'slow';
const quickLocks = ['l1', 'l2', 'l3', 'l4'];
const locks = [...quickLocks, slowLock];
/**
 * These locks are renewed on time repeatedly, because a system may lose a lock that is held for many lease periods. A
 * few dedicated clients hold them and the others avoid them, so that there are still enough acquires and releases.
 */
const longHeldLocks = ['kept1', 'kept2', 'kept3', 'kept4', 'kept5', 'kept6'];
const longHoldRenewals = 30;
const longHoldRenewIntervalMs = 200;

const isLongHolder = (process: number): boolean => process % 4 === 3;

const options = ({ leaseMs, renews }: LeaseSettings, cycles: number, locks: readonly string[]): LockCycleOptions => ({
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
    const isRenewed = renews && held.done === 0 && context.random() < (slow ? 0.7 : 0.4);
    if (!isRenewed) return { kind: 'release', afterMs };
    return { kind: 'operation', operation: renew, afterMs };
  },
});

function generators(system: Context['system']): LockGenerators {
  const settings = leaseSettings(preferredLeaseMs, system);
  const { isSlow, renews } = settings;
  const usual = isSlow ? quickLocks : locks;
  const cycleOf = (process: number): Generator => {
    const own = renews && isLongHolder(process) ? longHeldLocks : usual;
    return lockCycle(process, { ...options(settings, Number.POSITIVE_INFINITY, own), rotates: isSlow });
  };
  return {
    ...leaseTimes(settings),
    load: (series = '', nodes) =>
      withLeaseContests(eachProcess(cycleOf), { ...settings, series, nodes, renewsWithTtl: false }),
    final: (_, keys) =>
      everyLockOnce([...usual, ...longHeldLocks, ...abandonedLocks(keys)], (lock) => options(settings, 1, [lock])),
  };
}

const withLeaseStart =
  ({ startsAt }: Leases = {}) =>
  (operation: ClientOperation): ClientOperation =>
    operation.f === 'acquire' && startsAt !== undefined
      ? { ...operation, value: { ...(operation.value as object), startsAt } }
      : operation;

export const lock: Workload = {
  name: 'lock',
  summary:
    'acquire, renew, release and abandon short and long leases; tokens in order, no two definite holders, linearizable',
  operations: ['acquire', 'renew', 'release'],
  traits: { exposesStaleLeader: true },
  optional: ['renew'],
  clients: 'in-process',
  sessions: true,
  attempts: 2,
  timeoutMs: 1500,
  ...forAnySystem(generators),
  configured: (_, system) => ({
    ...generators(system),
    situations: situationsWith(system.leases),
    recordedOperation: withLeaseStart(system.leases),
  }),
  situations: leaseSituations,
  finalIsLoad: true,
  adapt: adaptLock(),
  checkers: () => [tokenOrder(), definiteHoldOverlap(), linearizable('fenced-mutex', { vacuous: 'pass' })],
};
