import { ABSENT, type History, NEVER } from '../history/history.ts';
import type { PropertyViolation } from './violations.ts';

/** The skipped writes of one key in order of invocation, with the latest completion up to each. */
interface Intervals {
  readonly invokedAt: number[];
  readonly maxCompletedAt: number[];
}

/**
 * Operations that a property did not understand. Each may have changed its key (every key, if it has none) in any way, at
 * any moment between its invocation and its completion.
 */
export class SkippedWrites {
  private readonly history: History;
  private readonly byKey = new Map<number, Intervals>();

  /** With `keysAreShared`, every write may have changed every key. */
  constructor(history: History, writes: readonly number[], keysAreShared: boolean) {
    this.history = history;
    for (const op of writes.toSorted((a, b) => a - b)) {
      const key = keysAreShared ? ABSENT : history.key[op]!;
      const intervals = this.byKey.get(key) ?? { invokedAt: [], maxCompletedAt: [] };
      this.byKey.set(key, intervals);
      intervals.invokedAt.push(history.invokedAt[op]!);
      intervals.maxCompletedAt.push(Math.max(intervals.maxCompletedAt.at(-1) ?? -1, history.completedAt[op]!));
    }
  }

  get any(): boolean {
    return this.byKey.size > 0;
  }

  /** True if a skipped write could make the operations of this violation correct. */
  explain({ operations, despite }: Pick<PropertyViolation, 'operations' | 'despite'>): boolean {
    if (!this.any || despite === 'all-writes') return false;
    const { invokedAt, completedAt, key } = this.history;
    let from = NEVER;
    let to = operations.length === 0 ? NEVER : -1;
    for (const op of operations) {
      from = Math.min(from, invokedAt[op]!);
      to = Math.max(to, completedAt[op] === NEVER ? invokedAt[op]! : completedAt[op]!);
    }
    if (despite === undefined) from = -1;
    return this.overlap(ABSENT, from, to) || operations.some((op) => this.overlap(key[op]!, from, to));
  }

  private overlap(key: number, from: number, to: number): boolean {
    const intervals = this.byKey.get(key);
    if (intervals === undefined) return false;
    let low = 0;
    for (let high = intervals.invokedAt.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if (intervals.invokedAt[middle]! <= to) low = middle + 1;
      else high = middle;
    }
    return low > 0 && intervals.maxCompletedAt[low - 1]! >= from;
  }
}
