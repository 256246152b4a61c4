import type { Statuses } from '../../system-under-test/contract/health.ts';
import { clientNodes } from '../../system-under-test/contract/topology.ts';
import type { ClusterPlan, Crash, RunningCluster } from '../cluster/environment.ts';
import { exitMessage } from '../cluster/node-log.ts';
import { obstacleAtStart, SuspectedTracerError, suspicionAtStart, TracedStartError } from '../cluster/tracing.ts';
import { capabilitiesUsedBy, damagesFiles, disruptsClients, shapesLinks } from '../config/fault-settings.ts';
import { withConfig } from '../config/in-use.ts';
import { environmentNamed, outlivesRun } from '../environments/catalogue.ts';
import { isSimulated } from '../environments/simulated/is-simulated.ts';
import { ScheduleRecording } from '../schedule/recording.ts';
import type { Schedule } from '../schedule/schedule.ts';
import type { RunRecord, VerdictRecord } from '../store/run-record.ts';
import { EnvironmentError } from '../support/errors.ts';
import { seconds } from '../support/format.ts';
import { namesInterruptSignal } from '../support/interrupt.ts';
import { randomFrom } from '../support/random.ts';
import { nsPerMs, sleep } from '../support/time.ts';
import { rejectNeedOfLeader } from './availability/needs.ts';
import { Clients } from './clients.ts';
import { type CrashScript, CrashStage } from './crash/crash-stage.ts';
import { Observation } from './crash/observation.ts';
import { PointTest } from './crash/point-test.ts';
import { notListeningNote } from './failed-start.ts';
import { healJournal } from './heal-journal.ts';
import { InvariantChecks } from './invariant-checks.ts';
import { forLaterPhase, loadWithFaults } from './load-with-faults.ts';
import { separateFromHost } from './on-virtual-time.ts';
import { leaderIn, serverIn } from './readiness.ts';
import { recordOf } from './record-run.ts';
import { reloadedPlan } from './reloaded-plan.ts';
import { type RunOptions, RunState } from './run-state.ts';
import { noFaults, selectFaults, withoutLeader } from './select-faults.ts';
import { separateCopiesNote } from './separate-copies.ts';
import { setUp } from './set-up.ts';
import { StartedSystem } from './started-system.ts';
import { stayedDown } from './stayed-down.ts';
import { tracedCallsOf, tracingNotes } from './tracing.ts';
import { blameOfTracer } from './untraced-start.ts';
import { checkRun } from './verdict/check-run.ts';
import { loggingPowerLosses } from './violation/power-log.ts';

/**
 * The final phase is abandoned after this long without a success, unless the system may take longer to recover. Each
 * final operation reads one key on one node, so there may be many.
 */
const minFinalIdleTimeoutMs = 15_000;
/**
 * Clients that get wrong responses may continue indefinitely. This limit restarts with each key that is read back, so that a
 * slow system has time for all of them.
 */
const finalLimitMs = 60_000;

export interface RunOutcome {
  readonly record: RunRecord;
  readonly verdict: VerdictRecord;
  /** The recorded schedule. Undefined if the load never started. */
  readonly schedule: Schedule | undefined;
  readonly crashes: readonly Crash[];
  /** A failure of the environment or host, not of the system under test. */
  readonly infrastructureError?: string;
  /** See `RunState`. */
  readonly tracerObstacle?: string | undefined;
}

/**
 * Executes one run: start, wait until ready, set up, apply load with faults (healed at its end), recover, perform final
 * operations on every node, stop, check. Faults are always healed and processes stopped before this returns or throws.
 *
 * @throws EnvironmentError if the cluster cannot be started; UsageError if a fault cannot be injected here.
 */
export const run = async (options: RunOptions): Promise<RunOutcome> => outcomeOf(await runUnchecked(options));

/** `run` up to the point where the nodes have stopped. */
export function runUnchecked(options: RunOptions): Promise<RunState> {
  const finished = new AbortController();
  return runPhases(separateFromHost(options, finished.signal)).finally(() => finished.abort('finished'));
}

