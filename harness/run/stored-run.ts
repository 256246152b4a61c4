import { readdir, rm, stat } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import type { Crash } from '../cluster/environment.ts';
import { LogCapture } from '../cluster/log-capture.ts';
import { watchLogFiles } from '../cluster/log-errors.ts';
import { describeNetwork } from '../cluster/network-choice.ts';
import { configPath } from '../config/in-use.ts';
import { markPublic } from '../config/inherited-secrets.ts';
import { projectCommit } from '../config/project-commit.ts';
import { createEnvironment, environmentNamed } from '../environments/catalogue.ts';
import { FaultJournal } from '../environments/control/fault-journal.ts';
import { writeReport } from '../report/write-report.ts';
import type { Schedule } from '../schedule/schedule.ts';
import { retryStalled, StalledSimulation } from '../simulator/core/stalled.ts';
import { createRunDirectory, markLatest, writeRunRecord, writeSchedule, writeVerdictRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import { incidentIn, type Observations, writeObservations } from '../store/observations.ts';
import { describeDiskErrorOfRun, hasNoSpace } from '../support/disk-errors.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { shellCommand } from '../support/format.ts';
import { monotonicMs, now, watchLoopLag } from '../support/host.ts';
import { removeTree } from '../support/locked-files.ts';
import { adviseFor } from '../support/settings.ts';
import { oneLine } from '../support/terminal.ts';
import { faultlineVersion } from '../support/version.ts';
import { checkLimits } from './check-run.ts';
import { watchForViolation } from './follow/violation-watch.ts';
import { HistoryFile } from './history-file.ts';
import { checkInterruptibly } from './interruptible-check.ts';
import { blameOfNamespaces, type ControlOutcome, needsControl } from './network-control.ts';
import { hostGauges } from './observe/host-gauges.ts';
import { isValidRequest, plan as planOf, type RunPlan, type RunRequest } from './plan.ts';
import { attemptOf, type Changes, repetitions, type Symptoms, withRepetitions } from './repetitions.ts';
import { outcomeOf, type RunOutcome, runUnchecked } from './run.ts';
import { RunProgress } from './run-progress.ts';
import type { RunOptions } from './run-state.ts';
import { type Confirmation, confirmationOf } from './speed/confirmation.ts';
import { TestedPrograms } from './tested-programs.ts';
import { ViolationRecorder } from './violation/violation-recorder.ts';
import { Waits } from './waits.ts';

interface StoredRunOptions {
  readonly plan: RunPlan;
  /** Replaces the load and faults that the plan and seed would generate. */
  readonly schedule?: Schedule;
  readonly store: string;
  readonly basePort?: number | undefined;
  readonly signal: AbortSignal;
  readonly stopOnViolation?: boolean;
  /** See `RunRecord.campaign`. */
  readonly campaign?: string | undefined;
  readonly quiet: boolean;
  /** Leaves `publish` to the caller. */
  readonly isProvisional?: true;
  readonly notes?: readonly string[];
  readonly trial?: RunOptions['trial'];
  readonly waits?: Waits;
  /** Whether a finding in namespaces gets control runs. By default, it does if the run has chosen its network. */
  readonly doubtsNetwork?: boolean;
  /** The directory may remain after an error, if the message names a log. */
  readonly onDirectory?: (directory: string) => void;
}

interface Attempt extends StoredRunOptions {
  readonly earlierLoop: Crash | undefined;
  /** The user has not asked for this run, so it prints nothing. */
  readonly isControl?: true;
}

interface Outcome extends RunOutcome {
  readonly confirmation?: Confirmation | undefined;
}

export interface StoredRun extends Outcome {
  readonly directory: string;
  /** Undefined if the report could not be written. */
  readonly reportPath: string | undefined;
}

/**
 * Executes one run in its own directory, from cluster startup to the report, and shows progress on stderr. A write
 * error in the store stops the run, but its history is still checked.
 *
 * A finding that fast clocks may have caused is repeated at normal speed, by a replay and then by its recipe. If it
 * recurs, that run is the result.
 */
export async function runAndStore(work: StoredRunOptions): Promise<StoredRun> {
  const first = await runOnce(work);
  const { confirmation: unconfirmed, record, infrastructureError } = first;
  const change = repetitions.atNormalSpeed({ unconfirmed, speed: record.speed });
  if (change === undefined || work.signal.aborted || infrastructureError !== undefined) return first;
  if (!work.quiet) process.stderr.write(`${oneLine(`replaying at normal speed, to confirm: ${unconfirmed?.what}`)}\n`);
  async function confirm(
    request: RunRequest,
    changes: Pick<StoredRunOptions, 'notes' | 'schedule'>,
  ): Promise<StoredRun> {
    const plan = planOf(request);
    using _ = work.waits?.begin('a run at normal speed to confirm its finding', plan.timeLimitMs);
    return await runOnce({ ...work, ...changes, plan, stopOnViolation: true, doubtsNetwork: doubtsNetwork(work) });
  }
  const second = await confirm(change.schedule.request, change);
  if (second.verdict.verdict === 'violation') return second;
  await rm(second.directory, { recursive: true });
  const recipe = work.signal.aborted ? undefined : unconfirmed?.recipe;
  if (recipe !== undefined) {
    const notes = [
      `this run at normal speed confirms a finding of a run at speed ${record.speed}: ${unconfirmed?.what}`,
    ];
    const third = await confirm(recipe.request, { notes });
    if (third.verdict.verdict === 'violation') return third;
    await rm(third.directory, { recursive: true });
  }
  const again = shellCommand([...replayCommand(first.directory), '--speed', '1']);
  const ofRecipe = recipe === undefined ? '' : ', nor did a run that repeated its last faults';
  const text = `one replay at normal speed showed no violation (${second.verdict.verdict})${ofRecipe}; to replay all of the run: ${again}`;
  const noted = {
    ...first,
    verdict: { ...first.verdict, notes: [...(first.verdict.notes ?? []), text] },
    observations: { ...first.observations, notes: [...first.observations.notes, { text }] },
  };
  return finish(work, first.directory, work.signal.aborted ? first : noted);
}

const doubtsNetwork = ({ doubtsNetwork: given, plan, schedule, isProvisional }: StoredRunOptions): boolean =>
  given ?? (plan.request.network === undefined && schedule === undefined && !isProvisional);

/** `runAndStore` without the replay at normal speed. */
export async function runOnce(work: StoredRunOptions): Promise<StoredRun> {
  const { system, workload, at } = work.plan.request;
  // The process of a campaign's run is started as `faultline run`.
  const parent = work.campaign !== undefined && { command: at === undefined ? 'campaign' : 'crash' };
  using _ = adviseFor({ system, workload, ...parent });
  const directory = await newDirectory(work.store, work.plan).catch(rethrowDiskError(work.store));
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
  return finish(work, directory, outcome);
}

function untilLastAttempt(directory: string, work: StoredRunOptions): Promise<Outcome> {
  function start({ earlierLoop, speed, notes }: Changes) {
    const { speed: _, ...request } = work.plan.request;
    const plan = speed === undefined ? work.plan : planOf(speed === 1 ? request : { ...request, speed });
    const outcome = retryStalled(() => inDirectory(directory, { ...work, plan, earlierLoop, ...(notes && { notes }) }));
    return attemptOf(outcome, symptomsOf, plan.request.speed);
  }
  // A single run, a replay and a trial keep the speed that they were asked for.
  const keepsSpeed = work.campaign === undefined || (work.schedule ?? work.trial) !== undefined;
  return withRepetitions(keepsSpeed ? ['forSameLoop'] : ['forSameLoop', 'slower'], start, work.signal);
}

const symptomsOf = ({ observations, verdict: { diagnosis }, crashes }: Outcome): Symptoms => ({
  hasViolation: diagnosis !== undefined,
  failedStart: incidentIn(observations, 'failed-start', 'not-ready')?.what,
  crashes,
});

async function finish(work: StoredRunOptions, directory: string, outcome: Outcome): Promise<StoredRun> {
  try {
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

const newDirectory = (store: string, { system, workload, nemesis, seed }: RunPlan): Promise<string> =>
  createRunDirectory(store, { system: system.name, workload: workload.name, nemesis, seed, startedAt: now() });

const isEmpty = async (path: string): Promise<boolean> => ((await stat(path).catch(() => undefined))?.size ?? 0) === 0;

async function inDirectory(directory: string, given: Attempt): Promise<Outcome> {
  // Only the last attempt is stored.
  for (const name of await readdir(directory)) removeTree(join(directory, name));
  const full = new AbortController();
  const history = new HistoryFile(join(directory, files.history), (error) =>
    full.abort(describeDiskErrorOfRun(error, given.store) ?? `store: ${String(error)}`),
  );
  const work = { ...given, signal: AbortSignal.any([given.signal, full.signal]) };
  const outcome = await runWithWatch(directory, work, history).catch((error: unknown) => {
    // Another attempt may follow.
    if (error instanceof StalledSimulation || error instanceof EnvironmentError) history.close();
    throw error;
  });
  return full.signal.aborted ? { ...outcome, infrastructureError: String(full.signal.reason) } : outcome;
}

async function runWithWatch(directory: string, given: Attempt, history: HistoryFile): Promise<Outcome> {
  const work = { waits: new Waits(monotonicMs), ...given };
  const progress = work.quiet ? undefined : new RunProgress(work.plan, directory, process.stderr, work.waits);
  if (!work.stopOnViolation) return execute(directory, work, history, progress, undefined);
  const request = {
    path: join(directory, files.history),
    workload: work.plan.request.workload,
    isolation: work.plan.isolation,
    reads: work.plan.system.reads,
  };
  const watch = watchForViolation(request, (why) => {
    if (work.isControl) return;
    const line = `--stop-on-violation: no longer checked during the run (${why}); checked at the end`;
    if (progress === undefined) process.stderr.write(`${oneLine(line)}\n`);
    else progress.print(line);
  });
  watch.seen.addEventListener('abort', () => progress?.print(`stopping early after a violation: ${watch.seen.reason}`));
  try {
    return await execute(directory, work, history, progress, watch.seen);
  } finally {
    await watch.end();
  }
}

async function execute(
  directory: string,
  attempt: Attempt,
  history: HistoryFile,
  progress: RunProgress | undefined,
  stopEarly: AbortSignal | undefined,
): Promise<Outcome> {
  const { plan, schedule, store, basePort, campaign, signal, trial, notes: given = [] } = attempt;
  const { earlierLoop, isProvisional, waits } = attempt;
  let pendingWrite: Promise<void> | undefined;
  const commit = await projectCommit();
  markPublic([directory]);
  using violationRecorder = new ViolationRecorder(plan, store);
  const { redactor } = violationRecorder;
  using logs = new LogCapture(directory, redactor);
  // The variables of Compose's containers are known only once they have started.
  if (plan.compose === undefined) logs.follow();
  const programs = await TestedPrograms.of(violationRecorder.plan, (line) =>
    process.stderr.write(`${oneLine(line)}\n`),
  );
  const environment = await createEnvironment(plan.environment);
  const ended = new AbortController();
  const work = runUnchecked({
    plan: programs.plan,
    programs: () => programs.list,
    violationRecorder,
    redactor,
    ...(schedule === undefined ? {} : { schedule, command: replayCommand(directory) }),
    ...(trial === undefined ? {} : { trial, stopsAtCrash: true, command: replayCommand(directory) }),
    environment,
    runDirectory: directory,
    storeDirectory: store,
    ...(basePort === undefined ? {} : { basePort }),
    history,
    journal: await journalOf(plan, store, directory),
    startedAt: now(),
    faultline: faultlineVersion(),
    commit,
    ...(campaign === undefined ? {} : { campaign }),
    signal,
    ...(stopEarly === undefined ? {} : { stopEarly }),
    earlierLoop,
    prefersNamespaces: true,
    isRepetition: isProvisional === true && trial === undefined,
    waits,
    onNetwork: (network) => progress?.print(`network  ${describeNetwork(network)}`),
    nowMs: monotonicMs,
    loopLag: watchLoopLag(ended.signal),
    ...(!environment.isVirtualTime && {
      hostGauges: hostGauges(),
      watchLogs: () =>
        watchLogFiles(directory, { ...plan.system, redact: redactor.text }, plan.nodes, environment.time),
    }),
    onPhase: (name) => {
      if (name === 'ready') logs.follow();
      progress?.phase(name, environment.time);
    },
    ...(progress === undefined ? {} : { onEvent: (event) => progress.event(event) }),
    persist: (record) => {
      pendingWrite = writeRunRecord(directory, record);
      pendingWrite.catch(() => undefined); // the final write of the record reports any error
      // Virtual time must not depend on real disk I/O.
      return environment.isVirtualTime ? Promise.resolve() : pendingWrite;
    },
  });
  const unchecked = await (environment.drive?.(work) ?? work).finally(() => {
    progress?.end();
    ended.abort('ended');
    return Promise.allSettled([pendingWrite]);
  });
  programs.checkAtEnd();
  const { state } = unchecked;
  const notes = [...unchecked.observations.notes, ...[...given, ...programs.warnings].map((text) => ({ text }))];
  const observations = { ...unchecked.observations, notes };
  async function check(observations: Observations): Promise<RunOutcome> {
    using _ = waits?.block('the checkers', checkLimits.timeMs);
    return await checkInterruptibly(() => outcomeOf({ ...unchecked, observations }), signal);
  }
  let outcome = await check(observations);
  const what = state.network?.mayNeedSharing ? await controlNetwork(attempt, outcome) : undefined;
  if (what !== undefined)
    outcome = await check({ ...observations, incidents: [...observations.incidents, { kind: 'unfit-network', what }] });
  try {
    if (outcome.verdict.verdict === 'violation')
      await violationRecorder.store(directory, state.options.plan.system, outcome.verdict);
    return schedule === undefined ? { ...outcome, confirmation: confirmationOf(unchecked, outcome) } : outcome;
  } catch (error) {
    // A full disk must not hide the verdict.
    const infrastructureError = outcome.infrastructureError ?? describeDiskErrorOfRun(error, store);
    if (infrastructureError === undefined) throw error;
    return { ...outcome, infrastructureError };
  }
}

/** The control runs are not stored. */
async function controlNetwork(attempt: Attempt, finding: RunOutcome): Promise<string | undefined> {
  const { plan, store, basePort, signal, campaign, quiet, waits = new Waits(monotonicMs) } = attempt;
  if (signal.aborted || !doubtsNetwork(attempt) || !needsControl(plan, finding)) return undefined;
  if (!quiet) process.stderr.write('running briefly without faults, in case the namespaces caused the finding\n');
  const common = { store, basePort, signal, campaign, waits, quiet: true, stopOnViolation: true };
  async function run(request: RunRequest): Promise<ControlOutcome | undefined> {
    if (signal.aborted || !isValidRequest(request)) return undefined;
    const control = planOf(request);
    using _ = waits.begin(`a run without faults on ${request.network}`, control.timeLimitMs);
    const directory = await newDirectory(store, control);
    try {
      return await inDirectory(directory, { ...common, plan: control, earlierLoop: undefined, isControl: true });
    } finally {
      removeTree(directory);
    }
  }
  return await blameOfNamespaces(plan, finding, (request) =>
    run(request).catch((error: unknown) => {
      if (error instanceof EnvironmentError || error instanceof UsageError || describeDiskErrorOfRun(error, store))
        return undefined;
      throw error;
    }),
  );
}

async function journalOf(
  { request, system, options, nodes }: RunPlan,
  store: string,
  runDirectory: string,
): Promise<FaultJournal> {
  const config = configPath();
  return new FaultJournal({
    store,
    runDirectory,
    workingDirectory: process.cwd(),
    config: config && resolve(config),
    system: request.system,
    options,
    nodes: [...nodes],
    addresses: await environmentNamed(request.environment).addressesOf?.(system),
  });
}

/** The command that replays this run's schedule. */
export const replayCommand = (directory: string): string[] => ['npx', 'faultline', 'replay', relative('', directory)];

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
