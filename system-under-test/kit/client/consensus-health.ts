import type { Health, NodeStatus, Progress, Statuses } from '../../contract/health.ts';

/** Health checks for systems with one leader and one log. */

/** Describes the problem unless all nodes agree on a leader, as far as their statuses show. */
export function withoutLeader(statuses: Statuses): string | undefined {
  const all = [...statuses.values()];
  if (all.every((status) => status?.leader === undefined)) {
    const someLead = all.some((status) => status?.role === undefined || status.role === 'leader');
    return someLead ? undefined : 'there was no leader';
  }
  const leaders = new Set(all.map((status) => status?.leader ?? 'none'));
  if (leaders.size === 1 && !leaders.has('none')) return undefined;
  return `the nodes did not agree on a leader (${[...leaders].join(', ')})`;
}

/** Describes the problem unless all nodes are voters according to the leader and have applied the same commands. */
export const notCaughtUp = (statuses: Statuses): string | undefined =>
  withoutLeader(statuses) ?? nonVoters(statuses) ?? lagging(statuses);

/** Describes the nodes that were removed from the cluster and have not rejoined. */
function nonVoters(statuses: Statuses): string | undefined {
  const leader = [...statuses.values()].find((status) => status?.leader === status?.id);
  const { voters } = leader ?? {};
  if (voters === undefined) return undefined;
  const without = [...statuses].filter(([, status]) => !voters.includes(status!.member!)).map(([node]) => node);
  return without.length === 0 ? undefined : `${without.join(', ')} had no vote`;
}

/** Describes the nodes that have not applied everything that some node had applied in `target`. */
export function lagging(statuses: Statuses, target = statuses): string | undefined {
  const late = [...statuses].flatMap(([node, status]) => {
    const peers = [...target.values()].filter((peer) => peer?.group === status?.group);
    const highest = Math.max(...peers.map((peer) => peer?.applied ?? 0));
    const applied = status?.applied ?? highest;
    return applied < highest ? [`${node} had applied ${applied} of ${highest}`] : [];
  });
  return late.length === 0 ? undefined : late.join(', ');
}

export const oneReplica: NonNullable<Health['replicas']> = (status) => [status];

/** A deposed leader may still report itself as leader, so the highest term wins. */
export function leaderIn(statuses: Statuses): NodeStatus | undefined {
  const leaders = [...statuses.values()].filter((status) => status?.role === 'leader') as NodeStatus[];
  return leaders.sort((a, b) => (b.term ?? 0) - (a.term ?? 0))[0];
}

/** One node for each group that has a leader, ordered by the groups' names. Their terms are unrelated. */
export const leaderRole: NonNullable<Health['roles']> = {
  leader: (statuses) => {
    const groups = Map.groupBy(statuses, ([, status]) => status?.group ?? '');
    return [...groups.keys()].sort().flatMap((name) => leaderIn(new Map(groups.get(name)))?.id ?? []);
  },
};

/** The checks of a user's system. Its log may grow without clients, so nodes must only reach an earlier index. */
export const replicaHealth = {
  unready: withoutLeader,
  unrecovered: (statuses, earlier) => withoutLeader(statuses) ?? lagging(statuses, earlier),
  replicas: oneReplica,
  roles: leaderRole,
} satisfies Partial<Health>;

/**
 * A rejoining node must not depose a leader that a majority follows (pre-vote, section 9.6 of Ongaro's dissertation,
 * "Consensus: Bridging Theory and Practice", 2014).
 */
export const needlessElection: NonNullable<Progress['disruption']> = (before, statuses) => {
  const led = leaderIn(before);
  const leads = leaderIn(statuses);
  if (led === undefined || leads === undefined) return undefined;
  if (leads.id === led.id && leads.term === led.term) return undefined;
  return `a needless election: ${led.id} led a majority in term ${led.term}, and was deposed when the other nodes rejoined; ${leads.id} now leads in term ${leads.term}`;
};
