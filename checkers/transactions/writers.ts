import { CannotCheck } from '../framework/budget.ts';
import { ABSENT, FAILED } from '../history/history.ts';
import { canonical } from '../history/tables/values.ts';
import type { MicroOperations } from './micro-operations.ts';

/**
 * Maps the values of the current key to the rows that wrote them. One array over all values serves every key, and is
 * never cleared.
 */
export class Writers {
  private readonly micro: MicroOperations;
  private readonly values: Int32Array;
  /** For each value, the row that last wrote it, to any key. */
  private readonly writer: Int32Array;
  /** Maps a write that did not fail to the first failed write of the same value and key. */
  readonly failedAttempt = new Map<number, number>();

  /**
   * `values` holds the id (below `size`) of the value that each row writes. It is `ABSENT` for reads and for values
   * that are never read.
   */
  constructor(micro: MicroOperations, values: Int32Array, size: number) {
    this.micro = micro;
    this.values = values;
    this.writer = new Int32Array(size);
  }

  /** What the row writes, or `ABSENT`. */
  valueOf(row: number): number {
    return this.values[row]!;
  }

  /** The row that wrote the value to the key, or `ABSENT`. All writes to the key must have been added. */
  of(value: number, key: number): number {
    const row = this.writer[value]!;
    return this.values[row] === value && this.micro.key[row] === key ? row : ABSENT;
  }

  /**
   * Adds a write. A retry that did not fail takes precedence over a failed write of the same value. Among failed
   * writes, the first is kept.
   *
   * @throws CannotCheck if two writes that did not fail have the same value
   */
  add(row: number): void {
    const { micro } = this;
    const value = this.values[row]!;
    if (value === ABSENT) return;
    const other = this.of(value, micro.key[row]!);
    if (other !== ABSENT && other !== row) {
      const isFailed = this.hasFailed(row);
      const wasFailed = this.hasFailed(other);
      if (isFailed && !wasFailed && !this.failedAttempt.has(other)) this.failedAttempt.set(other, row);
      if (isFailed) return;
      if (!wasFailed) throw writtenTwice(micro, other, row);
      this.failedAttempt.set(row, other);
    }
    this.writer[value] = row;
  }

  private hasFailed(row: number): boolean {
    return this.micro.history.outcome[this.micro.op[row]!] === FAILED;
  }
}

/** The writers of a list or register history. List elements are ids in `atoms.parts`. */
export function writersOf(micro: MicroOperations): Writers {
  const { atoms, value, notation } = micro;
  const numberOf = (atom: number): number => (notation.readsLists ? atoms.parts.find(atoms.get(atom)) : atom);
  const values = value.map((atom, row) => (micro.isWrite(row) ? numberOf(atom) : ABSENT));
  return new Writers(micro, values, notation.readsLists ? atoms.parts.size : atoms.size);
}

/** The error for a write of the initial value, which makes reads of its register ambiguous. */
export function initialWritten(micro: WriteRows, row: number): CannotCheck {
  const what = `${canonical(micro.atoms.get(micro.value[row]!))} was written to ${micro.keyName(micro.key[row]!)}`;
  return new CannotCheck(
    `${what} (index ${micro.history.index(micro.op[row]!)}); that value is reserved for keys that were never written`,
  );
}

type WriteRows = Pick<MicroOperations, 'history' | 'op' | 'key' | 'value' | 'atoms' | 'keyName'>;

/** The error for two rows that write the same value to the same key. */
export function writtenTwice(micro: WriteRows, one: number, other: number): CannotCheck {
  const [first, second] = [one, other].map((row) => micro.history.index(micro.op[row]!));
  const what = `${canonical(micro.atoms.get(micro.value[one]!))} was written to ${micro.keyName(micro.key[one]!)}`;
  return new CannotCheck(`${what} twice, at index ${first} and ${second}; written values must be unique for each key`);
}
