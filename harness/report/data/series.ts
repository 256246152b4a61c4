import { lowerBound, none, type Operations, ok, outcomes } from './operations.ts';

export interface Window {
  readonly fromNs: number;
  readonly toNs: number;
  /** The number of equal parts that the window is divided into. */
  readonly buckets: number;
}

/** One value per bucket; `atNs` is the middle of each. */
export interface Rate {
  readonly atNs: Float64Array;
  /** Operations per second by outcome, bucketed by completion time. */
  readonly perSecond: Readonly<Record<(typeof outcomes)[number], Float64Array>>;
}

export interface Latency {
  readonly atNs: Float64Array;
  /** Milliseconds; null where no operation succeeded. Exact quantiles (nearest rank), not estimates. */
  readonly quantiles: readonly { readonly quantile: number; readonly ms: readonly (number | null)[] }[];
}

/** Selects one function by its position in `texts`, or all but some; undefined selects all. */
export type Kind = number | { readonly except: readonly number[] } | undefined;

export const isOfKind = (f: number, kind: Kind): boolean =>
  kind === undefined || (typeof kind === 'number' ? f === kind : !kind.except.includes(f));

const plottedQuantiles = [0.5, 0.95, 0.99, 1] as const;

/**
 * Throughput by outcome. An indeterminate operation counts at the time its client gave up, or else at its invocation.
 */
export function rateOf(operations: Operations, window: Window, kind?: Kind): Rate {
  const { invokedNs, completedNs, outcome, f } = operations.columns;
  const widthNs = (window.toNs - window.fromNs) / window.buckets;
  const series = outcomes.map(() => new Float64Array(window.buckets));
  const each = 1e9 / widthNs;
  for (let row = 0; row < operations.length; row++) {
    const at = completedNs[row] === none ? invokedNs[row]! : completedNs[row]!;
    if (at < window.fromNs || at > window.toNs || !isOfKind(f[row]!, kind)) continue;
    series[outcome[row]!]![bucketOf(at, window, widthNs)]! += each;
  }
  return { atNs: midpoints(window, widthNs), perSecond: { ok: series[0]!, failed: series[1]!, unknown: series[2]! } };
}

/** Latency quantiles of successful operations, bucketed by invocation time. */
export function latencyOf(operations: Operations, window: Window, kind?: Kind): Latency {
  const { invokedNs, completedNs, outcome, f } = operations.columns;
  const widthNs = (window.toNs - window.fromNs) / window.buckets;
  const first = lowerBound(invokedNs, window.fromNs, operations.length);
  const end = lowerBound(invokedNs, window.toNs + 1, operations.length);
  const samples = new Float64Array(end - first);
  const counts = new Int32Array(window.buckets);
  let taken = 0;
  for (let row = first; row < end; row++) {
    if (outcome[row] !== ok || !isOfKind(f[row]!, kind)) continue;
    samples[taken++] = (completedNs[row]! - invokedNs[row]!) / 1e6;
    counts[bucketOf(invokedNs[row]!, window, widthNs)]!++;
  }
  // Operations are sorted by invocation time, so each bucket is a contiguous range.
  let from = 0;
  const buckets = Array.from(counts, (count) => {
    from += count;
    return samples.subarray(from - count, from).sort();
  });
  return {
    atNs: midpoints(window, widthNs),
    quantiles: plottedQuantiles.map((quantile) => ({
      quantile,
      ms: buckets.map((bucket) => bucket[Math.max(0, Math.ceil(quantile * bucket.length) - 1)] ?? null),
    })),
  };
}

/** The time must be inside the window. The window's end belongs to the last bucket. */
const bucketOf = (atNs: number, window: Window, widthNs: number): number =>
  Math.min(window.buckets - 1, Math.floor((atNs - window.fromNs) / widthNs));

const midpoints = ({ fromNs, buckets }: Window, widthNs: number): Float64Array =>
  Float64Array.from({ length: buckets }, (_, bucket) => fromNs + (bucket + 0.5) * widthNs);
