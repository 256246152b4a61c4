import { ABSENT } from '../absent.ts';

/**
 * A column of optional integers from 0 to 2^31 - 2, allocated on first write. Stores each value plus one, so that zero
 * means absent and a new column needs no initialization: untouched rows cost only address space.
 */
export class OptionalColumn {
  private column = new Int32Array(0);
  private readonly rowsExpected: number;

  constructor(rowsExpected = 0) {
    this.rowsExpected = rowsExpected;
  }

  get isEmpty(): boolean {
    return this.column.length === 0;
  }

  get(row: number): number {
    return row < this.column.length ? this.column[row]! - 1 : ABSENT;
  }

  set(row: number, content: number): void {
    if (row >= this.column.length) this.grow(row);
    this.column[row] = content + 1;
  }

  private grow(row: number): void {
    const column = new Int32Array(Math.max(16, 2 * row, this.rowsExpected));
    column.set(this.column);
    this.column = column;
  }
}
