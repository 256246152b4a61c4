import type { Statuses } from '../../system-under-test/contract/health.ts';
import { clientNodes } from '../../system-under-test/contract/topology.ts';
import { watchWarnings } from '../../system-under-test/define/warn-once.ts';
import {
  capabilitiesUsedBy,
  damagesFiles,
  disruptsClients,
  needsDatagrams,
  shapesLinks,
} from '../config/fault-settings.ts';
import { withConfig } from '../config/in-use.ts';
import type { RecordedStatement } from '../diagnosis/statements.ts';
import { environmentNamed, outlivesRun, readyTimeoutMs } from '../environments/catalogue.ts';
import type { ClusterPlan, Crash, RunningCluster } from '../environments/cluster/environment.ts';
import { withAdvice } from '../environments/cluster/failure-advice.ts';
import { type CrashScript, CrashStage } from '../extensions/crash-points/run/crash-stage.ts';
import { Observation } from '../extensions/crash-points/run/observation.ts';
import { PointTest } from '../extensions/crash-points/run/point-test.ts';
import { InvariantChecks } from '../extensions/web-apps/observer/invariant-checks.ts';
import { type HostObservations, incidentIn, type LogSearch, type Observations } from '../store/observations.ts';
import type { RunRecord, VerdictRecord } from '../store/run-record.ts';
import { ScheduleRecording } from '../store/schedule/recording.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import { EnvironmentError } from '../support/errors.ts';
import { count } from '../support/format.ts';
import { nsPerMs } from '../support/time.ts';
import { rejectNeedOfLeader } from './availability/needs.ts';
import { checkRun } from './check-run.ts';
import { Clients } from './clients/clients.ts';
import { loadWithFaults } from './drivers/load-with-faults.ts';
import { disrupted, type ProgressTestResult } from './drivers/progress-test.ts';
import { noFaults, selectFaults, withoutLeader } from './drivers/select-faults.ts';
import { type Exits, observeExits } from './observe/exits.ts';
import { HostMonitor } from './observe/host-monitor.ts';
import { observationsOf } from './observe/observations-of.ts';
import { findOldData } from './observe/old-data.ts';
import { separateFromHost } from './on-virtual-time.ts';
import { notListeningNote } from './phases/failed-start.ts';
import { finalOperations } from './phases/final-phase.ts';
import { healJournal } from './phases/heal-journal.ts';
import { writeOldKeys } from './phases/old-keys.ts';
import { leaderIn, serverIn } from './phases/readiness.ts';
import { recover, watchCpuWaits } from './phases/recover.ts';
import { RecoveryTimeout } from './phases/recovery-timeout.ts';
import { resumeLoad } from './phases/resume-load.ts';
import { separateCopies } from './phases/separate-copies.ts';
import { setUp, setUpLimitMs } from './phases/set-up.ts';
import { StartedSystem } from './phases/started-system.ts';
import { stayedDown } from './phases/stayed-down.ts';
import { networkRequestOf, withNetwork } from './planning/network.ts';
import { reloadedPlan } from './planning/reloaded-plan.ts';
import { sparesOf } from './planning/spare-nodes.ts';
import { tracedCallsOf } from './planning/tracing.ts';
import { recordOf } from './recording/record-run.ts';
import { type RunOptions, RunState } from './run-state.ts';
import { crashesIn, infrastructureErrorIn } from './verdict/crashes.ts';
import { whyNotRecovered } from './verdict/recorded-run.ts';
import { loggingPowerLosses } from './violation/power-log.ts';

export interface RunOutcome {
  readonly record: RunRecord;
  readonly verdict: VerdictRecord;
  /** The recorded schedule. Undefined if the load never started. */
  readonly schedule: Schedule | undefined;
  readonly observations: Observations;
  readonly crashes: readonly Crash[];
  /** A failure of the environment or host, not of the system under test. */
  readonly infrastructureError?: string;
}

