/**
 * Kills nodes, destroys their data, and restarts them empty under the same names. Applies only to systems whose nodes
 * recover data from their peers, and to at most a minority: data that a majority loses is lost permanently. Evidence:
 * the log no longer exists; after the heal, the nodes report that they have recovered.
 * For other programs, see `file-damage.ts`.
 */

import type { Cluster, DataLoss, DiskDamage, NodeName, Processes } from '../cluster.ts';
import { type Fault, proven, type Stage, type TargetingContext, unmeasurable, unproven } from '../fault.ts';
import { type DamageTarget, orFileDamage } from './file-damage.ts';
import type { KillTarget } from './kill.ts';
import type { FaultKind } from './kind.ts';
import { chooseTargets, minorityTargetSets, type TargetSet } from './targets.ts';

/** Many times the duration of an election plus a full state transfer. */
const recoveryTimeoutMs = 3000;
const pollIntervalMs = 50;

export const dataLoss = (only?: TargetSet): Fault<KillTarget> => ({
  name: 'data-loss',
  summary: `destroys the data of nodes, which must recover it from their peers: ${minorityTargetSets.join(', ')}`,
  timing: { holdMs: [300, 2000], gapMs: [1000, 4000] },

  possible(cluster) {
    if (capabilitiesOf(cluster) === undefined) return 'nodes of this system cannot restart after losing their data';
    return cluster.nodes.length > 2 || 'with fewer than 3 nodes, any node may hold the only copy of the data';
  },

  aim: (context: TargetingContext) => chooseTargets(context, context.cluster.nodes, only, minorityTargetSets),

  async inject({ cluster }: Stage, { nodes }) {
    const { processes, diskDamage, dataLoss } = requireCapabilities(cluster);
    const missing = await dataLoss.missing();
    const spare = Math.floor((cluster.nodes.length - 1) / 2) - missing.length;
    const chosen = nodes.filter((node) => !missing.includes(node)).slice(0, Math.max(0, spare));
    if (chosen.length === 0)
      return unmeasurable(`a majority would be at risk while these nodes lack their data: ${missing.join(', ')}`, {
        missing,
      });
    await Promise.all(chosen.map((node) => processes.kill(node)));
    const before = await withLog(diskDamage, chosen);
    await Promise.all(chosen.map((node) => dataLoss.destroy(node)));
    const after = await withLog(diskDamage, chosen);
    const measured = { before, after };
    if (before.length === 0) return unmeasurable(`no log to destroy: ${chosen.join(', ')}`, measured);
    return after.length === 0
      ? proven(`logs destroyed: ${chosen.join(', ')}`, measured)
      : unproven(`the log still exists: ${after.join(', ')}`, measured);
  },

  async heal({ cluster, time, signal }: Stage, { nodes }) {
    const { processes, dataLoss } = requireCapabilities(cluster);
    await Promise.all(nodes.map((node) => processes.start(node)));
    const deadlineMs = time.nowMs() + recoveryTimeoutMs;
    for (;;) {
      const missing = (await dataLoss.missing()).filter((node) => nodes.includes(node));
      if (missing.length === 0) return proven(`data recovered: ${nodes.join(', ')}`, { missing });
      // Recovery may need peers that another fault has taken down.
      if (signal.aborted || time.nowMs() >= deadlineMs)
        return unmeasurable(`data not recovered yet: ${missing.join(', ')}`, { missing });
      await time.sleep(pollIntervalMs, signal);
    }
  },
});

interface RequiredCapabilities {
  readonly processes: Processes;
  readonly diskDamage: DiskDamage;
  readonly dataLoss: DataLoss;
}

const capabilitiesOf = ({ processes, diskDamage, dataLoss }: Cluster): RequiredCapabilities | undefined =>
  processes && diskDamage && dataLoss && { processes, diskDamage, dataLoss };

function requireCapabilities(cluster: Cluster): RequiredCapabilities {
  const all = capabilitiesOf(cluster);
  if (all === undefined) throw new Error('data-loss: nodes of this cluster cannot recover from losing their data');
  return all;
}

async function withLog(diskDamage: DiskDamage, nodes: readonly NodeName[]): Promise<readonly NodeName[]> {
  const found = await Promise.all(nodes.map((node) => diskDamage.hasLog(node)));
  return nodes.filter((_, index) => found[index]);
}

/** Has no `actionsOf`, because an injection may spare some of its targets. */
export const dataLossKind: FaultKind<KillTarget | DamageTarget, TargetSet> = {
  name: 'data-loss',
  variants: minorityTargetSets,
  make: (only) => orFileDamage(dataLoss(only), 'wipe', only),
  combines: ['kill'],
  needs: 'dataLoss',
  remedy: 'use membership:replace, which adds an empty node under a new identity',
  actions: ['destroy-data', 'damage-files'],
  steps: ['kill'],
  stopsNodes: true,
};
