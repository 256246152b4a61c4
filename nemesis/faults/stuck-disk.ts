/**
 * A stuck disk: the node's syncs never return, while everything else keeps running. Evidence: a sync that has started
 * and is still blocked.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName, Stalls } from '../cluster.ts';
import { defaultTiming, type Fault, proven, type Stage, unproven, withoutSync } from '../fault.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import { chooseTargets, type TargetSet } from './targets.ts';

export type StuckDiskTarget = { readonly targetSet: TargetSet; readonly nodes: readonly NodeName[] };

/** No healthy disk takes this long. */
const stuckMs = 400;
const timeoutMs = 2000;
const pollIntervalMs = 100;

export const stuckDisk = (only?: TargetSet): Fault<StuckDiskTarget> => ({
  name: 'stuck-disk',
  summary: 'blocks every disk sync of a node',
  timing: defaultTiming,
  needsDiskUse: 'syncs',
  possible: ({ stalls }) => stalls !== undefined || 'a stuck disk needs traced local processes or containers',

  aim(context) {
    const target = chooseTargets(context, context.running, only);
    return target.nodes.length > 0 ? target : undefined;
  },

  observe: ({ hits }, { nodes }) => hits?.stuckDisk?.(nodes),

  async inject({ cluster, time, signal }: Stage, { nodes }) {
    const stalls = capabilityOf(cluster, 'stalls');
    await Promise.all(nodes.map((node) => stalls.stall(node)));
    const deadlineMs = time.nowMs() + timeoutMs;
    for (;;) {
      await time.sleep(pollIntervalMs, signal);
      const waitingMs = await waits(stalls, nodes);
      const stuck = nodes.filter((node) => (waitingMs[node] ?? 0) >= stuckMs);
      if (stuck.length > 0)
        return proven(`a sync has been blocked for ${stuckMs} ms or more on ${stuck.join(', ')}`, { waitingMs });
      if (signal.aborted || time.nowMs() >= deadlineMs)
        return withoutSync('no blocked sync was observed', { waitingMs });
    }
  },

  async heal({ cluster }: Stage, { nodes }) {
    const stalls = capabilityOf(cluster, 'stalls');
    await Promise.all(nodes.map((node) => stalls.release(node)));
    const waitingMs = await waits(stalls, nodes);
    const stuck = nodes.filter((node) => (waitingMs[node] ?? 0) >= stuckMs);
    return stuck.length === 0
      ? proven(`no sync is blocked on ${nodes.join(', ')}`, { waitingMs })
      : unproven(`a sync is still blocked on ${stuck.join(', ')}`, { waitingMs });
  },
});

const waits = async (stalls: Stalls, nodes: readonly NodeName[]): Promise<Record<NodeName, number>> =>
  Object.fromEntries(await Promise.all(nodes.map(async (node) => [node, await stalls.waitingMs(node)] as const)));

export const stuckDiskKind: FaultKind<StuckDiskTarget, TargetSet> = {
  name: 'stuck-disk',
  traces: 'storage',
  ...byTargetSet(stuckDisk),
  needs: 'stalls',
  remedy: (setting) => `name it in ${setting('nemesis')}, with ${setting('environment', 'local')} or docker`,
  actions: ['stall-syncs'],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'stall-syncs', node })),
  stopsNodes: true,
};
