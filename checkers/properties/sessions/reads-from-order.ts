import type { Budget } from '../../framework/budget.ts';
import { NEVER } from '../../history/history.ts';
import { Frontier } from '../../transactions/frontier.ts';
import type { Action } from './actions.ts';
import type { WriteOrder } from './write-order.ts';
import type { WriteTable } from './writes.ts';

/**
 * The writes-follow-reads order: every write that a process has read precedes all of its later writes, transitively.
 *
 * A frontier has one entry per writer: the row of its newest visible write. Everything that the writer had read before
 * that row must be visible too. This is computed once per write (`past`), in row order, and iterated to a fixed point
 * if a read observed a write that was invoked after it. With a single collection no read can skip the intermediate
 * writes, so `past` is not needed.
 */
export class ReadsFromOrder implements WriteOrder {
  private readonly writes: WriteTable;
  private readonly budget: Budget;
  /** For each write, the frontier implied by its writer's earlier reads, if any. */
  private past: readonly Past[] = [];
  private firstFound: Int32Array | undefined;

  constructor(writes: WriteTable, budget: Budget) {
    this.writes = writes;
    this.budget = budget;
    if (writes.collections.length < 2 || !this.computePasts(true)) return;
    this.past = [];
    while (this.computePasts(false));
  }

  markVisible(known: Frontier, write: number): void {
    const { writer, row } = this.writes;
    if (known.get(writer[write]!) < row[write]!) this.add(known, write, this.past); // otherwise its past is already included
  }

  /** For each write, the first row at which any process observed it or a later write to its collection. */
  get since(): Int32Array {
    this.firstFound ??= this.firstObservations();
    return this.firstFound;
  }

  requires(known: Frontier, write: number): boolean {
    const { writers } = this.writes;
    for (const { process, row } of this.writes.observations[write]!) {
      const writer = writers.get(process);
      if (writer !== undefined && row < known.get(writer)) return true;
    }
    return false;
  }

  /**
   * Finds the shortest dependency path by breadth-first search: the readers of the write, their later writes, the
   * readers of those.
   */
  reason(write: number, found: ReadonlySet<number>): readonly Action[] {
    const { writers, row } = this.writes;
    const paths: { readonly write: number; readonly actions: readonly Action[] }[] = [{ write, actions: [] }];
    /** For each writer, the index among its writes of the earliest one visited. */
    const visited = new Map<number, number>();
    for (const path of paths) {
      for (const observation of this.writes.observations[path.write]!) {
        const writer = writers.get(observation.process);
        if (writer === undefined) continue;
        const own = this.writes.writesBy(writer);
        const from = own.findIndex((other) => row[other]! > observation.row);
        const to = visited.get(writer) ?? own.length;
        if (from === -1 || from >= to) continue;
        visited.set(writer, from);
        const actions = [...path.actions, { ...this.writes.of(path.write), step: observation }];
        const later = own.slice(from, to);
        const last = later.findLast((other) => found.has(other));
        if (last !== undefined) return [...actions, this.writes.of(last)];
        for (const other of later) paths.push({ write: other, actions: [...actions, this.writes.of(other)] });
      }
    }
    return [this.writes.of(write)];
  }

  private firstObservations(): Int32Array {
    const { count, collectionIndex, observations } = this.writes;
    const first = new Int32Array(count);
    for (let write = count - 1; write >= 0; write--) {
      const isLast = collectionIndex[write + 1] !== collectionIndex[write];
      first[write] = isLast ? NEVER : first[write + 1]!;
      for (const { row } of observations[write]!) first[write] = Math.min(first[write]!, row);
    }
    return first;
  }

  /**
   * Makes one pass over the history, and returns whether another is needed. `isOrdered` assumes that every write was
   * invoked before the reads that observed it, so that its past is complete by then. Otherwise pasts grow with each
   * pass until they reach a fixed point.
   */
  private computePasts(isOrdered: boolean): boolean {
    const { writer, row: rows } = this.writes;
    const before = this.past;
    const past: Past[] = [];
    const current: Past[] = [];
    /** For each writer, whether `current` is also some write's past, and must be copied before it is changed. */
    const isShared = new Uint8Array(this.writes.writers.size);
    let isLate = false;
    const { row, by, write: writes } = eventsByRow(this.writes);
    for (let at = 0; at < row.length; at++) {
      this.budget.step();
      const actor = by[at]!;
      const write = writes[at]!;
      if (rows[write] === row[at]) {
        past[write] = current[actor];
        isShared[actor] = 1;
        continue;
      }
      const isLater = rows[write]! > row[at]!;
      isLate ||= isLater;
      const known = current[actor];
      if (isOrdered && known !== undefined && known.get(writer[write]!) >= rows[write]!) continue;
      const more = known === undefined ? new Frontier() : isShared[actor] === 1 ? known.copy() : known;
      isShared[actor] = 0;
      this.add(more, write, isLater ? before : past);
      current[actor] = more;
    }
    this.past = past;
    return isOrdered ? isLate : past.some((known, write) => !isSame(known, before[write]));
  }

  private add(known: Frontier, write: number, past: readonly Past[]): void {
    const { writer, row } = this.writes;
    known.raise(writer[write]!, row[write]!);
    const more = past[write];
    if (more !== undefined) known.join(more);
  }
}

type Past = Frontier | undefined;

const isSame = (one: Past, other: Past): boolean =>
  one === other || (one !== undefined && other !== undefined && one.equals(other));

/** Each writer's writes and first observations, sorted by row. */
function eventsByRow(writes: WriteTable): Record<'row' | 'by' | 'write', Int32Array> {
  const ends = new Int32Array(writes.rows + 1);
  const all = (visit: (row: number, by: number, write: number) => void): void => {
    for (let write = 0; write < writes.count; write++) {
      visit(writes.row[write]!, writes.writer[write]!, write);
      for (const { process, row } of writes.observations[write]!) {
        const writer = writes.writers.get(process);
        if (writer !== undefined) visit(row, writer, write);
      }
    }
  };
  all((row) => ends[row + 1]!++);
  for (let row = 1; row < ends.length; row++) ends[row]! += ends[row - 1]!;
  const length = ends.at(-1)!;
  const sorted = { row: new Int32Array(length), by: new Int32Array(length), write: new Int32Array(length) };
  all((row, by, write) => {
    const at = ends[row]!++;
    sorted.row[at] = row;
    sorted.by[at] = by;
    sorted.write[at] = write;
  });
  return sorted;
}
