import {
  clusterRemovals,
  coarseRemovals,
  eventRemovals,
  prefixPasses,
  removals,
  roundings,
  type ShrinkPass,
  simplifications,
  suffixPasses,
} from './passes.ts';

export interface ShrinkStage {
  readonly passes: readonly ShrinkPass[];
  /** The number of additional seeds that each schedule is tried with. */
  readonly extraSeeds: number;
  /** Repeat the stage until a round changes nothing. */
  readonly repeated: boolean;
}

/**
 * A removal changes later events, such as the next election. So where it pays off (most of the time can be cut, or few
 * candidates remain), each schedule is also tried with other seeds.
 */
export const stages: readonly ShrinkStage[] = [
  { passes: suffixPasses, extraSeeds: 0, repeated: false },
  { passes: prefixPasses, extraSeeds: 8, repeated: false },
  { passes: removals, extraSeeds: 0, repeated: true },
  { passes: removals, extraSeeds: 8, repeated: true },
  { passes: simplifications, extraSeeds: 0, repeated: false },
  // With longer pauses, some events turn out to be unnecessary.
  { passes: removals, extraSeeds: 8, repeated: true },
  { passes: simplifications, extraSeeds: 0, repeated: false },
];

/** A few dozen runs that are enough for most failures. */
export const quickStages: readonly ShrinkStage[] = [
  { passes: coarseRemovals, extraSeeds: 0, repeated: false },
  { passes: eventRemovals, extraSeeds: 0, repeated: true },
  { passes: clusterRemovals, extraSeeds: 0, repeated: false },
  { passes: roundings, extraSeeds: 0, repeated: false },
];
