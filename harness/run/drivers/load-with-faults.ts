import type { Cluster } from '../../../nemesis/cluster.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { preparationMs, progressTestFault } from '../../../nemesis/minority.ts';
import { clientNodes, serviceRoles } from '../../../system-under-test/contract/topology.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import type { CrashScript } from '../../extensions/crash-points/run/crash-stage.ts';
import type { ExitUnderFault } from '../../store/observations.ts';
import { peersOf } from '../../store/schedule/peers.ts';
import { asRecorded, playbackGenerator } from '../../store/schedule/playback.ts';
import { RoleTracker } from '../../store/schedule/role-tracker.ts';
import { withLeader } from '../../store/schedule/swap-leader.ts';
import { defined } from '../../support/defined.ts';
import { randomFrom } from '../../support/random.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { followed, stagger, until, withChance } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { withNewClients } from '../../workloads/generator/new-clients.ts';
import type { Workload } from '../../workloads/workload.ts';
import { toleratesAnyMinority } from '../availability/needs.ts';
import { abortAtLogError } from '../observe/node-logs.ts';
import { sampleClocks } from '../observe/sample-clocks.ts';
import { inspectStatuses, sampleStatuses } from '../observe/sample-statuses.ts';
import { queryStatuses, untilReady } from '../phases/readiness.ts';
import type { RunState } from '../run-state.ts';
import { isProvenChildCrash } from '../verdict/exit-excuses.ts';
import { faultTime, injectFaults, type Overtime } from './inject-faults.ts';
import { LoadEnd } from './load-end.ts';
import { LoadThrottle } from './load-throttle.ts';
import { makeUpMsOf } from './missing-evidence.ts';
import { type ProgressTestResult, testProgress } from './progress-test.ts';
import { excludedFrom } from './select-faults.ts';
import { VariedLoad } from './varied-load.ts';

/**
 * Runs the client load while faults are injected and healed:
 *
 *                start                        time limit
 *     clients    |--------------------------------|- - - - - - - - - - - - - - - - - - -|
 *     faults     |-- each alone --|-- together ---|
 *     progress                                    |-- all healthy --|-- some nodes lost --|
 *
 * In real time, faults and clients continue for up to twice the time limit if the host is too slow to inject each fault
 * alone, or a fault waits for its goal. They then go on while the run lacks evidence.
 *
 * On virtual time, a system that guarantees progress must then demonstrate it under load: once with all nodes
 * healthy, once without a minority. The load ends with that check.
 *
 * A `script` replaces the faults, and the load lasts as long as it does.
 */
