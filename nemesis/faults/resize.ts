/**
 * Changes the size of a cluster, and partitions and restarts it at each size. The run starts with only some of its nodes
 * as members, so the others join under names and addresses that the cluster has never seen.
 *
 * Evidence: a first member is killed, the leader lists the expected voters after each change, and a partition meets the
 * system's traffic.
 */
import { capabilityOf } from '../capability.ts';
import type { NodeName } from '../cluster.ts';
import { defaultTiming, type Fault, proven, type Stage } from '../fault.ts';
import { intBetween, pick, stream } from '../random.ts';
import { kill } from './kill.ts';
import type { FaultKind, FaultSettings } from './kind.ts';
import { healMembers, ResizeTour, type TourLog } from './resize-tour.ts';

export const resizeName = 'resize';

const sizesUpTo = (nodes: number, declared: readonly number[] | undefined): number[] =>
  Array.from({ length: nodes }, (_, at) => at + 1).filter((size) => declared?.includes(size) ?? true);

/** Leaves two new names if possible: one replaces a member, and the other grows the cluster. Undefined if no smaller size works. */
export function firstSizeOf(nodes: number, declared: readonly number[] | undefined): number | undefined {
  const smaller = sizesUpTo(nodes - 1, declared);
  return smaller.findLast((size) => size <= nodes - 2) ?? smaller[0];
}

type ResizeTarget = { readonly seed: number; readonly victim: NodeName };

/** The variant `restarts` has no partitions, for nodes that do not connect to each other. */
export function resize(
  variant: 'restarts' | undefined,
  { sizes, failoverMs, isExcluded }: FaultSettings,
): Fault<ResizeTarget> {
  const log: TourLog = { planned: [], reached: [], errors: [] };
  const hasPartitions = variant === undefined && !isExcluded?.('partition');
  let tour: ResizeTour | undefined;
  return {
    name: resizeName,
    summary:
      'replaces a member by a new name, grows the cluster and shrinks it, with partitions and restarts at each size',
    timing: defaultTiming,
    drives: [],
    goal: { isReached: () => tour?.isComplete === true },

    possible(cluster) {
      const { membership, partitioning, networkObstacle } = cluster;
      if (membership === undefined) return 'the members of this cluster cannot be changed';
      if (membership.outsiders === undefined) return 'the system declares no smaller size';
      if (hasPartitions && partitioning === undefined) return networkObstacle ?? 'the environment cannot cut links';
      return kill().possible(cluster);
    },

    aim({ cluster, leader, random }) {
      const outsiders = capabilityOf(cluster, 'membership').outsiders?.() ?? [];
      const members = cluster.nodes.filter((node) => !outsiders.includes(node));
      const followers = members.filter((node) => node !== leader);
      return { seed: intBetween(random, 0, 2 ** 31), victim: pick(random, followers.length > 0 ? followers : members) };
    },

    observe: ({ hits }, { victim }) => hits?.stop?.([victim]),

    async inject(stage: Stage, { victim }) {
      const membership = capabilityOf(stage.cluster, 'membership');
      // They are not members, so this only enters their absence in the schedule.
      for (const node of membership.outsiders?.() ?? []) await membership.replace(node);
      return await kill().inject(stage, { targetSet: 'one', nodes: [victim] });
    },

    hold(stage, { seed }) {
      const allowed = sizesUpTo(stage.cluster.nodes.length, sizes);
      tour = new ResizeTour(stage, {
        random: stream(seed, resizeName),
        sizes: allowed,
        hasPartitions,
        failoverMs,
        log,
      });
      return tour.run();
    },

    // The heal at the end of the run adds the nodes that are not members.
    async heal({ cluster }: Stage) {
      await healMembers(cluster);
      return proven(`the cluster went through ${log.reached.length} changes`, { ...log });
    },
  };
}

export const resizeKind: FaultKind<ResizeTarget, 'restarts'> = {
  name: resizeName,
  variants: ['restarts'],
  make: resize,
  combines: ['membership', 'kill'],
  whyNotMixed: () => 'its run starts with only some nodes as members',
  usesLinks: true,
  needs: 'sizes',
  remedy: "set the field 'members', and list a smaller size in 'sizes'",
  actions: [],
  hasOwnTarget: true,
};