/** A run whose nodes have stopped. Nothing in it is redacted yet. */
export interface UncheckedRun extends Pick<RunOutcome, 'observations'>, Pick<RunningCluster, 'whyShared'> {
  readonly state: RunState;
  readonly statements: readonly RecordedStatement[] | undefined;
}

/**
 * Executes one run: start, wait until ready, set up, apply load with faults (healed at its end), recover, perform final
 * operations on every node, stop, check. Faults are always healed and processes stopped before this returns or throws.
 *
 * @throws EnvironmentError if the cluster cannot be started; UsageError if a fault cannot be injected here.
 */
export const run = async (options: RunOptions): Promise<RunOutcome> => outcomeOf(await runUnchecked(options));

/** `run` up to the point where the nodes have stopped. */
export function runUnchecked(options: RunOptions): Promise<UncheckedRun> {
  const finished = new AbortController();
  return runPhases(separateFromHost(options, finished.signal)).finally(() => finished.abort('finished'));
}

async function runPhases(options: RunOptions): Promise<UncheckedRun> {
  const { schedule, environment, violationRecorder, hostGauges } = options;
  const state = new RunState(options);
  const { observer, redactor } = state;
  await options.persist(recordOf(state));

  state.phase('start');
  let running: RunningCluster | undefined;
  let started: StartedSystem | undefined;
  let exits: Exits;
  let logs: LogSearch | undefined;
  const searchLogs = options.watchLogs?.();
  const warnings = watchWarnings([options.plan.system.name, options.plan.workload.name]);
  observer.host = hostGauges && new HostMonitor(environment.time, hostGauges, placeOfNodes(options));
  try {
    const { hold: holdData, copy: copyData } = violationRecorder?.data ?? {};
    const onProcess: ClusterPlan['onProcess'] = (node, event, how) =>
      observer.recordProcess({ node, atNs: state.nowNs, event, how });
    {
      using _ = state.waitFor('the nodes to start', readyTimeoutMs(options.plan.system, environment.name));
      running = await environment.start(
        { ...clusterPlan(options), traced: tracedCallsOf(options), holdData, copyData, onProcess },
        options.signal,
      );
    }
    const { cluster, definitions } = running;
    const plan = definitions === undefined ? options.plan : reloadedPlan(options.plan, definitions);
    state.options = { ...options, plan };
    redactor.system = plan.system;
    started = new StartedSystem(running, environment, plan, options.signal);
    observer.host?.watchEngine(() => running?.engineLoad?.());
    state.tested = running.tested?.() ?? [];
    const starts = running.starts?.();
    for (const start of starts ?? []) redactor.start(start);
    if (violationRecorder !== undefined) violationRecorder.givenStarts = starts;
    const script = crashScriptOf(state, started);
    const selection =
      (schedule ?? script) === undefined
        ? withConfig(definitions?.config, () => selectFaults(plan, cluster, running))
        : noFaults;

    state.phase('ready');
    state.network = running.network;
    if (running.network !== undefined) options.onNetwork?.(running.network);
    const continues = script === undefined || (await script.afterStart());
    const statuses = continues ? await waitUntilReady(state, started) : undefined;
    if (statuses !== undefined) await exercise(state, started, { statuses, selection, script });
    observer.report('infrastructure-error', running.infrastructureError());
  } catch (error) {
    if (error instanceof EnvironmentError) error.message = redactor.text(error.message);
    const cause = error instanceof EnvironmentError ? running?.infrastructureError() : undefined;
    if (running !== undefined && cause !== undefined)
      throw new EnvironmentError(redactor.text(withAdvice(cause, running)), { cause: error });
    // An interrupt makes the start or the set-up fail. Such a run is undecided, like any other interrupted run.
    const isInterruptedStart = options.signal.aborted && state.clients === undefined;
    if (!isInterruptedStart || !(error instanceof EnvironmentError)) throw error;
    observer.report('not-ready', state.interrupted);
  } finally {
    state.phase('stop');
    observer.host?.stop();
    exits = observeExits(state, running);
    try {
      await state.invariants?.close();
      await running?.stop();
    } finally {
      logs = searchLogs?.() ?? running?.logSearch?.();
    }
    state.changedFiles = running?.changedFiles?.() ?? [];
    state.messages = running?.messageCounts?.();
    state.end();
  }
  observer.note([...warnings(), ...(started?.notes ?? [])]);
  if (running !== undefined) addAdvice(state, running);
  const observations = observationsOf(state, running, { ...exits, logs });
  return { state, observations, whyShared: running?.whyShared, statements: running?.statements?.() };
}

