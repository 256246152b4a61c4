/**
 * A rolling upgrade: nodes are restarted one at a time with other options, such as another version, and later with the
 * old ones. Evidence: each node becomes ready again.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName, Upgrades } from '../cluster.ts';
import { type Evidence, type Fault, proven, type Stage, unmeasurable, unproven } from '../fault.ts';
import { readyTimeoutMs, untilReady } from './graceful-restart.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import { chooseTargets, type TargetSet, targetSets } from './targets.ts';

export type UpgradeTarget = { readonly targetSet: TargetSet; readonly nodes: readonly NodeName[] };

export const upgrade = (only?: TargetSet): Fault<UpgradeTarget> => ({
  name: 'upgrade',
  summary: `restarts nodes one by one with other options or another version, and back: ${targetSets.join(', ')}`,
  // The restarts use up part of the gap.
  timing: { holdMs: [3000, 6000], gapMs: [2000, 4000] },
  possible: ({ upgrades }) => upgrades !== undefined || 'it needs processes or containers, and an option to change',

  aim(context) {
    const target = chooseTargets(context, context.running, only);
    return target.nodes.length > 0 ? target : undefined;
  },

  observe: ({ hits }, { nodes }) => hits?.upgrade?.(nodes),
  inject: (stage: Stage, { nodes }) => roll(stage, nodes, 'upgrade'),
  heal: (stage: Stage, { nodes }) => roll(stage, nodes, 'downgrade'),
});

/** Like an operator, stops the rollout when a node does not come back. */
async function roll(stage: Stage, nodes: readonly NodeName[], direction: keyof Upgrades): Promise<Evidence> {
  const { cluster, signal } = stage;
  const options = direction === 'upgrade' ? 'the new options' : 'the old options';
  const serving: NodeName[] = [];
  for (const node of nodes) {
    if (signal.aborted && direction === 'upgrade') break;
    let outcome = await capabilityOf(cluster, 'upgrades')[direction](node);
    if (outcome === 'started') outcome = (await untilReady(stage, node, readyTimeoutMs)) ? 'serves' : 'silent';
    if (outcome === 'silent')
      return unproven(`${node} did not become ready with ${options}`, { serving, silent: node });
    if (outcome === 'serves') serving.push(node);
  }
  return serving.length > 0
    ? proven(`serving with ${options}: ${serving.join(', ')}`, { serving })
    : unmeasurable('no node was restarted and became ready', { serving });
}

export const upgradeKind: FaultKind<UpgradeTarget, TargetSet> = {
  name: 'upgrade',
  ...byTargetSet(upgrade),
  needs: 'upgrades',
  remedy: (setting) => `add ${setting('option', 'NAME=OLD..NEW')}, with ${setting('environment', 'local')} or docker`,
  actions: ['upgrade'],
  actionsOf: ({ nodes }) => perNode(nodes, (node) => ({ kind: 'upgrade', node })),
};
