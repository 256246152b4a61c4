import { z } from 'zod';
import type { Finding as CheckerFinding } from '../../checkers/checker.ts';
import { availabilitySchema } from './availability.ts';
import { coverageCheckSchema } from './conditions.ts';
import { crashRecordSchema } from './crash-record.ts';
import { diagnosisSchema, otherFailureSchema } from './diagnosis.ts';
import { doubtSchema } from './doubt-schema.ts';
import { reachedSchema } from './reached.ts';

/**
 * The records stored next to a run's history: `run.json` (what was done) and `verdict.json` (the result).
 *
 * Fields named `...Ns` are nanoseconds since the start of the run on the harness's monotonic clock, as in the history.
 */
const value: z.ZodType<unknown> = z.unknown();
const atNs = z.number();

/** A phase of the run: `load`, `heal`, `recovery`, `final`, ... `endNs` is absent while it is in progress. */
const phase = z.object({ name: z.string(), startNs: atNs, endNs: atNs.exactOptional() });

/** Completed operations by the outcome that the client observed. */
const outcomeCounts = z.object({ ok: z.number(), failed: z.number(), unknown: z.number() });

/** One measurement of whether a fault took effect. */
const faultEvidence = z.object({
  atNs,
  /** The targeted nodes or links, as written in the history. */
  target: value,
  /** A description of the measurement: "4 of 4 cut links are silent". */
  what: z.string(),
  /** True if the measurement shows that the fault took effect. */
  proven: z.boolean(),
  /** Nothing could be measured, so this counts neither for nor against the fault. */
  unmeasurable: z.literal(true).exactOptional(),
  /** Present if the injection did not hit the system. */
  remedy: z.string().exactOptional(),
  /** See `Miss`. */
  miss: z.enum(['bypassed', 'unconfirmed', 'inapplicable']).exactOptional(),
  /** The raw measurement: a JSON object, or text with a unit. */
  measured: z.string(),
});

const faultRecord = z.object({
  name: z.string(),
  /** How often it was injected. */
  injections: z.number(),
  /** The number of injections that were measured to take effect. */
  proven: z.number(),
  /**
   * The number of injections that could not be measured, for example because their nodes were down. These count neither
   * way.
   */
  unmeasurable: z.number().exactOptional(),
  evidence: z.array(faultEvidence),
});

/** A fault that `all` left out, or that found nothing to act on. The verdict does not cover it. */
export const skippedFaultSchema = z.object({ name: z.string(), reason: z.string(), remedy: z.string() });

/** A step of the nemesis's plan, in the order it was performed. */
const scheduleStep = z.object({
  atNs,
  /** `partition`, `kill`, `clock-jump`, ... */
  fault: z.string(),
  action: z.enum(['inject', 'heal']),
  target: value,
});

/** The offset of a node's clock from the harness's clock. */
const clockSample = z.object({
  atNs,
  node: z.string(),
  wallOffsetMs: z.number(),
  uncertaintyMs: z.number(),
});

const messageCount = z.object({ sent: z.number(), received: z.number() });

/** `clients`: messages from or to a client. `servers`: all others. Dropped messages count as sent. */
const messageCounts = z.object({ clients: messageCount, servers: messageCount });

/** How often each kind of operation must succeed, and how many operations must be attempted during each fault. */
const minCounts = z.object({ ok: z.number(), duringFault: z.number() });

/** A program or image. Equal digests mean equal code. */
const tested = z.object({ name: z.string(), digest: z.string() });

/** What a run shows about its system's promises. */
export const checkedSchema = z.object({
  /** The promises whose checks passed. If `broken` is absent, all that were checked, whatever the result. */
  guarantees: z.array(z.string()),
  broken: z.array(z.string()).exactOptional(),
  /** The promises that looked broken, without proof. */
  doubted: z.array(z.string()).exactOptional(),
  /** The number of operations that succeeded. */
  operations: z.number(),
});

/** The result of a workload that shared the cluster. A problem that another workload reports leaves it undecided. */
export const companionResultSchema = z.object({
  workload: z.string(),
  verdict: z.enum(['pass', 'violation', 'undecided']),
  why: z.string(),
  doubts: z.array(doubtSchema),
  checked: checkedSchema,
  situations: z.record(z.string(), z.number()),
});

