import { ABSENT } from '../../history/history.ts';
import type { MicroOperations } from '../micro-operations.ts';

/** Transactions with more rows than this get an index, built on first use. */
const maxRowsWithoutIndex = 16;

/** Finds a transaction's last append to a key. */
export class LastAppends {
  private readonly micro: MicroOperations;
  private readonly large = new Map<number, ReadonlyMap<number, number>>();

  constructor(micro: MicroOperations) {
    this.micro = micro;
  }

  /** The row, or `ABSENT`. */
  find(op: number, key: number): number {
    const { micro } = this;
    const first = micro.first[op]!;
    const end = micro.first[op + 1]!;
    if (end - first > maxRowsWithoutIndex) return this.indexOf(op).get(key) ?? ABSENT;
    for (let row = end - 1; row >= first; row--) if (micro.key[row] === key && micro.isWrite(row)) return row;
    return ABSENT;
  }

  private indexOf(op: number): ReadonlyMap<number, number> {
    const known = this.large.get(op);
    if (known !== undefined) return known;
    const { micro } = this;
    const index = new Map<number, number>();
    for (let row = micro.first[op]!; row < micro.first[op + 1]!; row++)
      if (micro.isWrite(row)) index.set(micro.key[row]!, row);
    this.large.set(op, index);
    return index;
  }
}
