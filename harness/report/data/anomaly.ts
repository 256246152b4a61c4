import { listIn, recordOf, recordsIn } from './fields.ts';
import { none, type Operations, type Row, rowOf, rowOfIndex } from './operations.ts';

/** An isolation anomaly, parsed from the details of the isolation checker's finding. */
export interface Anomaly {
  /** The dependency cycle; empty if the anomaly is not a cycle. */
  readonly cycle: readonly Dependency[];
  /** Transactions in the explanation that are not in the cycle. */
  readonly others: readonly Transaction[];
}

export interface Transaction {
  /** `T1`, as in the explanation. */
  readonly name: string;
  readonly row: Row;
  /** Descriptions of its relevant steps. */
  readonly steps: readonly string[];
}

export interface Dependency {
  readonly from: Transaction;
  readonly to: Transaction;
  /** A description of the kind of dependency. */
  readonly kind: string;
  readonly why: string;
}

const kinds: Readonly<Record<string, (from: string, to: string) => string>> = {
  wr: (from, to) => `${to} read what ${from} wrote`,
  ww: (from, to) => `${to} wrote a later version than ${from}`,
  rw: (from, to) => `${from} did not see what ${to} wrote`,
  process: (from, to) => `${to} followed ${from} in the same process`,
  realtime: (from, to) => `${to} started after ${from} had completed`,
};

/**
 * Undefined if the details contain no anomaly (they come from another checker) or cite missing
 * operations.
 */
export function anomalyOf(details: unknown, operations: Operations): Anomaly | undefined {
  const { indexes, steps, dependencies } = recordOf(recordOf(details).shown);
  const transactions = new Map<unknown, Transaction>();
  for (const [at, index] of listIn(indexes).entries()) {
    const row = typeof index === 'number' ? rowOfIndex(operations, index) : none;
    if (row === none) return undefined;
    const descriptions = listIn(listIn(steps)[at]).filter((step) => typeof step === 'string');
    transactions.set(index, { name: `T${at + 1}`, row: rowOf(operations, row), steps: descriptions });
  }
  const cycle: Dependency[] = [];
  for (const { from: earlier, to: later, kind, why } of recordsIn(dependencies)) {
    const from = transactions.get(earlier);
    const to = transactions.get(later);
    if (from === undefined || to === undefined) return undefined;
    const describe = kinds[String(kind)] ?? ((first, second) => `${first} comes before ${second}`);
    cycle.push({ from, to, kind: describe(from.name, to.name), why: typeof why === 'string' ? why : '' });
  }
  const others = [...transactions.values()].filter((each) => cycle.every(({ from }) => from !== each));
  return transactions.size === 0 ? undefined : { cycle, others };
}