export const runRecordSchema = z.object({
  version: z.literal(2),
  faultline: z.object({ version: z.string(), commit: z.string().exactOptional() }),
  /** See `projectCommit`. */
  commit: z.string().exactOptional(),
  system: z.string(),
  /** What the nodes and client programs ran. Absent for a reference system, and where the harness cannot know. */
  tested: z.array(tested).exactOptional(),
  /** The only role that served clients. Absent if every node did. */
  servedBy: z.string().exactOptional(),
  /** The system declared that the loss of a minority may stop it. */
  mayNeedAnyNode: z.literal(true).exactOptional(),
  /** In a system with a topology, the role that clients use. */
  clientsUse: z.string().exactOptional(),
  workload: z.string(),
  /** The workload's module, relative to the run directory. Absent for a built-in workload. */
  workloadFile: z.string().exactOptional(),
  /** Only in the record of the main workload, once they are checked. */
  companions: z.array(companionResultSchema).exactOptional(),
  /** The list as given on the command line, `none` for a run without faults. */
  nemesis: z.string(),
  environment: z.string(),
  /** How local nodes reached each other. Absent for a single node. */
  network: z.string().exactOptional(),
  /** What local processes changed outside their directories, in the run's private view. It names only the first. */
  changedFiles: z.object({ count: z.number(), paths: z.array(z.string()) }).exactOptional(),
  nodes: z.array(z.string()),
  /** The number of concurrent clients. */
  concurrency: z.number(),
  /** The requested operations per second. Absent means as fast as possible. */
  rate: z.number().exactOptional(),
  timeLimitMs: z.number(),
  /** How long a client waited for a response. */
  requestTimeoutMs: z.number().exactOptional(),
  /** The workload shared the cluster of another one. */
  isCompanion: z.literal(true).exactOptional(),
  /** How long a failover was expected to take, in real time. */
  failoverMs: z.number().exactOptional(),
  /** How many times as fast the nodes' clocks were. All recorded times are real. Absent for 1. */
  speed: z.number().exactOptional(),
  seed: z.number(),
  bugs: z.array(z.string()),
  options: z.record(z.string(), z.string()),
  /** The isolation level that was checked, if `--isolation` or the system chose one. */
  isolation: z.string().exactOptional(),
  /** What reads had to guarantee, if the system declared it. */
  reads: z.enum(['linearizable', 'sequential', 'eventual']).exactOptional(),
  /** What writes had to guarantee, if the system declared it. */
  writes: z.enum(['linearizable', 'convergent', 'siblings']).exactOptional(),
  /** ISO 8601, the harness's wall clock. */
  startedAt: z.string(),
  /** The ID of the run's campaign, which is its start time: `20261222T152601.053Z`. */
  campaign: z.string().exactOptional(),
  /** The arguments that repeat the run, program name first. */
  command: z.array(z.string()),
  /** The files that `--prune-passes` has deleted, or that a worker did not send, or sent without their beginning. */
  leftOut: z.array(z.string()).exactOptional(),
  /** Only for Maelstrom nodes. */
  messages: messageCounts.exactOptional(),
  /** Absent if the default counts apply. */
  minCounts: minCounts.exactOptional(),
  phases: z.array(phase),
  /** Counts by phase, then by `f`. */
  operations: z.record(z.string(), z.record(z.string(), outcomeCounts)),
  /** Completed operations per second of the load phase. */
  opsPerSecond: z.number(),
  faults: z.array(faultRecord),
  skippedFaults: z.array(skippedFaultSchema).exactOptional(),
  crash: crashRecordSchema.exactOptional(),
  schedule: z.array(scheduleStep),
  /** The harness's event loop lag. High lag weakens the real-time order of the history. */
  loopLag: z.object({ p50Ms: z.number(), p99Ms: z.number(), maxMs: z.number() }).exactOptional(),
  clocks: z.array(clockSample).exactOptional(),
  /** What each node reported about itself: address, final status, pid, ... */
  nodeInfo: z.record(z.string(), value).exactOptional(),
});

const finding = z.object({
  checker: z.string(),
  verdict: z.enum(['pass', 'violation', 'undecided']),
  /** Empty for a pass. */
  why: z.string(),
  /** Event indexes of the invocations involved, in history order. */
  operations: z.array(z.number()),
  /** Of a workload's checker: the promises that its violation breaks or its pass shows, or else all that it tests. */
  promises: z.array(z.string()).exactOptional(),
  /** The checker is the user's, whatever its name. */
  own: z.literal(true).exactOptional(),
  /**
   * The finding is undecided, because something else may explain its violation. `timing`: fast clocks may, so it counts
   * once it recurs at normal speed.
   */
  excuse: z.enum(['timing', 'other']).exactOptional(),
  /** Checker-specific data. For linearizability see `explanation` in harness/report, for isolation `anomaly`. */
  details: value.exactOptional(),
});

/** Errors of one kind of operation that differ only in keys, ids and counts. */
const frequentError = z.object({
  f: z.string(),
  outcome: z.enum(['failed', 'unknown']),
  count: z.number(),
  /** The first of them. */
  example: z.string(),
});

/** A response that was interpreted as a success but differs in shape from the other successes. */
const unusualResponse = z.object({
  f: z.string(),
  /** The location of the rule that interpreted it: file, line and column. */
  rule: z.string().exactOptional(),
  /** The number of responses with this shape, out of `total` that were interpreted in the same way. */
  count: z.number(),
  total: z.number(),
  answer: z.string(),
  /** An example of the most common shape. */
  usual: z.string(),
});

