import { z } from 'zod';
import type { NodeName } from '../../cluster.ts';
import { type ActionRecorder, at, define, ms, node, type ReplayState, repairEach, share } from '../definition.ts';
import { percent } from '../wording.ts';

type NodeFields = { readonly node: NodeName };

type KillFields = NodeFields & { readonly power?: true; readonly graceMs?: number };
type KillMethod =
  | 'processes.kill'
  | 'processes.stop'
  | 'processes.start'
  | 'power.cut'
  | 'dataLoss.destroy'
  | 'membership.replace';

export const startUnlessKilled = async (
  { node }: NodeFields,
  { cluster, isKilled }: ReplayState<unknown>,
): Promise<void> => {
  if (!isKilled(node)) await cluster.processes?.start(node);
};

/** The `fault` of a kill that only records that the node stayed down, because it failed to start. */
export const failedStart = 'failed-start';

function recordKill(log: ActionRecorder<KillFields>, node: NodeName, fault?: string): void {
  // A kill may cut a graceful stop short.
  if (log.isActive((action) => action.node === node && action.graceMs === undefined)) return;
  log.endProcess(node);
  log.begin({ node }, fault);
}

/**
 * The node stays down until it is restarted. With `power`, it also loses unsynced writes, and with `graceMs`, it first
 * gets SIGTERM, where the cluster can do that.
 */
export const kill = define<KillFields, 'processes', KillMethod>({
  fields: { node, power: z.literal(true).exactOptional(), graceMs: ms.exactOptional() },
  capability: 'processes',
  stopsNode: true,
  observe: (hits, { node, power }) => (power ? hits.power : hits.stop)?.([node]),
  begin(processes, { node, power, graceMs }, { cluster }) {
    if (graceMs !== undefined && processes.stop !== undefined) return processes.stop(node, graceMs);
    return (power && cluster.power?.cut(node)) || processes.kill(node);
  },
  end: (_, action, now) => startUnlessKilled(action, now),
  heal: (processes, { nodes }) => repairEach(nodes, 'start', (node) => processes.start(node)),
  recorders: {
    'processes.kill': (log, node) => recordKill(log, node),
    'processes.stop'(log, node, graceMs) {
      if (log.isActive(at(node))) return;
      log.endProcess(node);
      log.begin({ node, graceMs });
    },
    // The disk of a node that is down already can still lose its unsynced writes.
    'power.cut'(log, node) {
      log.endProcess(node);
      log.begin({ node, power: true });
    },
    'dataLoss.destroy': (log, node) => recordKill(log, node),
    // A new, running server replaces the node.
    'membership.replace': (log, node) => log.end(at(node)),
    'processes.start'(log, node) {
      log.end(at(node));
      return () => recordKill(log, node, failedStart);
    },
  },
  wording: {
    state: 'killed',
    one: {
      started(be, [action], fault) {
        if (action.graceMs !== undefined) return `${be} stopped with SIGTERM`;
        return fault === 'power' || action.power ? `${be} killed by a power loss` : `${be} killed`;
      },
      ended: (be) => `${be} restarted`,
    },
  },
});

const paused = {
  one: { started: (be: string) => `${be} paused`, ended: (be: string) => `${be} resumed` },
};

export const pause = define({
  fields: { node },
  capability: 'processes',
  endsWithProcess: true,
  stopsNode: true,
  observe: (hits, { node }) => hits.stop?.([node]),
  begin: (processes, { node }) => processes.pause(node),
  end: (processes, { node }, { active }) => (active.some(at(node)) ? undefined : processes.resume(node)),
  heal: (processes, { nodes }) => repairEach(nodes, 'resume', (node) => processes.resume(node)),
  recorders: {
    'processes.pause'(log, node) {
      if (!log.isActive(at(node)) && !log.isActiveOn('kill', node)) log.begin({ node });
    },
    'processes.resume': (log, node) => log.end(at(node)),
  },
  wording: { state: 'paused', ...paused },
});

export const pauseClient = define({
  fields: { client: z.string() },
  capability: 'clientProcesses',
  // The failures of a paused client say nothing about any node.
  impairs: 'all nodes',
  begin: (clients, { client }) => clients.pause(client),
  end: (clients, { client }, { active }) =>
    active.some((other) => other.client === client) ? undefined : clients.resume(client),
  heal: (processes, { clients }) => repairEach(clients, 'resume', (client) => processes.resume(client)),
  recorders: {
    'clientProcesses.pause'(log, client) {
      if (!log.isActive((other) => other.client === client)) log.begin({ client });
    },
    'clientProcesses.resume': (log, client) => log.end((other) => other.client === client),
  },
  wording: paused,
});

/** Restarts the node with the new options, and at the end with the old ones. */
export const upgrade = define({
  fields: { node },
  capability: 'upgrades',
  impairs: 'until restarted',
  observe: (hits, { node }) => hits.upgrade?.([node]),
  begin: (upgrades, { node }) => upgrades.upgrade(node),
  end: (upgrades, { node }) => upgrades.downgrade(node),
  heal: (upgrades, { nodes }) => repairEach(nodes, 'downgrade', (node) => upgrades.downgrade(node)),
  healsSequentially: true,
  recorders: {
    'upgrades.upgrade'(log, node) {
      if (!log.isActive(at(node))) log.begin({ node });
    },
    'upgrades.downgrade': (log, node) => log.end(at(node)),
  },
  wording: {
    state: 'upgraded',
    one: { started: (be) => `${be} upgraded`, ended: (be) => `${be} downgraded` },
  },
});

/** Limits the node's host to this share of a CPU. The limit outlives the node's process. */
export const starveCpu = define({
  fields: { node, share },
  capability: 'processors',
  begin: (processors, { node, share }) => processors.limit(node, share),
  end: (processors, { node }) => processors.limit(node, undefined),
  heal: (processors, { nodes }) =>
    repairEach(nodes, 'remove the CPU limit of', (node) => processors.limit(node, undefined)),
  recorders: {
    'processors.limit'(log, node, share) {
      log.end(at(node));
      if (share !== undefined) log.begin({ node, share });
    },
  },
  wording: {
    state: 'slow',
    one: {
      started: (be, [action]) => `${be} throttled to ${percent(action.share)} of a CPU`,
      ended: (be) => `${be} unthrottled`,
    },
  },
});
