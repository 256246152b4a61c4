/** The parts of a campaign record that only `faultline crash` writes. */
import { z } from 'zod';
import { defined } from '../support/defined.ts';

export const searchRecordSchema = z.object({
  /** Every point that was observed and selected, in the order of the node's operations. See `formatPoint`. */
  points: z.array(z.object({ name: z.string(), isSteady: z.boolean() })),
  /** The values of `--accept`. */
  accept: z.array(z.string()),
  /** The shards that got to their end. A search without shards is shard 1. */
  finished: z.array(z.number()),
  /** All shards are expected. */
  isMerged: z.literal(true).exactOptional(),
  notes: z.array(z.string()),
  /** Why some or all points could not be tested. */
  obstacle: z.string().exactOptional(),
});

export const crashRunSchema = z.object({
  /** The value of `--at`. */
  at: z.string(),
  /** Equal for all attempts at one test. */
  test: z.string(),
  /** See `CrashRecord`. */
  isMissed: z.literal(true).exactOptional(),
  /** The run crashed a node, and the violation came after that. */
  followsCrash: z.literal(true).exactOptional(),
  /** See `Diagnosis`. */
  followsRecovery: z.literal(true).exactOptional(),
  /** Of a node that did not recover: the error with which it exited, or else the symptom. */
  error: z.string().exactOptional(),
  weakerThanExt4: z.literal(true).exactOptional(),
});

export type SearchRecord = z.infer<typeof searchRecordSchema>;
export type CrashRun = z.infer<typeof crashRunSchema>;

/** Each shard observes the points itself, so their lists can differ. */
export function mergeSearches(searches: readonly SearchRecord[]): SearchRecord {
  const points = new Map(searches.flatMap((one) => one.points).map((point) => [point.name, point]));
  const obstacle = searches.find((one) => one.obstacle !== undefined)?.obstacle;
  return {
    points: [...points.values()],
    isMerged: true,
    accept: defined(searches[0], 'a merge has a search').accept,
    finished: [...new Set(searches.flatMap(({ finished }) => finished))],
    notes: [...new Set(searches.flatMap(({ notes }) => notes))],
    ...(obstacle !== undefined && { obstacle }),
  };
}
