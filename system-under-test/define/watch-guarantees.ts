import { z } from 'zod';
import { defaultWatchWithinMs, maxWatchWithinMs } from '../contract/watch.ts';

const flag = (description: string) => z.boolean().optional().describe(description);

/** The field `watch` of a system definition. */
export const watchGuarantees = z.strictObject({
  order: z
    .enum(['total', 'per-key'])
    .optional()
    .describe('whether all events arrive in the order of their positions, or only those of one key; default: total'),
  duplicates: flag('whether a subscription may deliver an event again; default: false'),
  latestOnly: flag('whether a change may be skipped if a later change of its key is delivered; default: false'),
  atomic: flag('whether the events of one batch arrive in one message; default: true'),
  resumable: flag('whether a subscription can start after a given position; default: true'),
  withinMs: z
    .number()
    .positive()
    .max(maxWatchWithinMs)
    .optional()
    .describe(`how soon a write reaches every watcher once all faults are healed; default: ${defaultWatchWithinMs}`),
});
