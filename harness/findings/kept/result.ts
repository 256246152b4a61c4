import { z } from 'zod';
import { doubtSchema } from '../../store/doubt-schema.ts';

/** The result of testing a kept finding, as in `faultline test --json` and in a campaign's record. */
export const keptResultSchema = z.object({
  name: z.string(),
  system: z.string(),
  verdict: z.enum(['pass', 'violation', 'undecided', 'error']),
  /** `recurred` and `new` are violations: the finding's own, or another one. Only a confirmation ends in `fixed`. */
  state: z.enum([
    'fixed',
    'not recurred',
    'recurred',
    'new',
    'accepted',
    'accepted, but not found',
    'undecided',
    'error',
  ]),
  why: z.string(),
  /** Only for an accepted finding. */
  reason: z.string().exactOptional(),
  /** The accepted finding that a new violation could be a symptom of. */
  mayBe: z.string().exactOptional(),
  /** Why it is undecided, the most serious first. */
  doubts: z.array(doubtSchema).exactOptional(),
  replays: z.number(),
  wallMs: z.number(),
  /** The run that shows the result, relative to the store. */
  id: z.string().exactOptional(),
  story: z.array(z.string()).exactOptional(),
  /** Those of the run that proved the faults. */
  notes: z.array(z.string()).exactOptional(),
});

export type KeptResult = z.infer<typeof keptResultSchema>;
