/** The part of `run.json` that only a run with `--at` has. */
import { z } from 'zod';
import { losses } from '../config/losses.ts';

/** See `CrashPoint`. */
const observedPoint = z.object({
  phase: z.string(),
  on: z.string().exactOptional(),
  moment: z.enum(['before', 'after']),
  step: z.string(),
  /** How often it occurred. */
  count: z.number(),
  /** The occurrence to test. */
  occurrence: z.number(),
  /** The kinds of power loss that would have discarded something here. */
  losses: z.array(z.enum(losses)),
});

const crashEvent = z.object({
  /** The node that reached the point. */
  node: z.string(),
  /** All nodes that crashed. */
  nodes: z.array(z.string()),
  /** Those of them that restarted late. See `CrashPlan`. */
  late: z.array(z.string()).exactOptional(),
  atNs: z.number(),
  /** The last file operations up to the point. */
  operations: z.array(z.string()),
  /** The operation that was held or failed. Absent if the point is after an operation. */
  interrupted: z.string().exactOptional(),
  /** The operations between the point and the crash. */
  meanwhile: z.array(z.string()),
  discarded: z.array(z.string()),
  /** Why ext4, with its defaults, would not have discarded that. */
  weakerThanExt4: z.string().exactOptional(),
});

export const crashRecordSchema = z.object({
  at: z.string(),
  /** One for each point of `at` that was reached. */
  crashes: z.array(crashEvent),
  /** When the nodes were killed once more, after they had recovered and served. */
  restartedAgainNs: z.number().exactOptional(),
  /** Present if that second crash was a power loss. */
  discardedAgain: z.array(z.string()).exactOptional(),
  /** An admin action of the user's that never succeeded, so that its points are unknown. */
  failedAction: z.string().exactOptional(),
  /** The nodes worked, but none reached a point of `at`. */
  isMissed: z.literal(true).exactOptional(),
  /** With `--at list`, those of the whole run. Otherwise those of the last recovery. In their order within each phase. */
  points: z.array(observedPoint),
  /** The real names of the files of those points, by which a search recognizes random ones. */
  fileNames: z.array(z.string()).exactOptional(),
  /** A node that did not work again after the crash. `error` is from its log. */
  failure: z
    .object({
      node: z.string(),
      why: z.string(),
      error: z.string().exactOptional(),
      /** After a timeout: `why` without the details that vary between runs. */
      symptom: z.string().exactOptional(),
    })
    .exactOptional(),
});

export type ObservedPoint = z.infer<typeof observedPoint>;
export type CrashEvent = z.infer<typeof crashEvent>;
export type CrashRecord = z.infer<typeof crashRecordSchema>;

export const formatPoint = ({
  phase,
  on,
  moment,
  step,
}: Pick<ObservedPoint, 'phase' | 'on' | 'moment' | 'step'>): string =>
  `${phase}${on === undefined ? '' : ` on ${on}`}: ${moment} the ${step}`;
