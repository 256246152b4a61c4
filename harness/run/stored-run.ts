import { readdir, rm, stat } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { configPath } from '../config/in-use.ts';
import { markPublic } from '../config/inherited-secrets.ts';
import { projectCommit } from '../config/project-commit.ts';
import { createEnvironment, environmentNamed } from '../environments/catalogue.ts';
import { LogCapture } from '../environments/cluster/log-capture.ts';
import { watchLogFiles } from '../environments/cluster/log-errors.ts';
import { describeNetwork } from '../environments/cluster/network-choice.ts';
import { FaultJournal } from '../environments/control/fault-journal.ts';
import { writeReport } from '../report/write-report.ts';
import { createRunDirectory, markLatest, writeRunRecord, writeSchedule, writeVerdictRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import { incidentIn, type Observations, writeObservations } from '../store/observations.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { describeDiskErrorOfRun, hasNoSpace } from '../support/disk-errors.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { shellCommand } from '../support/format.ts';
import { monotonicMs, now, watchLoopLag } from '../support/host.ts';
import { removeTree } from '../support/locked-files.ts';
import { adviseFor } from '../support/settings.ts';
import { oneLine } from '../support/terminal.ts';
import { faultlineVersion } from '../support/version.ts';
import { checkInterruptibly } from './attempts/interruptible-check.ts';
import { RunProgress } from './attempts/run-progress.ts';
import { Waits } from './attempts/waits.ts';
import { checkLimits } from './check-run.ts';
import { blamesInstrument, type ControlOutcome, type ControlRun } from './control/experiment.ts';
import { doubtedInstruments, experimentOn, type Instrument, type InstrumentedRun } from './control/instruments.ts';
import { type Confirmation, confirmationOf, requestAtNormalSpeed } from './control/normal-speed.ts';
import { watchForViolation } from './follow/violation-watch.ts';
import { hostGauges } from './observe/host-gauges.ts';
import { TestedPrograms } from './observe/tested-programs.ts';
import { isValidRequest, plan as planOf, type RunPlan } from './plan.ts';
import { callsOfFaults } from './planning/tracing.ts';
import { HistoryFile } from './recording/history-file.ts';
import { outcomeOf, type RunOutcome, runUnchecked } from './run.ts';
import type { RunOptions } from './run-state.ts';
import { ViolationRecorder } from './violation/violation-recorder.ts';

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
  /** The instruments that get a control experiment after a finding. By default, a replay and a recipe have none. */
  readonly doubted?: readonly Instrument[];
  /** The directory may remain after an error, if the message names a log. */
  readonly onDirectory?: (directory: string) => void;
}

interface Attempt extends StoredRunOptions, Pick<RunOptions, 'earlierLoop' | 'tracedCalls'> {
  /** The user has not asked for this run, so it prints nothing. */
  readonly isControl?: true;
}

