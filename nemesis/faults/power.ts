/**
 * Power loss, for any program: the process is killed and its disk loses unsynced writes. Evidence: the node's own traced
 * changes, or else two marker files, of which only the synced one survives.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName, Remains, TracedRemains } from '../cluster.ts';
import { type Evidence, type Fault, proven, type Stage, unproven } from '../fault.ts';
import { type KillTarget, kill } from './kill.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import type { TargetSet } from './targets.ts';

export const power = (only?: TargetSet): Fault<KillTarget> => ({
  ...kill(only),
  name: 'power',
  summary: 'cuts the power of nodes, which loses unsynced writes, and restarts them',
  needsDiskUse: 'writes',
  possible: (cluster) =>
    cluster.power !== undefined ||
    'power loss needs traced local processes, containers with their own disks, or your own Node.js program in simulation',

  observe: ({ hits }, { nodes }) => hits?.power?.(nodes),

  async inject({ cluster }: Stage, { nodes }) {
    const supply = capabilityOf(cluster, 'power');
    const left = await Promise.all(nodes.map((node) => supply.cut(node)));
    if (left.length > 0 && left.every((one) => 'discarded' in one)) return describeLosses(nodes, left);
    const measured = { left: Object.fromEntries(nodes.map((node, index) => [node, { ...(left[index] as Remains) }])) };
    return left.every(({ synced, unsynced }) => synced && !unsynced)
      ? proven(`the disks of ${nodes.join(', ')} kept only what was synced`, measured)
      : unproven('a disk kept unsynced data, or lost synced data', measured);
  },
});

const maxShown = 3;
const maxStored = 20;

function describeLosses(nodes: readonly NodeName[], left: readonly TracedRemains[]): Evidence {
  const lines = left.map(({ discarded, changes, syncs }, at) => {
    if (discarded.length === 0) return `${nodes[at]} lost nothing after ${changes} changes and ${syncs} syncs`;
    const more = discarded.length > maxShown ? [`and ${discarded.length - maxShown} more`] : [];
    return `${nodes[at]} lost: ${[...discarded.slice(0, maxShown).map(({ what }) => what), ...more].join(', ')}`;
  });
  const stored = left.map((one, at) => [nodes[at], { ...one, discarded: one.discarded.slice(0, maxStored) }]);
  return proven(lines.join('; '), { left: Object.fromEntries(stored) });
}

export const powerKind: FaultKind<KillTarget, TargetSet> = {
  name: 'power',
  traces: 'storage',
  ...byTargetSet(power),
  combines: ['kill'],
  needs: 'power',
  remedy: (setting) => `name it in ${setting('nemesis')}, with ${setting('environment', 'local')} or docker`,
  actions: ['kill'],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'kill', node })),
  stopsNodes: true,
};
