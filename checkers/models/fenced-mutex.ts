import type { Value } from '../history/operation.ts';
import {
  expiryAfterRenewal,
  expiryOfGrant,
  isRenewal,
  type LockInput,
  type LockResponse,
  mayFollowExpiry,
  parseLockOperation,
  type Token,
} from './lease.ts';
import { illegal, isNeedless, legal, type Model, refused, type Step, unreachable } from './model.ts';
import { keyOf, same, show } from './value.ts';

interface Grant {
  readonly owner: Value;
  /** `undefined` while the grant can only come from an indeterminate acquire, whose token no client observed. */
  readonly token: Token | undefined;
  /** While the token is unknown: the tokens ruled out because their use was denied, ascending. */
  readonly denied: readonly Token[];
  readonly ttlNs: number;
  readonly expiresNs: number;
  /** A response showed that the lease expired. Services remove such a lock lazily, so it may still block others. */
  readonly hasLapsed?: true;
}

export interface FencedLockState {
  readonly grant: Grant | null;
  /** The highest token observed. It survives release and expiry. */
  readonly last: Token;
  /** The earliest time at which the lock can have entered this state, because a lease had to expire first. */
  readonly sinceNs: number;
  /** If a release freed the lock: when it was invoked. */
  readonly releasedNs?: number;
}

/**
 * An `owner-mutex` in which every grant has a fencing token (the `result` of the acquire) higher than all earlier ones.
 * Renew and release must specify the owner and token of the current grant. Tokens may leave gaps. The token of an
 * unobserved grant is somewhere above `last`.
 */
export const fencedMutex: Model<FencedLockState, LockInput, LockResponse> = {
  name: 'fenced-mutex',
  summary: 'owner-mutex whose grants carry rising fencing tokens (acquire ok result = token); one lock per key',
  operations: ['acquire', 'renew', 'release'],
  partition: 'key',
  timed: true,
  initial: { grant: null, last: Number.NEGATIVE_INFINITY, sinceNs: 0 },
  startingFrom: (value) =>
    typeof value === 'number'
      ? { kind: 'state', state: { grant: null, last: value, sinceNs: 0 } }
      : refused('the initial value of a fenced-mutex must be a number: the highest token issued so far'),
  understand(recorded) {
    const understood = parseLockOperation(recorded, 'fenced-mutex');
    if (understood.kind === 'refused') return understood;
    const { input, seen } = understood;
    if (input.kind === 'acquire' && seen?.granted && seen.token === undefined) {
      return refused('the model fenced-mutex requires the token as the result of a granted acquire');
    }
    if (input.kind !== 'acquire' && input.token === undefined) {
      return refused(
        `the model fenced-mutex requires a ${input.kind} to specify its token: {"owner": ..., "token": ...}`,
      );
    }
    return understood;
  },
  step(state, input, seen) {
    if (input.until < state.sinceNs) return illegal(() => `it returned before the previous lease could have expired`);
    switch (input.kind) {
      case 'acquire':
        return acquire(state, input, seen);
      case 'renew':
      case 'release':
        return renewOrRelease(state, input, seen);
      default:
        return unreachable(input);
    }
  },
  key: ({ grant, last, sinceNs, releasedNs = 0 }) =>
    grant === null
      ? `${last} ${sinceNs} ${Math.max(sinceNs, releasedNs)}`
      : `${last} ${sinceNs} ${grant.token} ${grant.denied} ${grant.expiresNs} ${grant.ttlNs} ${grant.hasLapsed} ${JSON.stringify(keyOf(grant.owner))}`,
  show: ({ grant, last }) =>
    grant === null
      ? `free, highest token ${last}`
      : `held by ${show(grant.owner)} with ${grant.token === undefined ? `a token above ${last}` : `token ${grant.token}`}`,
  observes: (input, seen) => input.kind === 'acquire' && seen?.granted === false,
  [isNeedless]: isRenewal,
};

function acquire(
  state: FencedLockState,
  input: Extract<LockInput, { kind: 'acquire' }>,
  seen: LockResponse | undefined,
): Step<FencedLockState> {
  const { grant, last } = state;
  const { owner, ttlNs } = input;
  if (seen?.granted === false) {
    return grant === null ? illegal(() => `${show(owner)} was refused although the lock was free`) : legal(state);
  }
  if (grant !== null && !mayFollowExpiry(input, grant.expiresNs)) {
    if (seen === undefined) return legal(state);
    return illegal(() => `it was granted to ${show(owner)} while ${fencedMutex.show(state)}`);
  }
  const sinceNs = Math.max(state.sinceNs, grant?.expiresNs ?? 0);
  const token = seen?.token;
  if (token !== undefined && token <= last) {
    return illegal(() => `it was granted with token ${token} after token ${last} had been issued`);
  }
  const expiresNs = expiryOfGrant(input, Math.max(sinceNs, state.releasedNs ?? 0));
  return legal({ grant: { owner, token, denied: [], ttlNs, expiresNs }, last: token ?? last, sinceNs });
}

function renewOrRelease(
  state: FencedLockState,
  input: Extract<LockInput, { kind: 'renew' | 'release' }>,
  seen: LockResponse | undefined,
): Step<FencedLockState> {
  const { grant, last, sinceNs } = state;
  const token = input.token!; // `understand` refuses one without it
  const isOwner = grant !== null && same(grant.owner, input.owner);
  const mayBeToken = isOwner && grant.token === undefined && token > last && !grant.denied.includes(token);
  if (seen === undefined || seen.granted) {
    if (mayBeToken || (isOwner && grant.token === token)) {
      if (input.kind === 'release') return legal({ grant: null, last: token, sinceNs, releasedNs: input.from });
      if (grant.hasLapsed)
        return seen === undefined
          ? legal(state)
          : illegal(() => `${show(input.owner)} renewed it after its lease had ended`);
      const expiresNs = expiryAfterRenewal(input, grant);
      return legal({ grant: { ...grant, token, denied: [], expiresNs }, last: token, sinceNs });
    }
    if (seen === undefined) return legal(state);
    return illegal(
      () => `${show(input.owner)} was allowed to ${input.kind} it with token ${token} while ${fencedMutex.show(state)}`,
    );
  }
  if (mayBeToken) {
    // The token may instead have been correct and its lease expired, but this state allows every history that one does.
    const denied = [...grant.denied, token].sort((a, b) => (a < b ? -1 : 1));
    return legal({ grant: { ...grant, denied }, last, sinceNs });
  }
  if (!isOwner || grant.token !== token) return legal(state);
  if (mayFollowExpiry(input, grant.expiresNs)) {
    return legal({ grant: { ...grant, hasLapsed: true }, last, sinceNs: Math.max(sinceNs, grant.expiresNs) });
  }
  return illegal(() => `${show(input.owner)} could not ${input.kind} it although it was ${fencedMutex.show(state)}`);
}