interface Outcome extends RunOutcome {
  readonly confirmation?: Confirmation | undefined;
  /** The instrument that has caused the run's finding. */
  readonly blamed?: Instrument;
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
 * If a finding that timing alone could cause recurs at normal speed, that run is the result.
 */
export async function runAndStore(work: StoredRunOptions): Promise<StoredRun> {
  const first = await runOnce(work);
  const { confirmation, record, infrastructureError } = first;
  if (confirmation === undefined || work.signal.aborted || infrastructureError !== undefined) return first;
  const { what, runs } = confirmation;
  if (!work.quiet) process.stderr.write(`${oneLine(`replaying at normal speed, to confirm: ${what}`)}\n`);
  const notes = [`this run at normal speed confirms a finding of a run at speed ${record.speed}: ${what}`];
  const common = { ...work, notes, stopOnViolation: true, doubted: doubtedIn(work) };
  const verdicts: string[] = [];
  for (const { request, schedule } of runs) {
    const plan = planOf(request);
    using _ = work.waits?.begin('a run at normal speed to confirm its finding', plan.timeLimitMs);
    const control = await runOnce({ ...common, plan, ...(schedule && { schedule }) });
    if (control.verdict.verdict === 'violation') return control;
    await rm(control.directory, { recursive: true });
    if (work.signal.aborted) return finish(work, first.directory, first);
    verdicts.push(control.verdict.verdict);
  }
  const again = shellCommand([...replayCommand(first.directory), '--speed', '1']);
  const ofRecipe = verdicts.length > 1 ? ', nor did a run that repeated its last faults' : '';
  const text = `one replay at normal speed showed no violation (${verdicts[0]})${ofRecipe}; to replay all of the run: ${again}`;
  return finish(work, first.directory, {
    ...first,
    verdict: { ...first.verdict, notes: [...(first.verdict.notes ?? []), text] },
    observations: { ...first.observations, notes: [...first.observations.notes, { text }] },
  });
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

/** A start can be mostly work, such as copying a database, which fast timeouts cut short again and again. */
async function untilLastAttempt(directory: string, work: StoredRunOptions): Promise<Outcome> {
  const { repeatStalled } = environmentNamed(work.plan.environment);
  const attempt = (options: StoredRunOptions): Promise<Outcome> =>
    repeatStalled?.((earlierLoop) => inDirectory(directory, { ...options, earlierLoop }), work.signal) ??
    inDirectory(directory, options);
  const first = attempt(work);
  const { speed = 1 } = work.plan.request;
  // A single run, a replay and a trial keep the speed that they were asked for.
  if (speed === 1 || work.campaign === undefined || (work.schedule ?? work.trial) !== undefined) return first;
  const why = await first.then(whyNotStarted, (error) =>
    error instanceof EnvironmentError ? error.message : undefined,
  );
  if (why === undefined || work.signal.aborted) return first;
  const notes = [`the cluster did not start at speed ${speed}, so the run was repeated at normal speed: ${why}`];
  return attempt({ ...work, plan: planOf(requestAtNormalSpeed(work.plan)), notes });
}

const whyNotStarted = ({ observations, verdict }: Outcome): string | undefined =>
  verdict.verdict === 'violation' ? undefined : incidentIn(observations, 'failed-start', 'not-ready')?.what;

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
    if (error instanceof EnvironmentError) history.close();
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
  const { earlierLoop, tracedCalls, isProvisional, waits } = attempt;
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
    plan: programs.planIn(environment),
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
    tracedCalls,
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
  const outcome = await check(observations);
  const instrumented = { ...outcome, plan, network: state.network, tracedCalls: callsOfFaults(attempt) };
  const blame = environment.isVirtualTime ? undefined : await findBlame(attempt, instrumented);
  if (blame !== undefined) {
    const incidents = [...observations.incidents, { kind: 'distortion' as const, what: blame.what }];
    return { ...(await check({ ...observations, incidents })), blamed: blame.instrument };
  }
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

/** Resolves to the first instrument that its control experiment blames for the run's finding. */
async function findBlame(
  attempt: Attempt,
  run: InstrumentedRun,
): Promise<{ instrument: Instrument; what: string } | undefined> {
  for (const instrument of doubtedIn(attempt)) {
    const experiment = await experimentOn(instrument, run);
    if (experiment === undefined || attempt.signal.aborted) continue;
    if (!attempt.quiet) process.stderr.write(`${experiment.announcement}\n`);
    const isBlamed = await blamesInstrument(experiment, (control) => runControl(attempt, control));
    if (isBlamed) return { instrument, what: experiment.blame };
  }
  return undefined;
}

/** Such a run is not stored. */
async function runControl(attempt: Attempt, { request, ...control }: ControlRun): Promise<ControlOutcome | undefined> {
  const { store, basePort, signal, campaign, waits = new Waits(monotonicMs) } = attempt;
  if (signal.aborted || !isValidRequest(request)) return undefined;
  const plan = planOf(request);
  using _ = waits.begin('a control run', plan.timeLimitMs);
  const common = { store, basePort, signal, campaign, waits, quiet: true, stopOnViolation: true };
  let directory: string | undefined;
  try {
    directory = await newDirectory(store, plan);
    return await inDirectory(directory, { ...common, ...control, plan, doubted: [], isControl: true });
  } catch (error) {
    if (error instanceof EnvironmentError || error instanceof UsageError || describeDiskErrorOfRun(error, store))
      return undefined;
    throw error;
  } finally {
    if (directory !== undefined) removeTree(directory);
  }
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
