/** Restricts an episode of a walk to one replication group, so that its steps find that group's leader and majorities. */
import type { Cluster, Group, NodeName } from '../cluster.ts';
import { linksIn } from '../faults/link-scope.ts';
import { severalGroups } from '../faults/targets.ts';
import { pick, type RandomSource } from '../random.ts';

/** A group without a leader is often stateless, or a single coordinator. */
const leaderWeight = 3;

/** The groups that have replaced a leader, or could. */
export const electingGroups = (cluster: Cluster): Group[] =>
  severalGroups(cluster).filter(({ hasHadLeader, nodes }) => hasHadLeader && nodes.length > 1);

/** Undefined if the cluster has only one group. */
export function drawGroup(cluster: Cluster, random: RandomSource): Group | undefined {
  const cards = severalGroups(cluster).flatMap((group) =>
    Array.from({ length: group.nodes.length * (group.hasHadLeader ? leaderWeight : 1) }, () => group),
  );
  return cards.length === 0 ? undefined : pick(random, cards);
}

/** The cluster as the group sees it. The links of the `spared` nodes are left out, so that no step cuts them. */
export function viewOfGroup(cluster: Cluster, { name, nodes }: Group, spared: readonly NodeName[]): Cluster {
  const current = async (): Promise<Group | undefined> => {
    await cluster.leader();
    return cluster.groups?.().find((group) => group.name === name);
  };
  const links = linksIn(cluster).filter(
    ({ from, to }) => [from, to].some((end) => nodes.includes(end)) && ![from, to].some((end) => spared.includes(end)),
  );
  return {
    ...cluster,
    nodes,
    links,
    leader: async () => (await current())?.leader,
    ...(cluster.roles && { roles: { ...cluster.roles, term: async () => (await current())?.term ?? 0 } }),
  };
}
