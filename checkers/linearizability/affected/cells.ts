import { NEVER, OK } from '../../history/history.ts';
import { kv } from '../../models/kv.ts';
import { CellView, NO_VALUE } from '../explain/cell-view.ts';
import type { Subproblem } from '../procedure.ts';

/** The anomalies of one register. Operations are identified by their number in the history. */
export interface CellAnomalies {
  /** Operations that observed a value that was overwritten before they started. */
  readonly stale: readonly number[];
  /** Operations that observed a value before any write of it had started. */
  readonly unwritten: readonly number[];
  /** A write that took effect but that no final read reflects: a majority of nodes hold an older value. */
  readonly lost: number | undefined;
}

/** Per-value state of the sweep. Times are event positions. */
interface ValueInfo {
  /** Number of operations that may have written the value. */
  writers: number;
  /** When the last of those writers completed. */
  writersDoneAt: number;
  /** When the first operation that observed the value completed. */
  firstObservedAt: number;
}

/** A completed operation, and the value that the register held after it. */
interface Observation {
  readonly value: number;
  readonly invokedAt: number;
  readonly op: number;
}

const NO_OP = -1;
const noObservation: Observation = { value: NO_VALUE, invokedAt: -1, op: NO_OP };

/** Tracks the observation that started last, and the last one with a different value. */
class LatestObservations {
  private latest = noObservation;
  private other = noObservation;

  otherThan(value: number): Observation {
    return this.latest.value === value ? this.other : this.latest;
  }

  see(sight: Observation): void {
    const { value, invokedAt } = sight;
    if (invokedAt <= this.latest.invokedAt) {
      if (value !== this.latest.value && invokedAt > this.other.invokedAt) this.other = sight;
      return;
    }
    if (value !== this.latest.value) this.other = this.latest;
    this.latest = sight;
  }
}

/**
 * Finds anomalies in one sweep over the events. An operation is stale if all possible writers of its value completed
 * before the start of another operation that showed a different value, and that operation completed before this one
 * started. Anomalous reads are not used as evidence. Finds every contradiction between two operations, but may miss
 * those that involve more. Returns `undefined` if the object is not a register.
 *
 * O(events) time, 100 bytes per value.
 */
export function cellAnomalies(subproblem: Subproblem): CellAnomalies | undefined {
  const view = CellView.of(subproblem, subproblem.model.step === kv.step ? ['delete', 'compare-and-delete'] : []);
  return view && new Sweep(subproblem, view).run();
}

class Sweep {
  private readonly subproblem: Subproblem;
  private readonly view: CellView;
  private readonly known = new Map<number, ValueInfo>();
  private readonly seen = new LatestObservations();
  /** Writes that have taken effect. */
  private readonly written = new LatestObservations();
  /** For each pending operation: the last observation before its start whose value differs from its own. */
  private readonly against = new Map<number, Observation>();
  /** Like `against`, for pending final reads, and counting only writes. */
  private readonly replacedBy = new Map<number, Observation>();
  private readonly stale: number[] = [];
  private readonly unwritten: number[] = [];
  /** The last write that final reads missed, and the nodes that served those reads. */
  private missed = noObservation;
  private readonly missedAt = new Set<string | undefined>();
  private isKept = false;

  constructor(subproblem: Subproblem, view: CellView) {
    this.subproblem = subproblem;
    this.view = view;
    this.known.set(view.initial, { writers: 1, writersDoneAt: -1, firstObservedAt: NEVER });
  }

  run(): CellAnomalies {
    const { ops, events } = this.subproblem.part;
    for (const event of events) {
      const own = event >>> 1;
      if ((event & 1) === 0) this.begin(own, ops[own]!);
      else this.end(own, ops[own]!);
    }
    const { stale, unwritten, missed, isKept } = this;
    const isLost = missed.op !== NO_OP && !isKept && this.isMissedByMajority();
    return { stale, unwritten, lost: isLost ? missed.op : undefined };
  }

  /** A lagging minority of nodes does not make a write lost. */
  private isMissedByMajority(): boolean {
    const { part, history } = this.subproblem;
    const nodes = new Set<string | undefined>();
    for (const op of part.ops) if (history.outcome[op] === OK) nodes.add(history.node(op));
    return 2 * this.missedAt.size > nodes.size;
  }

  private begin(own: number, op: number): void {
    const found = this.view.finds(own);
    if (found !== NO_VALUE) this.against.set(own, this.seen.otherThan(found));
    if (found !== NO_VALUE && this.subproblem.history.phase(op) === 'final') {
      this.replacedBy.set(own, this.written.otherThan(found));
    }
    const made = this.view.makes(own);
    if (made === NO_VALUE) return;
    const writersDoneAt = this.subproblem.part.definite[own] === 1 ? this.subproblem.history.completedAt[op]! : NEVER;
    const known = this.known.get(made);
    if (known === undefined) this.known.set(made, { writers: 1, writersDoneAt, firstObservedAt: NEVER });
    else {
      known.writers++;
      known.writersDoneAt = Math.max(known.writersDoneAt, writersDoneAt);
    }
  }

  private end(own: number, op: number): void {
    const found = this.view.finds(own);
    const made = this.view.makes(own);
    const isWrong = found !== NO_VALUE && this.isWrong(own, op, found);
    const invokedAt = this.subproblem.history.invokedAt[op]!;
    if (made !== NO_VALUE) {
      const sight = { value: made, invokedAt, op };
      this.seen.see(sight);
      this.written.see(sight);
    } else if (found !== NO_VALUE && !isWrong) this.seen.see({ value: found, invokedAt, op });
  }

  private isWrong(own: number, op: number, found: number): boolean {
    const known = this.known.get(found);
    const against = this.against.get(own)!;
    this.against.delete(own);
    if (known === undefined) {
      this.unwritten.push(op);
      return true;
    }
    const isStale = against.invokedAt > replacedFrom(known);
    if (isStale) this.stale.push(op);
    const write = this.replacedBy.get(own);
    if (write !== undefined) this.checkFinalRead(op, write, known);
    known.firstObservedAt = Math.min(known.firstObservedAt, this.subproblem.history.completedAt[op]!);
    return isStale;
  }

  private checkFinalRead(op: number, write: Observation, found: ValueInfo): void {
    if (write.invokedAt <= replacedFrom(found)) {
      this.isKept = true;
      return;
    }
    if (write.invokedAt > this.missed.invokedAt) this.missed = write;
    this.missedAt.add(this.subproblem.history.node(op));
  }
}

/**
 * The position after which an operation that starts and shows a different value proves that this value was overwritten.
 * With several writers, the value may have been written again after it was observed.
 */
const replacedFrom = ({ writers, writersDoneAt, firstObservedAt }: ValueInfo): number =>
  writers === 1 ? Math.min(writersDoneAt, firstObservedAt) : writersDoneAt;
