import type { Health, NodeStatus, Statuses } from '../../contract/health.ts';
import { status } from '../../kit/client/api-client.ts';
import {
  leaderIn,
  leaderRole,
  needlessElection,
  notCaughtUp,
  withoutLeader,
} from '../../kit/client/consensus-health.ts';
import { progressWithinMs } from '../../kit/service/options.ts';
import type { ShardedStatus } from './node.ts';

/** The nodes' statuses for the directory and for each group, by name. */
function byGroup(statuses: Statuses): ReadonlyMap<string, Statuses> {
  const entries = [...statuses] as (readonly [string, ShardedStatus | undefined])[];
  const names = new Set(entries.flatMap(([, status]) => Object.keys(status?.groups ?? {})));
  const groups = [...names].map((name) => {
    const members = entries.filter(([, status]) => status === undefined || status.groups[name] !== undefined);
    return [name, new Map(members.map(([node, status]) => [node, status?.groups[name]]))] as const;
  });
  return new Map<string, Statuses>([['the directory', statuses], ...groups]);
}

/** Returns the first problem that `describe` finds in any group. */
function firstProblem(
  statuses: Statuses,
  describe: (group: Statuses, name: string) => string | undefined,
): string | undefined {
  for (const [name, group] of byGroup(statuses)) {
    const problem = describe(group, name);
    if (problem !== undefined) return `in ${name}, ${problem}`;
  }
  return undefined;
}

function moving(statuses: Statuses): string | undefined {
  const all = [...statuses.values()] as (ShardedStatus | undefined)[];
  const epoch = all.find((one) => one?.movingTo != null)?.movingTo;
  return epoch === undefined ? undefined : `ranges were still moving to epoch ${epoch}`;
}

export const health: Health = {
  status,
  unready: (statuses) => firstProblem(statuses, withoutLeader),
  unrecovered: (statuses) => moving(statuses) ?? firstProblem(statuses, notCaughtUp),
  replicas: (own) => [
    { ...own, group: 'the directory' },
    ...Object.entries((own as ShardedStatus).groups).map(([group, replica]) => ({ ...replica, group })),
  ],
  roles: {
    ...leaderRole,
    /** The leaders of the groups that own keys. */
    'group-leader': (statuses) => {
      const leaders = [...byGroup(statuses)].slice(1).map(([, group]) => leaderIn(group));
      return [...new Set(leaders.flatMap((leader: NodeStatus | undefined) => leader?.id ?? []))];
    },
  },
  progress: {
    withinMs: progressWithinMs,
    disruption(before, now) {
      const then = byGroup(before);
      return firstProblem(now, (group, name) => needlessElection(then.get(name) ?? new Map(), group));
    },
  },
};