async function runPhases(options: RunOptions): Promise<RunState> {
  const { schedule, environment, violationRecorder } = options;
  const state = new RunState(options);
  await options.persist(recordOf(state));

  state.phase('start');
  let running: RunningCluster | undefined;
  let started: StartedSystem | undefined;
  let unhealed: string | undefined;
  const searchLogs = options.watchLogs?.();
  const stopping = new AbortController();
  // A simulated node cannot fill the host's disk.
  const isHostDiskFull = (crash: Crash): boolean => environment.drive === undefined && isDiskFull(crash);
  try {
    const { hold: holdData, copy: copyData } = violationRecorder?.data ?? {};
    running = await environment.start(
      { ...clusterPlan(options), traced: tracedCallsOf(options), holdData, copyData },
      options.signal,
    );
    const { cluster, definitions } = running;
    const plan = definitions === undefined ? options.plan : reloadedPlan(options.plan, definitions);
    state.options = { ...options, plan };
    started = new StartedSystem(running, environment, plan, options.signal);
    state.whyShared = running.whyShared;
    state.tested = running.tested?.() ?? [];
    if (violationRecorder !== undefined) violationRecorder.starts = running.starts?.();
    state.environmentNotes = running.notes?.() ?? [];
    const script = crashScriptOf(state, started);
    const selection =
      (schedule ?? script) === undefined
        ? withConfig(definitions?.config, () => selectFaults(plan, cluster, running))
        : noFaults;

    state.phase('ready');
    const continues = script === undefined || (await script.afterStart());
    const statuses = continues ? await waitUntilReady(state, started) : undefined;
    if (statuses !== undefined) {
      const served = clientNodes(plan.system.topology, plan.nodes);
      const server = serverIn(plan.system.health, new Map(served.map((node) => [node, statuses.get(node)])));
      await secure(state, started);
      await setUp(plan.system, running, server, environment.time, options.signal, violationRecorder?.setUp);
      // The set-up may have created tables.
      if (plan.system.setUp !== undefined) await secure(state, started);
      state.invariants = invariantChecks(state, started);
      await state.invariants?.beforeLoad();
      const leader = leaderIn(plan.system.health, statuses);
      if (leader === undefined) rejectNeedOfLeader(plan.system);
      const { faults, skipped } = leader === undefined ? withoutLeader(plan, selection) : selection;
      state.skippedFaults = skipped;
      state.statusLog.record(plan.system.health, statuses, state.nowNs);
      if (options.hostUsage !== undefined && state.progressWithinMs !== undefined)
        void state.hostTimeline.sample(environment.time, options.hostUsage, stopping.signal);
      if (running.beginLoad !== undefined) await running.beginLoad(options.signal);
      const clients = startClients(state, running, leader);
      try {
        await loadWithFaults(state, running, faults, script);
      } finally {
        unhealed = await healRemaining(state, running);
      }
      if (script !== undefined && !endsEarly(state)) await script.afterLoad?.();
      if (!endsEarly(state)) await recover(state, started);
      // Run these even if the cluster did not recover: the nodes that respond may reveal lost data.
      if (!endsEarly(state) && (schedule?.final ?? true))
        await finalOperations(state, clients, running.lostToDamage?.() ?? []);
      const { topology } = plan.system;
      if (topology !== undefined && !endsEarly(state))
        state.notRecovered = stayedDown(topology, state.statuses, clients.finalAttempts) ?? state.notRecovered;
      if (!endsEarly(state)) await checkInvariantsAfterLoad(state);
      await clients.close();
      state.startNote = await startNoteOf(state, running);
    }
    state.infrastructureError =
      unhealed ??
      running.infrastructureError() ??
      diskFullError(running.crashes().filter(isHostDiskFull)) ??
      neverStarted(state, running.crashes());
    state.tracerObstacle = running.optionalTracer?.()?.obstacle;
  } catch (error) {
    if (error instanceof SuspectedTracerError)
      error.message += await blameOfTracer(error.suspicion, environment, clusterPlan(options), options.signal);
    const mayRestart = state.clients === undefined && !options.signal.aborted;
    const obstacle = running && mayRestart ? obstacleAtStart(running) : undefined;
    if (obstacle !== undefined) throw new TracedStartError(obstacle, { cause: error });
    const cause = error instanceof EnvironmentError ? running?.infrastructureError() : undefined;
    if (cause !== undefined) throw new EnvironmentError(cause, { cause: error });
    // An interrupt makes the start or the set-up fail. Such a run is undecided, like any other interrupted run.
    const isInterruptedStart = options.signal.aborted && state.clients === undefined;
    if (!isInterruptedStart || !(error instanceof EnvironmentError)) throw error;
    state.notReady = state.interrupted;
  } finally {
    state.phase('stop');
    stopping.abort();
    // Nodes that exited because the environment failed, or that never started, do not count as crashes.
    const isBroken =
      running?.infrastructureError() !== undefined || neverStarted(state, running?.crashes() ?? []) !== undefined;
    state.crashes = isBroken ? [] : (running?.crashes().filter((crash) => !isHostDiskFull(crash)) ?? []);
    if (options.signal.aborted) excuseInterruptedProcesses(state);
    state.protocolErrors = [...(running?.protocolErrors?.() ?? [])];
    try {
      await state.invariants?.close();
      await running?.stop();
    } finally {
      state.logSearch = searchLogs?.() ?? running?.logSearch?.();
    }
    // A cluster that watches its connections scans them once more when it stops.
    if (running?.outsideServers !== undefined) state.infrastructureError ??= running.infrastructureError();
    state.messages = running?.messageCounts?.();
    state.distortion = running?.distortion?.();
    state.statements = running?.statements?.();
    state.assertions = running?.assertions?.();
    state.environmentNotes = [
      ...state.progressNotes,
      ...(started?.notes ?? []),
      ...tracingNotes(state, running),
      ...state.securityNotes,
      ...changedServers(state),
      ...(state.roles?.notes ?? []),
      ...state.crashNotes,
      ...state.finalNotes,
    ];
    state.end();
  }
  if (running !== undefined && state.notReady !== undefined) await addBlameOfTracer(state, running);
  return state;
}

