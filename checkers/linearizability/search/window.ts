import type { Part } from '../part.ts';
import { DROPPED } from './class-table.ts';

/**
 * A part as the search sees it: dropped operations are removed, the rest are renumbered, and each has a class and a
 * slot.
 */
export interface Window {
  /** The operation's number in the part. */
  readonly ops: Int32Array;
  readonly classOf: Int32Array;
  /** `2·op` for an invocation, `2·op + 1` for a return. Indeterminate operations never return. */
  readonly events: Int32Array;
  /**
   * For a definite operation, a number below `width` that no concurrent operation shares (interval colouring). For the
   * n-th indeterminate operation, `-1 - n`.
   */
  readonly slots: Int32Array;
  /** The maximum number of concurrent definite operations. */
  readonly width: number;
  /** The indeterminate operations, in order of invocation. */
  readonly unknown: Int32Array;
  /** 1 for an operation that takes effect before its return or never; `undefined` if there is none. */
  readonly optional: Uint8Array | undefined;
}

/**
 * O(events). `classOf` comes from `ClassTable.classify`. `optional` is 1 for each operation that returns but need not
 * take effect.
 */
export function windowOf(part: Pick<Part, 'definite' | 'events'>, classOf: Int32Array, optional?: Uint8Array): Window {
  const numbers = new Int32Array(classOf.length);
  let length = 0;
  for (let op = 0; op < classOf.length; op++) numbers[op] = classOf[op] === DROPPED ? -1 : length++;
  const ops = new Int32Array(length);
  const own = new Int32Array(length);
  for (let op = 0; op < classOf.length; op++) {
    if (classOf[op] === DROPPED) continue;
    ops[numbers[op]!] = op;
    own[numbers[op]!] = classOf[op]!;
  }
  const events = renumbered(part.events, numbers);
  const may = optional && Uint8Array.from(ops, (op) => optional[op]!);
  return { ops, classOf: own, events, ...colouring(events, ops, part.definite), optional: may };
}

function renumbered(events: Int32Array, numbers: Int32Array): Int32Array {
  const kept = new Int32Array(events.length);
  let count = 0;
  for (let at = 0; at < events.length; at++) {
    const op = numbers[events[at]! >>> 1]!;
    if (op >= 0) kept[count++] = 2 * op + (events[at]! & 1);
  }
  return count === kept.length ? kept : kept.slice(0, count);
}

function colouring(
  events: Int32Array,
  ops: Int32Array,
  definite: Uint8Array,
): Pick<Window, 'slots' | 'width' | 'unknown'> {
  const slots = new Int32Array(ops.length);
  const unknown: number[] = [];
  const free: number[] = [];
  let width = 0;
  for (let at = 0; at < events.length; at++) {
    const op = events[at]! >>> 1;
    if ((events[at]! & 1) === 1) free.push(slots[op]!);
    else if (definite[ops[op]!] === 0) slots[op] = -unknown.push(op);
    else slots[op] = free.pop() ?? width++;
  }
  return { slots, width, unknown: new Int32Array(unknown) };
}