interface ReadyCluster {
  readonly statuses: Statuses;
  readonly selection: typeof noFaults;
  readonly script: CrashScript | undefined;
}

/** The phases from the set-up to the final operations. */
async function exercise(state: RunState, started: StartedSystem, ready: ReadyCluster): Promise<void> {
  const { statuses, selection, script } = ready;
  const { observer } = state;
  const { plan, schedule, environment, signal, violationRecorder } = state.options;
  const { health, topology } = plan.system;
  const { running } = started;
  for (const [node, status] of statuses)
    observer.statusLog.record(health, node, status, { fromNs: state.nowNs, toNs: state.nowNs });
  if (!state.isVirtualTime && script === undefined)
    state.recoveryTimeout = new RecoveryTimeout(plan, environment.time, state.nowNs / nsPerMs);
  const served = clientNodes(topology, plan.nodes);
  const server = serverIn(health, new Map(served.map((node) => [node, statuses.get(node)])));
  await secure(state, started);
  {
    using _ = state.waitFor('the setup', setUpLimitMs);
    await setUp(plan.system, running, server, environment.time, signal, violationRecorder?.setUp);
  }
  for (const exchange of violationRecorder?.setUp ?? []) state.redactor.exchange(exchange);
  // The set-up may have created tables.
  if (plan.system.setUp !== undefined) await secure(state, started);
  state.invariants = invariantChecks(state, started);
  await state.invariants?.beforeLoad();
  const leader = leaderIn(health, statuses);
  if (leader === undefined || !served.includes(leader)) rejectNeedOfLeader(plan.system);
  const { faults, skipped } = leader === undefined ? withoutLeader(plan, selection) : selection;
  state.skippedFaults = skipped;
  if (state.progressBound !== undefined) watchCpuWaits(state, running);
  if (running.beginLoad !== undefined) await running.beginLoad(signal);
  const clients = startClients(state, running);
  if (!state.isVirtualTime) observer.report('old-data', await findOldData(plan, clients, server));

  const { valueBytes } = plan.workload;
  if (valueBytes !== undefined)
    observer.note(
      [`each value was sent as a string of up to ${count(valueBytes)} bytes, and is shown as its number`],
      ['violation'],
    );

  state.phase('load');
  state.recording = recordingOf(state, running, leader);
  let progressTest: ProgressTestResult | undefined;
  try {
    if (state.options.trial === undefined) progressTest = await loadWithFaults(state, running, faults, script);
    else await state.options.trial(state, started);
  } finally {
    await healRemaining(state, running);
  }
  if (script !== undefined && !state.endsEarly) await script.afterLoad?.();
  if (!state.endsEarly) await recover(state, started);
  const isWhole = running.crashes().length + (running.lostToDamage?.().length ?? 0) === 0;
  const hasRecovered = !state.endsEarly && observer.recoveredNs !== undefined && isWhole;
  const isSteady =
    hasRecovered && (progressTest ?? script ?? state.invariants) === undefined && (await resumeLoad(state));
  if (progressTest !== undefined) {
    const { before: _, ...test } = progressTest;
    observer.minorityTest = test;
    observer.report('needless-election', disrupted(progressTest, state.statuses, health));
  }
  // Run these even if the cluster did not recover: the nodes that respond may reveal lost data.
  if (!state.endsEarly && (schedule?.final ?? true))
    await finalOperations(state, clients, running.lostToDamage?.() ?? []);
  if (topology !== undefined && !state.endsEarly)
    observer.report('stayed-down', stayedDown(topology, health, state.statuses, clients.finalAttempts));
  if (isSteady && !state.endsEarly && (schedule?.final ?? true)) await writeOldKeys(state);
  if (!state.endsEarly) await checkInvariantsAfterLoad(state);
  await clients.close();
  await inspectStart(state, running);
}

