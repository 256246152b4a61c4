import { pick, type Random, randomFrom } from '../../../../support/random.ts';

/** A distribution of durations: at least `minMs`, plus `meanExtraMs` on average. */
export interface LatencyDistribution {
  readonly minMs: number;
  readonly meanExtraMs: number;
}

/** A seed's network and disk latencies in the absence of faults. */
export interface LatencyProfile {
  readonly latency: (from: string, to: string) => LatencyDistribution;
  readonly sync: LatencyDistribution;
}

/**
 * Draws a duration from a heavy-tailed distribution (Lomax, shape 2), as seen on real networks and disks. Avoids
 * logarithms, whose last digit can differ between machines; square roots are exact under IEEE 754.
 */
export const drawMs = ({ minMs, meanExtraMs }: LatencyDistribution, random: Random): number =>
  minMs + meanExtraMs * Math.min(maxTailFactor, 1 / Math.sqrt(1 - random()) - 1);

/**
 * Without a cap, the longest of ten million delays would stall a link for seconds: an unplanned fault that a probe
 * would mistake for a cut.
 */
const maxTailFactor = 100;

/**
 * Profiles range from a single host to hosts in neighbouring cities. In half of all runs, some links are long-distance.
 */
export function latencyProfileOf(seed: number): LatencyProfile {
  const random = randomFrom(seed, 'weather');
  const base = pick(random, latencies);
  const sync = pick(random, syncs);
  const longLinks = random() < 0.5 ? 0 : 0.2;
  return {
    sync,
    latency(from, to) {
      const link = randomFrom(seed, `distance ${from}>${to}`);
      if (link() >= longLinks) return base;
      return { minMs: base.minMs + 5 + 35 * link(), meanExtraMs: base.meanExtraMs };
    },
  };
}

const latencies: readonly LatencyDistribution[] = [
  { minMs: 0.05, meanExtraMs: 0.05 },
  { minMs: 0.1, meanExtraMs: 0.3 },
  { minMs: 0.2, meanExtraMs: 1.5 },
  { minMs: 2, meanExtraMs: 1 },
];
const syncs: readonly LatencyDistribution[] = [
  { minMs: 0.05, meanExtraMs: 0.1 },
  { minMs: 0.2, meanExtraMs: 0.6 },
  { minMs: 1, meanExtraMs: 3 },
  { minMs: 4, meanExtraMs: 2 },
];
