import type { Value } from '../../checkers/history/operation.ts';
import { allowedLeaseMs, longLeaseMs } from '../../system-under-test/contract/leases.ts';
import { defined } from '../support/defined.ts';
import { integer, pick } from '../support/random.ts';
import { nsPerMs } from '../support/time.ts';
import { eachProcess, followed } from './generator/combinators.ts';
import type { ClientOperation, Completed, Context, Generator, Next } from './generator/generator.ts';

/** What a lock workload takes from its system. */
export interface LeaseSettings {
  readonly leaseMs: number;
  readonly longLeaseMs: number;
  readonly renews: boolean;
  /** Any request of a client may keep all its locks, so it cannot abandon one while it uses others. */
  readonly hasSessions: boolean;
  readonly mayIgnoreTtl: boolean;
  readonly checksToken: boolean;
  /** It may keep a lock beyond its lease. No reference system does. */
  readonly mayExpireLate: boolean;
  /** The service has no lease as short as the workload prefers, so clients cannot afford to wait for one to end. */
  readonly isSlow: boolean;
}

/** `renewal` is the name of the system's operation. */
export function leaseSettings(preferredMs: number, system: Context['system'], renewal = 'renew'): LeaseSettings {
  const leases = system?.leases;
  // The service gets the same requests at any speed; see `scaleDurations`.
  const speed = system?.speed ?? 1;
  const leaseMs = allowedLeaseMs(preferredMs, leases) / speed;
  return {
    leaseMs,
    longLeaseMs: longLeaseMs(leases) / speed,
    renews: system === undefined || Object.hasOwn(system.operations, renewal),
    hasSessions: leases?.session === true,
    mayIgnoreTtl: leases?.mayIgnoreTtl === true,
    checksToken: leases?.checksToken === true,
    mayExpireLate: system?.simulation === undefined,
    isSlow: leaseMs > 2 * preferredMs,
  };
}

/** The final operations wait for abandoned locks. Some services keep them for twice their lease. */
export const leaseTimes = ({ leaseMs, isSlow }: LeaseSettings): { leaseMs: number; finalDeadlineMs?: number } => ({
  leaseMs,
  ...(isSlow && { finalDeadlineMs: 2 * leaseMs }),
});

/** Less than the clients' timeout. */
const maxWaitMs = 1000;
const rotationMs = 2000;

export interface LockCycleOptions {
  readonly locks: readonly string[];
  /** The locks get new names regularly, because one whose holder has been retired stays taken for too long. */
  readonly rotates?: boolean;
  readonly ttlMs: number;
  /** The number of cycles after which the script ends; Infinity during the load phase. */
  readonly cycles: number;
  /** Whether to keep the lock after a renewal that definitely failed. */
  readonly toleratesFailedRenewal?: boolean;
  /** Chooses the next step of the critical section. */
  readonly critical: (held: HeldLock, context: Context) => CriticalStep;
}

/** A grant, from its owner's point of view. */
export interface HeldLock {
  readonly lock: string;
  readonly owner: string;
  /** The fencing token, or the name of this grant if the system issues no tokens. */
  readonly token: number | string;
  /** The time until which the client believes that its lock is valid; Infinity if it reports no validity. */
  readonly validUntilNs: number;
  /** The last value read from the resource under this grant, if any. */
  readonly read: Value | undefined;
  /** The number of critical-section operations performed under this grant. */
  readonly done: number;
}

/** The next operation under the lock, or its release, after a delay. */
export type CriticalStep =
  | { readonly kind: 'operation'; readonly operation: ClientOperation; readonly afterMs: number }
  | { readonly kind: 'release'; readonly afterMs: number };

/**
 * The script of one lock client: acquire (with or without waiting), work, release, repeat. A refused client backs off,
 * and one that learns that its grant is gone starts over. After an indeterminate operation, `eachProcess` retires the
 * client with its script, and any lock that it unknowingly holds expires with its lease.
 */
export function lockCycle(process: number, options: LockCycleOptions): Generator {
  return idle(`p${process}`, options, options.cycles, 0);
}

/**
 * Every lock must be available again after the faults. The clients divide the locks among themselves and retry until
 * granted.
 */
export const everyLockOnce = (locks: readonly string[], options: (lock: string) => LockCycleOptions): Generator => ({
  next(context) {
    const locksOf = (worker: number) => locks.filter((_, at) => at % context.workers === worker % locks.length);
    return eachProcess((process, worker) =>
      locksOf(worker)
        .map((lock) => lockCycle(process, options(lock)))
        .reduce(followed),
    ).next(context);
  },
  update() {
    return this;
  },
});

function idle(owner: string, options: LockCycleOptions, cycles: number, notBeforeNs: number): Generator {
  return {
    next(context) {
      if (cycles <= 0) return { kind: 'done' };
      if (context.nowNs < notBeforeNs) return { kind: 'wait', untilNs: notBeforeNs, rest: this };
      const suffix = options.rotates ? `-${Math.floor(context.nowNs / nsPerMs / rotationMs)}` : '';
      const lock = pick(context.random, options.locks) + suffix;
      const wait = context.random() < 0.5 ? { waitMs: Math.min(maxWaitMs, Math.round(options.ttlMs / 2)) } : {};
      const operation: ClientOperation = { f: 'acquire', key: lock, value: { owner, ttlMs: options.ttlMs, ...wait } };
      return invoke(context, operation, acquiring(owner, lock, options, cycles, context.nowNs));
    },
    update() {
      return this;
    },
  };
}

