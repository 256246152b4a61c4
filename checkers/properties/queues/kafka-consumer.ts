import type { Assignment, Poll } from './kafka-operations.ts';
import type { Fetch } from './log-records.ts';

interface Position {
  readonly from: number;
  readonly positionedBy: number;
  /** The offset from which the consumer has read without interruption. */
  readonly origin: number;
}

/** A poll of one key. Without `positionedBy`, the system chose its start, such as a committed offset. */
export interface KafkaFetch extends Fetch {
  readonly origin: number;
}

/**
 * The positions of one process's consumer, as far as the history proves them. A transaction moves them only if it
 * commits. A subscribed consumer has positions only within a transaction: it can be rebalanced between two, and clients
 * need not log that.
 */
export class Consumer {
  /** The keys of the last successful `assign`, even if they may have changed since. */
  lastAssigned: ReadonlySet<string> = new Set();
  /** False if a poll may return keys other than `lastAssigned`. */
  isAssigned = false;
  /** The last `assign`, if it moved every key to its beginning. */
  rewoundBy: number | undefined;
  /** The keys that keep their position between transactions. */
  private stable: ReadonlySet<string> | 'all';
  private positions = new Map<string, Position>();
  /** The changes of the open transaction; undefined where a position has become unknown. */
  private readonly pending = new Map<string, Position | undefined>();
  private lastAbort = -1;
  private isAbandoned = false;

  constructor(mayBeSubscribed: boolean) {
    this.stable = mayBeSubscribed ? new Set() : 'all';
  }

  /** A key that stays assigned keeps its position. A new one may start at any offset, such as the committed one. */
  assign(op: number, { keys, positions }: Assignment): void {
    if (this.isAbandoned) return;
    const assigned = new Set(keys);
    this.positions = new Map([...this.positions].filter(([key]) => assigned.has(key)));
    for (const [key, from] of positions) this.positions.set(key, { from, positionedBy: op, origin: from });
    // A client that states its positions has none for other keys. Jepsen's clients continue any key that they received.
    this.stable = positions.size > 0 ? assigned : 'all';
    this.lastAssigned = assigned;
    this.isAssigned = true;
    this.rewoundBy = keys.every((key) => positions.get(key) === 0) ? op : undefined;
  }

  /** Where the next poll starts, for the keys for which that is known. */
  get starts(): ReadonlyMap<string, Position> {
    return this.positions;
  }

  unassign(): void {
    this.isAssigned = false;
    this.stable = new Set();
    this.rewoundBy = undefined;
    this.forget('all');
  }

  forget(keys: Iterable<string> | 'all'): void {
    for (const known of [this.positions, this.pending]) {
      if (keys === 'all') known.clear();
      else for (const key of keys) known.delete(key);
    }
  }

  /** An indeterminate operation may move the consumer at any later time. */
  abandon(): void {
    this.isAbandoned = true;
    this.unassign();
  }

  /** Converts a poll to a fetch from the consumer's position, or else from its first record, and advances. */
  poll(op: number, { key, records }: Poll): KafkaFetch {
    const position = (this.pending.has(key) ? this.pending : this.positions).get(key);
    const { from, origin } = position ?? { from: records[0]!.offset, origin: records[0]!.offset };
    const isInOrder = records.every(({ offset }, at) => offset > (records[at - 1]?.offset ?? from - 1));
    // Clients differ in where they continue after records that are out of order.
    this.pending.set(key, isInOrder ? { from: records.at(-1)!.offset + 1, positionedBy: op, origin } : undefined);
    if (position === undefined) return { op, records, from, origin };
    const fetch = { op, records, ...position };
    return this.lastAbort > position.positionedBy ? { ...fetch, afterAbort: this.lastAbort } : fetch;
  }

  commit(): void {
    for (const [key, position] of this.pending) {
      if (position !== undefined && (this.stable === 'all' || this.stable.has(key))) this.positions.set(key, position);
      else this.positions.delete(key);
    }
    this.pending.clear();
  }

  abort(op: number): void {
    this.lastAbort = op;
    this.pending.clear();
  }
}
