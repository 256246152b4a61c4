import { ABSENT } from '../../history/history.ts';
import type { MicroOperations } from '../micro-operations.ts';
import type { Writers } from '../writers.ts';
import type { ListAnomalyReporter, Update } from './anomaly-reporter.ts';
import type { VersionOrder } from './version-order.ts';

/** The parts of the list analysis that `checkUpdates` uses. */
interface UpdateContext {
  readonly micro: MicroOperations;
  readonly seen: Int32Array;
  readonly writers: Writers;
  readonly order: VersionOrder;
  readonly report: ListAnomalyReporter;
}

/**
 * Checks transactions that both read a key and append to it. The external part of a read must not contain the
 * transaction's own appends. Its append must directly follow what it read last (Adya 1999, chapter 4: G-cursor, with
 * every read made through a cursor). Unobserved appends come last, in any order, so at most one of their transactions
 * can have read the key first.
 *
 * `rows` are those of the key that `order` has loaded. Returns the transaction that read the key and then made an
 * unobserved append, or `ABSENT`.
 */
export function checkUpdates(rows: Int32Array, { micro, seen, writers, order, report }: UpdateContext): number {
  const { op, value } = micro;
  const lengthOf = (read: number): number => order.length[seen[read]!]!;
  let unseen: Update | undefined;
  for (let start = 0, end = 0; start < rows.length; start = end) {
    while (end < rows.length && op[rows[end]!] === op[rows[start]!]) end++;
    if (end === start + 1) continue;
    const own = rows.subarray(start, end);
    checkOwn(own);
    const update = updateOf(own);
    if (update === undefined || lengthOf(update.read) > order.reliable) continue;
    const position = order.position[update.append]!;
    const next = order.after[lengthOf(update.read)]!;
    if (
      next !== ABSENT &&
      op[next] !== op[update.append] &&
      (position === ABSENT || order.position[next]! < position)
    ) {
      report.lostUpdate(update, { read: readOf(next), append: next });
    } else if (position === ABSENT && order.isConsistent) {
      if (unseen !== undefined) report.lostUpdate(update, unseen);
      else unseen = update;
    }
  }
  return unseen === undefined ? ABSENT : op[unseen.append]!;

  function checkOwn(own: Int32Array): void {
    for (const append of own) {
      if (!micro.isWrite(append) || order.position[append] === ABSENT) continue;
      for (const read of own) {
        if (micro.isWrite(read) || !order.contains(seen[read]!, append)) continue;
        if (read < append) report.futureRead(read, append);
        else if (seen[read] !== value[read]) report.duplicateElement(read, writers.valueOf(append));
      }
    }
  }

  function updateOf(own: Int32Array): Update | undefined {
    const first = own.findIndex((row) => micro.isWrite(row));
    // A read without a usable response may have moved the cursor.
    if (first < 1 || micro.previous[own[first]!] !== own[first - 1]) return undefined;
    return { read: own[first - 1]!, append: own[first]! };
  }

  /** The read of the key that precedes an append in its transaction, or `ABSENT`. */
  function readOf(append: number): number {
    return updateOf(rows.filter((row) => op[row] === op[append]))?.read ?? ABSENT;
  }
}
