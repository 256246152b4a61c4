/**
 * Isolates the leader and sets its wall clock back, so that a lease on that clock outlasts the election of a successor.
 * The order matters, which is why independent faults rarely achieve it: before the cut, the leader would renew its lease
 * by the new time, and soon after the cut it steps down.
 *
 * Evidence: that of both `partition` and `clock`.
 */

import { defined } from '../defined.ts';
import { type Evidence, type Fault, observeAll, proven } from '../fault.ts';
import { intBetween } from '../random.ts';
import { type ClockTarget, clock, clockKind } from './clock.ts';
import type { FaultKind, FaultSettings } from './kind.ts';
import { cutLinks, type PartitionTarget, partition, partitionKind } from './partition.ts';
import { succession } from './succession.ts';

type SkewedLeaderTarget = PartitionTarget & ClockTarget;

/** Far longer than an injection, so that the clock does not catch up. */
const setBackMs = [60_000, 180_000] as const;

const isolation = partition('leader-alone');
const jump = clock('jump');

export const skewedLeader = (settings: Pick<FaultSettings, 'promisesFailover'> = {}): Fault<SkewedLeaderTarget> => ({
  name: 'skewed-leader',
  summary: 'isolates the leader and sets its wall clock back, so that leases on that clock do not expire',
  // Longer than an election.
  timing: { holdMs: [2000, 3000], gapMs: [800, 1200], rigid: true, exclusive: true },
  role: 'leader',
  goal: succession(settings),

  possible(cluster) {
    const { nodes, roles } = cluster;
    if (roles?.names.includes('leader') !== true) return 'this system does not report its leader';
    if (nodes.length < 3) return `it needs 3 nodes, but there are ${nodes.length}`;
    const canIsolate = isolation.possible(cluster);
    return canIsolate === true ? jump.possible(cluster) : canIsolate;
  },

  aim(context) {
    const { leader, random } = context;
    if (leader === undefined) return undefined;
    const links = isolation.aim(context);
    const byMs = -intBetween(random, ...setBackMs);
    return links && { ...links, targetSet: 'leader', nodes: [leader], change: { kind: 'jump', byMs } };
  },

  observe: (cluster, target) => observeAll([isolation.observe?.(cluster, target), jump.observe?.(cluster, target)]),

  async inject(stage, target) {
    const verifyCut = await cutLinks(stage, target);
    const skewed = await jump.inject(stage, target);
    return both(await verifyCut(), skewed);
  },

  async heal(stage, target) {
    const [corrected, reconnected] = await Promise.all([jump.heal(stage, target), isolation.heal(stage, target)]);
    return both(reconnected, corrected);
  },
});

/** A refuted part outweighs one that could not be measured. */
function both(ofLinks: Evidence, ofClock: Evidence): Evidence {
  const measured = { links: ofLinks.measured, clocks: ofClock.measured };
  const failed = [ofLinks, ofClock].filter((part) => !part.proven);
  const worst = failed.find((part) => !part.unmeasurable) ?? failed[0];
  return worst === undefined ? proven(`${ofLinks.what}; ${ofClock.what}`, measured) : { ...worst, measured };
}

export const skewedLeaderKind: FaultKind<SkewedLeaderTarget> = {
  name: 'skewed-leader',
  searchTimeLimit: '15s',
  variants: [],
  hasOwnTarget: true,
  make: (_, settings) => skewedLeader(settings),
  combines: [partitionKind.name, clockKind.name],
  whyNotMixed: () => 'it combines partition and clock, and no other fault may overlap it',
  needs: 'leader',
  remedy: "report the leader in 'status', and use three or more nodes that support partition and clock",
  actions: ['cut', 'step-clock'],
  actionsOf: (target) => [
    ...defined(partitionKind.actionsOf, 'its parts have actions')(target),
    ...defined(clockKind.actionsOf, 'its parts have actions')(target),
  ],
  mayInterrupt: 'leader',
};
