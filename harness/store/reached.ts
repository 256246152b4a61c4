import { z } from 'zod';

const counts = z.record(z.string(), z.number());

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
});

export type Reached = z.infer<typeof reachedSchema>;
