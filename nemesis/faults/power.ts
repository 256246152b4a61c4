/**
 * Power loss, for any program: the process is killed and its disk loses all unsynced writes. Evidence: of two marker
 * files, the synced one survives and the unsynced one does not.
 */

import type { Cluster, Power } from '../cluster.ts';
import { type Fault, proven, type Stage, unproven } from '../fault.ts';
import { type KillTarget, kill } from './kill.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import type { TargetSet } from './targets.ts';

export const power = (only?: TargetSet): Fault<KillTarget> => ({
  ...kill(only),
  name: 'power',
  summary: 'cuts the power of nodes, which loses unsynced writes, and restarts them',
  possible: (cluster) =>
    cluster.power !== undefined ||
    'power loss needs containers with their own disks (--environment docker), or your own Node.js program in simulation',

  observe: ({ hits }, { nodes }) => hits?.power?.(nodes),

  async inject({ cluster }: Stage, { nodes }) {
    const supply = powerOf(cluster);
    const left = await Promise.all(nodes.map((node) => supply.cut(node)));
    const measured = { left: Object.fromEntries(nodes.map((node, index) => [node, { ...left[index]! }])) };
    return left.every(({ synced, unsynced }) => synced && !unsynced)
      ? proven(`the disks of ${nodes.join(', ')} kept only what was synced`, measured)
      : unproven('a disk kept unsynced data, or lost synced data', measured);
  },
});

function powerOf({ power }: Cluster): Power {
  if (power === undefined) throw new Error('power: this environment cannot cut the power of nodes');
  return power;
}

export const powerKind: FaultKind<KillTarget, TargetSet> = {
  name: 'power',
  ...byTargetSet(power),
  inAll: 'always',
  needs: 'power',
  remedy: 'use --environment docker',
  actions: ['kill'],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'kill', node })),
  stopsNodes: true,
};
