import { z } from 'zod';

const counts = z.record(z.string(), z.number());

const walk = z.object({
  /** The steps and scenarios that were possible, each with the situations that it reached. */
  steps: z.record(z.string(), z.object({ tried: z.number(), completed: z.number(), situations: z.array(z.string()) })),
  /** Those that its variant names. */
  preferred: z.array(z.string()).exactOptional(),
});

/** What a run made its system go through. */
export const reachedSchema = z.object({
  /** Absent if no node was seen to lead. */
  leaderChanges: z.number().exactOptional(),
  restarts: z.number(),
  /** How often each kind of fault was injected, also by walks and scenarios. */
  faults: counts.exactOptional(),
  /** The time with at least two kinds of fault. */
  overlapMs: z.number(),
  situations: counts,
  logEvents: counts,
  /** Only for a random walk. */
  walk: walk.exactOptional(),
});

export type WalkReached = z.infer<typeof walk>;
export type Reached = z.infer<typeof reachedSchema>;
