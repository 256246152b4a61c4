import type { Checker } from '../../checker.ts';
import { CannotCheck } from '../../framework/budget.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkOptions, type OptionType } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import type { Skipped } from '../../framework/skipped.ts';
import type { Violations } from '../../framework/violations.ts';
import { FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { pass, undecided } from '../../verdict.ts';
import { malformed } from '../common/operation-fields.ts';
import {
  checkLockOperation,
  lockOperations,
  ownerOf,
  requestField,
  responseField,
  resultOf,
  type Token,
  tokenOf,
} from './lock-operations.ts';

const spec: PropertySpec = {
  name: 'definite-hold',
  writes: [...lockOperations, 'write'],
  reads: ['read'],
  others: 'ignored',
  summary: 'acquire, renew, release: no two clients certainly hold a lock at the same time',
  promise: 'a lock has one holder',
  prefixClosed: true,
  perKey: true,
  counterexample: 'lock',
};

/** The tolerance for clock drift. */
export interface HoldOptions {
  /** The fraction of a lease that is discounted because clocks run at different rates. Default: 0.1. */
  readonly margin?: number;
}

const fraction: OptionType = {
  expected: 'a number from 0 up to, but not including, 1',
  accepts: (value) => typeof value === 'number' && value >= 0 && value < 1,
};

/**
 * Checks that no two clients definitely hold the same lock at the same time.
 *
 * A grant is definitely held from the completion of its `acquire` until the earlier of
 *
 * - the invocation of its release (whatever the response, unless the release definitely failed);
 * - the invocation of its `acquire`, or of its last granted `renew`, plus the TTL less the margin.
 *
 * If the value returned by an `acquire` or `renew` states how long the lock is valid (`validMs`, from the invocation), that
 * duration is used instead, because the client relies on it. An acquire with `minTtlMs` allows the service to shorten the
 * lease to that length.
 *
 * Only the current holder can renew, so a renewal confirms the whole period before it. Without `ttlMs` a grant has no lease
 * and lasts until its release, like a plain mutex. Indeterminate acquires hold nothing.
 *
 * Detects: overlapping definite intervals of two owners. Does not detect overlap within the margin, or damage by a client
 * that continues after its lease expired (only fencing prevents that). Assumes that clock drift is within the margin.
 *
 * Runs in O(n log n) time, to sort the grants of each lock, with about 100 bytes per grant.
 *
 * @example
 * import { definiteHoldOverlap, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"acquire","key":"l","value":{"owner":"a"}}
 * {"process":0,"type":"ok","f":"acquire","key":"l","value":{"owner":"a"}}
 * {"process":1,"type":"invoke","f":"acquire","key":"l","value":{"owner":"b"}}
 * {"process":1,"type":"ok","f":"acquire","key":"l","value":{"owner":"b"}}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(definiteHoldOverlap().check(read.history, limits).verdict.kind); // violation
 */
export function definiteHoldOverlap(options: HoldOptions = {}): Checker {
  checkOptions('definiteHoldOverlap', options, { margin: fraction });
  return property(spec, (history, budget, { violations, skipped }) => {
    budget.claim(8 * history.length);
    const margin = options.margin ?? 0.1;
    const leaseOf = leases(history, margin, skipped);
    const notes = new Notes(history);
    const isWellFormed = (op: number): boolean => {
      budget.step();
      return (
        skipped.operation(op, () => {
          checkLockOperation(history, op, notes);
          return true;
        }) ?? false
      );
    };
    let grants = 0;
    let last: Hold | undefined;
    let isContended = false;
    for (const { key, operations } of byKey(history)) {
      const holds = holdsOf(history, operations, leaseOf, isWellFormed);
      last = holds.at(-1) ?? last;
      isContended ||= new Set(holds.filter(isDefinite).map(({ owner }) => owner)).size > 1;
      grants += holds.length;
      reportOverlaps(history, key, holds, violations);
    }
    if (last !== undefined && !isContended) {
      const { acquire } = last;
      notes.add('uncontended', () => [
        'no lock was definitely held by two owners in turn, so no holds were compared',
        acquire,
      ]);
    }
    const details = { grants, margin, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: grants === 0 ? undecided('the lock was never granted') : pass, details };
  });
}

/** One grant. Times are nanoseconds, or positions if the history has no times (and therefore no expiring leases). */
interface Hold {
  readonly acquire: number;
  readonly owner: string;
  readonly token: Token | undefined;
  readonly from: number;
  /** Infinity for a grant without a lease. */
  leaseEnd: number;
  released: number;
}

const endOf = (hold: Hold): number => Math.min(hold.leaseEnd, hold.released);

const isDefinite = (hold: Hold): boolean => hold.from < endOf(hold);

/** The grants of one lock, in order of the acquires' invocations. */
function holdsOf(
  history: History,
  operations: Int32Array,
  leaseOf: LeaseOf,
  isWellFormed: (op: number) => boolean,
): Hold[] {
  const acquire = history.names.find('acquire');
  const renew = history.names.find('renew');
  const release = history.names.find('release');
  const owners = new Map<string, Owner>();
  const holds: Hold[] = [];
  for (const op of operations) {
    const f = history.f[op];
    if ((f !== acquire && f !== renew && f !== release) || history.outcome[op] === FAILED) continue;
    if (!isWellFormed(op)) continue;
    const name = ownerOf(history, op);
    const owner = owners.get(name) ?? new Owner(history, leaseOf, name);
    owners.set(name, owner);
    if (f === release) owner.release(op);
    else if (isRefusal(resultOf(history, op))) continue;
    else if (f === renew) owner.renew(op);
    else {
      const hold = owner.acquire(op);
      if (hold !== undefined) holds.push(hold);
    }
  }
  for (const owner of owners.values()) owner.confirmRenewals();
  return holds;
}

/**
 * `false` or null means that the lock is held by another owner, or no longer held. A plain mutex grants without a
 * result.
 */
const isRefusal = (result: Value | undefined): boolean => result === false || result === null;

/**
 * One owner's operations on one lock, in invocation order. It can be ambiguous which grant an operation affected
 * (owners with several processes, indeterminate calls, locks without tokens). A release then ends every grant that it
 * may have ended, and a renewal extends a grant only if it can have affected no other.
 */
class Owner {
  private readonly history: History;
  private readonly leaseOf: LeaseOf;
  private readonly name: string;
  /** Acquires that were or may have been granted. */
  private readonly attempts: number[] = [];
  /** For each attempt, the latest completion among it and all earlier attempts. */
  private readonly attemptsDoneAt: number[] = [];
  private readonly byAttempt = new Map<number, Hold>();
  private readonly byToken = new Map<Token, Hold>();
  private readonly renewalsWithoutToken: number[] = [];
  /** The grants that no release without a token has ended yet. */
  private open: Hold[] = [];
  /** Grants without a token, which a release with any token may end. */
  private openWithoutToken: Hold[] = [];
  /** The latest release completion so far, per token; `undefined` is the key for releases without one. */
  private readonly releasesDoneAt = new Map<Token | undefined, number>();
  private anyReleaseDoneAt = -1;

  constructor(history: History, leaseOf: LeaseOf, name: string) {
    this.history = history;
    this.leaseOf = leaseOf;
    this.name = name;
  }

  /** Returns the new grant, or `undefined` if there is no definite one. */
  acquire(op: number): Hold | undefined {
    const { history, name } = this;
    const completedAt = history.completedAt[op]!;
    this.attempts.push(op);
    this.attemptsDoneAt.push(Math.max(this.attemptsDoneAt.at(-1) ?? -1, completedAt));
    if (history.outcome[op] !== OK) return undefined;
    const token = tokenOf(resultOf(history, op));
    // A repeated token is the same grant, whose lease started with its first acquire.
    if (token !== undefined && this.byToken.has(token)) return undefined;
    const from = history.timed ? history.completedNs[op]! : completedAt;
    const leaseEnd = invocation(history, op) + this.leaseOf(op);
    const hold: Hold = { acquire: op, owner: name, token, from, leaseEnd, released: Number.POSITIVE_INFINITY };
    this.byAttempt.set(op, hold);
    if (token !== undefined) this.byToken.set(token, hold);
    if (this.mayBeReleasedAlready(op, token)) return undefined;
    this.open.push(hold);
    if (token === undefined) this.openWithoutToken.push(hold);
    return hold;
  }

  renew(op: number): void {
    if (this.history.outcome[op] !== OK) return;
    const token = tokenOf(requestField(this.history, op, 'token'));
    if (token === undefined) this.renewalsWithoutToken.push(op);
    else this.extend(this.byToken.get(token), op);
  }

  release(op: number): void {
    const { history } = this;
    const token = tokenOf(requestField(history, op, 'token'));
    const completedAt = history.completedAt[op]!;
    this.releasesDoneAt.set(token, Math.max(this.releasesDoneAt.get(token) ?? -1, completedAt));
    this.anyReleaseDoneAt = Math.max(this.anyReleaseDoneAt, completedAt);
    const at = invocation(history, op);
    if (token === undefined) {
      for (const hold of this.open) end(hold, at);
      this.open = [];
    } else {
      end(this.byToken.get(token), at);
      for (const hold of this.openWithoutToken) end(hold, at);
    }
    this.openWithoutToken = [];
  }

  /** Applies the renewals without a token. Must be called after all acquires are known. */
  confirmRenewals(): void {
    for (const op of this.renewalsWithoutToken) {
      const last = this.attempts.findLastIndex(
        (attempt) => this.history.invokedAt[attempt]! < this.history.completedAt[op]!,
      );
      if (last === -1) continue;
      const attempt = this.attempts[last]!;
      const isOnlyOne = last === 0 || this.attemptsDoneAt[last - 1]! < this.history.invokedAt[attempt]!;
      if (isOnlyOne) this.extend(this.byAttempt.get(attempt), op);
    }
  }

  /** A release that had not completed when the acquire started may have taken effect after the grant. */
  private mayBeReleasedAlready(op: number, token: Token | undefined): boolean {
    const done =
      token === undefined
        ? this.anyReleaseDoneAt
        : Math.max(this.releasesDoneAt.get(undefined) ?? -1, this.releasesDoneAt.get(token) ?? -1);
    return done > this.history.invokedAt[op]!;
  }

  private extend(hold: Hold | undefined, op: number): void {
    const { history } = this;
    if (hold === undefined || !history.precedes(hold.acquire, op)) return;
    const specifiesDuration =
      requestField(history, op, 'ttlMs') !== undefined || responseField(history, op, 'validMs') !== undefined;
    const leased = specifiesDuration ? op : hold.acquire;
    hold.leaseEnd = Math.max(hold.leaseEnd, invocation(history, op) + this.leaseOf(leased));
  }
}

function end(hold: Hold | undefined, at: number): void {
  if (hold !== undefined) hold.released = Math.min(hold.released, at);
}

/** The guaranteed length of the lease that an `acquire` or `renew` was granted, in nanoseconds. */
type LeaseOf = (op: number) => number;

/**
 * A lease of unknown length is guaranteed for zero time. A renewal of unknown length may also have shortened an earlier
 * lease.
 */
function leases(history: History, margin: number, skipped: Skipped): LeaseOf {
  const renew = history.names.find('renew');
  return (op) => {
    const parse = () => Math.min(leaseNs(history, op, margin), shortestCapNs(history, op, margin));
    return (history.f[op] === renew ? skipped.operation(op, parse) : skipped.key(parse)) ?? 0;
  };
}

function shortestCapNs(history: History, op: number, margin: number): number {
  if (requestField(history, op, 'ttlMs') === undefined) return Number.POSITIVE_INFINITY;
  const ms = requestField(history, op, 'minTtlMs') ?? Number.POSITIVE_INFINITY;
  if (typeof ms !== 'number' || ms < 0) throw malformed(history, op, 'a number as "minTtlMs"', ms);
  return ms * 1e6 * (1 - margin);
}

function leaseNs(history: History, op: number, margin: number): number {
  const validMs = responseField(history, op, 'validMs') ?? undefined;
  const ms = validMs ?? requestField(history, op, 'ttlMs');
  if (ms === undefined) return Number.POSITIVE_INFINITY;
  if (typeof ms !== 'number' || (ms < 0 && validMs === undefined))
    throw malformed(history, op, `a number as "${validMs === undefined ? 'ttlMs' : 'validMs'}"`, ms);
  if (!history.timed) throw new CannotCheck('checking leases requires reliable timestamps, and the history has none');
  return ms * 1e6 * (validMs === undefined ? 1 - margin : 1);
}

const invocation = (history: History, op: number): number =>
  history.timed ? history.invokedNs[op]! : history.invokedAt[op]!;

/** Sweeps over the holds by start time, tracking the two latest-ending holds with different owners. */
function reportOverlaps(history: History, key: number, holds: readonly Hold[], breaches: Violations): void {
  const certain = holds.filter(isDefinite).sort((a, b) => a.from - b.from);
  let longest: Hold | undefined;
  let longestOfOtherOwner: Hold | undefined;
  for (const hold of certain) {
    const rival = longest?.owner === hold.owner ? longestOfOtherOwner : longest;
    if (rival !== undefined && endOf(rival) > hold.from) {
      const why = `${hold.owner} got the lock${ofKey(history, key)} while ${rival.owner} still held it`;
      breaches.add('overlap', hold.acquire, () => ({
        why,
        operations: [rival.acquire, hold.acquire],
        despite: 'earlier-writes',
      }));
    }
    if (longest === undefined || endOf(hold) > endOf(longest)) {
      if (longest?.owner !== hold.owner) longestOfOtherOwner = longest;
      longest = hold;
    } else if (
      longest.owner !== hold.owner &&
      (longestOfOtherOwner === undefined || endOf(hold) > endOf(longestOfOtherOwner))
    )
      longestOfOtherOwner = hold;
  }
}
