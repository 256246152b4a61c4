import { rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { environmentNamed } from '../environments/catalogue.ts';
import { writeReport } from '../report/write-report.ts';
import { markLatest, writeRunRecord, writeSchedule, writeVerdictRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import { incidentIn, writeObservations } from '../store/observations.ts';
import { decisiveRun, summarise } from '../store/run-summary.ts';
import { markRunning } from '../store/running.ts';
import { describeDiskErrorOfRun, hasNoSpace } from '../support/disk-errors.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { shellCommand } from '../support/format.ts';
import { monotonicMs } from '../support/host.ts';
import { adviseFor } from '../support/settings.ts';
import { oneLine } from '../support/terminal.ts';
import { timeLimit } from '../support/time-limit.ts';
import { type Attempt, attemptRun, newDirectory, replayCommand } from './attempts/attempt.ts';
import type { Outcome } from './attempts/conclude.ts';
import type { RunOutcome } from './check-run.ts';
import { copyEvidence } from './companions/store.ts';
import { findBlame } from './control/find-blame.ts';
import { doubtedInstruments, type Instrument } from './control/instruments.ts';
import { requestAtNormalSpeed } from './control/normal-speed.ts';
import { plan as planOf } from './plan.ts';

interface StoredRunOptions extends Omit<Attempt, 'earlierLoop' | 'tracedCalls' | 'isControl'> {
  /** The instruments that get a control experiment after a finding. By default, a replay and a recipe have none. */
  readonly doubted?: readonly Instrument[];
  /** The directory may remain after an error, if the message names a log. */
  readonly onDirectory?: (directory: string) => void;
}

export interface StoredRun extends Outcome {
  readonly directory: string;
  /** Undefined if the report could not be written. */
  readonly reportPath: string | undefined;
  /** The companions that have a problem of their own. */
  readonly companionRuns?: readonly StoredRun[];
}

/** Each takes minutes, and a finding that is not confirmed remains a suspect. */
const maxConfirmedCompanions = 3;
/** How long a confirmation may continue after the load of a search should have ended. */
const confirmationGraceMs = 30_000;

/**
 * Executes one run in its own directory, from cluster startup to the report, and shows progress on stderr.
 *
 * If a finding that timing alone could cause recurs at normal speed, that run is the result.
 */
export async function runAndStore(work: StoredRunOptions): Promise<StoredRun> {
  const first = await runOnce({ ...work, checksCompanions: work.schedule === undefined && !work.isProvisional });
  const { companions } = first.record;
  if (companions === undefined) return confirmed(work, first);

  // All are stored first, because a confirmation takes long, and can fail.
  const runs = [first];
  for (const { directory, ...outcome } of first.ofCompanions ?? [])
    runs.push(await finish(work, directory, outcome, first.directory));
  for (const [at, run] of runs.slice(0, 1 + maxConfirmedCompanions).entries())
    if (!runs.some(({ verdict }) => verdict.verdict === 'violation')) runs[at] = await confirmed(work, run);
  const [main = first, ...companionRuns] = runs;
  const all = { ...main, record: { ...main.record, companions }, companionRuns };
  const { dir, report } = decisiveRun(summarise(all));
  if (companionRuns.length > 0 && report !== '') await markLatest(work.store, dir);
  return all;
}

async function confirmed(work: StoredRunOptions, first: StoredRun): Promise<StoredRun> {
  const { confirmation, record, infrastructureError } = first;
  if (confirmation === undefined || work.signal.aborted || infrastructureError !== undefined) return first;
  const { what, runs } = confirmation;
  if (!work.quiet) process.stderr.write(`${oneLine(`replaying at normal speed, to confirm: ${what}`)}\n`);
  const notes = [`this run at normal speed confirms a finding of a run at speed ${record.speed}: ${what}`];
  // A search ends on time, even if a finding then remains a suspect.
  const leftMs = (work.loadEndsByMs ?? Infinity) + confirmationGraceMs - monotonicMs();
  using end = timeLimit(leftMs, undefined, 'the search has ended');
  const signal = AbortSignal.any([work.signal, end.signal]);
  const common = { ...work, signal, notes, stopOnViolation: true, loadEndsByMs: undefined, doubted: doubtedIn(work) };
  const verdicts: string[] = [];
  for (const { request, schedule } of runs) {
    const plan = planOf(request);
    using _ = work.waits?.begin('a run at normal speed to confirm its finding', plan.timeLimitMs);
    const control = await runOnce({ ...common, plan, ...(schedule && { schedule }) });
    // A run that was cut short has skipped its control experiments.
    if (control.verdict.verdict === 'violation' && !end.signal.aborted) return control;
    await rm(control.directory, { recursive: true });
    if (work.signal.aborted) return finish(work, first.directory, first);
    if (end.signal.aborted) break;
    verdicts.push(control.verdict.verdict);
  }
  const again = shellCommand([...replayCommand(first.directory), '--speed', '1']);
  const text = `${describeAttempts(verdicts)}; to replay all of the run: ${again}`;
  return finish(work, first.directory, {
    ...first,
    verdict: { ...first.verdict, notes: [...(first.verdict.notes ?? []), text] },
    observations: { ...first.observations, notes: [...first.observations.notes, { text }] },
  });
}

function describeAttempts([ofReplay, ofRecipe]: readonly string[]): string {
  if (ofReplay === undefined) return 'the search ended before a replay at normal speed could confirm the finding';
  const more = ofRecipe === undefined ? '' : ', nor did a run that repeated its last faults';
  return `one replay at normal speed showed no violation (${ofReplay})${more}`;
}

const doubtedIn = ({ doubted, plan, schedule, isProvisional }: StoredRunOptions): readonly Instrument[] =>
  doubted ?? (schedule === undefined && !isProvisional ? doubtedInstruments(plan) : []);

/** `runAndStore` without the replay at normal speed. */
export async function runOnce(work: StoredRunOptions): Promise<StoredRun> {
  const { system, workload, at } = work.plan.request;
  // The process of a campaign's run is started as `faultline run`.
  const parent = work.campaign !== undefined && { command: at === undefined ? 'campaign' : 'crash' };
  using _ = adviseFor({ system, workload, ...parent });
  const directory = await newDirectory(work.store, work.plan).catch(rethrowDiskError(work.store));
  using _running = markRunning(directory);
  work.onDirectory?.(directory);
  let outcome: Outcome;
  try {
    outcome = await untilLastAttempt(directory, work).catch(rethrowDiskError(work.store));
  } catch (error) {
    // Remove the directory of a run that failed before recording anything. Keep that of a run that failed later,
    // and one with a log that the message names.
    const expected = error instanceof UsageError || error instanceof EnvironmentError;
    const isNamed = expected && error.message.includes(directory);
    if (expected && !isNamed && (await isEmpty(join(directory, files.history))))
      await rm(directory, { recursive: true });
    throw error;
  }
  return await finish(work, directory, outcome);
}

/** A start can be mostly work, such as copying a database, which fast timeouts cut short again and again. */
async function untilLastAttempt(directory: string, work: StoredRunOptions): Promise<Outcome> {
  const { repeatStalled } = environmentNamed(work.plan.environment);
  function attempt(options: StoredRunOptions): Promise<Outcome> {
    const once = (earlierLoop?: Attempt['earlierLoop']): Promise<Outcome> =>
      attemptRun(directory, { ...options, earlierLoop }, (run) => findBlame(options, doubtedIn(options), run));
    return repeatStalled?.(once, work.signal) ?? once();
  }
  const first = attempt(work);
  const { speed = 1 } = work.plan.request;
  // A single run, a replay and a trial keep the speed that they were asked for.
  if (speed === 1 || work.campaign === undefined || (work.schedule ?? work.driver) !== undefined) return first;
  const why = await first.then(whyNotStarted, (error) =>
    error instanceof EnvironmentError ? error.message : undefined,
  );
  if (why === undefined || work.signal.aborted) return first;
  const notes = [`the cluster did not start at speed ${speed}, so the run was repeated at normal speed: ${why}`];
  return attempt({ ...work, plan: planOf(requestAtNormalSpeed(work.plan)), notes });
}

const whyNotStarted = ({ observations, verdict }: Outcome): string | undefined =>
  verdict.verdict === 'violation' ? undefined : incidentIn(observations, 'failed-start', 'not-ready')?.what;

/** A companion's history and logs come from the directory of the `main` run. */
async function finish(work: StoredRunOptions, directory: string, outcome: Outcome, main?: string): Promise<StoredRun> {
  try {
    if (main !== undefined) await copyEvidence(main, outcome.record.workload, directory);
    await writeRecords(directory, outcome);
    const reportPath = work.isProvisional ? undefined : await publish(work.store, directory);
    return { ...outcome, directory, reportPath };
  } catch (error) {
    const infrastructureError = outcome.infrastructureError ?? describeDiskErrorOfRun(error, work.store);
    if (infrastructureError === undefined) throw error;
    return { ...outcome, directory, reportPath: undefined, infrastructureError };
  }
}

/** @throws EnvironmentError for a disk error, and any other error unchanged. */
const rethrowDiskError =
  (store: string) =>
  (error: unknown): never => {
    // A process that cannot write its log fails without a message.
    const isFull = error instanceof EnvironmentError && hasNoSpace(store);
    const message = isFull ? `store: no space left on the disk (${store})` : describeDiskErrorOfRun(error, store);
    throw message === undefined ? error : new EnvironmentError(message);
  };

const isEmpty = async (path: string): Promise<boolean> => ((await stat(path).catch(() => undefined))?.size ?? 0) === 0;

/** Undefined without a violation or a suspect that lasts, and for a crash at one point, where nothing can be removed. */
export function shrinkCommand({ directory, record, verdict, schedule }: StoredRun): string[] | undefined {
  const isShrinkable =
    (verdict.diagnosis ?? verdict.suspect) !== undefined && schedule !== undefined && record.crash === undefined;
  return isShrinkable ? [...replayCommand(directory), '--shrink'] : undefined;
}

export async function writeRecords(
  directory: string,
  { record, verdict, schedule, observations }: RunOutcome,
): Promise<void> {
  await writeRunRecord(directory, record);
  await writeVerdictRecord(directory, verdict);
  if (schedule !== undefined) await writeSchedule(directory, schedule);
  // Last, because `check` then relies on the others.
  await writeObservations(directory, observations);
}

/** Writes the report and the `latest` links. Resolves to the report's path. */
export async function publish(store: string, directory: string): Promise<string> {
  const path = await writeReport(directory);
  await markLatest(store, directory);
  return path;
}