function placeOfNodes({ plan }: RunOptions): HostObservations['nodes'] {
  if (outlivesRun(plan.environment)) return 'elsewhere';
  return environmentNamed(plan.environment).nodes === 'processes' ? 'children' : 'containers';
}

async function inspectStart({ options, activeClients, observer }: RunState, running: RunningCluster): Promise<void> {
  const { system, nodes, environment } = options.plan;
  const hasServed = Object.values(activeClients.counts).some((kinds) => Object.values(kinds).some(({ ok }) => ok > 0));
  const what = await (hasServed
    ? separateCopies(system, nodes, running)
    : notListeningNote(running, system, environment));
  if (hasServed) observer.report('separate-copies', what);
  // A pass shows that the nodes were started as intended.
  if (what !== undefined) observer.note([what], ['violation', 'undecided']);
}

/** For nodes that never became ready, or whose tracer has failed. A start may also fail at its injected crash. */
function addAdvice({ options, observer }: RunState, running: RunningCluster): void {
  const failure = incidentIn(observer, 'infrastructure-error', 'failed-start', 'not-ready');
  const isExplicable = observer.has('not-ready') || running.infrastructureError() !== undefined;
  if (failure === undefined || !isExplicable || options.signal.aborted || options.plan.crash?.targets.length) return;
  failure.what = withAdvice(failure.what, running, { hasTimedOut: failure.kind === 'not-ready' });
}

function crashScriptOf(state: RunState, started: StartedSystem): CrashScript | undefined {
  const { crash } = state.options.plan;
  if (crash === undefined) return undefined;
  const stage = new CrashStage(state, started);
  return crash.targets.length === 0 ? new Observation(stage) : new PointTest(stage);
}

async function secure(state: RunState, started: StartedSystem): Promise<void> {
  const { topology } = state.options.plan.system;
  if (!state.options.schedule?.bypassesRowSecurity) await started.applyRowSecurity();
  else if (topology?.roles.some((role) => role.applyRowSecurity !== undefined))
    state.observer.note([
      'the recorded run bypassed row-level security, and so does this replay. PostgreSQL now has another user, so the timing may differ',
    ]);
}

/** Checks a finished run. */
export function outcomeOf({ state, observations: observed, statements }: UncheckedRun): RunOutcome {
  const { recording, tested, redactor, interrupted } = state;
  const servers = state.isVirtualTime && tested.length > 0 && { servers: tested };
  const security = state.options.schedule?.bypassesRowSecurity && { bypassesRowSecurity: true as const };
  const schedule = recording && { ...withNetwork(recording.schedule, state), ...servers, ...security };
  // An interrupt may also arrive during an earlier attempt at this check.
  const interrupt = interrupted === undefined ? [] : [{ kind: 'interrupted' as const, what: interrupted }];
  const observations = redactor.record({ ...observed, incidents: [...observed.incidents, ...interrupt] });
  const record = redactor.record(recordOf(state));
  // It also quotes values from the history.
  const verdict = redactor.record(checkRun(state, { run: record, observations, schedule }, statements));
  const outcome = { record, verdict, schedule, observations, crashes: crashesIn(observations) };
  const infrastructureError = infrastructureErrorIn(observations);
  return infrastructureError === undefined ? outcome : { ...outcome, infrastructureError };
}

/** Heals faults that the nemesis could not, such as a user-defined fault on a node that was paused at the time. */
async function healRemaining({ options, observer }: RunState, { cluster }: RunningCluster): Promise<void> {
  const { journal, environment, plan } = options;
  if (journal === undefined || journal.active.length === 0) return;
  const remaining = (await healJournal(journal, cluster, environment.time)).join('; ');
  if (remaining === '') return;
  observer.report('heal-failed', `healing failed: ${remaining}`);
  if (outlivesRun(plan.environment))
    return observer.report('infrastructure-error', `could not heal ${remaining}; 'faultline clean' tries again`);
  // These nodes stop with the run, which ends their faults.
  for (const fault of journal.active) journal.remove(fault);
}

