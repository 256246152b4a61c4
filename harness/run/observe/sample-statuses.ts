/** Requests the nodes' statuses during the load. */

import { reportingNodes } from '../../../system-under-test/contract/topology.ts';
import type { RunningCluster } from '../../cluster/environment.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import { queryStatuses } from '../readiness.ts';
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
  const { observer, options } = state;
  const { system } = options.plan;
  const { hasIndexes, leaders, samples } = observer.statusLog;
  const isPluggedIn = system.simulation === undefined;
  const hasTerms = samples.some(({ term }) => term !== undefined);
  const hasDigests = samples.some(({ digest }) => digest !== undefined);
  const nodes = reportingNodes(system.topology, options.plan.nodes);
  // The wait for recovery reports an error that persists.
  const query = (some: readonly string[]): Promise<unknown> =>
    queryStatuses({ running, system, nodes: some, onRequest: state.observeStatus }).catch(() => undefined);

  if (state.isVirtualTime) {
    // Requests change what a seed does, so more of them would break the replays of stored runs.
    observer.hasLoadSamples = hasIndexes && isPluggedIn;
    if (observer.hasLoadSamples) void inRounds(state, () => query(nodes), over);
    else if (isPluggedIn && hasTerms)
      observer.note(["a simulation checks for two leaders in one term only if the status has 'applied'"], ['pass']);
    return;
  }
  observer.hasLoadSamples = hasIndexes || leaders.length > 0;
  const periodMs = (): number => {
    if (!isPluggedIn || !(hasTerms || hasDigests)) return slowMs;
    return hasDigests && state.nowNs - state.recorder.lastNoteNs < burst.forMs * nsPerMs ? burst.everyMs : fastMs;
  };
  if (observer.hasLoadSamples) void independently(state, { nodes, query, periodMs }, over);
}

/** For the report of a stored simulation. It uses no promises, because they would reorder the events. */
export function inspectStatuses(state: RunState, running: RunningCluster, over: AbortSignal): void {
  const { plan, environment, runDirectory } = state.options;
  if (running.inspect === undefined || runDirectory === '') return;
  state.observer.inspected ??= new StatusLog();
  const log = state.observer.inspected;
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
}

/** Simultaneous requests most often find equal indexes. A slow node skips rounds, and delays no other. */
async function independently(state: RunState, { nodes, query, periodMs }: Sampling, over: AbortSignal): Promise<void> {
  const dueNs = new Map<string, number>();
  let roundNs = state.nowNs;
  for (; !over.aborted; await sleep(state.options.environment.time, burst.everyMs, over)) {
    const startNs = state.nowNs;
    if (startNs - roundNs < (periodMs() - burst.everyMs / 2) * nsPerMs) continue;
    roundNs = startNs;
    for (const node of nodes.filter((one) => (dueNs.get(one) ?? 0) <= startNs)) {
      dueNs.set(node, Number.POSITIVE_INFINITY);
      void query([node]).then(() =>
        dueNs.set(node, startNs + Math.min(slowMs * nsPerMs, (1 + restPerWork) * (state.nowNs - startNs))),
      );
    }
  }
}