function acquiring(owner: string, lock: string, options: LockCycleOptions, cycles: number, sinceNs: number): Generator {
  return waitingFor((completed) => {
    if (completed.type !== 'ok') return idle(owner, options, cycles, sinceNs + 50 * nsPerMs);
    // A refusal does not use up a cycle, because the final phase needs a full cycle from every client.
    const { result, value } = completed;
    if (!isGrant(result)) return idle(owner, options, cycles, sinceNs + 20 * nsPerMs);
    const held = { lock, owner, token: result, validUntilNs: validUntil(value, sinceNs), read: undefined, done: 0 };
    return holding(held, options, cycles);
  });
}

/** Whether the result of an `acquire` is a grant. */
export const isGrant = (result: Value | undefined): result is number | string =>
  typeof result === 'number' || typeof result === 'string';

/** The value read from the resource, if the operation was a read. */
export function valueReadBy({ operation, value }: Completed): Value | undefined {
  if (operation.f === 'read') return value ?? null;
  if (operation.f !== 'fenced-read') return undefined;
  return (value as { readonly value?: Value } | undefined)?.value ?? null;
}

/** `validMs` counts from the invocation. */
function validUntil(value: Value | undefined, sinceNs: number): number {
  const { validMs } = (value ?? {}) as { readonly validMs?: number };
  return validMs === undefined ? Number.POSITIVE_INFINITY : sinceNs + validMs * nsPerMs;
}

function holding(held: HeldLock, options: LockCycleOptions, cycles: number): Generator {
  return {
    next(context) {
      const step = options.critical(held, context);
      const rest =
        step.kind === 'operation'
          ? acting(held, step.operation, options, cycles)
          : acting(held, release(held), options, cycles);
      return pausing(context.nowNs + step.afterMs * nsPerMs, rest).next(context);
    },
    update() {
      return this;
    },
  };
}

/** Delays an already chosen step until `atNs`. */
function pausing(atNs: number, rest: Generator): Generator {
  return {
    next: (context): Next =>
      context.nowNs < atNs ? { kind: 'wait', untilNs: atNs, rest: pausing(atNs, rest) } : rest.next(context),
    update: () => pausing(atNs, rest),
  };
}

function acting(held: HeldLock, operation: ClientOperation, options: LockCycleOptions, cycles: number): Generator {
  return {
    next: (context) =>
      invoke(
        context,
        operation,
        waitingFor((completed) => {
          if (operation.f === 'release')
            return idle(completed.type === 'ok' ? held.owner : nextOwner(held.owner), options, cycles - 1, 0);
          // Real holders keep going during a leader change: the failure says nothing about the lock, and the next
          // renewal will.
          if (operation.f === 'renew' && completed.type === 'fail' && options.toleratesFailedRenewal === true)
            return holding({ ...held, done: held.done + 1 }, options, cycles);
          // A failed read of an unfenced resource says nothing about the lock.
          const lost = operation.f !== 'read' && (completed.type !== 'ok' || completed.result === false);
          if (lost) return acting(held, release(held), options, cycles);
          const seen = completed.type === 'ok' ? valueReadBy(completed) : undefined;
          const read = seen === undefined ? held.read : seen;
          const validUntilNs = operation.f === 'renew' ? validUntil(completed.value, context.nowNs) : held.validUntilNs;
          return holding({ ...held, read, validUntilNs, done: held.done + 1 }, options, cycles);
        }),
      ),
    update() {
      return this;
    },
  };
}

/** After a failed release, p3 goes on as p3.1: it may still hold the lock, which a service may grant to it again. */
function nextOwner(owner: string): string {
  const [client, generation = 0] = owner.split('.');
  return `${client}.${Number(generation) + 1}`;
}

/** Waits for the in-flight operation to complete. */
function waitingFor(then: (completed: Completed) => Generator): Generator {
  const self: Generator = { next: () => ({ kind: 'wait', rest: self }), update: then };
  return self;
}

const release = ({ lock, owner, token }: HeldLock): ClientOperation => ({
  f: 'release',
  key: lock,
  value: { owner, token },
});

const invoke = (context: Context, operation: ClientOperation, rest: Generator): Next => ({
  kind: 'operation',
  worker: defined(context.free[0], 'a worker is free'),
  operation,
  rest,
});

/** A pause of up to `maxMs`. */
export const shortPauseMs = (context: Context, maxMs: number): number => integer(context.random, 1, maxMs + 1);

/** A pause of about one lease duration, which ends shortly before or after the lease expires. */
export const longPauseMs = (context: Context, leaseMs: number): number =>
  integer(context.random, 0.7 * leaseMs, 1.3 * leaseMs);
