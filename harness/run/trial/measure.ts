/** The steps of a trial: load, large values, rest, a failover and a restart. */

import { repair } from '../../../nemesis/heal-all.ts';
import { measureFailover } from '../../../nemesis/walk/failover.ts';
import { electingGroups } from '../../../nemesis/walk/focus.ts';
import { Walker } from '../../../nemesis/walk/walker.ts';
import { defaultReadyTimeoutMs } from '../../cluster/environment.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { randomFrom } from '../../support/random.ts';
import { nowMs, nsPerMs, sleep } from '../../support/time.ts';
import { stagger, until, withRest } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { mayFailOver } from '../availability/needs.ts';
import { faultTime } from '../inject-faults.ts';
import { forLaterPhase } from '../load-with-faults.ts';
import type { RunState } from '../run-state.ts';
import { selectFaults } from '../select-faults.ts';
import type { StartedSystem } from '../started-system.ts';
import { cpuMsOf } from './cpu-time.ts';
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
  const rest = await measureLoad(state, result);
  // The rest that follows keeps a replay of the probe clear of the faults.
  Object.assign(result, await probeValueSizes(state));
  result.idleCores = await idleCoresOf(state, started);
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

async function idleCoresOf({ options }: RunState, { running }: StartedSystem): Promise<number | undefined> {
  const { plan, environment, signal } = options;
  const pids = plan.nodes.flatMap((node) => running.pidsOf?.(node) ?? []);
  const startMs = nowMs(environment.time);
  const beforeMs = cpuMsOf(pids);
  await sleep(environment.time, restMs, signal);
  return beforeMs === 0 ? undefined : Math.max(0, cpuMsOf(pids) - beforeMs) / (nowMs(environment.time) - startMs);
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
  if (state.observer.statusLog.leaders.length > 0 && mayFailOver(plan.system, plan.nodes.length)) {
    result.failoverMs = plan.failoverMs ?? (await measureFailover(walker, plan.timeLimitMs));
  }
  if (walker.has('kill')) await walker.context().kill(node);
  const startMs = time.nowMs();
  await repair(cluster, ['partitioning', 'processes']);
  if (!walker.has('kill')) return;
  const limitMs = Math.max(defaultReadyTimeoutMs, 3 * ((result.startMs ?? 0) + (result.failoverMs ?? 0)));
  const { missing } = await started.untilRestarted({ stopsAtCrash: true, limitMs });
  if (missing === undefined) result.restartMs = time.nowMs() - startMs;
  else result.problem ??= `after a restart, ${missing}`;
}
