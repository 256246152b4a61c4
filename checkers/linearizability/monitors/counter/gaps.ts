import { NEVER } from '../../../history/history.ts';
import type { Part } from '../../part.ts';
import type { Intervals } from '../intervals.ts';
import { IRRELEVANT, type Tally, UNIT } from './tally.ts';

/** A rise of the total that adds without a result must explain. Times are positions of events. */
export interface Gap {
  readonly size: number;
  /** The operations that show the totals from this gap to the next, in their order. */
  readonly observers: number[];
  /** The first return of this or any later observer. The adds of the gap take effect before it. */
  deadline: number;
  /** The last invocation of this or any earlier observer. Later adds take effect after it. */
  through: number;
  /** The most that indeterminate adds can have contributed up to here, since later totals include the definite ones. */
  slack: number;
}

/**
 * A total that only grows orders the operations that show it. Returns the gaps between them, or `undefined` if real time
 * contradicts that order. O(n log n).
 */
export function gapsOf(
  { events }: Part,
  { kind, before, after, delta }: Tally,
  { call, ret }: Intervals,
): Gap[] | undefined {
  const observers = [...kind.keys()].filter((op) => kind[op] !== IRRELEVANT && kind[op] !== UNIT);
  observers.sort((a, b) => before[a]! - before[b]! || after[a]! - after[b]! || a - b);
  const gaps: Gap[] = [];
  let total = 0;
  let through = -1;
  let returned = 0;
  for (const op of observers) {
    const size = before[op]! - total;
    if (size < 0 || ret[op]! < through) return undefined;
    if (size > 0 || gaps.length === 0) gaps.push({ size, observers: [], deadline: NEVER, through, slack: Infinity });
    total = after[op]!;
    while (through < call[op]!) {
      const event = events[++through]!;
      if ((event & 1) === 1 && kind[event >>> 1] === UNIT) returned += delta[event >>> 1]!;
    }
    returned += delta[op]!;
    const gap = gaps.at(-1)!;
    gap.observers.push(op);
    gap.deadline = Math.min(gap.deadline, ret[op]!);
    gap.through = through;
    gap.slack = total - returned;
  }
  let deadline = NEVER;
  let slack = Infinity;
  for (const gap of gaps.toReversed()) {
    deadline = Math.min(deadline, gap.deadline);
    slack = Math.min(slack, gap.slack);
    gap.deadline = deadline;
    gap.slack = slack;
  }
  return gaps;
}
