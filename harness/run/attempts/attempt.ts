/** An attempt connects one run to this machine: its directory, the terminal and the clocks. A stored run may take several. */

import { readdir } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { configPath } from '../../config/in-use.ts';
import { markPublic } from '../../config/known-secrets.ts';
import { projectCommit } from '../../config/project-commit.ts';
import { createEnvironment, environmentNamed } from '../../environments/catalogue.ts';
import { LogCapture } from '../../environments/cluster/log-capture.ts';
import { watchLogFiles } from '../../environments/cluster/log-errors.ts';
import { describeNetwork } from '../../environments/cluster/network-choice.ts';
import { FaultJournal } from '../../environments/control/fault-journal.ts';
import { createRunDirectory, writeRunRecord } from '../../store/layout.ts';
import { files } from '../../store/names.ts';
import { runningMarker } from '../../store/running.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { describeDiskErrorOfRun } from '../../support/disk-errors.ts';
import { monotonicMs, now, watchLoopLag } from '../../support/host.ts';
import { removeTree } from '../../support/locked-files.ts';
import { oneLine } from '../../support/terminal.ts';
import { faultlineVersion } from '../../support/version.ts';
import { workloadsIn } from '../../workloads/sharing.ts';
import type { UncheckedRun } from '../check-run.ts';
import { companionPlans } from '../companions/plans.ts';
import { companionHistoryIn } from '../companions/store.ts';
import type { Driver } from '../driver.ts';
import { type WatchRequest, watchForViolation } from '../follow/violation-watch.ts';
import { hostGauges } from '../observe/host-gauges.ts';
import { TestedPrograms } from '../observe/tested-programs.ts';
import { driverFor, observersFor } from '../participants.ts';
import type { RunPlan } from '../plan.ts';
import { callsOfFaults } from '../planning/tracing.ts';
import { HistoryFile } from '../recording/history-file.ts';
import { runUnchecked } from '../run.ts';
import type { RunOptions } from '../run-state.ts';
import { ViolationRecorder } from '../violation/violation-recorder.ts';
import { conclude, type FindBlame, type Outcome } from './conclude.ts';
import { RunProgress } from './run-progress.ts';
import { Waits } from './waits.ts';

export interface Attempt extends Pick<RunOptions, 'earlierLoop' | 'tracedCalls' | 'loadEndsByMs'> {
  readonly plan: RunPlan;
  /** Replaces the load and faults that the plan and seed would generate. */
  readonly schedule?: Schedule;
  /** Replaces the driver that the plan or the schedule calls for. All attempts share it. */
  readonly driver?: Driver;
  readonly store: string;
  readonly basePort?: number | undefined;
  readonly signal: AbortSignal;
  readonly stopOnViolation?: boolean;
  /** See `RunRecord.campaign`. */
  readonly campaign?: string | undefined;
  readonly quiet: boolean;
  /** The user has not asked for this run, so it does not even print warnings about its checks. */
  readonly isControl?: true;
  /** Leaves `publish` to the caller. */
  readonly isProvisional?: true;
  /** Otherwise they are only background load. */
  readonly checksCompanions?: boolean;
  /** See `RunUnit`. */
  readonly reportsEachCompanion?: true | undefined;
  readonly notes?: readonly string[];
  readonly waits?: Waits;
}

