/** A driver decides what clients and faults do during the load. This file runs the two together, for all drivers. */

import type { Cluster } from '../../../nemesis/cluster.ts';
import type { NemesisReport } from '../../../nemesis/nemesis.ts';
import { serviceRoles } from '../../../system-under-test/contract/topology.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import type { ExitUnderFault } from '../../store/observations.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { followed } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { companionLoads } from '../companions/phases.ts';
import { abortAtLogError } from '../observe/node-logs.ts';
import { sampleClocks } from '../observe/sample-clocks.ts';
import { inspectStatuses, sampleStatuses } from '../observe/sample-statuses.ts';
import type { EarlyStop } from '../observer.ts';
import type { RunState } from '../run-state.ts';
import { isProvenChildCrash } from '../verdict/exit-excuses.ts';
import type { FaultControl } from './inject-faults.ts';
import { LoadEnd } from './load-end.ts';
import { loseMinority, progressLimits, progressLoad } from './lose-minority.ts';
import { makeUpMsOf } from './missing-evidence.ts';
import type { ProgressTestResult } from './progress-test.ts';
import type { VariedLoad } from './varied-load.ts';

/** The operations and faults of a driver. */
export interface Load {
  /** By default, the load lasts as long as its faults. */
  readonly limitMs?: number;
  /** How much longer it may take if the faults are late. By default, it ends at its limit. */
  readonly maxExtensionMs?: number | undefined;
  /** Generates operations until `endNs`. */
  operations(endNs: number): Generator;
  /** All faults are healed when the promise resolves. */
  faults(control: FaultControl): Promise<NemesisReport>;
  /** The bursts and idle periods of `operations`, which the companions follow too. */
  readonly varied?: VariedLoad | undefined;
  /** By how much waits have delayed its end. */
  delayMs?(): number;
}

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
 */
export async function applyLoad(state: RunState, given: Load): Promise<void> {
  const { driver, observers, environment, signal, stopEarly: onViolation } = state.options;
  const { time } = environment;
  const { running, activeClients: clients, activeRecording: recording } = state;
  const limits = (driver.ending?.progressTest ?? true) ? progressLimits(state) : undefined;
  const hasLimit = given.limitMs !== undefined;
  const endNs = time.nowNs() + Math.round((given.limitMs ?? unlimitedMs) * nsPerMs);

  const loadOver = new AbortController();
  const clientsFailed = new AbortController();
  const found = new AbortController();
  const onFound = state.stopsAtCrash || observers.some(({ checksState }) => checksState) ? found.signal : undefined;
  const stopEarly = onViolation ? AbortSignal.any([onViolation, found.signal]) : onFound;
  const broken = new AbortController();
  const decided = new AbortController();
  state.endLoad = () => decided.abort();
  const early = AbortSignal.any([signal, broken.signal, decided.signal, ...(stopEarly ? [stopEarly] : [])]);
  const stopLoad = AbortSignal.any([early, loadOver.signal]);
  const stopFaults = AbortSignal.any([early, clientsFailed.signal]);

  const makeUpMs = makeUpMsOf(state);
  const loadEnd = new LoadEnd(state, { endNs, makeUpMs, stop: stopLoad, end: () => loadOver.abort() });
  const { maxExtensionMs } = given;
  const overtime =
    limits === undefined && maxExtensionMs !== undefined
      ? { maxExtensionMs, onExtension: (extensionMs: number) => loadEnd.extend(extensionMs) }
      : undefined;
  const longestNs = overtime ? endNs + (overtime.maxExtensionMs + makeUpMs) * nsPerMs : endNs;

  const recordStop = (): void => {
    // A simulated replay stops at the same crash or invariant by itself, and its progress test follows the time limit.
    const keepsLimit = environment.isVirtualTime && (found.signal.aborted || time.nowNs() >= endNs);
    if (hasLimit && !keepsLimit) recording.loadStopped();
  };
  const over = new AbortController();
  early.addEventListener('abort', recordStop, { signal: over.signal });

  const operations = given.operations(longestNs);
  const generator = limits ? followed(operations, progressLoad(state, limits, longestNs)) : operations;
  const ownLoad = clients.work('load', state.throttle?.limit(generator) ?? generator, stopLoad);
  const others = companionLoads(state, longestNs, given.varied, stopLoad);
  // Without companions, another promise would reorder the events of a simulation.
  const load: Promise<unknown> = others.length === 0 ? ownLoad : Promise.all([ownLoad, ...others]);
  load.catch(() => clientsFailed.abort()); // heal the faults even if the harness fails
  const idle = new AbortController();
  if (!environment.isVirtualTime) void Promise.allSettled([ownLoad]).then(() => idle.abort('idle'));
  const injectAndCheck = async (): Promise<ProgressTestResult | undefined> => {
    state.nemesis = await given.faults({
      stop: stopFaults,
      idle: idle.signal,
      overtime,
      endLoad: () => decided.abort(),
    });
    loadEnd.faultsEnded();
    if (hasLimit) recording.faultsEnded(state.nemesis.endedAtMs);
    return limits && (await loseMinority(state, { endNs, limits, stop: stopFaults }));
  };
  const faultsAndProgress = injectAndCheck().finally(() => {
    if (limits !== undefined || !hasLimit) loadOver.abort();
  });
  const sampling = sampleClocks(running.cluster, time, state.clocks, Promise.allSettled([load, faultsAndProgress]));
  const all = [load, faultsAndProgress, sampling] as const;

  if (!driver.isScripted) sampleStatuses(state, running, over.signal);
  inspectStatuses(state, running, over.signal);
  if (state.options.watchesLeader) void watchLeader(recording.cluster, time, over.signal);
  if (onViolation !== undefined) abortAtLogError(state, running, found, over.signal);
  if (stopEarly !== undefined) void abortAtCrash(running, time, found, over.signal);
  // Overtime only gathers the evidence for a pass, which a crash has ruled out.
  else if (overtime && !environment.isVirtualTime)
    void sleep(time, given.limitMs ?? 0, over.signal).then(() => abortAtCrash(running, time, decided, over.signal));
  if (!environment.isVirtualTime && serviceRoles(state.options.plan.system.topology).length > 0)
    void abortAtFailure(running, time, broken, over.signal);
  const checks = observers.flatMap((observer) => observer.duringLoad?.(AbortSignal.any([early, over.signal])) ?? []);
  for (const check of checks) void check.then((reason) => reason && found.abort(reason.what));

  await Promise.allSettled(all);
  loadOver.abort();
  over.abort();
  state.observations.note(state.throttle?.notes ?? [], ['pass', 'undecided']);
  const delayMs = given.delayMs?.() ?? 0;
  if (delayMs !== 0 && !early.aborted) recording.loadEnded((given.limitMs ?? 0) + delayMs);
  let cause: EarlyStop['cause'];
  for (const check of checks) cause = (await check)?.cause ?? cause;
  recording.end();
  [, state.progressTest] = await Promise.all(all);
  if (broken.signal.aborted) state.observations.report('stopped-early', String(broken.signal.reason));
  if (stopEarly?.aborted)
    state.observations.incidents.push({ kind: 'stopped-early', what: String(stopEarly.reason), cause });
}

/** For a load without a limit, each of whose waits has its own. */
const unlimitedMs = 24 * 3_600_000;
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
