/** Selects the nodes that a fault targets: one, a minority, a majority, the leader, or all. */
import type { Cluster, Group, NodeName } from '../cluster.ts';
import type { TargetingContext } from '../fault.ts';
import { intBetween, pick, shuffled } from '../random.ts';

export const targetSets = ['one', 'minority', 'majority', 'leader', 'all'] as const;
export type TargetSet = (typeof targetSets)[number];
export const minorityTargetSets = ['one', 'minority', 'leader'] as const satisfies readonly TargetSet[];

/**
 * Chooses among `candidates`. Minority and majority sizes refer to the susceptible nodes, by default all. A minority is
 * also one within each group.
 */
export function chooseTargets(
  context: TargetingContext,
  candidates: readonly NodeName[],
  only?: TargetSet,
  choices: readonly TargetSet[] = targetSets,
): { targetSet: TargetSet; nodes: NodeName[] } {
  if (context.logger !== undefined)
    return { targetSet: 'one', nodes: candidates.filter((node) => node === context.logger) };
  const { susceptible } = context;
  const useful = susceptible === undefined ? candidates : candidates.filter((node) => susceptible.includes(node));
  if (context.solo && only === undefined) return { targetSet: 'minority', nodes: followerMinority(context, useful) };
  const targetSet = only ?? context.draw(choices);
  return {
    targetSet,
    nodes: members(targetSet, context, targetSet === 'all' || only === 'leader' ? candidates : useful),
  };
}

/**
 * A minority without a leader, so that the cluster stays available. Falls back to a leader if there is no other
 * candidate.
 */
export function followerMinority(
  { cluster, leader, random, susceptible = cluster.nodes }: TargetingContext,
  candidates: readonly NodeName[],
): NodeName[] {
  const others = candidates.filter((node) => node !== leader);
  const followers = others.filter((node) => !severalGroups(cluster).some((group) => group.leader === node));
  const some = shuffled(random, [followers, others].find(({ length }) => length > 0) ?? candidates);
  return withinMinorities(cluster, some).slice(0, intBetween(random, 1, largestMinority(susceptible.length)));
}

function members(targetSet: TargetSet, context: TargetingContext, candidates: readonly NodeName[]): NodeName[] {
  const { leader, random } = context;
  const nodes = context.susceptible ?? context.cluster.nodes;
  if (candidates.length === 0) return [];
  switch (targetSet) {
    case 'one':
      return [pick(random, candidates)];
    case 'leader':
      return leader !== undefined && candidates.includes(leader) ? [leader] : [pick(random, candidates)];
    case 'minority': {
      const some = withinMinorities(context.cluster, shuffled(random, candidates));
      return some.slice(0, intBetween(random, 1, largestMinority(nodes.length)));
    }
    case 'majority':
      return shuffled(random, candidates).slice(0, smallestMajority(nodes.length));
    case 'all':
      return [...candidates];
    default:
      return targetSet satisfies never;
  }
}

export const smallestMajority = (size: number): number => Math.floor(size / 2) + 1;
/** At least one, even in a cluster too small to have a minority. */
export const largestMinority = (size: number): number => Math.max(1, Math.floor((size - 1) / 2));

type WithGroups = { readonly groups?: Cluster['groups'] };

/** Empty unless there are several, so that any other cluster is treated as a whole. */
export function severalGroups(cluster: WithGroups): readonly Group[] {
  const groups = cluster.groups?.() ?? [];
  return groups.length > 1 ? groups : [];
}

/** Drops each node with which a group would lose more than a minority. The first node always stays. */
export function withinMinorities(cluster: WithGroups, nodes: readonly NodeName[]): NodeName[] {
  const groups = severalGroups(cluster);
  const kept: NodeName[] = [];
  for (const node of nodes) {
    const lostIn = (group: Group): number => group.nodes.filter((one) => one === node || kept.includes(one)).length;
    if (groups.every((group) => lostIn(group) <= largestMinority(group.nodes.length))) kept.push(node);
  }
  return kept;
}