/** Empties the directory first, since only the last attempt is stored. A write error stops the run, which is still checked. */
export async function attemptRun(directory: string, given: Attempt, findBlame?: FindBlame): Promise<Outcome> {
  const { plan, store } = given;
  const driver = given.driver ?? (await driverFor(plan, given.schedule));
  for (const name of await readdir(directory)) if (name !== runningMarker) removeTree(join(directory, name));
  const full = new AbortController();
  const open = (path: string): HistoryFile =>
    new HistoryFile(path, (error) => full.abort(describeDiskErrorOfRun(error, store) ?? `store: ${String(error)}`));
  const history = open(join(directory, files.history));
  const companions = given.checksCompanions ? companionPlans(plan) : [];
  const histories = new Map(
    companions.map(({ workload: { name } }) => [name, open(companionHistoryIn(directory, name))]),
  );
  const work = { waits: new Waits(monotonicMs), ...given, signal: AbortSignal.any([given.signal, full.signal]) };
  const progress = work.quiet ? undefined : new RunProgress(plan, directory, process.stderr, work.waits);
  const watch = work.stopOnViolation ? watchHistories(directory, work, companions, progress) : undefined;
  const ended = new AbortController();
  try {
    const origin = await originOf(directory, work);
    markPublic([directory]);
    using violationRecorder = new ViolationRecorder(plan, store);
    const { redactor } = violationRecorder;
    using logs = new LogCapture(directory, redactor);
    // The variables of Compose's containers are known only once they have started.
    if (plan.compose === undefined) logs.follow();
    const programs = await TestedPrograms.of(violationRecorder.plan, warn);
    const observers = await observersFor(plan);
    const environment = await createEnvironment(plan.environment);
    const { time, isVirtualTime } = environment;
    const watchLogs = () => watchLogFiles(directory, { ...plan.system, redact: redactor.text }, plan.nodes, time);
    let pendingWrite: Promise<void> | undefined;
    const running = runUnchecked({
      plan: programs.planIn(environment),
      driver,
      observers,
      origin,
      environment,
      history,
      companionHistories: given.checksCompanions ? histories : undefined,
      violationRecorder,
      redactor,
      programs: () => programs.list,
      runDirectory: directory,
      storeDirectory: store,
      basePort: work.basePort,
      journal: await journalOf(plan, store, directory),
      signal: work.signal,
      ...(watch && { stopEarly: watch.seen }),
      earlierLoop: work.earlierLoop,
      tracedCalls: work.tracedCalls,
      loadEndsByMs: work.loadEndsByMs,
      prefersNamespaces: true,
      isRepetition: work.isProvisional === true && work.driver === undefined,
      waits: work.waits,
      nowMs: monotonicMs,
      loopLag: watchLoopLag(ended.signal),
      ...(!isVirtualTime && { realHost: { gauges: hostGauges(), watchLogs } }),
      onNetwork: (network) => progress?.print(`network  ${describeNetwork(network)}`),
      onPhase: (name) => {
        if (name === 'ready') logs.follow();
        progress?.phase(name, time);
      },
      ...(progress && { onEvent: (event) => progress.event(event) }),
      persist: (record) => {
        pendingWrite = writeRunRecord(directory, record);
        pendingWrite.catch(() => undefined); // the final write of the record reports any error
        // Virtual time must not depend on real disk I/O.
        return isVirtualTime ? Promise.resolve() : pendingWrite;
      },
    });
    const stopped = await (environment.drive?.(running) ?? running).finally(() => {
      progress?.end();
      ended.abort('ended');
      return Promise.allSettled([pendingWrite]);
    });
    programs.checkAtEnd();
    const outcome = await conclude(withNotes(stopped, [...(work.notes ?? []), ...programs.warnings]), {
      plan,
      tracedCalls: callsOfFaults(work),
      findBlame,
      reportsEachCompanion: work.reportsEachCompanion === true,
      newDirectory: (own) => newDirectory(store, own),
      signal: work.signal,
    });
    return full.signal.aborted ? { ...outcome, infrastructureError: String(full.signal.reason) } : outcome;
  } finally {
    for (const one of [history, ...histories.values()]) one.close();
    await watch?.end();
  }
}

const warn = (line: string): void => void process.stderr.write(`${oneLine(line)}\n`);

async function originOf(directory: string, { campaign, schedule, driver }: Attempt): Promise<RunOptions['origin']> {
  const commit = await projectCommit();
  return {
    startedAt: now(),
    faultline: faultlineVersion(),
    ...(commit !== undefined && { commit }),
    ...(campaign !== undefined && { campaign }),
    // The plan alone does not repeat such a run.
    command: (schedule ?? driver) && replayCommand(directory),
  };
}

function watchHistories(
  directory: string,
  { plan, isControl }: Attempt,
  companions: readonly RunPlan[],
  progress: RunProgress | undefined,
) {
  const requestOf = ({ request, isolation, system }: RunPlan, path: string): WatchRequest => ({
    path,
    workload: workloadsIn(request.workload)[0],
    isolation,
    reads: system.reads,
  });
  const requests = [
    requestOf(plan, join(directory, files.history)),
    ...companions.map((own) => requestOf(own, companionHistoryIn(directory, own.workload.name))),
  ];
  const watch = watchForViolation(requests, (why) => {
    const line = `--stop-on-violation: no longer checked during the run (${why}); checked at the end`;
    if (progress !== undefined) progress.print(line);
    else if (!isControl) warn(line);
  });
  watch.seen.addEventListener('abort', () => progress?.print(`stopping early after a violation: ${watch.seen.reason}`));
  return watch;
}

function withNotes({ observations, ...run }: UncheckedRun, texts: readonly string[]): UncheckedRun {
  const notes = [...observations.notes, ...texts.map((text) => ({ text }))];
  return { ...run, observations: { ...observations, notes } };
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

export const newDirectory = (store: string, { system, workload, nemesis, seed }: RunPlan): Promise<string> =>
  createRunDirectory(store, { system: system.name, workload: workload.name, nemesis, seed, startedAt: now() });
