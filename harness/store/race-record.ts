/** `races.json`: what one `faultline race` found. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import { UsageError } from '../support/errors.ts';
import { oneLine } from '../support/terminal.ts';
import { readTextFile } from '../support/text-file.ts';
import { migrating } from './migrate.ts';
import { files } from './names.ts';
import { parseRecord } from './run-record.ts';

/** Starts each entry of `limits` that names a guess which the verdict needs. */
export const guessTitle = 'guessed from a name';

const index = z.int().min(0);
const texts = z.array(z.string()).readonly();

/** `kill` comes before the step. The other two come between the step and its reply. */
const fault = z.object({ kind: z.enum(['kill', 'kill-after', 'lost-reply']), step: index });

const order = z.object({
  /** If serial, each of `requests` runs to its end. Otherwise each makes one move. */
  isSerial: z.boolean(),
  requests: z.array(index).readonly(),
  /** For each move, a digest of its statement, by which it is found if other reads come or go. */
  labels: texts.optional(),
  /** Identifies the lanes that are numbered after the requests: jobs and webhooks, each by its cause and name. */
  caused: texts.optional(),
  fault: fault.optional(),
});

const place = z.object({
  /** Relative to the application's working directory. */
  file: z.string(),
  line: index,
  function: z.string().optional(),
  /** The same file, relative to the root of its repository. */
  repositoryFile: z.string().optional(),
});

const line = z.object({
  request: index,
  kind: z.enum(['request', 'statement', 'wait', 'fault', 'response']),
  text: z.string(),
  role: z.string().optional(),
  parameters: z.array(z.unknown()).readonly().optional(),
  result: z.string().optional(),
  /** The statement takes part in the conflict that a finding or a warning is about. */
  isConflicting: z.literal(true).optional(),
  /** Where the application sent the statement. `callers`, innermost first, tell the uses of a shared line apart. */
  source: place.extend({ callers: z.array(place).optional() }).optional(),
  whyNoSource: z.string().optional(),
  /** Of a conflicting statement: with its values, and only the columns that matter. */
  brief: z.object({ text: z.string(), result: z.string().optional() }).optional(),
  /** Of a request: who sent it, as in `as alice`. */
  user: z.string().optional(),
  /** From the statement's sqlcommenter comment. */
  tags: z.record(z.string(), z.string()).optional(),
});

/** A row or a response. */
const item = z.object({ subject: z.string(), text: z.string() });

const lane = z.object({ name: z.string(), node: z.string() });

const explanation = z.object({
  /** What happened, with the values. Names are in backticks. */
  sentence: z.string(),
  differences: z.array(z.object({ subject: z.string(), here: z.string(), serial: z.string() })),
  /** The order that has the `serial` values, as in `if alice runs before bob`. */
  comparedWith: z.string().optional(),
  remedy: z.string().optional(),
});

const evidence = z.object({
  explanation: explanation.optional(),
  /** The title of an error that only concurrency causes, as in `HTTP 500 from a deadlock`. */
  warning: z.string().optional(),
  /** The lanes that `lines` has after those of the requests. */
  caused: z.array(lane).optional(),
  lines: z.array(line),
  sections: z.array(z.object({ title: z.string(), items: z.array(item) })),
});

const finding = evidence.extend({
  /** `lost update in accounts.balance`, as it is written in `accept`. */
  title: z.string(),
  anomaly: z.string(),
  summary: z.string(),
  remedies: texts,
  order,
  /** A digest of the conflicting statements, without their values. */
  fingerprint: z.string().optional(),
  isAccepted: z.boolean(),
  /** The last statement before the first preemption, without its values. It is usually the read that became outdated. */
  heldAfter: z.string().optional(),
});

const route = z.object({
  route: z.string(),
  requests: index,
  /** The races with it that were decided, and those that were not. */
  explored: index,
  unexplored: index,
  findings: texts,
  /** Why it was not explored, or not completely. */
  why: z.string().optional(),
});

const derivedRace = z.object({
  key: z.string(),
  routes: texts,
  /** An `open` race was left to another job. */
  state: z.enum(['open', 'skipped', 'undecided', 'decided']),
  findings: texts.optional(),
  /** The titles of the accepted findings that it showed. */
  accepted: texts.optional(),
  /** By those titles. */
  fingerprints: z.record(z.string(), texts).optional(),
  /** Its search ended at a finding that is not accepted. */
  isViolated: z.literal(true).optional(),
  /** The time limit or an interrupt ended the audit before this race was decided. */
  isLeft: z.literal(true).optional(),
});

