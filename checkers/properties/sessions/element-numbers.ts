import { ABSENT } from '../../history/history.ts';

/** Items whose range exceeds this multiple of their count stay in a map instead of an array. */
const maxSparseness = 4;

/** Maps list items to the element numbers of a collection; `ABSENT` for items of other collections. */
export class ElementNumbers {
  private readonly numbers = new Map<number, number>();
  /** A dense array indexed by `item - min`, built by `seal` if the items are close enough together. */
  private column: Int32Array | undefined;
  private min = 0;

  set(item: number, element: number): void {
    this.numbers.set(item, element);
  }

  get(item: number): number {
    const { column } = this;
    if (column === undefined) return this.numbers.get(item) ?? ABSENT;
    return column[item - this.min] ?? ABSENT;
  }

  /** Call after the last `set`. */
  seal(): void {
    let min = Number.POSITIVE_INFINITY;
    let max = Number.NEGATIVE_INFINITY;
    for (const item of this.numbers.keys()) {
      min = Math.min(min, item);
      max = Math.max(max, item);
    }
    if (this.numbers.size === 0 || max - min >= maxSparseness * this.numbers.size) return;
    this.min = min;
    this.column = new Int32Array(max - min + 1).fill(ABSENT);
    for (const [item, element] of this.numbers) this.column[item - min] = element;
    this.numbers.clear();
  }
}
