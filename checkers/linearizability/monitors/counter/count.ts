import type { Part } from '../../part.ts';
import { EarliestFirst } from '../earliest.ts';
import { checkpointMask } from '../evidence.ts';
import type { Intervals } from '../intervals.ts';
import { OBSERVES, PINNED, type Tally, UNIT } from './tally.ts';

/** The operation that could not take effect, and the event position by which it had to. */
export interface Stop {
  readonly op: number;
  readonly at: number;
}

/**
 * Sweeps the events and linearizes every operation as late as possible, so that the total is always minimal.
 *
 * An add that returned its new total (`PINNED`) has a fixed position. All others add one unit, so only their number
 * matters, and the one that returns first is applied first. Suppose that the history is linearizable. By induction,
 * its total is never below ours: we take a step only when an operation that returns now needs it, so the order has
 * taken it too. An exchange argument makes it use our adds: where it applies a different unit add, ours has been
 * invoked and returns no later, so the two can be swapped. Hence it cannot take any step that we cannot, and we pass an
 * observed total no sooner than it does.
 */
export class CounterSweep {
  /** The operations in the order in which they took effect. */
  readonly order: number[] = [];
  private readonly part: Part;
  private readonly tally: Tally;
  private readonly done: Uint8Array;
  /** The pending pinned add that starts from each total. If two start from the same total, one of them later fails. */
  private readonly pinnedFrom = new Map<number, number>();
  private readonly definite: EarliestFirst;
  private readonly unknown: number[] = [];
  private unknownUsed = 0;
  /** For each total, the head of a list of waiting operations, linked through `nextWaiting`. */
  private readonly waiting = new Map<number, number>();
  private readonly nextWaiting: Int32Array;
  private total = 0;

  constructor(part: Part, tally: Tally, { ret }: Intervals) {
    const { length } = part.ops;
    this.part = part;
    this.tally = tally;
    this.done = new Uint8Array(length);
    this.nextWaiting = new Int32Array(length);
    this.definite = new EarliestFirst(ret);
  }

  /** Returns where the sweep stopped, or `undefined` if it reached the end. O(n log p) for p concurrent operations. */
  run(checkpoint: () => void): Stop | undefined {
    const { events } = this.part;
    for (let at = 0; at < events.length; at++) {
      if ((at & checkpointMask) === 0) checkpoint();
      const op = events[at]! >>> 1;
      if ((events[at]! & 1) === 0 ? !this.invoke(op) : this.done[op] === 0 && !this.complete(op)) return { op, at };
    }
    return undefined;
  }

  private invoke(op: number): boolean {
    const { kind, before } = this.tally;
    switch (kind[op]) {
      case OBSERVES:
        if (before[op] === this.total) this.finish(op);
        else this.wait(op);
        return before[op]! >= this.total;
      case PINNED:
        this.pinnedFrom.set(before[op]!, op);
        return before[op]! >= this.total;
      case UNIT:
        if (this.part.definite[op] === 1) this.definite.push(op);
        else this.unknown.push(op);
        return true;
      default:
        if (this.part.definite[op] === 1) this.finish(op);
        return true;
    }
  }

  private wait(op: number): void {
    const total = this.tally.before[op]!;
    this.nextWaiting[op] = this.waiting.get(total) ?? -1;
    this.waiting.set(total, op);
  }

  private complete(op: number): boolean {
    const { kind, after } = this.tally;
    while (this.done[op] === 0) {
      if (kind[op] !== UNIT && this.total >= after[op]!) return false;
      if (!this.step()) return false;
    }
    return true;
  }

  /** Advances to the next total. Returns false if no add is available. */
  private step(): boolean {
    const pinned = this.pinnedFrom.get(this.total);
    if (pinned !== undefined) this.pinnedFrom.delete(this.total);
    const op = pinned ?? this.definite.pop() ?? this.unknown[this.unknownUsed++];
    if (op === undefined) return false;
    this.total += this.tally.delta[op]!;
    this.finish(op);
    this.satisfy();
    return true;
  }

  private satisfy(): void {
    let op = this.waiting.get(this.total);
    if (op === undefined) return;
    this.waiting.delete(this.total);
    for (; op >= 0; op = this.nextWaiting[op]!) this.finish(op);
  }

  private finish(op: number): void {
    this.done[op] = 1;
    this.order.push(op);
  }
}
