/**
 * Kills the process with SIGKILL, losing its unsynced data, and restarts it on its existing data. Evidence: the process
 * no longer exists; after the heal, it is running again.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName } from '../cluster.ts';
import { type Fault, proven, type Stage, type TargetingContext, unmeasurable, unproven } from '../fault.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import { formatStates, inState, processStates } from './process-states.ts';
import { chooseTargets, type TargetSet, targetSets } from './targets.ts';

export type KillTarget = { readonly targetSet: TargetSet; readonly nodes: readonly NodeName[] };

export const kill = (only?: TargetSet): Fault<KillTarget> => ({
  name: 'kill',
  summary: `kills node processes and restarts them on their data: ${targetSets.join(', ')}`,
  // Includes quick restarts: a node that returns within the same term can expose a forgotten vote.
  timing: { holdMs: [300, 3000], gapMs: [800, 2500] },

  possible: ({ processes, killObstacle }) =>
    killObstacle ?? (processes !== undefined || 'the environment cannot kill and start nodes'),

  aim: (context: TargetingContext) => chooseTargets(context, context.cluster.nodes, only),

  observe: ({ hits }, { nodes }) => hits?.stop?.(nodes),

  async inject({ cluster }: Stage, { nodes }) {
    const capability = capabilityOf(cluster, 'processes');
    const before = inState(await processStates(capability, nodes), 'gone');
    if (before.length === nodes.length) return unmeasurable(`already dead: ${before.join(', ')}`, { before });
    await Promise.all(nodes.map((node) => capability.kill(node)));
    const states = await processStates(capability, nodes);
    const gone = inState(states, 'gone');
    return gone.length === nodes.length
      ? proven(`killed: ${gone.join(', ')}`, { states })
      : unproven(`after SIGKILL: ${formatStates(states)}`, { states });
  },

  async heal({ cluster }: Stage, { nodes }) {
    const capability = capabilityOf(cluster, 'processes');
    const gone = inState(await processStates(capability, nodes), 'gone');
    await Promise.all(gone.map((node) => capability.start(node)));
    const states = await processStates(capability, nodes);
    return inState(states, 'gone').length === 0
      ? proven(`${gone.length} of ${nodes.length} restarted: ${formatStates(states)}`, { states })
      : unproven(`after the restart: ${formatStates(states)}`, { states });
  },
});

export const killKind: FaultKind<KillTarget, TargetSet> = {
  name: 'kill',
  ...byTargetSet(kill),
  needs: 'durability',
  remedy: (setting) => `use ${setting('environment', 'local')} or docker`,
  actions: ['kill'],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'kill', node })),
  stopsNodes: true,
};
