/**
 * What submitters and workers exchange. Every job ends as a completed BullMQ job whose value is an `Outcome`. Workers
 * also append `Notice`s to a list per submission, so that the submitter need not search for its finished jobs.
 * A `Violation` goes into a hash per submission, and the submitter replies with a `Receipt`.
 */
import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import { z } from 'zod';
import { idOf, type JobKind, type WorkUnit } from '../../run/jobs/job.ts';
import { attempt } from '../../support/paths.ts';
import type { PackedRun } from './evidence.ts';
import type { QueuedUnit } from './fleet-code.ts';
import { jobKinds, kindOf } from './job-kinds.ts';

export const prefix = 'faultline';
export const maxAttempts = 3;
/** How long uncollected results are kept. */
export const keepSeconds = 7 * 24 * 3600;

/** A worker with other code never sees the jobs. */
export const queueNameOf = (code: string): string => createHash('sha256').update(code).digest('hex').slice(0, 16);

export const jobPrefixOf = (submission: string): string => `${submission.replaceAll(/[^\w-]/g, '-')}.`;
/** Ends with the id that the command knows the unit by, which is without `programs`. */
export const jobIdOf = (submission: string, { programs: _, ...unit }: QueuedUnit): string =>
  jobPrefixOf(submission) + idOf(unit);
/** Like the two functions below, it accepts a job's id or its prefix. */
export const submissionOf = (jobId: string): string => jobId.replace(/\..*/s, '');
export const noticesKeyOf = (jobId: string): string => `${prefix}:notices:${submissionOf(jobId)}`;
export const violationsKeyOf = (jobId: string): string => `${prefix}:violations:${submissionOf(jobId)}`;
export const receiptKeyOf = (deliveryId: string): string => `${prefix}:receipts:${deliveryId}`;

export const processName = (): string => `${hostname()}:${process.pid}`;

export interface JobData {
  readonly code: string;
  readonly unit: WorkUnit;
  readonly timeoutMs?: number;
}

/** The result of a job in memory. `of` names its kind. */
const value = z.object({ kind: z.literal('value'), of: z.string(), result: z.unknown() }).refine(({ of, result }) => {
  const kind = jobKinds.find(({ name, isInMemory }) => isInMemory && name === of);
  return kind?.remote?.resultSchema.safeParse(result).success === true;
});
/** `unpackRun` validates the rest. */
const packedRun = z.custom<PackedRun>((value) => z.object({ result: z.object({}) }).safeParse(value).success);
const failure = z.object({ unit: z.string(), worker: z.string(), why: z.string() });

const finding = z.discriminatedUnion('kind', [value, z.object({ kind: z.literal('run'), run: packedRun })]);
export type Finding = z.infer<typeof finding>;

export const outcome = z.discriminatedUnion('kind', [
  ...finding.options,
  /** Another attempt would throw the same error. */
  z.object({ kind: z.literal('error'), error: z.enum(['usage', 'environment', 'other']), message: z.string() }),
  /** The last attempt failed. Its run, if any, has the logs. */
  z.object({ kind: z.literal('failure'), worker: z.string(), why: z.string(), run: packedRun.optional() }),
]);
export type Outcome = z.infer<typeof outcome>;

export const notice = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('finished'), id: z.string() }),
  failure.extend({ kind: z.literal('retried') }),
]);
export type Notice = z.infer<typeof notice>;

export const kindOfFinding = (given: Finding): JobKind =>
  kindOf({ kind: given.kind === 'value' ? given.of : (given.run.of ?? 'run') });

/** Accepts a run that is not validated yet. */
export function isViolation(given: Outcome): given is Finding {
  if (given.kind !== 'value' && given.kind !== 'run') return false;
  const result = given.kind === 'value' ? given.result : given.run.result;
  return attempt(() => kindOfFinding(given).outcomeOf(result).verdict) === 'violation';
}

export function withoutEvidence(given: Finding): Finding {
  if (given.kind === 'value') return { ...given, result: kindOfFinding(given).toCheckpoint(given.result, false) };
  const { evidence: _, ...run } = given.run;
  return { kind: 'run', run };
}

export const violation = z.object({
  job: z.string(),
  /** See `keyOf`. */
  unit: z.string(),
  worker: z.string(),
  finding: finding.refine(isViolation),
  /** The directory of the run on the worker's machine. */
  keptIn: z.string().optional(),
});
export type Violation = z.infer<typeof violation>;

/** The worker deletes its evidence only after `stored`. */
export type Receipt = 'stored' | 'without evidence' | 'unreadable';

/** Undefined unless the text is JSON of this shape. */
export function parsed<Value>(schema: z.ZodType<Value>, text: string | null | undefined): Value | undefined {
  try {
    return schema.safeParse(JSON.parse(text ?? '')).data;
  } catch {
    return undefined;
  }
}