function clusterPlan(run: RunOptions): ClusterPlan {
  const { plan, runDirectory, storeDirectory, basePort, journal, schedule } = run;
  const { system, reference, nodes, options, bugs, seed, workload, concurrency } = plan;
  const clientProcesses = workload.clients === 'processes' ? concurrency : 0;
  const ports = basePort === undefined ? {} : { basePort };
  const proxiesClients = !environmentNamed(plan.environment).hasOnlyOwnFaults && disruptsClients(plan.nemesis);
  const proxiesNodes = proxiesClients || shapesLinks(plan.nemesis);
  const where = { runDirectory, storeDirectory, proxiesClients, proxiesNodes, compose: plan.compose, ...ports };
  const upgraded = plan.upgraded === undefined ? {} : { upgraded: plan.upgraded };
  return {
    system,
    reference,
    nodes,
    options,
    bugs,
    seed,
    clientProcesses,
    journal,
    spares: sparesOf(plan, schedule),
    network: networkRequestOf(run),
    needsDatagrams: needsDatagrams(plan.nemesis, system),
    protocol: workload.protocol,
    crash: plan.crash,
    // A schedule may have been edited.
    usedCapabilities: schedule === undefined ? capabilitiesUsedBy(plan.nemesis) : undefined,
    damagesFiles: damagesFiles(plan.nemesis, system),
    ...where,
    ...upgraded,
  };
}

/** Resolves to the nodes' statuses, or to undefined if the cluster never became ready. */
async function waitUntilReady(state: RunState, started: StartedSystem): Promise<Statuses | undefined> {
  const { system, environment } = state.options.plan;
  using _ = state.waitFor('the nodes to become ready', readyTimeoutMs(system, environment));
  const { missing, statuses } = await started.untilReady();
  if (missing === undefined) return statuses;
  state.observer.report('not-ready', state.interrupted ?? `the cluster never became ready: ${missing}`);
  return undefined;
}

function invariantChecks({ options, recorder }: RunState, started: StartedSystem): InvariantChecks | undefined {
  const { plan, environment, signal } = options;
  const { application } = plan.system;
  if (application === undefined || plan.workload.object !== 'request') return undefined;
  const { time } = environment;
  const readers = started.openReaders();
  return new InvariantChecks({ application, readers, recorder, time, signal });
}

async function checkInvariantsAfterLoad(state: RunState): Promise<void> {
  if (state.invariants === undefined) return;
  if (state.recorder.phase !== 'final') state.phase('final');
  await state.invariants.afterLoad(whyNotRecovered(state.observer) === undefined);
}

function startClients(state: RunState, running: RunningCluster): Clients {
  const { plan, environment, signal, violationRecorder } = state.options;
  state.clients = new Clients({
    plan,
    running,
    recorder: state.recorder,
    redactor: state.redactor,
    time: environment.time,
    signal,
    onInvoke: (worker, operation) => state.activeRecording.operation(worker, operation),
    exchangeLog: violationRecorder?.exchanges,
    isReplay: state.options.schedule !== undefined,
  });
  return state.clients;
}

/** Records all client operations and faults as a schedule, whose time starts now. */
function recordingOf(state: RunState, running: RunningCluster, leader: string | undefined): ScheduleRecording {
  const { plan, schedule, environment, violationRecorder, watchesLeader } = state.options;
  const { time } = environment;
  const cluster = violationRecorder
    ? loggingPowerLosses(running.cluster, time, violationRecorder.powerLosses)
    : running.cluster;
  const recordsActionLeaders = !state.isVirtualTime || watchesLeader === true;
  const after = state.options.trial ? { progressTest: true, final: true, stopsAtCrash: true as const } : schedule;
  const spares = sparesOf(plan, schedule);
  return new ScheduleRecording({ plan, cluster, leader, time, recordsActionLeaders, after, spares });
}
