import { ABSENT } from '../../history/history.ts';
import type { CycleForm } from '../isolation.ts';
import type { Accesses, OperationTimes } from './accesses.ts';
import { DynamicTopologicalOrder } from './dynamic-topological-order.ts';

/** The initial order of a search. If real time matters, this order already respects it. */
export function initialOrder(accesses: Accesses, history: OperationTimes, form: CycleForm): DynamicTopologicalOrder {
  const after = form === '-realtime' ? afterEach(accesses.transactions, history) : undefined;
  return new DynamicTopologicalOrder(likelyOrder(accesses, history, after !== undefined), after);
}

/**
 * Guesses a serial order. A writer is placed at its completion, or at the completion of a read of its write if that is
 * earlier. A read-only transaction follows the latest writer it read from. With `links`, each transaction also gets a
 * link node at its invocation; see `DynamicTopologicalOrder`.
 */
function likelyOrder(accesses: Accesses, history: OperationTimes, links: boolean): Int32Array {
  const { transactions, writer, firstReader, readers } = accesses;
  const count = transactions.length;
  const completed = transactions.map((op) => Math.min(history.completedAt[op]!, history.eventCount));
  /** The sort key of each node: four times the event position, plus up to three to break ties. */
  const rank = new Int32Array(links ? 2 * count : count);
  const writes = new Uint8Array(count);
  for (const by of writer) if (by !== ABSENT) writes[by] = 1;
  const eachRead = (visit: (by: number, reader: number) => void): void => {
    for (let version = 0; version < writer.length; version++) {
      if (writer[version] === ABSENT) continue;
      for (let at = firstReader[version]!; at < firstReader[version + 1]!; at++) visit(writer[version]!, readers[at]!);
    }
  };
  for (let transaction = 0; transaction < count; transaction++) {
    if (writes[transaction] === 1) rank[transaction] = 4 * completed[transaction]! + 2;
  }
  eachRead((by, reader) => {
    rank[by] = Math.min(rank[by]!, 4 * completed[reader]!);
  });
  eachRead((by, reader) => {
    if (writes[reader] === 0) rank[reader] = Math.max(rank[reader]!, rank[by]! + 1);
  });
  for (let transaction = 0; links && transaction < count; transaction++) {
    const invoked = 4 * history.invokedAt[transactions[transaction]!]!;
    rank[transaction] = Math.max(rank[transaction]!, invoked + 1);
    rank[count + transaction] = invoked;
  }
  return sortedBy(rank, 4 * history.eventCount + 4);
}

/** Sorts the integers from 0 by their ranks, which are below the limit, with a counting sort. */
function sortedBy(rank: Int32Array, limit: number): Int32Array {
  const ends = new Int32Array(limit + 1);
  for (const each of rank) ends[each + 1]!++;
  for (let at = 1; at <= limit; at++) ends[at]! += ends[at - 1]!;
  const sorted = new Int32Array(rank.length);
  for (let number = 0; number < rank.length; number++) sorted[ends[rank[number]!]!++] = number;
  return sorted;
}

/** For each transaction, the first one invoked after it completed, or the number of transactions if there is none. */
function afterEach(transactions: Int32Array, { invokedAt, completedAt }: OperationTimes): Int32Array {
  return transactions.map((op) => {
    let low = 0;
    let high = transactions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (invokedAt[transactions[middle]!]! > completedAt[op]!) high = middle;
      else low = middle + 1;
    }
    return low;
  });
}
