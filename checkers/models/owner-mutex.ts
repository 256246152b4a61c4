import type { Value } from '../history/operation.ts';
import {
  expiryAfterRenewal,
  expiryOfGrant,
  isRenewal,
  type LockInput,
  type LockResponse,
  mayFollowExpiry,
  parseLockOperation,
} from './lease.ts';
import { illegal, isNeedless, legal, type Model, type Step, unreachable } from './model.ts';
import { keyOf, same, show } from './value.ts';

interface Holder {
  readonly owner: Value;
  /** How far a renewal extends the lease. */
  readonly ttlNs: number;
  /** The earliest time at which the lease can expire. */
  readonly expiresNs: number;
}

/**
 * `sinceNs` is the earliest time at which the lock can have entered this state, because a lease had to expire first.
 */
export interface Lock {
  readonly holder: Holder | null;
  readonly sinceNs: number;
  /** If a release freed the lock: when it was invoked. */
  readonly releasedNs?: number;
}

/**
 * A lock that only its owner can release, and that may be a lease (see `lease.ts`). It is not reentrant: a second
 * acquire by the owner is refused. Tokens are ignored; `fenced-mutex` checks them.
 */
export const ownerMutex: Model<Lock, LockInput, LockResponse> = {
  name: 'owner-mutex',
  summary: 'acquire {owner, ttlMs?}, renew, release by the owner only; leases may expire; one lock per key',
  operations: ['acquire', 'renew', 'release'],
  partition: 'key',
  timed: true,
  initial: { holder: null, sinceNs: 0 },
  startingFrom: (owner) => {
    const forever = Number.POSITIVE_INFINITY;
    const holder = owner === null ? null : { owner, ttlNs: forever, expiresNs: forever };
    return { kind: 'state', state: { holder, sinceNs: 0 } };
  },
  understand: (recorded) => parseLockOperation(recorded, 'owner-mutex'),
  step(lock, input, seen) {
    if (input.until < lock.sinceNs) return illegal(() => `it returned before the previous lease could have expired`);
    switch (input.kind) {
      case 'acquire':
        return acquire(lock, input, seen);
      case 'renew':
      case 'release':
        return renewOrRelease(lock, input, seen);
      default:
        return unreachable(input);
    }
  },
  key: ({ holder, sinceNs, releasedNs = 0 }) =>
    holder === null
      ? `${sinceNs} ${Math.max(sinceNs, releasedNs)}`
      : `${sinceNs} ${holder.expiresNs} ${holder.ttlNs} ${JSON.stringify(keyOf(holder.owner))}`,
  show: ({ holder }) => (holder === null ? 'free' : `held by ${show(holder.owner)}`),
  observes: (input, seen) => input.kind === 'acquire' && seen?.granted === false,
  [isNeedless]: isRenewal,
};

function acquire(
  lock: Lock,
  input: Extract<LockInput, { kind: 'acquire' }>,
  seen: LockResponse | undefined,
): Step<Lock> {
  const { holder } = lock;
  const { owner, ttlNs } = input;
  if (seen?.granted === false) {
    return holder === null ? illegal(() => `${show(owner)} was refused although the lock was free`) : legal(lock);
  }
  if (holder !== null && !mayFollowExpiry(input, holder.expiresNs)) {
    if (seen === undefined) return legal(lock);
    return illegal(() => `it was granted to ${show(owner)} while ${ownerMutex.show(lock)}`);
  }
  const sinceNs = Math.max(lock.sinceNs, holder?.expiresNs ?? 0);
  const expiresNs = expiryOfGrant(input, Math.max(sinceNs, lock.releasedNs ?? 0));
  return legal({ holder: { owner, ttlNs, expiresNs }, sinceNs });
}

function renewOrRelease(
  lock: Lock,
  input: Extract<LockInput, { kind: 'renew' | 'release' }>,
  seen: LockResponse | undefined,
): Step<Lock> {
  const { holder, sinceNs } = lock;
  const isOwner = holder !== null && same(holder.owner, input.owner);
  if (seen === undefined || seen.granted) {
    if (isOwner && input.kind === 'release') return legal({ holder: null, sinceNs, releasedNs: input.from });
    if (isOwner) return legal({ holder: { ...holder, expiresNs: expiryAfterRenewal(input, holder) }, sinceNs });
    if (seen === undefined) return legal(lock);
    return illegal(() => `${show(input.owner)} was allowed to ${input.kind} it while it was ${ownerMutex.show(lock)}`);
  }
  if (!isOwner) return legal(lock);
  if (mayFollowExpiry(input, holder.expiresNs))
    return legal({ holder: null, sinceNs: Math.max(sinceNs, holder.expiresNs) });
  return illegal(() => `${show(input.owner)} could not ${input.kind} it although it was ${ownerMutex.show(lock)}`);
}
