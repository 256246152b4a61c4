import type { Cell } from './cell.ts';
import { DENIES, EXCHANGES, MAY_EXCHANGE, OBSERVES, REPLACES, WRITES } from './effects.ts';
import type { Pending } from './pending.ts';
import type { IndeterminateOps } from './unknowns.ts';

/**
 * The values that pending operations need next, for models that declare the effect of every operation.
 *
 * The search linearizes another operation ahead of the blocked one only if it writes a value that some pending
 * operation needs. Any other can wait or be omitted, since the next write overwrites its value unobserved (R6 for
 * indeterminate operations, R7 for writes). Diagrams are as in `configuration.ts`:
 *
 *     write 1     |----...
 *     write 2       |----...
 *     read 2             |--|
 *     read 1                  |--|
 *     order: write 2, read 2, write 1, read 1
 *
 * When `read 2` returns, only `write 2` is tried, and when `read 1` returns, only `write 1`.
 */
export class WantedValues {
  private readonly cell: Cell;
  private readonly unknowns: IndeterminateOps;
  private readonly calls: Int32Array;
  /** By value: equal to `stamp` if it is wanted. */
  private readonly stamps: Int32Array;
  private stamp = 0;
  private readonly list: Int32Array;
  private count = 0;
  /**
   * Some pending operation needs any value but the current one, so all others are wanted.
   *
   *     write 1           |--|
   *     cas 1->3 fails         |------|
   *     write 2                  |----...
   *     order: write 1, write 2, cas 1->3 fails
   */
  escape = false;
  /** Some pending write is not covered. */
  private uncovered = false;
  /** By value: the groups of indeterminate operations that write it. */
  private readonly writers = new Map<number, number[]>();
  private readonly exchanging: boolean;

  constructor(cell: Cell, unknowns: IndeterminateOps, calls: Int32Array) {
    this.cell = cell;
    this.unknowns = unknowns;
    this.calls = calls;
    this.stamps = new Int32Array(cell.valueCount);
    this.list = new Int32Array(cell.valueCount);
    const all = Array.from({ length: unknowns.groupCount }, (_, group) => group);
    this.exchanging = all.some((group) => this.exchanges(group));
    for (const group of all) {
      const makes = cell.makes[unknowns.sample(group)]!;
      const groups = this.writers.get(makes);
      if (groups === undefined) this.writers.set(makes, [group]);
      else groups.push(group);
    }
  }

  private exchanges(group: number): boolean {
    const kind = this.cell.kinds[this.unknowns.sample(group)];
    return kind === MAY_EXCHANGE || kind === EXCHANGES;
  }

  get bytes(): number {
    return 8 * this.stamps.length + 8 * this.unknowns.groupCount + 80 * this.writers.size;
  }

  /** Recomputes the wanted values for this position and state. */
  update(position: number, state: number, pending: Pending): void {
    const { ops, linearized } = pending;
    this.stamp++;
    this.count = 0;
    this.escape = false;
    this.uncovered = pending.hasUncovered();
    for (let slot = 0; slot < ops.length; slot++) {
      const op = ops[slot]!;
      if (op >= 0 && ((linearized[slot >>> 5]! >>> (slot & 31)) & 1) === 0) this.addNeedsOf(op, state);
    }
    if (!this.exchanging) return;
    for (let at = 0; at < this.count; at++) this.wantSources(this.list[at]!, position);
  }

  /**
   * Whether to try an operation that leads from one state to the next: if the next is wanted. A write of the value that
   * is there already is of use only if it covers another write (R7).
   *
   *     write 2     |--|
   *     write 1          |---------------|
   *     write 2             |-----------------------|
   *     cas 2->0               |----|
   *     read 0                              |--|
   *     order: write 2, write 1, write 2, cas 2->0, read 0
   *
   * The second `write 2` covers `write 1`, which would otherwise have to follow the `cas` and contradict `read 0`.
   */
  isWorthTrying(op: number, state: number, next: number): boolean {
    const wanted = this.stamps[next] === this.stamp;
    if (next === state) return wanted && this.uncovered && this.cell.kinds[op] === WRITES;
    return wanted || this.escape;
  }

  /** The groups of indeterminate operations that write a value that is wanted by name. */
  writersOfWanted(): readonly number[] {
    if (this.writers.size === 0) return [];
    const found: number[] = [];
    for (let at = 0; at < this.count; at++)
      for (const group of this.writers.get(this.list[at]!) ?? []) found.push(group);
    return found;
  }

  private addNeedsOf(op: number, state: number): void {
    const { kinds, needs } = this.cell;
    switch (kinds[op]) {
      case OBSERVES:
      case EXCHANGES:
        this.want(needs[op]!);
        return;
      case MAY_EXCHANGE:
        this.want(needs[op]!);
        this.escape ||= needs[op] === state;
        return;
      case DENIES:
      case REPLACES:
        this.escape ||= needs[op] === state;
    }
  }

  private want(value: number): void {
    if (this.stamps[value] === this.stamp) return;
    this.stamps[value] = this.stamp;
    this.list[this.count++] = value;
  }

  /**
   * The value that an indeterminate compare-and-set expects is wanted if the value that it writes is.
   *
   *     write 2     |----...
   *     cas 2->1      |----...
   *     read 1             |--|
   *     order: write 2, cas 2->1, read 1
   */
  private wantSources(value: number, position: number): void {
    for (const group of this.writers.get(value) ?? []) {
      if (!this.exchanges(group)) continue;
      const op = this.unknowns.next(group);
      if (op >= 0 && this.calls[op]! < position) this.want(this.cell.needs[op]!);
    }
  }
}
