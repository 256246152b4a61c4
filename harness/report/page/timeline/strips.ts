import { lowerBound, none, type Operations, outcomes } from '../../data/operations.ts';

/** Operations of one lane and one outcome, in order; they do not overlap. */
export interface Strip {
  readonly rows: Int32Array;
  readonly startNs: Float64Array;
  readonly endNs: Float64Array;
}

/** By outcome, in the order of `outcomes`. */
export type Lane = readonly Strip[];

/** By row: each operation's lane (`none` if it is hidden) and the end of its bar. */
export interface LaneAssignment {
  readonly lanes: number;
  readonly laneOf: Int32Array;
  readonly endNs: Float64Array;
}

/** Distributes the operations to their lanes with a two-pass counting sort. */
export function stripsOf({ columns, length }: Operations, { lanes, laneOf, endNs }: LaneAssignment): Lane[] {
  const kinds = outcomes.length;
  const from = new Int32Array(lanes * kinds + 1);
  for (let row = 0; row < length; row++) {
    if (laneOf[row] !== none) from[laneOf[row]! * kinds + columns.outcome[row]! + 1]!++;
  }
  for (let strip = 0; strip < lanes * kinds; strip++) from[strip + 1]! += from[strip]!;
  const rows = new Int32Array(from[lanes * kinds]!);
  const starts = new Float64Array(rows.length);
  const ends = new Float64Array(rows.length);
  const next = from.slice();
  for (let row = 0; row < length; row++) {
    if (laneOf[row] === none) continue;
    const at = next[laneOf[row]! * kinds + columns.outcome[row]!]!++;
    rows[at] = row;
    starts[at] = columns.invokedNs[row]!;
    ends[at] = endNs[row]!;
  }
  return Array.from({ length: lanes }, (_, lane) =>
    outcomes.map((_, outcome) => {
      const begin = from[lane * kinds + outcome];
      const end = from[lane * kinds + outcome + 1];
      return {
        rows: rows.subarray(begin, end),
        startNs: starts.subarray(begin, end),
        endNs: ends.subarray(begin, end),
      };
    }),
  );
}

/** The first operation of a strip that ends at or after this time. */
export const firstEndingAt = (strip: Strip, atNs: number): number => lowerBound(strip.endNs, atNs);

/** Like `firstEndingAt`, but gallops from `from`, for a result that is likely to be near it. */
export function nextEndingAt({ endNs }: Strip, from: number, atNs: number): number {
  let step = 1;
  let low = from;
  while (low + step < endNs.length && endNs[low + step]! < atNs) {
    low += step;
    step *= 2;
  }
  let high = Math.min(endNs.length, low + step);
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (endNs[middle]! < atNs) low = middle + 1;
    else high = middle;
  }
  return low;
}
