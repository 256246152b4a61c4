import type { Budget } from '../../framework/budget.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { FAILED, type History, OK } from '../../history/history.ts';
import { keyNameOf } from '../common/operation-fields.ts';

/** The operations on one key, each list in order of invocation. */
export interface KeyOperations {
  readonly key: string;
  /** With any outcome. */
  readonly writes: readonly number[];
  /** Only the successful ones. */
  readonly reads: readonly number[];
}

/** Groups the operations named `write` and `read` by key, in order of first use. */
export function operationsByKey(
  history: History,
  { write, read }: { readonly write: string; readonly read: string },
  budget: Budget,
  skipped: Skipped,
): readonly KeyOperations[] {
  const writeName = history.names.find(write);
  const readName = history.names.find(read);
  const byKey = new Map<string, { key: string; writes: number[]; reads: number[] }>();
  for (let op = 0; op < history.length; op++) {
    budget.step();
    const isWrite = history.f[op] === writeName;
    if (!isWrite && (history.f[op] !== readName || history.outcome[op] !== OK)) continue;
    const key = skipped.operation(op, () => keyNameOf(history, op));
    if (key === undefined) continue;
    const operations = byKey.get(key) ?? { key, writes: [], reads: [] };
    byKey.set(key, operations);
    (isWrite ? operations.writes : operations.reads).push(op);
  }
  return [...byKey.values()];
}

/** The writes that were invoked before `read` completed. */
export const invokedBefore = (history: History, writes: readonly number[], read: number): readonly number[] =>
  writes.filter((write) => !history.precedes(read, write));

/** Returns a function that counts the writes whose effects a read may have observed. */
export function possibleWriteCounter(history: History, writes: readonly number[]): (read: number) => number {
  const possible = writes.filter((write) => history.outcome[write] !== FAILED);
  return (read) => {
    let low = 0;
    for (let high = possible.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if (history.precedes(read, possible[middle]!)) high = middle;
      else low = middle + 1;
    }
    return low;
  };
}

/** The item whose operation completed first. */
export const firstCompleted = <Item extends { readonly op: number }>(
  { completedAt }: History,
  items: readonly Item[],
): Item | undefined =>
  items.reduce<Item | undefined>(
    (first, item) => (first === undefined || completedAt[item.op]! < completedAt[first.op]! ? item : first),
    undefined,
  );