export async function loadWithFaults(
  state: RunState,
  running: RunningCluster,
  faults: readonly Fault[],
  script?: CrashScript,
): Promise<ProgressTestResult | undefined> {
  const { plan, schedule, environment, signal, stopEarly: onViolation } = state.options;
  const { time } = environment;
  const clients = state.activeClients;
  const recording = state.activeRecording;
  const limits = (schedule?.progressTest ?? true) ? progressLimits(state) : undefined;
  const endNs = time.nowNs() + Math.round((script === undefined ? plan.timeLimitMs : maxScriptMs) * nsPerMs);

  const loadOver = new AbortController();
  const clientsFailed = new AbortController();
  const found = new AbortController();
  // The run of an application always stops at its first violation.
  const onFound = state.invariants || state.stopsAtCrash ? found.signal : undefined;
  const stopEarly = onViolation ? AbortSignal.any([onViolation, found.signal]) : onFound;
  const broken = new AbortController();
  const decided = new AbortController();
  const early = AbortSignal.any([
    signal,
    broken.signal,
    decided.signal,
    ...(stopEarly === undefined ? [] : [stopEarly]),
  ]);
  const stopLoad = AbortSignal.any([early, loadOver.signal]);
  const stopFaults = AbortSignal.any([early, clientsFailed.signal]);

  const makeUpMs = makeUpMsOf(state);
  const loadEnd = new LoadEnd(state, { endNs, makeUpMs, stop: stopLoad, end: () => loadOver.abort() });
  const overtime: Overtime = {
    // A walk starts only after up to ten faults have run alone, which takes minutes on a system that recovers slowly.
    maxExtensionMs: (faults.some(({ drives }) => drives !== undefined) ? 4 : 1) * plan.timeLimitMs,
    onExtension: (extensionMs) => loadEnd.extend(extensionMs),
  };
  const allowsOvertime = limits === undefined && schedule === undefined && (faults.length > 0 || makeUpMs > 0);
  const longestNs = allowsOvertime ? endNs + (overtime.maxExtensionMs + makeUpMs) * nsPerMs : endNs;
  const checkMs = limits === undefined ? 0 : limits.healthyMs + preparationMs + limits.servedMs;

  const recordStop = (): void => {
    // A simulated replay stops at the same crash or invariant by itself, and its progress test follows the time limit.
    const keepsLimit = environment.isVirtualTime && (found.signal.aborted || time.nowNs() >= endNs);
    // The time limit of a script is only how long it waits.
    if (script === undefined && !keepsLimit) recording.loadStopped();
  };
  const over = new AbortController();
  early.addEventListener('abort', recordStop, { signal: over.signal });

  state.roles = roleTrackerOf(state);
  const throttle = throttleOf(state);
  state.throttle = throttle;
  state.variedLoad = variedLoadOf(state, faults);
  const generator = generatorOf(state, longestNs, longestNs + checkMs * nsPerMs);
  const load = clients.work('load', throttle?.limit(generator) ?? generator, stopLoad);
  load.catch(() => clientsFailed.abort()); // heal the faults even if the harness fails
  const injectAndCheck = async (): Promise<ProgressTestResult | undefined> => {
    state.nemesis = await injectFaults(state, running, faults, {
      stop: stopFaults,
      overtime: allowsOvertime ? overtime : undefined,
      endLoad: () => decided.abort(),
    });
    loadEnd.faultsEnded();
    recording.faultsEnded(state.nemesis.endedAtMs);
    return limits && (await loseMinority(state, running, { endNs, limits, stop: stopFaults }));
  };
  const follow = async (given: CrashScript): Promise<undefined> => {
    given.stage.stop = stopFaults;
    await given.duringLoad();
    state.nemesis = given.stage.report;
  };
  const faultsAndProgress = (script === undefined ? injectAndCheck() : follow(script)).finally(() => {
    if ((limits ?? script) !== undefined) loadOver.abort();
  });
  const sampling = sampleClocks(running.cluster, time, state.clocks, Promise.allSettled([load, faultsAndProgress]));

  const all = [load, faultsAndProgress, sampling] as const;
  if (script === undefined) sampleStatuses(state, running, over.signal);
  inspectStatuses(state, running, over.signal);
  if (state.options.watchesLeader) void watchLeader(recording.cluster, time, over.signal);
  if (onViolation !== undefined) abortAtLogError(state, running, found, over.signal);
  if (stopEarly !== undefined) void abortAtCrash(running, time, found, over.signal);
  // Overtime only gathers the evidence for a pass, which a crash has ruled out.
  else if (allowsOvertime && !environment.isVirtualTime)
    void sleep(time, plan.timeLimitMs, over.signal).then(() => abortAtCrash(running, time, decided, over.signal));
  if (!environment.isVirtualTime && serviceRoles(plan.system.topology).length > 0)
    void abortAtFailure(running, time, broken, over.signal);
  const checking = state.invariants?.duringLoad(clients.gate, AbortSignal.any([early, over.signal]));
  void checking?.then((reason) => reason && found.abort(reason.what));
  await Promise.allSettled(all);
  loadOver.abort();
  over.abort();
  if (throttle !== undefined) state.observer.note(throttle.notes, ['pass', 'undecided']);
  const delayMs = state.roles?.clock.delayMs ?? 0;
  if (delayMs !== 0 && !early.aborted) recording.loadEnded(plan.timeLimitMs + delayMs);
  const ofInvariants = checking && (await checking);
  recording.end();
  const [, progressTest] = await Promise.all(all);
  if (broken.signal.aborted) state.observer.report('stopped-early', String(broken.signal.reason));
  if (stopEarly?.aborted)
    state.observer.incidents.push({
      kind: 'stopped-early',
      what: String(stopEarly.reason),
      cause: ofInvariants?.cause,
    });
  return progressTest;
}

