/** Moves a run from a worker's store to the submitter's. */

import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { z } from 'zod';
import { runsIn } from '../../campaign/merge/merge-runs.ts';
import { configArguments } from '../../config/in-use.ts';
import { relocatedReport } from '../../report/relocate-report.ts';
import { replayCommand } from '../../run/attempts/attempt.ts';
import type { JobKind, JobResult } from '../../run/jobs/job.ts';
import { type RunResult, summaryIn } from '../../run/jobs/run-unit.ts';
import { requireNoPaths } from '../../run/jobs/untrusted.ts';
import { doubtSchema } from '../../store/doubt-schema.ts';
import { markLatest } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { companionResultSchema, parseRunRecord, type RunRecord, serialise } from '../../store/run-record.ts';
import { decisiveRun, endOf, type RunSummary } from '../../store/run-summary.ts';
import { parseSchedule } from '../../store/schedule-file.ts';
import { trialResultSchema } from '../../store/trial-result.ts';
import { defined } from '../../support/defined.ts';
import { describeDiskError } from '../../support/disk-errors.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { oneLine } from '../../support/terminal.ts';
import { workloadsIn } from '../../workloads/sharing.ts';
import { maxEvidence, packedFiles, packFiles, type Size, unpackFiles } from './evidence-files.ts';
import { kindOf } from './job-kinds.ts';

const runEvidence = packedFiles.extend({
  /** The run's directory within a store. Its group has two dashes, so it is not `latest` or `campaigns`. */
  id: z
    .string()
    .max(255)
    .regex(/^(?=[^/]*-[^/]*-)\w[\w.+,=-]*\/\d{8}T\d{6}\.\d{3}Z-\d+(-\d+)?$/),
});

const maxCompanions = 64;

/** `companions` has the directories of `RunSummary.companionRuns`, in their order. */
const evidenceSchema = runEvidence.extend({
  companions: z.array(runEvidence.nullable()).max(maxCompanions).exactOptional(),
});

export type Evidence = z.infer<typeof evidenceSchema>;

export interface PackedRun {
  /** The kind of its job, unless that was a run. */
  readonly of?: string;
  readonly result: JobResult;
  readonly evidence?: Evidence;
}

/** The fields that a campaign reads. */
const timing = z.object({ startedAt: z.iso.datetime(), wallMs: z.number().nonnegative() });
const verdictFields = z.object({
  verdict: z.enum(['pass', 'violation', 'undecided']),
  why: z.string(),
  infrastructureError: z.string().optional(),
  doubts: z.array(doubtSchema).optional(),
});
const resultSchema = timing.extend({
  result: z.discriminatedUnion('kind', [
    z.object({
      kind: z.literal('summary'),
      summary: verdictFields.extend({
        companions: z.array(companionResultSchema).optional(),
        companionRuns: z.array(verdictFields).max(maxCompanions).optional(),
        trial: trialResultSchema.optional(),
      }),
    }),
    z.object({ kind: z.literal('trial'), trial: trialResultSchema }),
    z.object({ kind: z.literal('error'), why: z.string() }),
    z.object({ kind: z.literal('interrupted') }),
  ]),
});

/**
 * Packs the run's directory, and makes the result's paths relative to the store. A run that crashed has no summary that
 * names its directory, which is therefore found only if `store` has no other run.
 */
export async function packRun(given: RunResult, store: string, limit = maxEvidence): Promise<PackedRun> {
  const result = relativeTo(store, given);
  const summary = summaryIn(given);
  const directory = summary?.dir ?? (await onlyRunIn(store));
  if (directory === undefined || !existsSync(directory)) return { result };
  const { companionRuns = [] } = summary ?? {};
  const shares = 1 + companionRuns.length;
  const share = { compressed: Math.floor(limit.compressed / shares), plain: Math.floor(limit.plain / shares) };
  const hasViolation = summary !== undefined && decisiveRun(summary).verdict === 'violation';
  async function pack(from: string, own: RunSummary | undefined): Promise<Evidence | null> {
    const packed = await packFiles(from, own !== undefined && endOf(own) === 'pass', share).catch((error: unknown) => {
      // An error would make this a failed attempt, and the next one may pass.
      if (!hasViolation) throw error;
    });
    return packed?.files[0]?.name === files.run
      ? { id: relative(resolve(store), from).split(sep).join('/'), ...packed }
      : null;
  }
  const evidence = await pack(directory, summary);
  if (evidence === null) return { result };
  const companions = await Promise.all(companionRuns.map((own) => pack(own.dir, own)));
  return { result, evidence: { ...evidence, ...(companions.length > 0 && { companions }) } };
}

/** Like `packRun`, for a job of any kind. */
export async function packJob(kind: JobKind, given: JobResult, store: string): Promise<PackedRun> {
  const { verdict, isInterrupted } = kind.outcomeOf(given);
  // All kinds report an unfinished job alike.
  if (kind.remote === undefined || verdict === 'error' || isInterrupted) return packRun(given as RunResult, store);
  const sent = kind.remote.toSend(given) as JobResult;
  const head = { of: kind.name, result: relativeTo(store, sent) };
  const { directory } = kind.outcomeOf(sent);
  if (directory === undefined) return head;
  const packed = await packFiles(directory, verdict === 'pass', maxEvidence).catch(() => undefined);
  return { ...head, ...(packed && { evidence: { id: relative(store, directory), ...packed } }) };
}

function relativeTo(store: string, result: JobResult): JobResult {
  const prefix = JSON.stringify(resolve(store) + sep).slice(1, -1);
  return JSON.parse(JSON.stringify(result).replaceAll(prefix, ''));
}

