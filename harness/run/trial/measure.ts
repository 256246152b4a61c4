/** The steps of a trial: load, large values, rest, a failover and a restart. */

import { repair } from '../../../nemesis/heal-all.ts';
import { canDepose, measureFailover } from '../../../nemesis/walk/failover.ts';
import { electingGroups } from '../../../nemesis/walk/focus.ts';
import { Walker } from '../../../nemesis/walk/walker.ts';
import { defaultReadyTimeoutMs } from '../../environments/cluster/environment.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { randomFrom } from '../../support/random.ts';
import { nowMs, nsPerMs, sleep, type Time } from '../../support/time.ts';
import { stagger, until, withRest } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { mayFailOver } from '../availability/needs.ts';
import { forLaterPhase } from '../clients/later-phase.ts';
import { faultTime } from '../drivers/inject-faults.ts';
import { selectFaults } from '../drivers/select-faults.ts';
import type { StartedSystem } from '../phases/started-system.ts';
import type { RunState } from '../run-state.ts';
import { blindDiskFaults, observeLinks, observeStop } from './blind-faults.ts';
import { cpuMsOf, ownCpuMs } from './cpu-time.ts';
import { loadFigures } from './load-figures.ts';
import { probeValueSizes } from './value-sizes.ts';

const warmUpMs = 1000;
const loadMs = 1500;
const restMs = 1000;
/** Some systems notice a lost leader only when a client needs it. */
const rateDuringFaults = 10;
const walkerUnitMs = 1000;

/** Fills in `result` as it goes, so that an error keeps the earlier figures. */
export async function measure(state: RunState, started: StartedSystem, result: TrialResult): Promise<void> {
  const { plan, environment, signal } = state.options;
  const { cluster } = started.running;
  const clients = state.activeClients;
  result.startMs = nowMs(environment.time);
  const leadership = async (): Promise<string> => `${await cluster.leader()} ${await cluster.roles?.term?.()}`;
  const before = await leadership();
  const nodesCpuMs = (): number => cpuMsOf(plan.nodes.flatMap((node) => started.running.machine?.pidsOf(node) ?? []));
  result.startCpuMs = nodesCpuMs();
  const blindLinks = await observeLinks(cluster);
  const loadCores = coresSince(environment.time, () => nodesCpuMs() + ownCpuMs());
  const rest = await measureLoad(state, result);
  result.loadCores = loadCores();
  // The rest that follows keeps a replay of the probe clear of the faults.
  Object.assign(result, await probeValueSizes(state));
  const idleCores = coresSince(environment.time, nodesCpuMs);
  await sleep(environment.time, restMs, signal);
  if (nodesCpuMs() > 0) result.idleCores = idleCores();
  result.blind = [...(await blindLinks()), ...(await blindDiskFaults(cluster))];
  if ((await leadership()) !== before) result.problem = 'the cluster held an election without a fault';

  const over = new AbortController();
  // A user's generator may repeat its values in a second load, which its checkers would report.
  const generator = plan.workload.isOwn ? rest : forLaterPhase(plan.workload, plan.workload.load('m', clients.nodes));
  const load = clients.work('load', stagger(rateDuringFaults, generator), over.signal);
  const faults = measureFaults(state, started, result).catch((error: Error) => {
    if (!signal.aborted) result.problem ??= error.message;
  });
  await Promise.all([load, faults.finally(() => over.abort())]);
}

/** Resolves to the generator that continues the load. */
async function measureLoad({ options, activeClients, nowNs }: RunState, result: TrialResult): Promise<Generator> {
  const { plan, history, signal } = options;
  const window = { fromNs: nowNs + warmUpMs * nsPerMs, toNs: nowNs + (warmUpMs + loadMs) * nsPerMs };
  let rest = plan.workload.load(undefined, activeClients.nodes);
  const tracked = (inner: Generator): Generator => ({
    next(context) {
      const next = inner.next(context);
      return next.kind === 'done' ? next : withRest(next, tracked(next.rest));
    },
    update(completed) {
      rest = inner.update(completed);
      return tracked(rest);
    },
  });
  const generator = stagger(plan.rate, tracked(rest));
  await activeClients.work('load', until(window.toNs, generator), signal);
  Object.assign(result, loadFigures(history.readBack(), window, plan.concurrency));
  return rest;
}

/** Returns a function for the average CPU usage since this call. */
function coresSince(time: Time, cpuMs: () => number): () => number {
  const startMs = nowMs(time);
  const beforeMs = cpuMs();
  return () => Math.max(0, cpuMs() - beforeMs) / Math.max(1, nowMs(time) - startMs);
}

/** On the nodes' clocks. Most failovers take less. */
const firstTryMs = 25_000;

/** A new cluster may report that it is ready before its replicas can take over, so a second try gets most of the time. */
async function failoverOf(state: RunState, started: StartedSystem, walker: Walker): Promise<number | undefined> {
  const { timeLimitMs, system } = state.options.plan;
  const firstMs = Math.min(timeLimitMs, firstTryMs / (system.speed ?? 1));
  for (const waitMs of firstMs < timeLimitMs ? [firstMs, timeLimitMs] : [firstMs]) {
    const isRetry = waitMs > firstMs;
    using _ = state.waitFor(`a new leader${isRetry ? ', in a second try' : ''}`, waitMs);
    if (isRetry) {
      await repair(walker.whole, ['partitioning', 'processes']);
      await started.untilRestarted({ stopsAtCrash: true });
      await sleep(state.options.environment.time, firstMs / 3, state.options.signal);
    }
    const failoverMs = await measureFailover(walker, waitMs);
    if (failoverMs !== undefined || !canDepose(walker)) return failoverMs;
  }
  return undefined;
}

async function measureFaults(state: RunState, started: StartedSystem, result: TrialResult): Promise<void> {
  const { plan, environment, signal } = state.options;
  const { cluster } = state.activeRecording;
  const time = faultTime(environment.time);
  const faults = selectFaults(plan, cluster, started.running).faults.map(({ name }) => name);
  const withoutPower = faults.filter((name) => name !== 'power');
  const walk = { random: randomFrom(plan.seed, 'trial'), faults: withoutPower, unitMs: walkerUnitMs };
  const walker = new Walker({ cluster, time, signal }, walk).forEpisode(electingGroups(cluster)[0]);
  await walker.findLeader();
  // It has to rejoin after the failover anyway, and its restart causes no further election.
  const node = walker.leader;
  if (state.observations.statusLog.leaders.length > 0 && mayFailOver(plan.system, plan.nodes.length)) {
    result.failoverMs = plan.failoverMs ?? (await failoverOf(state, started, walker));
  }
  if (walker.has('kill')) {
    const blindStops = await observeStop(started.running.cluster, node);
    await walker.context().kill(node);
    result.blind?.push(...(await blindStops()));
  }
  const startMs = time.nowMs();
  await repair(cluster, ['partitioning', 'processes']);
  if (!walker.has('kill')) return;
  const limitMs = Math.max(defaultReadyTimeoutMs, 3 * ((result.startMs ?? 0) + (result.failoverMs ?? 0)));
  using _ = state.waitFor(`${node} to restart`, limitMs);
  const { missing } = await started.untilRestarted({ stopsAtCrash: true, limitMs });
  if (missing === undefined) result.restartMs = time.nowMs() - startMs;
  else result.problem ??= `after a restart, ${missing}`;
}
