import type { Cluster } from '../../nemesis/cluster.ts';
import type { TargetingContext } from '../../nemesis/fault.ts';
import type { RandomSource } from '../../nemesis/random.ts';
import { shuffledChoices } from '../../nemesis/shuffled-choices.ts';

/** The targeting context of a healthy cluster: n1 is the leader and all nodes are running. */
export const targetingContext = (
  cluster: Cluster,
  random: RandomSource,
  more: Partial<TargetingContext> = {},
): TargetingContext => ({
  cluster,
  leader: 'n1',
  inRole: [],
  running: cluster.nodes,
  random,
  draw: shuffledChoices(random),
  solo: false,
  ...more,
});
