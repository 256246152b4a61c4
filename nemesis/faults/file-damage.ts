/**
 * `disk:flip`, `disk:truncate` and `data-loss` for a program whose file format is unknown. Kills nodes, damages the data
 * that they wrote during the load, and restarts them. Evidence: the files and bytes, and each node's reaction.
 */

import { capabilityOf } from '../capability.ts';
import type { Cluster, Damage, DamagedFile, DamageKind, DamageReaction, DamageResult, NodeName } from '../cluster.ts';
import { defined } from '../defined.ts';
import {
  type Evidence,
  type Fault,
  type Json,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
} from '../fault.ts';
import { intBetween, pick } from '../random.ts';
import { formatStates, inState, processStates } from './process-states.ts';
import { chooseTargets, minorityTargetSets, type TargetSet } from './targets.ts';

export type DamageTarget = {
  readonly targetSet: TargetSet;
  readonly nodes: readonly NodeName[];
  readonly damage: Damage;
};

/** Many flips likely hit a current record. A single one is less likely to also hit something that the program checks. */
export const bitCounts = [64, 64, 64, 1] as const;
const maxListed = 3;
const maxMeasuredFiles = 20;

/** Replaces `fault`, which is for reference systems, on a cluster that has `fileDamage`. */
export function orFileDamage<Target extends { readonly [field: string]: Json }>(
  fault: Fault<Target>,
  how: DamageKind,
  only?: TargetSet,
): Fault<Target | DamageTarget> {
  const isDamage = (target: Target | DamageTarget): target is DamageTarget => 'damage' in target;
  return {
    name: fault.name,
    summary: fault.summary,
    timing: fault.timing,
    needsDiskUse: 'writes',
    damage: how,
    possible: (cluster) => (cluster.fileDamage ? possible(cluster, how) : fault.possible(cluster)),
    aim: (context) => (context.cluster.fileDamage ? aim(context, how, only) : fault.aim(context)),
    inject: (stage, target) => (isDamage(target) ? inject(stage, target) : fault.inject(stage, target)),
    heal: (stage, target) => (isDamage(target) ? heal(stage, target) : fault.heal(stage, target)),
  };
}

function possible({ fileDamage }: Cluster, how: DamageKind): true | string {
  if (defined(fileDamage, 'files can be damaged').candidates(how, []).length > 0) return true;
  if (how === 'flip') return 'no node keeps its files in a directory of the run';
  const why =
    how === 'wipe'
      ? 'no program survives the loss of the only copy of its data'
      : 'a node without replicas cannot distinguish a truncated log from a torn write';
  return `${why}: use at least 3 nodes of one role, or disk:flip`;
}

function aim(context: TargetingContext, how: DamageKind, only: TargetSet | undefined): DamageTarget | undefined {
  const fileDamage = capabilityOf(context.cluster, 'fileDamage');
  const drawn = chooseTargets(context, fileDamage.candidates(how, []), only, minorityTargetSets);
  const nodes: NodeName[] = [];
  for (const node of drawn.nodes) if (fileDamage.candidates(how, nodes).includes(node)) nodes.push(node);
  if (nodes.length === 0) return undefined;
  const bits = context.solo ? bitCounts[0] : pick(context.random, bitCounts);
  const damage = { how, bits: how === 'flip' ? bits : 0, seed: intBetween(context.random, 0, 2 ** 31) };
  return { targetSet: drawn.targetSet, nodes, damage };
}

type NodeResult = DamageResult & { readonly node: NodeName };

async function inject({ cluster }: Stage, { nodes, damage }: DamageTarget): Promise<Evidence> {
  const fileDamage = capabilityOf(cluster, 'fileDamage');
  const hasData = await Promise.all(nodes.map((node) => fileDamage.findLiveData(node)));
  if (!hasData.includes(true)) return noLiveData(nodes);
  const damageNode = async (node: NodeName): Promise<NodeResult[]> => {
    const result = await fileDamage.damage(node, damage);
    return result === undefined || result.files.length === 0 ? [] : [{ node, ...result }];
  };
  const results = (await Promise.all(nodes.filter((_, at) => hasData[at]).map(damageNode))).flat();
  if (results.length === 0)
    return unmeasurable(`spared ${nodes.join(', ')}: the data was replaced, or a minority is already damaged`, {});
  const what = results.map((result) => describe(damage.how, result)).join('; ');
  const damaged = results.map((result) => ({ ...result, files: result.files.slice(0, maxMeasuredFiles) }));
  return (results.every(({ reaction }) => reaction === 'killed') ? unmeasurable : proven)(what, { damaged });
}

const noLiveData = (nodes: readonly NodeName[]): Evidence => ({
  ...unmeasurable(`no live data to damage: ${nodes.join(', ')} did not keep writing data during the load`, {}),
  miss: {
    kind: 'unconfirmed',
    remedy: 'keep the data in regular files in {{directory}}, or raise the rate of operations',
  },
});

async function heal({ cluster }: Stage, { nodes }: DamageTarget): Promise<Evidence> {
  await Promise.all(nodes.map((node) => capabilityOf(cluster, 'fileDamage').repair(node)));
  const states = await processStates(capabilityOf(cluster, 'processes'), nodes);
  return inState(states, 'gone').length === 0
    ? proven(`all running: ${formatStates(states)}`, { states })
    : unmeasurable(`a damaged node may stay down: ${formatStates(states)}`, { states });
}

const reactions: Readonly<Record<DamageReaction, string>> = {
  serves: 'started',
  refused: 'refused to start',
  silent: 'did not become ready',
  killed: 'was killed during its start',
};

const changes: Readonly<Record<DamageKind, (file: DamagedFile) => string>> = {
  flip: ({ path, offsets }) => `a flipped bit in ${path} (at byte ${abridged(offsets)})`,
  truncate: ({ path, offsets, bytes }) =>
    `${path} cut from ${defined(offsets[0], 'the damage has an offset') + bytes} to ${offsets[0]} bytes`,
  wipe: ({ path, bytes }) => `${path} deleted (${bytes} bytes)`,
};

const describe = (how: DamageKind, { node, reaction, files }: NodeResult): string =>
  `${node} ${reactions[reaction]} with ${abridged(files.map(changes[how]))}`;

function abridged(items: readonly (string | number)[]): string {
  const listed = items.slice(0, maxListed).join(', ');
  return items.length > maxListed ? `${listed} and ${items.length - maxListed} more` : listed;
}