async function onlyRunIn(store: string): Promise<string | undefined> {
  const ids = await runsIn(store).catch(() => []);
  return ids.length === 1 ? resolve(store, defined(ids[0], 'there is one id')) : undefined;
}

/**
 * Stores the evidence, unless the store has it already, and returns the result with the paths of this store. Without
 * evidence, the summary's `dir` is the store itself. @throws EnvironmentError if the input is invalid or cannot be stored
 */
export async function unpackRun(
  { of, result, evidence }: PackedRun,
  store: string,
  limit = maxEvidence,
): Promise<JobResult> {
  try {
    if (of !== undefined) {
      const { remote } = kindOf({ kind: of });
      if (remote?.receive === undefined) throw new Error(`expected a job that is stored, found '${of}'`);
      timing.parse(result);
      remote.resultSchema.parse(result);
      const contents = evidence && (await unpackFiles(packedFiles.parse(evidence), limit));
      return (await remote.receive(result, contents ?? new Map(), store)) as JobResult;
    }
    resultSchema.parse(result);
    const checked = evidence && evidenceSchema.parse(evidence);
    const place = await receive(checked, store, limit);
    const summary = summaryIn(result);
    if (summary === undefined) return result;
    const companionRuns: RunSummary[] = [];
    for (const [at, { companionRuns: _, ...own }] of (summary.companionRuns ?? []).entries())
      companionRuns.push({ ...own, ...(await receive(checked?.companions?.[at] ?? undefined, store, limit)) });
    const local = { ...summary, ...place, ...(summary.companionRuns && { companionRuns }) };
    return { ...result, result: { kind: 'summary', summary: local } } as RunResult;
  } catch (error) {
    const problem = error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message;
    throw new EnvironmentError(`cannot store a worker's run: ${describeDiskError(error) ?? oneLine(problem)}`, {
      cause: error,
    });
  }
}

async function receive(
  evidence: Evidence | undefined,
  store: string,
  limit: Size,
): Promise<Pick<RunSummary, 'dir' | 'report'>> {
  if (evidence === undefined) return { dir: resolve(store), report: '' };
  const dir = await storeRun(resolve(store), evidence, await unpackFiles(evidence, limit));
  return { dir, report: existsSync(join(dir, files.report)) ? join(dir, files.report) : '' };
}

/** Two workers may start the same seed in the same millisecond, so only an equal record means the same run. */
async function storeRun(store: string, { id, leftOut }: Evidence, contents: Map<string, Buffer>): Promise<string> {
  const run = { ...localRecord(contents), ...(leftOut.length > 0 && { leftOut }) };
  await mkdir(dirname(join(store, id)), { recursive: true });
  for (let attempt = 1; ; ) {
    const directory = join(store, attempt === 1 ? id : `${id}-${attempt}`);
    if (!existsSync(directory)) await writeRun(store, directory, run, contents);
    else if ((await readFile(join(directory, files.run), 'utf8').catch(() => '')) === serialise(run)) return directory;
    else attempt++;
  }
}

/** The arguments that `argumentsOf` produces, apart from `--config`. */
const runFlag =
  /^--(system|workload|nemesis|environment|network|nodes|concurrency|rate|time-limit|seed|bug|option|isolation|request-timeout|progress-within)$/;

/**
 * The run's record with this machine's config in its command. `check`, `replay` and the command load the code that a
 * run names, so it must not name a file or a program.
 */
function localRecord(contents: Map<string, Buffer>): RunRecord {
  const read = parseRunRecord(contents.get(files.run)?.toString() ?? '');
  if (!read.ok) throw new Error(`${files.run}: ${read.problem}`);
  const { workloadFile: _, ...run } = read.record;
  requireNoPaths(run);
  const stored = contents.get(files.schedule);
  const schedule = stored && parseSchedule(stored.toString());
  if (schedule !== undefined && 'schedule' in schedule) requireNoPaths(schedule.schedule.request);
  // No workload of such a list is a path.
  const given = run.command[run.command.indexOf('--workload') + 1] ?? '';
  const isShared = workloadsIn(given).length > 1;
  const names: Record<string, string> = { '--system': run.system, '--workload': isShared ? given : run.workload };
  const flags = run.command.flatMap((word, at) =>
    at % 2 === 1 && runFlag.test(word) ? [word, names[word] ?? run.command[at + 1] ?? ''] : [],
  );
  return { ...run, command: ['npx', 'faultline', 'run', ...flags, ...configArguments()] };
}

/** The directory appears complete or not at all. If another writer is first, its directory stays. */
async function writeRun(store: string, directory: string, run: RunRecord, given: Map<string, Buffer>): Promise<void> {
  const contents = new Map<string, Buffer | string>(given).set(files.run, serialise(run));
  const page = given.get(files.report)?.toString();
  if (page !== undefined) {
    const replay = given.has(files.schedule) ? replayCommand(directory) : undefined;
    const problems = run.leftOut ? [describeLeftOut(run.leftOut)] : [];
    contents.set(files.report, await relocatedReport(page, { directory, run, replay, problems }));
  }
  const temporary = await mkdtemp(join(store, '.incoming-'));
  try {
    // `mkdtemp` restricts its directory to the owner.
    const staged = join(temporary, '.run');
    await mkdir(staged);
    for (const [name, content] of contents) await writeFile(join(staged, name), content, { flag: 'wx' });
    await rename(staged, directory);
    await markLatest(store, directory);
  } catch (error) {
    if (!existsSync(directory)) throw error;
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

const describeLeftOut = (leftOut: readonly string[]): string =>
  `the worker that executed this run did not send ${leftOut.join(', ')}`;
