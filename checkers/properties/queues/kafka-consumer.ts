import type { Assignment, Poll } from './kafka-operations.ts';
import type { Fetch } from './log-records.ts';

/**
 * The positions of one process's consumer, as far as the history proves them. Only assigned keys have one: a subscribed
 * consumer can be rebalanced at any time, and clients need not log that.
 */
export class Consumer {
  /** The keys of the last successful `assign`, even if they may have changed since. */
  lastAssigned: readonly string[] = [];
  private assigned: ReadonlySet<string> = new Set();
  private readonly positions = new Map<string, { readonly from: number; readonly positionedBy: number }>();
  private isAbandoned = false;

  /** Without a position, the consumer may resume at any offset, such as the committed one. */
  assign(op: number, { keys, positions }: Assignment): void {
    this.unassign();
    if (this.isAbandoned) return;
    this.assigned = new Set(keys);
    for (const [key, from] of positions) this.positions.set(key, { from, positionedBy: op });
    this.lastAssigned = keys;
  }

  /** Where the next poll starts, for the keys for which that is known. */
  get starts(): ReadonlyMap<string, { readonly from: number }> {
    return this.positions;
  }

  unassign(): void {
    this.assigned = new Set();
    this.forgetPositions();
  }

  forgetPositions(): void {
    this.positions.clear();
  }

  /** An indeterminate operation may move the consumer at any later time. */
  abandon(): void {
    this.isAbandoned = true;
    this.unassign();
  }

  /** Converts a poll to a fetch from the consumer's position, or else from its first record, and advances. */
  poll(op: number, { key, records }: Poll): Fetch {
    const fetch = { op, records, from: records[0]!.offset, ...this.positions.get(key) };
    const isInOrder = records.every(({ offset }, at) => offset > (records[at - 1]?.offset ?? fetch.from - 1));
    // Clients differ in where they continue after records that are out of order.
    if (isInOrder && this.assigned.has(key))
      this.positions.set(key, { from: records.at(-1)!.offset + 1, positionedBy: op });
    else this.positions.delete(key);
    return fetch;
  }
}
