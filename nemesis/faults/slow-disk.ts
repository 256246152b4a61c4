/**
 * Slow disks: every sync of a node takes longer. Evidence: the median duration of its recent syncs, before and after.
 */

import { capabilityOf } from '../capability.ts';
import type { Disks, NodeName } from '../cluster.ts';
import {
  defaultTiming,
  type Evidence,
  type Fault,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
  unproven,
  withoutSync,
} from '../fault.ts';
import { logBetween } from '../random.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import { processStateOf, queryNode } from './query-node.ts';
import { chooseTargets, type TargetSet } from './targets.ts';

export type SlowDiskTarget = {
  readonly targetSet: TargetSet;
  readonly nodes: readonly NodeName[];
  readonly syncMs: number;
};

/** How long to wait for the median of the recent syncs to show the delay. */
const timeoutMs = 2000;
const pollIntervalMs = 150;

export const slowDisk = (only?: TargetSet): Fault<SlowDiskTarget> => ({
  name: 'slow-disk',
  summary: 'slows down every disk sync',
  timing: defaultTiming,
  needsDiskUse: 'syncs',
  possible: (cluster) => cluster.disks !== undefined || 'the disks of these nodes cannot be slowed',

  aim(context: TargetingContext) {
    const target = chooseTargets(context, context.running, only);
    return target.nodes.length > 0 ? { ...target, syncMs: Math.round(logBetween(context.random, 20, 250)) } : undefined;
  },

  observe: ({ hits }, { nodes }) => hits?.slowDisk?.(nodes),

  async inject(stage: Stage, { nodes, syncMs }) {
    const capability = capabilityOf(stage.cluster, 'disks');
    const before = await syncs(capability, nodes);
    await Promise.all(nodes.map((node) => queryNode(stage, node, () => capability.slowSync(node, syncMs))));
    return verifySlow(stage, nodes, syncMs, before);
  },

  async heal({ cluster }: Stage, { nodes }) {
    const states = await Promise.all(nodes.map((node) => processStateOf(cluster, node)));
    const there = nodes.filter((_, index) => states[index] === 'running');
    const stopped = nodes.filter((_, index) => states[index] === 'stopped');
    await Promise.all(there.map((node) => capabilityOf(cluster, 'disks').slowSync(node, 0)));
    // A dead node's delay ended with its process. Fast syncs cannot be observed until new ones happen.
    const measured = { acknowledged: there, stopped };
    if (stopped.length > 0) return unproven(`${stopped.join(', ')} paused: the delay cannot be removed now`, measured);
    return proven(`delay removed on ${there.join(', ') || 'no node: all are dead'}`, measured);
  },
});

type Syncs = Readonly<Record<NodeName, number | null>>;

async function verifySlow(stage: Stage, nodes: readonly NodeName[], askedMs: number, before: Syncs): Promise<Evidence> {
  const { cluster, time, signal } = stage;
  const deadlineMs = time.nowMs() + timeoutMs;
  // Syncs that are slow on a busy host prove nothing: the evidence is the difference from the baseline.
  let watched = nodes.filter((node) => (before[node] ?? 0) < askedMs);
  for (;;) {
    await time.sleep(pollIntervalMs, signal);
    // A node that another fault kills loses the delay with its process, so it counts neither way.
    const states = await Promise.all(watched.map((node) => processStateOf(cluster, node)));
    watched = watched.filter((_, index) => states[index] !== 'gone');
    const after = await syncs(capabilityOf(cluster, 'disks'), watched);
    const measured = { askedMs, before, after };
    const slow = watched.filter((node) => (after[node] ?? 0) >= askedMs);
    if (slow.length > 0) return proven(`recent syncs take ${askedMs} ms or more on ${slow.join(', ')}`, measured);
    if (watched.length === 0)
      return unmeasurable('the nodes were killed in the meantime, or were already this slow', measured);
    if (!signal.aborted && time.nowMs() < deadlineMs) continue;
    const unmoved = watched.every((node) => !after[node] || after[node] === before[node]);
    if (watched.every((node) => after[node] === 0)) return withoutSync('no new sync was observed', measured);
    return unmoved
      ? unmeasurable('no new sync was observed', measured)
      : unproven(`recent syncs take less than ${askedMs} ms`, measured);
  }
}

/** Null for a node that did not respond. */
async function syncs(capability: Disks, nodes: readonly NodeName[]): Promise<Syncs> {
  const entries = nodes.map(async (node) => [node, await capability.syncMs(node).catch(() => null)] as const);
  return Object.fromEntries(await Promise.all(entries));
}

export const slowDiskKind: FaultKind<SlowDiskTarget, TargetSet> = {
  name: 'slow-disk',
  traces: 'storage',
  ...byTargetSet(slowDisk),
  needs: 'disks',
  remedy: (setting) => `name it in ${setting('nemesis')}, with ${setting('environment', 'local')} or docker`,
  actions: ['slow-syncs'],
  actionsOf: ({ nodes, syncMs }) => perNode(nodes, (node) => ({ kind: 'slow-syncs', node, delayMs: syncMs })),
};
