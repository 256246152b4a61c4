import { type FencedLockState, fencedMutex } from '../../models/fenced-mutex.ts';
import { expiryOfGrant, type LockInput } from '../../models/lease.ts';
import type { AnyModel, Key } from '../../models/model.ts';
import { type Lock, ownerMutex } from '../../models/owner-mutex.ts';
import { keyOf } from '../../models/value.ts';
import { countBelow } from '../monitors/positions.ts';
import type { ClassTable } from './class-table.ts';
import type { Timing } from './timing.ts';
import { IndeterminateOps } from './unknowns.ts';
import type { Window } from './window.ts';

/** Also true of a derived model, if it has the same steps. */
export const isLock = ({ step }: AnyModel): boolean => step === ownerMutex.step || step === fencedMutex.step;

/** A group of indeterminate acquires. */
interface Acquire {
  readonly group: number;
  /** The earliest time at which its lease can end. */
  readonly endsNs: number;
  /** The last return of a release or renewal by its owner. */
  readonly retiredAfter: number;
}

/**
 * The indeterminate operations worth trying on a lock with owners. A release changes nothing unless its owner holds the
 * lock.
 *
 * An owner is *retired* once all its releases and renewals have returned. Its indeterminate acquire can then only keep
 * the lock busy until the lease expires. Of such acquires, only the one that expires first is tried (R5). A completion
 * that uses another first has waited for the later expiry before it uses this one, so the two can change places.
 * None is tried while a retired owner holds the lock, since it would change nothing but the earliest expiry.
 */
export class LockCandidates {
  readonly unknowns: IndeterminateOps;
  /** In order of invocation, with their positions and the running maximum of `retiredAfter`. */
  private readonly acquires: Acquire[] = [];
  private readonly invokedAt: number[] = [];
  private readonly allRetiredAfter: number[] = [];
  private readonly byExpiry: readonly Acquire[];
  /** By owner. */
  private readonly retiredAfter = new Map<Key, number>();
  private readonly releases = new Map<Key, number[]>();
  private readonly calls: Int32Array;

  constructor(window: Window, classes: ClassTable, { calls, returns }: Timing) {
    const inputs = Array.from(window.classOf, (opClass) => classes.inputs[opClass] as LockInput);
    this.calls = calls;
    this.unknowns = new IndeterminateOps(window, inputs.some(isLease) ? undefined : (op) => withoutTimes(inputs[op]!));
    for (const [op, input] of inputs.entries()) {
      const owner = keyOf(input.owner);
      if (input.kind !== 'acquire') this.retiredAfter.set(owner, Math.max(returns[op]!, this.lastUseBy(owner)));
    }
    for (let group = 0; group < this.unknowns.groupCount; group++)
      this.add(group, inputs[this.unknowns.sample(group)]!);
    this.byExpiry = this.acquires.toSorted((a, b) => (a.endsNs === b.endsNs ? 0 : a.endsNs - b.endsNs));
  }

  private add(group: number, input: LockInput): void {
    const owner = keyOf(input.owner);
    if (input.kind !== 'acquire') {
      this.releases.set(owner, [...(this.releases.get(owner) ?? []), group]);
      return;
    }
    const retiredAfter = this.lastUseBy(owner);
    this.acquires.push({ group, endsNs: expiryOfGrant(input, 0), retiredAfter });
    this.invokedAt.push(this.calls[this.unknowns.sample(group)]!);
    this.allRetiredAfter.push(Math.max(retiredAfter, this.allRetiredAfter.at(-1) ?? -1));
  }

  private lastUseBy(owner: Key): number {
    return this.retiredAfter.get(owner) ?? -1;
  }

  /** A superset of the groups whose next member is worth trying. */
  at(position: number, state: unknown): number[] {
    const { acquires, allRetiredAfter, unknowns, calls } = this;
    const lock = state as Lock | FencedLockState;
    const holder = 'holder' in lock ? lock.holder : lock.grant;
    const found = holder === null ? [] : [...(this.releases.get(keyOf(holder.owner)) ?? [])];
    for (let at = countBelow(this.invokedAt, position) - 1; at >= 0 && allRetiredAfter[at]! >= position; at--) {
      if (acquires[at]!.retiredAfter >= position) found.push(acquires[at]!.group);
    }
    if (holder !== null && this.lastUseBy(keyOf(holder.owner)) < position) return found;
    const retired = this.byExpiry.find(({ group, retiredAfter }) => {
      const op = unknowns.next(group);
      return op >= 0 && calls[op]! < position && retiredAfter < position;
    });
    return retired === undefined ? found : [...found, retired.group];
  }
}

const isLease = (input: LockInput): boolean => input.kind === 'acquire' && Number.isFinite(input.ttlNs);

/** Without leases, operations that differ only in their times are twins. */
const withoutTimes = (input: LockInput): string =>
  `${input.kind} ${input.kind === 'acquire' ? '' : input.token} ${JSON.stringify(keyOf(input.owner))}`;