/** Latency of successful operations, in milliseconds. */
const latency = z.object({ count: z.number(), medianMs: z.number(), p99Ms: z.number(), maxMs: z.number() });

/** Each field is absent if there were no such operations. */
const latencies = z.object({ withFaults: latency.exactOptional(), withoutFaults: latency.exactOptional() });

/** The measurements that Maelstrom reports, with its definitions. */
const figures = z.object({
  /** The fraction of all operations that succeeded. */
  availability: z.number(),
  /** Messages sent per operation. `servers` leaves out those from or to a client. */
  messagesPerOp: z.object({ all: z.number(), servers: z.number() }).exactOptional(),
  /** By quantile: how long reads kept missing an element that was known. */
  stableLatenciesMs: z.record(z.enum(['0', '0.5', '0.95', '0.99', '1']), z.number()).exactOptional(),
});

export const verdictRecordSchema = z.object({
  version: z.literal(2),
  verdict: z.enum(['pass', 'violation', 'undecided']),
  why: z.string(),
  /** Present for a violation. */
  diagnosis: diagnosisSchema.exactOptional(),
  /** By `f`, for the load phase. */
  latencies: z.record(z.string(), latencies).exactOptional(),
  /** Absent if the load never started. */
  availability: availabilitySchema.exactOptional(),
  reached: reachedSchema.exactOptional(),
  /** Only for Maelstrom nodes. */
  figures: figures.exactOptional(),
  /** Unusual responses among those that a violation depends on. */
  unusualAnswers: z.array(unusualResponse).exactOptional(),
  /** The most serious first. A run with a violation can have doubts too, which matter once that is accepted. */
  doubts: z.array(doubtSchema),
  /** The first doubt of an undecided run in real time, if it `isLasting`. Its `kind` is that of the doubt. */
  suspect: otherFailureSchema.exactOptional(),
  /** Remarks on what the run tested. No verdict depends on them. */
  notes: z.array(z.string()).exactOptional(),
  /** Most frequent first. Absent if every operation succeeded. */
  errors: z.array(frequentError).exactOptional(),
  findings: z.array(finding),
  coverage: z.array(coverageCheckSchema),
  checkMs: z.number(),
});

export type RunRecord = z.infer<typeof runRecordSchema>;
export type VerdictRecord = z.infer<typeof verdictRecordSchema>;
export type VerdictKind = VerdictRecord['verdict'];
export type CompanionResult = z.infer<typeof companionResultSchema>;
export type Checked = z.infer<typeof checkedSchema>;
export type Finding = z.infer<typeof finding>;
export type Tested = z.infer<typeof tested>;
export type Phase = z.infer<typeof phase>;
export type FaultRecord = z.infer<typeof faultRecord>;
export type SkippedFault = z.infer<typeof skippedFaultSchema>;
export type ScheduleStep = z.infer<typeof scheduleStep>;
export type ClockSample = z.infer<typeof clockSample>;
export type UnusualResponse = z.infer<typeof unusualResponse>;
export type OutcomeCounts = z.infer<typeof outcomeCounts>;
export type MessageCounts = z.infer<typeof messageCounts>;
export type MinCounts = z.infer<typeof minCounts>;
export type Figures = z.infer<typeof figures>;
export type Latencies = z.infer<typeof latencies>;
export type Latency = z.infer<typeof latency>;
export type FrequentError = z.infer<typeof frequentError>;

/** Converts a checker's finding to its stored form. */
export function findingRecord({ checker, verdict, details }: CheckerFinding): Finding {
  return {
    checker,
    verdict: verdict.kind,
    why: verdict.kind === 'pass' ? '' : verdict.why,
    operations: verdict.kind === 'violation' ? [...verdict.operations] : [],
    ...(verdict.kind === 'undecided' && verdict.isExcused && { excuse: 'other' }),
    ...(details === undefined ? {} : { details }),
  };
}

/** A record read from disk: the record, or what is wrong with the file. */
export type ReadResult<T> =
  | { readonly ok: true; readonly record: T }
  | { readonly ok: false; readonly missing: boolean; readonly problem: string };

export const serialise = (record: RunRecord | VerdictRecord): string => `${JSON.stringify(record, null, 2)}\n`;
export const parseRunRecord = (text: string): ReadResult<RunRecord> => parseRecord(runRecordSchema, text);

export function parseRecord<T>(schema: z.ZodType<T>, text: string): ReadResult<T> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return { ok: false, missing: false, problem: `not JSON: ${(error as Error).message}` };
  }
  const result = schema.safeParse(json);
  if (result.success) return { ok: true, record: result.data };
  return { ok: false, missing: false, problem: z.prettifyError(result.error) };
}