/** `finding` is a title. Without `routes`, it is accepted in every race. */
export const acceptedFinding = z.object({
  finding: z.string(),
  routes: texts.optional(),
  fingerprint: z.string().optional(),
});

const result = z.object({
  race: z.string(),
  verdict: z.enum(['pass', 'violation', 'undecided']),
  why: z.string(),
  requests: z.array(lane),
  findings: z.array(finding),
  /** Of an undecided race. */
  evidence: evidence.optional(),
  /** Harmless differences. They fail the race with `--strict`. */
  notes: texts,
  /** The executions behind some of the notes. In a recording, `route` is that of the request that a note is about. */
  noted: z
    .array(evidence.extend({ note: z.string(), requests: z.array(lane), route: z.string().optional() }))
    .optional(),
  /** What was not compared or explored. */
  limits: texts,
  /** The jobs, webhooks, files and stores that the verdict does not cover. Absent from a violation. */
  notRaced: texts.optional(),
  /** The jobs and webhooks that ran in lanes of their own. */
  racedWork: texts.optional(),
  restarts: z.boolean(),
  executions: z.number(),
  /** The orders that were executed, and those that were equivalent to one of them. */
  orders: z.object({ executed: z.number(), skipped: z.number() }),
  faults: z.number(),
  seconds: z.number(),
  /** Of a race that was derived from a recording: its entry under `races`. */
  entry: z.unknown().optional(),
  /** Of the last result of a recording, which sums up all of its races. */
  routes: z.array(route).optional(),
  /** With `entry`: the routes of its requests. */
  raced: texts.optional(),
  /** With `entry`: the tests that sent its requests. */
  tests: texts.optional(),
  /** With `entry`: a shell script outside the store that sets its secrets, if the tests generated them. */
  secretsFile: z.string().optional(),
  /** With `routes`: what is needed to join the results of several jobs. `remarks` fail with `--strict`. */
  derived: z
    .object({
      races: z.array(derivedRace),
      doubts: texts,
      remarks: texts,
      accept: z.array(acceptedFinding).readonly().optional(),
    })
    .optional(),
  /** With `routes`: those with a race that the time limit or an interrupt left undecided. */
  left: texts.optional(),
});

const settings = z.object({
  system: z.string(),
  environment: z.string(),
  options: z.record(z.string(), z.string()),
  faults: z.array(z.enum(['kill', 'lost-reply'])),
  preemptions: index,
  reduces: z.boolean(),
  strict: z.boolean(),
  timeLimitMs: z.number().positive(),
  requestTimeout: z.string().optional(),
});

export const raceRecordSchema = z.object({
  version: z.literal(2),
  name: z.string(),
  startedAt: z.string(),
  settings,
  /** The command that repeats the orders of the findings. */
  replay: texts,
  notes: texts,
  results: z.array(result),
  /** `plan` is a digest that the shards of one command share. */
  sharding: z.object({ index, of: index.max(10_000), plan: z.string() }).optional(),
});

export type AcceptedFinding = z.infer<typeof acceptedFinding>;
export type DerivedRace = z.infer<typeof derivedRace>;
export type RaceFault = z.infer<typeof fault>;
export type RaceOrder = z.infer<typeof order>;
export type RaceLine = z.infer<typeof line>;
export type RaceEvidence = z.infer<typeof evidence>;
export type RaceExplanation = z.infer<typeof explanation>;
export type RaceFinding = z.infer<typeof finding>;
export type RouteCoverage = z.infer<typeof route>;
export type RaceVerdict = z.infer<typeof result>;
export type RaceSettings = z.infer<typeof settings>;
export type RaceRecord = z.infer<typeof raceRecordSchema>;

/** @throws UsageError */
export function readRaceRecord(path: string): RaceRecord {
  if (!existsSync(path))
    throw new UsageError(
      `the races in '${dirname(path)}' have no ${files.races}: faultline race is still running, was killed, or could not start the system; see the logs there`,
    );
  const read = parseRecord(migrating('races', raceRecordSchema, path), readTextFile(path, 'record of races'));
  if (read.ok) return read.record;
  throw new UsageError(`${path} is not a record of races: ${oneLine(read.problem)}`);
}
