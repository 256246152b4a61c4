import { CannotCheck } from '../framework/budget.ts';
import { ABSENT } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { EMPTY } from '../history/tables/list-index.ts';
import { byKey } from './by-key.ts';
import type { AnomalyCollector } from './findings.ts';
import type { MicroOperations } from './micro-operations.ts';
import { initialWritten, writersOf } from './writers.ts';

/** Whether an operation that is not understood may have changed a key between two positions of the history. */
export type MayHaveChanged = (key: number, from: number, to: number) => boolean;

/** An unknown write that names no key inside a transaction affects its event key, or every key if it has none. */
export function unknownChanges(micro: MicroOperations): MayHaveChanged {
  const { history } = micro;
  const byOwnKey = new Map<number, Interval[]>();
  const byEventKey = new Map<number, Interval[]>();
  for (const { op, key } of micro.unknownWrites) {
    const [table, entry] = key === ABSENT ? [byEventKey, history.key[op]!] : [byOwnKey, key];
    const intervals = table.get(entry) ?? [];
    table.set(entry, intervals);
    const maxEnd = Math.max(intervals.at(-1)?.maxEnd ?? -1, history.completedAt[op]!);
    intervals.push({ start: history.invokedAt[op]!, maxEnd });
  }
  return (key, from, to) =>
    micro.unknownWrites.length > 0 &&
    [byOwnKey.get(key), byEventKey.get(micro.eventKey(key)), byEventKey.get(ABSENT)].some(
      (intervals) => intervals !== undefined && overlaps(intervals, from, to),
    );
}

/** An entry of a list sorted by `start`. `maxEnd` is the latest end up to this entry. */
interface Interval {
  readonly start: number;
  readonly maxEnd: number;
}

function overlaps(intervals: readonly Interval[], from: number, to: number): boolean {
  let low = 0;
  for (let high = intervals.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (intervals[middle]!.start <= to) low = middle + 1;
    else high = middle;
  }
  return low > 0 && intervals[low - 1]!.maxEnd >= from;
}

/**
 * Omits every read that may have returned the effect of an unknown write: the write could have produced any value, so the
 * read proves nothing about other transactions. It must still show its own transaction's writes, unless the unknown write
 * was concurrent; `findings` receives the reads that do not.
 */
export function omitReadsAfterUnknownWrites(micro: MicroOperations, findings: AnomalyCollector): void {
  if (micro.unknownWrites.length === 0) return;
  const { history, notation } = micro;
  const mayHaveChanged = unknownChanges(micro);
  for (let row = 0; row < micro.op.length; row++) {
    if (micro.isWrite(row) || micro.value[row] === ABSENT) continue;
    const op = micro.op[row]!;
    const key = micro.key[row]!;
    const at = history.completedAt[op]!;
    if (!mayHaveChanged(key, -1, at)) continue;
    const write = mayHaveChanged(key, history.invokedAt[op]!, at) ? ABSENT : missedOwnWrite(micro, row);
    if (write !== ABSENT) {
      const steps = [write, row].map((each) => notation.describe(micro, each, maxItems)).join(', and then ');
      findings.add('missed-own-write', (name) => `${name(op)} ${steps}`, { at });
    }
    micro.omit(row);
  }
}

const maxItems = 6;

/** The row of an earlier write of the same transaction that a read does not show, or `ABSENT`. */
function missedOwnWrite(micro: MicroOperations, read: number): number {
  const { atoms, value, previous } = micro;
  let rest = value[read]!;
  for (let row = previous[read]!; row !== ABSENT; row = previous[row]!) {
    if (!micro.isWrite(row)) continue;
    if (!micro.notation.readsLists) return value[row] === rest ? ABSENT : row;
    if (rest === EMPTY || atoms.lists.last(rest) !== atoms.parts.find(atoms.get(value[row]!))) return row;
    rest = atoms.lists.beginning(rest);
  }
  return ABSENT;
}

/** Omits every key on which a value does not identify its write: one written twice, or a register's initial value. */
export function omitAmbiguousKeys(micro: MicroOperations, initial: Value = null): void {
  const writers = writersOf(micro);
  const initials = micro.notation.readsLists ? [] : [micro.atoms.find(null), micro.atoms.find(initial)];
  const ambiguous = new Set<number>();
  for (const { key, rows } of byKey(micro, (row) => micro.isWrite(row))) {
    try {
      for (const row of rows) {
        if (initials.includes(micro.value[row]!)) throw initialWritten(micro, row);
        writers.add(row);
      }
    } catch (error) {
      if (!(error instanceof CannotCheck)) throw error;
      micro.skip(error.message);
      ambiguous.add(key);
    }
  }
  if (ambiguous.size === 0) return;
  for (const [row, key] of micro.key.entries()) if (ambiguous.has(key)) micro.omit(row);
}

/** Prevents a pass if keys such as 1 and "1" both occur: writes to one would seem to be unread rather than lost. */
export function skipLookalikeKeys(micro: MicroOperations): void {
  const names = micro.keyAtoms();
  for (const id of names) {
    const name = micro.atoms.get(id);
    if (typeof name !== 'number' || !names.has(micro.atoms.find(String(name)))) continue;
    micro.skip(`the keys ${name} and "${name}" differ only in their type; expected one type for each key`);
    return;
  }
}