/**
 * A child leaves the harness's process group only after its fork. So a Ctrl-C in between also kills the node, tracer or
 * supervisor that is starting, which is no failure of that process.
 */
function excuseInterruptedProcesses(state: RunState): void {
  state.crashes = state.crashes.filter(({ how }) => !namesInterruptSignal(how));
  if (namesInterruptSignal(state.crash?.failure?.why ?? '')) delete state.crash!.failure;
  if (namesInterruptSignal(state.infrastructureError ?? '')) state.infrastructureError = undefined;
}

function startNoteOf({ options, succeededNs }: RunState, running: RunningCluster): Promise<string | undefined> {
  const { system, nodes, environment } = options.plan;
  return succeededNs > 0 ? separateCopiesNote(system, nodes, running) : notListeningNote(running, system, environment);
}

/** For nodes that were started, but never became ready. They must have been stopped. */
async function addBlameOfTracer(state: RunState, running: RunningCluster): Promise<void> {
  const { options } = state;
  const suspicion = suspicionAtStart(running);
  if (suspicion === undefined || options.signal.aborted) return;
  const blame = await blameOfTracer(suspicion, options.environment, clusterPlan(options), options.signal);
  if (state.infrastructureError === undefined) state.notReady += blame;
  else state.infrastructureError += blame;
}

function crashScriptOf(state: RunState, started: StartedSystem): CrashScript | undefined {
  const { crash } = state.options.plan;
  if (crash === undefined) return undefined;
  const stage = new CrashStage(state, started);
  return crash.targets.length === 0 ? new Observation(stage) : new PointTest(stage);
}

async function secure(state: RunState, started: StartedSystem): Promise<void> {
  const { topology } = state.options.plan.system;
  if (appliesRowSecurity(state.options)) await started.applyRowSecurity();
  else if (topology?.roles.some((role) => role.applyRowSecurity !== undefined))
    state.securityNotes = [
      'the recorded run bypassed row-level security, and so does this replay. PostgreSQL now has another user, so the timing may differ',
    ];
}

const appliesRowSecurity = ({ schedule }: RunOptions): boolean =>
  schedule?.servers === undefined || schedule.appliesRowSecurity === true;

const changedServers = ({ options, tested }: RunState): string[] =>
  tested
    .filter(({ name, digest }) => options.schedule?.servers?.some((one) => one.name === name && one.digest !== digest))
    .map(({ name }) => `${name} is another build than in the recorded run, so this replay may differ`);

/** Checks a finished run. */
export function outcomeOf(state: RunState): RunOutcome {
  const { infrastructureError, recording, crashes, tested, tracerObstacle } = state;
  const servers = state.options.environment.drive !== undefined && tested.length > 0 && { servers: tested };
  const security = servers && appliesRowSecurity(state.options) && { appliesRowSecurity: true as const };
  const schedule = recording && { ...recording.schedule, ...servers, ...security };
  const outcome = { record: recordOf(state), verdict: checkRun(state), schedule, crashes };
  return infrastructureError === undefined ? outcome : { ...outcome, infrastructureError, tracerObstacle };
}

