import { countBelow } from '../monitors/positions.ts';
import type { Cell } from './cell.ts';
import type { ClassTable } from './class-table.ts';
import { EXCHANGES, MAY_EXCHANGE, NO_VALUE, OBSERVES, UNMENTIONED_VALUE } from './effects.ts';
import type { Search } from './search.ts';
import type { Timing } from './timing.ts';
import { dropUnobservable } from './unobservable.ts';
import { type Window, windowOf } from './window.ts';

/** The part from which a stretch is cut. */
export interface StretchSource {
  readonly window: Window;
  readonly classes: ClassTable;
  readonly cell: Cell;
  readonly timing: Timing;
  /** Makes a search over a window that starts from a value (by number in the effects of the classes). */
  search(window: Window, initial: number): Search;
}

/**
 * A stretch of a part, checked on its own: the operations that are invoked and return within it, starting from an
 * arbitrary state. Operations pending at its start may take effect before they return, or may already have. Those
 * pending at its end, and indeterminate ones, may or may not take effect. If the stretch is illegal from every start,
 * the whole part is illegal, since any linearization of the part restricts to one of the stretch.
 */
export class Stretch {
  private readonly whole: StretchSource;
  private readonly window: Window;
  private readonly roots: readonly number[];
  private root = 0;
  private search: Search | undefined;

  /** Covers positions [`from`, `end`). O(length + operations pending at `from`). */
  constructor(whole: StretchSource, from: number, end: number) {
    const { window, timing, classes } = whole;
    const within = window.events.subarray(from, end);
    const before = openAt(whole, from);
    const invoked = [...before, ...within.filter((event) => (event & 1) === 0).map((event) => event >>> 1)];
    const numbers = new Map(invoked.map((op, number) => [op, number]));
    const definite = Uint8Array.from(invoked, (op) => (timing.returns[op]! < end ? 1 : 0));
    const optional = Uint8Array.from(invoked, (op) => (timing.calls[op]! < from ? 1 : 0));
    const isKept = (event: number) => (event & 1) === 0 || numbers.has(event >>> 1);
    const events = [
      ...before.map((_, number) => 2 * number),
      ...Array.from(within.filter(isKept), (event) => 2 * numbers.get(event >>> 1)! + (event & 1)),
    ];
    const classOf = Int32Array.from(invoked, (op) => window.classOf[op]!);
    const part = { definite, events: Int32Array.from(events) };
    dropUnobservable(part, classOf, classes.effects);
    this.whole = whole;
    this.window = windowOf(part, classOf, optional);
    this.roots = this.possibleRoots(classes);
  }

  get bytes(): number {
    return 64 * this.window.ops.length + (this.search?.bytes ?? 0);
  }

  /** Continues the search from the remaining starting values for about `budget` steps. */
  run(budget: number): 'refuted' | 'explained' | 'paused' {
    for (; this.root < this.roots.length; this.root++) {
      this.search ??= this.whole.search(this.window, this.roots[this.root]!);
      const progress = this.search.run(budget);
      if (progress === 'linearizable') return 'explained';
      if (progress !== 'stuck') return 'paused';
      this.search = undefined;
    }
    return 'refuted';
  }

  /** The starting values worth distinguishing: each one that an operation needs, and one that no operation mentions. */
  private possibleRoots({ effects }: ClassTable): number[] {
    const { classOf } = this.window;
    const needed = new Set<number>();
    for (const opClass of classOf) {
      const kind = effects.kinds[opClass]!;
      if (kind === OBSERVES || kind === EXCHANGES || kind === MAY_EXCHANGE) needed.add(effects.needs[opClass]!);
    }
    return [UNMENTIONED_VALUE, ...needed];
  }
}

/**
 * The operations that are pending at a position and may have an effect after it, in order of invocation.
 * O(indeterminate operations + operations invoked since the earliest pending definite one).
 */
function openAt({ window, cell, timing }: StretchSource, position: number): number[] {
  const { calls, returns } = timing;
  const invoked = countBelow(calls, position);
  const unknown = window.unknown.filter((op) => op < invoked);
  // Every event before the position was an invocation or a return.
  let definite = 2 * invoked - position - unknown.length;
  const open = [...unknown];
  for (let op = invoked - 1; definite > 0; op--) {
    if (window.slots[op]! < 0 || returns[op]! < position) continue;
    open.push(op);
    definite--;
  }
  return open.filter((op) => cell.makes[op] !== NO_VALUE).sort((a, b) => a - b);
}
