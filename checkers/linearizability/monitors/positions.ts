import { NEVER } from '../../history/history.ts';

/**
 * Sorts indexes by position in O(length). Positions must be distinct and below `length`, except for negative ones
 * (which must be ascending) and `NEVER`.
 */
export function byPosition(moments: Int32Array, length: number): Int32Array {
  const at = new Int32Array(length).fill(-1);
  const order = new Int32Array(moments.length);
  let filled = 0;
  for (let i = 0; i < moments.length; i++) {
    const moment = moments[i]!;
    if (moment < 0) order[filled++] = i;
    else if (moment !== NEVER) at[moment] = i;
  }
  for (let moment = 0; moment < length; moment++) if (at[moment]! >= 0) order[filled++] = at[moment]!;
  for (let i = 0; i < moments.length; i++) if (moments[i] === NEVER) order[filled++] = i;
  return order;
}

/** Stable counting sort by class. O(items + classes). */
export function byClass(items: Int32Array, classOf: Int32Array, classes: number): Int32Array {
  const end = new Int32Array(classes + 1);
  for (const item of items) end[classOf[item]! + 1]!++;
  for (let k = 0; k < classes; k++) end[k + 1]! += end[k]!;
  const order = new Int32Array(items.length);
  for (const item of items) order[end[classOf[item]!]!++] = item;
  return order;
}

/** How many of the ascending numbers are below the limit. */
export function countBelow(numbers: ArrayLike<number>, limit: number): number {
  let low = 0;
  let high = numbers.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (numbers[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