/** Only for a run that a campaign has drawn, in real time. */
function throttleOf({ options: { plan, schedule }, observer }: RunState): LoadThrottle | undefined {
  const { host } = observer;
  if (host === undefined || schedule !== undefined || !plan.request.hasDrawnFaults) return undefined;
  const throttle = new LoadThrottle(plan.rate);
  host.onSample = (sample) => throttle.onSample(sample);
  return throttle;
}

/** Only for a walk that a campaign has drawn. */
function variedLoadOf({ options: { plan, environment } }: RunState, faults: readonly Fault[]): VariedLoad | undefined {
  const { leaseMs, object, isOwn } = plan.workload;
  const isWalk = faults.some(({ drives }) => drives !== undefined);
  if (!isWalk || !plan.request.hasDrawnFaults || isOwn) return undefined;
  // A client that holds a lease or a subscription must not be held up.
  return new VariedLoad(environment.time, leaseMs === undefined && object !== 'feed');
}

/** A simulated replay repeats the recorded elections, so it swaps only the first leader. */
function roleTrackerOf({ options, recording }: RunState): RoleTracker | undefined {
  const { plan, schedule, environment } = options;
  if (schedule === undefined || environment.isVirtualTime) return undefined;
  const { cluster, leader } = defined(recording, 'the load is recorded');
  return new RoleTracker({
    schedule,
    cluster,
    leader,
    peersOf: peersOf(plan),
    steps: recording,
    failoverMs: plan.failoverMs,
    time: faultTime(environment.time),
  });
}

/** Each wait of a script has its own limit. */
const maxScriptMs = 24 * 3_600_000;
const crashPollMs = 250;
const failurePollMs = 25;
const leaderPollMs = 20;

/** Does not wait for the responses, which a paused node delays. */
async function watchLeader(cluster: Cluster, time: Time, over: AbortSignal): Promise<void> {
  for (; !over.aborted; await sleep(time, leaderPollMs, over)) cluster.leader().catch(() => undefined);
}

/** Each further request could change a database that is not the run's. */
async function abortAtFailure(
  running: RunningCluster,
  time: Time,
  broken: AbortController,
  over: AbortSignal,
): Promise<void> {
  while (!over.aborted) {
    const startNs = time.nowNs();
    const failure = running.infrastructureError();
    if (failure !== undefined) return broken.abort(failure);
    // The check may scan the host's sockets, which must not slow down the clients.
    await sleep(time, Math.max(failurePollMs, (20 * (time.nowNs() - startNs)) / nsPerMs), over);
  }
}

/** A crash is a violation that the history does not show. */
async function abortAtCrash(
  running: RunningCluster,
  time: Time,
  crash: AbortController,
  over: AbortSignal,
): Promise<void> {
  const fromNs = time.nowNs();
  const isFatal = (exit: ExitUnderFault): boolean => exit.atNs > fromNs && isProvenChildCrash(exit);
  for (; !over.aborted; await sleep(time, crashPollMs, over)) {
    const first = running.crashes()[0] ?? running.exitsUnderFaults?.().find(isFatal);
    if (first !== undefined) return crash.abort(`${first.node} crashed`);
  }
}

/**
 * Wraps the generator of a later phase. Workloads with leases get new clients, because the old ones may still hold a
 * lock.
 */
export const forLaterPhase = ({ leaseMs }: Workload, generator: Generator): Generator =>
  leaseMs === undefined ? generator : withNewClients(generator);

const idle: Generator = { next: () => ({ kind: 'wait', rest: idle }), update: () => idle };

