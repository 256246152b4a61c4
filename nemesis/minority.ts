/**
 * The final progress test: a minority stays broken until the end, and the healthy, connected majority must make
 * progress without it (the liveness phase of TigerBeetle's simulator).
 */

import { capabilityOf } from './capability.ts';
import type { Cluster, Link, NodeName } from './cluster.ts';
import { defined } from './defined.ts';
import type { Time } from './fault.ts';
import { allLinks } from './faults/partition-shapes.ts';
import type { RandomSource } from './random.ts';
import { intBetween, shuffled } from './random.ts';

/**
 * `new`: the first node is a server that is being added, and is partitioned before it has caught up; the others are
 * killed. It must not count towards the quorum yet, or too few nodes remain (Raft dissertation 4.2.1).
 */
export type MinorityFault = 'dead' | 'stopped' | 'cut-off' | 'deaf' | 'mute' | 'new';

/**
 * Consecutive seeds cycle through this list, so a few seeds cover every fault. `new` takes every other slot, because
 * it is the only fault specific to the clusters that support it.
 */
const faultCycle: readonly MinorityFault[] = [
  'dead',
  'new',
  'deaf',
  'new',
  'cut-off',
  'new',
  'mute',
  'new',
  'stopped',
  'new',
];

/** The kinds of fault that each one consists of. */
const parts: Readonly<Record<MinorityFault, readonly string[]>> = {
  dead: ['kill'],
  stopped: ['pause'],
  'cut-off': ['partition'],
  deaf: ['partition'],
  mute: ['partition'],
  new: ['membership', 'slow-disk', 'partition', 'kill'],
};

/** The name of the progress test's fault in the notes of a history, and in actions. */
export const progressTestFault = 'minority';

export type Minority = { readonly outage: MinorityFault; readonly nodes: readonly NodeName[] };

/**
 * Usually includes the leader, since losing a follower tests little. Returns undefined if the cluster is too small to
 * lose a node, or every fault is impossible or excluded.
 */
export function drawMinority(
  cluster: Cluster,
  leader: NodeName | undefined,
  seed: number,
  random: RandomSource,
  isExcluded: (fault: string) => boolean = () => false,
): Minority | undefined {
  const { nodes } = cluster;
  const maxLost = Math.floor((nodes.length - 1) / 2);
  const possible = faultCycle.filter((outage) => isPossible(outage, cluster) && !parts[outage].some(isExcluded));
  if (maxLost === 0 || possible.length === 0) return undefined;
  const outage = defined(possible[seed % possible.length], 'some outage is possible');
  const drawn = shuffled(random, nodes);
  const first = leader !== undefined && random() < 0.75 ? [leader] : [];
  const lost = [...new Set([...first, ...drawn])];
  // Without the new server the cluster has an odd size, and loses as many nodes as that size tolerates. Reversing the
  // list keeps the leader from being the new server.
  if (outage === 'new') return { outage, nodes: lost.slice(0, nodes.length / 2).reverse() };
  return { outage, nodes: lost.slice(0, intBetween(random, 1, maxLost)) };
}

function isPossible(outage: MinorityFault, cluster: Cluster): boolean {
  const { nodes, processes, partitioning, disks, membership } = cluster;
  switch (outage) {
    case 'dead':
      return processes !== undefined && cluster.killObstacle === undefined;
    case 'stopped':
      return processes !== undefined && cluster.pauseObstacle === undefined;
    case 'new':
      // One vote more or less changes the quorum only in a cluster of even size.
      return nodes.length % 2 === 0 && nodes.length > 2 && membership?.order !== undefined && disks !== undefined;
    default:
      return partitioning !== undefined;
  }
}

/** Slow enough that a new server responds within `preparationMs`, but cannot catch up. */
const newcomerSyncMs = 600;
export const preparationMs = 1500;

/** Sets up the preconditions of the fault. */
export async function prepareMinorityFault(cluster: Cluster, { outage, nodes }: Minority, time: Time): Promise<void> {
  if (outage !== 'new') return;
  const [node] = nodes as [NodeName];
  await capabilityOf(cluster, 'membership').replace(node);
  await capabilityOf(cluster, 'disks').slowSync(node, newcomerSyncMs);
  const leader = await cluster.leader();
  // Not awaited: the response arrives only once the new server has caught up.
  if (leader !== undefined)
    defined(capabilityOf(cluster, 'membership').order, 'members take orders')(leader, 'add', node).catch(
      () => undefined,
    );
  await time.sleep(preparationMs);
}

/** Injects the fault. `healAll` undoes it. */
export async function injectMinorityFault(
  { nodes, processes, partitioning }: Cluster,
  minority: Minority,
): Promise<void> {
  const { outage } = minority;
  const lost = (node: NodeName): boolean => minority.nodes.includes(node);
  const cut = (links: (link: Link) => boolean): Promise<void> =>
    defined(partitioning, 'links can be cut').cut(allLinks(nodes).filter(links));
  switch (outage) {
    case 'dead':
      await Promise.all(minority.nodes.map((node) => defined(processes, 'processes can be signalled').kill(node)));
      break;
    case 'new': {
      const [newcomer, ...dead] = minority.nodes;
      await cut(({ from, to }) => from === newcomer || to === newcomer);
      await Promise.all(dead.map((node) => defined(processes, 'processes can be signalled').kill(node)));
      break;
    }
    case 'stopped':
      await Promise.all(minority.nodes.map((node) => defined(processes, 'processes can be signalled').pause(node)));
      break;
    case 'cut-off':
      return cut(({ from, to }) => lost(from) || lost(to));
    // A deaf node receives nothing, assumes that the leader is dead, and keeps starting elections.
    case 'deaf':
      return cut(({ to }) => lost(to));
    case 'mute':
      return cut(({ from }) => lost(from));
    default:
      return outage satisfies never;
  }
}
