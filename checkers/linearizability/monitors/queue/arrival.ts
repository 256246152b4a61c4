import { byPosition } from '../positions.ts';

/** The earliest and latest positions at which each element can be enqueued and dequeued. */
export interface Windows {
  readonly enqueueFrom: Int32Array;
  readonly enqueueBy: Int32Array;
  readonly dequeueFrom: Int32Array;
  readonly dequeueBy: Int32Array;
}

/**
 * Orders the elements so that x precedes y whenever x must be enqueued, or must be dequeued, before y can be.
 *
 * Such an order exists if no two elements contradict each other. Each relation alone is an interval order, so a
 * shortest cycle alternates between the two. But in an interval order, x < y and z < w imply x < w or z < y, which
 * shortens the cycle. Hence some remaining element always has no predecessor: it can be enqueued before any remaining
 * element must be, and likewise dequeued. O(elements + length).
 */
export function inArrivalOrder(windows: Windows, length: number): Int32Array {
  const { enqueueFrom, enqueueBy, dequeueFrom, dequeueBy } = windows;
  const count = enqueueFrom.length;
  const order = new Int32Array(count);
  const waitsFor = new Uint8Array(count).fill(2);
  const done = new Uint8Array(count);
  const ready: number[] = [];
  const release = (from: Int32Array, by: Int32Array) => {
    const calls = byPosition(from, length);
    const deadlines = byPosition(by, length);
    let next = 0;
    let first = 0;
    return () => {
      while (first < count && done[deadlines[first]!] === 1) first++;
      while (next < count && first < count && from[calls[next]!]! <= by[deadlines[first]!]!) {
        if (--waitsFor[calls[next]!]! === 0) ready.push(calls[next]!);
        next++;
      }
    };
  };
  const releaseEnqueues = release(enqueueFrom, enqueueBy);
  const releaseDequeues = release(dequeueFrom, dequeueBy);
  for (let placed = 0; placed < count; placed++) {
    releaseEnqueues();
    releaseDequeues();
    const element = ready.pop();
    if (element === undefined)
      throw new Error(`bug in the queue checker: expected an order of all ${count} elements, found one of ${placed}`);
    order[placed] = element;
    done[element] = 1;
  }
  return order;
}
