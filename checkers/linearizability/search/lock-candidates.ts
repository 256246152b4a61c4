import { type FencedLockState, fencedMutex } from '../../models/fenced-mutex.ts';
import { expiryOfGrant, type LockInput } from '../../models/lease.ts';
import type { AnyModel, Key } from '../../models/model.ts';
import { type Lock, ownerMutex } from '../../models/owner-mutex.ts';
import { keyOf } from '../../models/value.ts';
import { countBelow } from '../monitors/positions.ts';
import type { ClassTable } from './class-table.ts';
import type { Timing } from './timing.ts';
import type { Window } from './window.ts';

/** Also true of a derived model, if it has the same steps. */
export const isLock = ({ step }: AnyModel): boolean => step === ownerMutex.step || step === fencedMutex.step;

interface Acquire {
  readonly op: number;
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
 */
export class LockCandidates {
  /** In order of invocation, with their positions and the running maximum of `retiredAfter`. */
  private readonly acquires: readonly Acquire[];
  private readonly calls: readonly number[];
  private readonly allRetiredAfter: readonly number[];
  private readonly byExpiry: readonly Acquire[];
  private readonly releases: ReadonlyMap<Key, readonly number[]>;
  private readonly timing: Timing;
  private readonly done: Uint8Array;

  constructor({ classOf, unknown }: Window, { inputs }: ClassTable, timing: Timing, done: Uint8Array) {
    const inputOf = (op: number): LockInput => inputs[classOf[op]!] as LockInput;
    const ownerOf = (op: number): Key => keyOf(inputOf(op).owner);
    const lastUse = new Map<Key, number>();
    for (const [op, returned] of timing.returns.entries()) {
      if (inputOf(op).kind !== 'acquire') lastUse.set(ownerOf(op), Math.max(returned, lastUse.get(ownerOf(op)) ?? -1));
    }
    this.acquires = [...unknown].flatMap((op) => {
      const input = inputOf(op);
      if (input.kind !== 'acquire') return [];
      return { op, endsNs: expiryOfGrant(input, 0), retiredAfter: lastUse.get(ownerOf(op)) ?? -1 };
    });
    let latest = -1;
    this.allRetiredAfter = this.acquires.map(({ retiredAfter }) => {
      latest = Math.max(latest, retiredAfter);
      return latest;
    });
    this.calls = this.acquires.map(({ op }) => timing.calls[op]!);
    this.byExpiry = this.acquires.toSorted((a, b) => (a.endsNs === b.endsNs ? 0 : a.endsNs - b.endsNs));
    const others = unknown.filter((op) => inputOf(op).kind !== 'acquire');
    this.releases = Map.groupBy(others, ownerOf);
    this.timing = timing;
    this.done = done;
  }

  /** Those that have been invoked and are unused. */
  at(position: number, state: unknown): number[] {
    const lock = state as Lock | FencedLockState;
    const holder = 'holder' in lock ? lock.holder : lock.grant;
    const { acquires, allRetiredAfter, timing, done } = this;
    const isOpen = (op: number): boolean => done[op] === 0 && timing.calls[op]! < position;
    const found = holder === null ? [] : (this.releases.get(keyOf(holder.owner)) ?? []).filter(isOpen);
    for (let at = countBelow(this.calls, position) - 1; at >= 0 && allRetiredAfter[at]! >= position; at--) {
      const { op, retiredAfter } = acquires[at]!;
      if (retiredAfter >= position && isOpen(op)) found.push(op);
    }
    const retired = this.byExpiry.find(({ op, retiredAfter }) => isOpen(op) && retiredAfter < position);
    return retired === undefined ? found : [...found, retired.op];
  }
}