/**
 * Heals faults that the nemesis could not, such as a user-defined fault on a node that was paused at the time. Returns
 * an error message if a fault remains on external nodes.
 */
async function healRemaining(state: RunState, { cluster }: RunningCluster): Promise<string | undefined> {
  const { journal, environment, plan } = state.options;
  if (journal === undefined || journal.active.length === 0) return undefined;
  const remaining = (await healJournal(journal, cluster, environment.time)).join('; ');
  if (remaining === '') return undefined;
  state.notRecovered = `healing failed: ${remaining}`;
  if (outlivesRun(plan.environment)) return `could not heal ${remaining}; 'faultline clean' tries again`;
  // These nodes stop with the run, which ends their faults.
  for (const fault of journal.active) journal.remove(fault);
  return undefined;
}

const endsEarly = ({ options, stoppedEarly }: RunState): boolean =>
  options.signal.aborted || stoppedEarly !== undefined;

function clusterPlan({ plan, runDirectory, storeDirectory, basePort, journal, schedule }: RunOptions): ClusterPlan {
  const { system, reference, nodes, options, bugs, seed, workload, concurrency } = plan;
  const clientProcesses = workload.clients === 'processes' ? concurrency : 0;
  const ports = basePort === undefined ? {} : { basePort };
  const proxiesClients = !environmentNamed(plan.environment).hasOnlyOwnFaults && disruptsClients(plan.nemesis, system);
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
    protocol: workload.maelstrom,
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
  const { missing, statuses } = await started.untilReady({
    stopsAtCrash: started.running.optionalTracer?.() !== undefined,
  });
  const obstacle = obstacleAtStart(started.running);
  if (obstacle !== undefined) throw new TracedStartError(obstacle);
  if (missing === undefined) return statuses;
  state.notReady = state.interrupted ?? `the cluster never became ready: ${missing}`;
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
  await state.invariants.afterLoad(state.notRecovered === undefined);
}

/** Also starts recording all client operations and faults as a schedule. */
function startClients(state: RunState, running: RunningCluster, leader: string | undefined): Clients {
  const { plan, schedule, environment, signal, violationRecorder } = state.options;
  const { time } = environment;
  const cluster = violationRecorder
    ? loggingPowerLosses(running.cluster, time, violationRecorder.powerLosses)
    : running.cluster;
  const recordsActionLeaders = environment.drive === undefined || state.options.watchesLeader === true;
  const recording = new ScheduleRecording({ plan, cluster, leader, time, recordsActionLeaders, after: schedule });
  const onInvoke: ScheduleRecording['operation'] = (worker, operation) => recording.operation(worker, operation);
  const exchangeLog = violationRecorder?.exchanges;
  const clients = new Clients({ plan, running, recorder: state.recorder, time, signal, onInvoke, exchangeLog });
  state.recording = recording;
  state.clients = clients;
  return clients;
}

async function recover(state: RunState, started: StartedSystem): Promise<void> {
  state.phase('recover');
  const { stopsAtCrash, statusLog, progressWithinMs } = state;
  const onStatuses = (seen: Statuses): void => statusLog.record(state.options.plan.system.health, seen, state.nowNs);
  const { missing, statuses, divergence } = await started.untilRecovered(
    { stopsAtCrash, onStatuses },
    progressWithinMs,
  );
  state.statuses = statuses;
  state.divergence = divergence;
  const healErrors = state.nemesis?.healing.troubles ?? [];
  if (healErrors.length > 0) state.notRecovered = `healing failed: ${healErrors.join('; ')}`;
  else if (missing === undefined) state.recoveredNs = state.nowNs;
  else if (state.notRecovered === undefined) {
    const stopped = statusLog.stoppedIn(statuses, state.nowNs);
    const since = stopped.map(({ node, atNs }) => `; ${node} has applied nothing since ${seconds(atNs)}`).join('');
    const why = `after the faults ended, ${missing}${since}`;
    state.notRecovered = why;
    // A divergence or a crash may end the wait early, and is the better explanation.
    const isLate = divergence === undefined && started.running.crashes().length === 0;
    if (isLate) state.missedRecovery = { problem: 'no recovery', why, ...(stopped.length > 0 && { stopped }) };
  }
  const [crash] = started.running.crashes();
  if (stopsAtCrash && crash !== undefined) state.stopEarly(`${crash.node} crashed`);
}

