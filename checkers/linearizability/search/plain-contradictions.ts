/**
 * Linear tests for the gross violations that a search refutes only after it has tried the indeterminate operations in
 * every combination. Each returns the position of the first return that proves one, or `undefined`.
 */
import { expiryOfGrant, type LockInput, type LockResponse, mayFollowExpiry } from '../../models/lease.ts';
import type { Key } from '../../models/model.ts';
import { keyOf } from '../../models/value.ts';
import type { Cell } from './cell.ts';
import type { ClassTable } from './class-table.ts';
import { EXCHANGES, NO_VALUE, OBSERVES, WRITES } from './effects.ts';
import type { Timing } from './timing.ts';
import type { Window } from './window.ts';

const NONE = -1;

/** An operation needed a value, although a write of another value lay between all its writers and that operation. */
export function staleValue({ optional }: Window, cell: Cell, { events, calls, returns }: Timing): number | undefined {
  const { kinds, needs, makes } = cell;
  /** By value: the last return of its writers that have been invoked. */
  const writtenUntil = new Int32Array(cell.valueCount).fill(NONE);
  /** By operation: of the writes that returned before it began, the one that began last. */
  const writeBefore = new Int32Array(calls.length);
  let latest = NONE;
  for (const [at, event] of events.entries()) {
    const op = event >>> 1;
    if ((event & 1) === 0) {
      writeBefore[op] = latest;
      if (makes[op] !== NO_VALUE) writtenUntil[makes[op]!] = Math.max(writtenUntil[makes[op]!]!, returns[op]!);
    } else if (returns[op] === at && optional?.[op] !== 1) {
      const write = writeBefore[op]!;
      const isNeeder = kinds[op] === OBSERVES || kinds[op] === EXCHANGES;
      if (isNeeder && write !== NONE && writtenUntil[needs[op]!]! < calls[write]!) return at;
      if (kinds[op] === WRITES) latest = Math.max(latest, op);
    }
  }
  return undefined;
}

/** A lock was granted after another grant, which no release can have ended, and which cannot have expired. */
export function doubleGrant({ classOf }: Window, classes: ClassTable, timing: Timing): number | undefined {
  const { events, calls, returns } = timing;
  const inputOf = (op: number): LockInput => classes.inputs[classOf[op]!] as LockInput;
  /** By owner: the last return of its releases that have been invoked. */
  const releasedUntil = new Map<Key, number>();
  const grantBefore = new Int32Array(calls.length);
  let latest = NONE;
  for (const [at, event] of events.entries()) {
    const op = event >>> 1;
    const input = inputOf(op);
    if ((event & 1) === 0) {
      grantBefore[op] = latest;
      const owner = keyOf(input.owner);
      if (input.kind === 'release') releasedUntil.set(owner, Math.max(releasedUntil.get(owner) ?? NONE, returns[op]!));
      continue;
    }
    const response = classes.seen[classOf[op]!] as LockResponse | undefined;
    if (returns[op] !== at || input.kind !== 'acquire' || response?.granted !== true) continue;
    latest = op;
    const earlier = grantBefore[op]!;
    const grant = earlier === NONE ? undefined : inputOf(earlier);
    if (grant?.kind !== 'acquire' || mayFollowExpiry(input, expiryOfGrant(grant, 0))) continue;
    if ((releasedUntil.get(keyOf(grant.owner)) ?? NONE) < calls[earlier]!) return at;
  }
  return undefined;
}