/** Generates the load until `endNs`, and continues until `lastNs` if progress is checked under load. */
function generatorOf(
  { options, recording, roles, observer, variedLoad }: RunState,
  endNs: number,
  lastNs: number,
): Generator {
  const { plan, schedule, environment } = options;
  const { rate, seed, workload } = plan;
  const nodes = clientNodes(plan.system.topology, plan.nodes);
  const observed = (generator: Generator): Generator => observer.host?.watchPace(generator) ?? generator;
  const paced = (generator: Generator): Generator => variedLoad?.pace(rate, generator) ?? stagger(rate, generator);
  const load =
    schedule === undefined
      ? until(endNs, rate === 0 ? idle : paced(observed(workload.load(undefined, nodes))))
      : playbackGenerator({
          operations: (roles === undefined
            ? withLeader(schedule, defined(recording, 'the load is recorded').leader)
            : schedule
          ).operations,
          adapt: workload.adapt ?? asRecorded,
          beganNs: environment.time.nowNs(),
          endNs,
          roles,
        });
  if (lastNs === endNs) return load;
  const more = forLaterPhase(workload, workload.load('m', nodes));
  return followed(load, until(lastNs, withChance(randomFrom(seed, 'majority'), stagger(rate, more))));
}

interface ProgressLimits {
  /** The system's guaranteed bound for all nodes to serve again after every fault is healed. */
  readonly healthyMs: number;
  /**
   * The bound for every kind of operation to succeed: `healthyMs` plus the time that clients may spend waiting for a
   * lost node.
   */
  readonly servedMs: number;
}

/** Undefined if progress is not checked, because the run uses real time or the system guarantees none. */
function progressLimits({ progressBound, isVirtualTime, options }: RunState): ProgressLimits | undefined {
  if (progressBound === undefined || progressBound.hasShortTimeout || !isVirtualTime) return undefined;
  const { timeoutMs, attempts } = options.plan.workload;
  return { healthyMs: progressBound.withinMs, servedMs: progressBound.withinMs + timeoutMs * attempts };
}

interface MinorityPlan {
  /** The end of the load with faults. */
  readonly endNs: number;
  readonly limits: ProgressLimits;
  readonly stop: AbortSignal;
}

/** Waits for all nodes to serve, and then takes a minority down. */
async function loseMinority(
  state: RunState,
  running: RunningCluster,
  { endNs, limits, stop }: MinorityPlan,
): Promise<ProgressTestResult | undefined> {
  const { plan, environment } = state.options;
  const { time } = environment;
  const { health } = plan.system;
  const onRequest = state.observeStatus;
  const clients = state.activeClients;
  await sleep(time, Math.max(0, endNs - time.nowNs()) / nsPerMs, stop);
  if (stop.aborted) return undefined;
  // Check this first: the next election could bring back a node that was unable to rejoin by itself.
  const ready = await untilReady({
    running,
    health,
    nodes: plan.nodes,
    time,
    limitMs: limits.healthyMs,
    signal: stop,
    onRequest,
  });
  if (stop.aborted) return undefined;
  if (ready.missing !== undefined) {
    state.observer.report('not-converged', `the nodes did not reach the same state after healing: ${ready.missing}`);
    return undefined;
  }
  return await testProgress({
    cluster: state.activeRecording.recorderOf(progressTestFault).cluster,
    time,
    seed: plan.seed,
    withinMs: limits.servedMs,
    needsAllNodes: !toleratesAnyMinority(plan.system),
    isExcluded: (fault) => excludedFrom(plan, fault) !== undefined,
    respondsAfterMs: health.progress?.answersAfterMs?.(plan.options),
    watchResponses: () => clients.watchResponses(),
    begin: () => {
      state.phase('progress');
      return clients.watch(1);
    },
    queryStatuses: () => queryStatuses({ running, nodes: plan.nodes, onRequest }),
    avoid: (nodes) => {
      clients.avoided = nodes;
    },
    note: (f, value) => state.recorder.note(f, value),
    signal: stop,
  });
}