async function finalOperations(state: RunState, clients: Clients, lost: readonly string[]): Promise<void> {
  const { plan, environment } = state.options;
  const { time } = environment;
  const late = new AbortController();
  const { settleMs, finalDeadlineMs } = plan.workload;
  // A node may report that it is ready before it serves again.
  const idleTimeoutMs = Math.max(minFinalIdleTimeoutMs, plan.system.processes?.readyWithinMs ?? 0);
  const limitMs = Math.max(finalLimitMs, idleTimeoutMs) + (finalDeadlineMs ?? 0);
  // A deadline counts from the end of the faults, so the history must show if they have not ended.
  if (finalDeadlineMs !== undefined && state.notRecovered?.startsWith('healing failed'))
    state.recorder.note('heal-failed', state.notRecovered);
  const mayLag = plan.system.simulation === undefined && (clients.nodes.length > 1 || plan.system.maelstrom);
  if (settleMs !== undefined && (mayLag || plan.workload.alwaysSettles))
    await sleep(time, settleMs, state.options.signal);
  state.phase('final');
  const startNs = state.nowNs;
  const remainingMs = (): number => limitMs - (state.nowNs - Math.max(startNs, state.keys.progressNs)) / nsPerMs;
  const scheduleCheck = (ms: number) => time.after(ms, checkDeadline);
  let timer = scheduleCheck(idleTimeoutMs);
  function checkDeadline(): void {
    const idleMs = (state.nowNs - Math.max(startNs, state.succeededNs)) / nsPerMs;
    const leftMs = remainingMs();
    if (idleMs < idleTimeoutMs && leftMs > 0) timer = scheduleCheck(Math.min(idleTimeoutMs - idleMs, leftMs));
    else late.abort();
  }
  const keys = plan.workload.finalSample ? state.keys.sample(randomFrom(plan.seed, 'final sample')) : state.keys.all;
  const nodes = clients.nodes.filter((node) => !lost.includes(node));
  if (lost.length > 0) clients.avoided = lost;
  await clients.work('final', forLaterPhase(plan.workload, plan.workload.final(nodes, keys)), late.signal);
  timer.cancel();
  // The state of an application is read by its invariants.
  if (state.invariants === undefined) state.finalNotes = state.keys.notes();
  if (lost.length > 0)
    state.finalNotes = [
      ...state.finalNotes,
      `the final operations omit ${lost.join(', ')}, which did not recover from damaged files`,
    ];
  if (!late.signal.aborted && state.finalStallNs > minFinalIdleTimeoutMs * nsPerMs)
    state.finalNotes = [
      ...state.finalNotes,
      `the final operations stalled for ${Math.round(state.finalStallNs / nsPerMs / 1000)} s, which the system's readyWithin of ${idleTimeoutMs / 1000} s allows`,
    ];
  if (!late.signal.aborted) return;
  const isOver = remainingMs() <= 0;
  state.finalTimeout = isOver
    ? `the final operations did not finish within ${limitMs / 1000} s`
    : `no final operation succeeded for ${idleTimeoutMs / 1000} s`;
  state.notRecovered ??= state.finalTimeout;
}

/** A node that exited because the host's disk is full is not evidence against the system. */
const isDiskFull = ({ logTail }: Crash): boolean => logTail.includes('ENOSPC');

function diskFullError([crash]: readonly Crash[]): string | undefined {
  return crash && `${crash.node} exited because the disk is full: free some space, or set TMPDIR to another disk`;
}

/** A server that exits before it ever served is more likely misconfigured than buggy. */
function neverStarted(state: RunState, [crash]: readonly Crash[]): string | undefined {
  const { notReady, options } = state;
  const { plan, runDirectory } = options;
  const isReference = isSimulated(plan.environment) && plan.system.simulation !== undefined;
  if (notReady === undefined || crash === undefined || isReference || state.crash?.failure !== undefined)
    return undefined;
  const { node, how, logTail } = crash;
  const log = `its log ${runDirectory && `${runDirectory}/${node}.log `}ends with: ${exitMessage(logTail)}`;
  return `node ${node} did not start: it terminated with ${how} before the cluster was ready; ${log}`;
}
