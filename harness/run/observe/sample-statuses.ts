/** Requests the nodes' statuses during the load. */

import { reportingNodes } from '../../../system-under-test/contract/topology.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import { queryStatuses } from '../phases/readiness.ts';
import type { RunState } from '../run-state.ts';
import { StatusLog } from './status-log.ts';

const slowMs = 1000;
/** For a user's system that reports terms or digests. */
const fastMs = 250;
/** A replica catches up soon after a fault, and the next writes may erase its mistakes. */
const burst = { everyMs: 25, forMs: 1500 };
/** A node spends at most about a fifth of its time on statuses, unless it is sampled slowly. */
const restPerWork = 4;

export function sampleStatuses(state: RunState, running: RunningCluster, over: AbortSignal): void {
  const { observations, options } = state;
  const { system } = options.plan;
  const { hasIndexes, leaders, samples } = observations.statusLog;
  const isPluggedIn = system.simulation === undefined;
  const hasTerms = samples.some(({ term }) => term !== undefined);
  const hasDigests = samples.some(({ digest }) => digest !== undefined);
  const nodes = reportingNodes(system.topology, options.plan.nodes);
  // The wait for recovery reports an error that persists.
  const query = (some: readonly string[]): Promise<unknown> =>
    queryStatuses({ running, system, nodes: some, onRequest: state.observeStatus }).catch(() => undefined);

  if (state.isVirtualTime) {
    // Requests change what a seed does, so more of them would break the replays of stored runs.
    observations.hasLoadSamples = hasIndexes && isPluggedIn;
    if (observations.hasLoadSamples) void inRounds(state, () => query(nodes), over);
    else if (isPluggedIn && hasTerms)
      observations.note(["a simulation checks for two leaders in one term only if the status has 'applied'"], ['pass']);
    return;
  }
  observations.hasLoadSamples = hasIndexes || leaders.length > 0;
  const periodMs = (): number => {
    if (!isPluggedIn || !(hasTerms || hasDigests)) return slowMs;
    return hasDigests && state.nowNs - state.recorder.lastNoteNs < burst.forMs * nsPerMs ? burst.everyMs : fastMs;
  };
  const tickMs = isPluggedIn && hasDigests ? burst.everyMs : periodMs();
  if (observations.hasLoadSamples) void independently(state, running, { nodes, query, periodMs, tickMs }, over);
}

/** For the report of a stored simulation. It uses no promises, because they would reorder the events. */
export function inspectStatuses(state: RunState, running: RunningCluster, over: AbortSignal): void {
  const { plan, environment, runDirectory } = state.options;
  if (running.inspect === undefined || runDirectory === '') return;
  state.observations.inspected ??= new StatusLog();
  const log = state.observations.inspected;
  const inspect = (): void => {
    if (over.aborted) return;
    const now = { fromNs: state.nowNs, toNs: state.nowNs };
    for (const node of plan.nodes) log.record(plan.system.health, node, running.inspect?.(node), now);
    environment.time.after(fastMs, inspect);
  };
  inspect();
}

async function inRounds({ options }: RunState, query: () => Promise<unknown>, over: AbortSignal): Promise<void> {
  const { time } = options.environment;
  for (await sleep(time, slowMs, over); !over.aborted; await sleep(time, slowMs, over)) await query();
}

interface Sampling {
  readonly nodes: readonly string[];
  query(nodes: readonly string[]): Promise<unknown>;
  periodMs(): number;
  /** The shortest possible period. */
  readonly tickMs: number;
}

/** Simultaneous requests most often find equal indexes. A slow node skips rounds, and delays no other. */
async function independently(
  state: RunState,
  running: RunningCluster,
  { nodes, query, periodMs, tickMs }: Sampling,
  over: AbortSignal,
): Promise<void> {
  const dueNs = new Map<string, number>();
  const adoptedNs = new Map<string, number>();
  // These have failed an adopted request, and get one from the next round.
  const unresponsive = new Set<string>();
  const isDue = (node: string, periods: number): boolean =>
    (dueNs.get(node) ?? 0) <= state.nowNs &&
    state.nowNs - (adoptedNs.get(node) ?? Number.NEGATIVE_INFINITY) >= periods * periodMs() * nsPerMs;
  // A walk polls for the leader more often than this samples. Its timeout is shorter, so only a response counts.
  running.shareStatuses?.(async (node, response) => {
    if (over.aborted || !nodes.includes(node) || unresponsive.has(node) || !isDue(node, 0.5)) return;
    const fromNs = state.nowNs;
    dueNs.set(node, Number.POSITIVE_INFINITY);
    const status = await response.catch(() => undefined);
    dueNs.delete(node);
    if (status === undefined) return void unresponsive.add(node);
    adoptedNs.set(node, fromNs);
    state.observations.statusLog.record(state.options.plan.system.health, node, status, { fromNs, toNs: state.nowNs });
  });
  let roundNs = state.nowNs;
  for (; !over.aborted; await sleep(state.options.environment.time, tickMs, over)) {
    const startNs = state.nowNs;
    if (startNs - roundNs < (periodMs() - burst.everyMs / 2) * nsPerMs) continue;
    roundNs = startNs;
    for (const node of nodes.filter((one) => isDue(one, 1))) {
      unresponsive.delete(node);
      dueNs.set(node, Number.POSITIVE_INFINITY);
      void query([node]).then(() =>
        dueNs.set(node, startNs + Math.min(slowMs * nsPerMs, (1 + restPerWork) * (state.nowNs - startNs))),
      );
    }
  }
}
