/**
 * Membership changes on a healthy cluster. A node is removed and later added back, either with its data or, if
 * replaced, as a new empty server. Or leadership is transferred repeatedly. Evidence: the voters and the leader as the
 * nodes report them.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName } from '../cluster.ts';
import { defined } from '../defined.ts';
import {
  defaultTiming,
  type Evidence,
  type Fault,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
  unproven,
} from '../fault.ts';
import { pick, shuffled } from '../random.ts';
import { type FaultKind, perNode } from './kind.ts';

const memberChanges = ['remove', 'replace', 'transfer'] as const;
export type MemberChange = (typeof memberChanges)[number];

export type MembershipTarget = {
  readonly change: MemberChange;
  /** The node to remove, or the successive targets of leadership transfers. */
  readonly nodes: readonly NodeName[];
};

/**
 * Longer than clients hold their locks. A new leader restarts every lease, so faster transfers would keep leases from
 * expiring.
 */
const leadershipMs = 1300;
const electionMs = 1500;
const pollIntervalMs = 50;

export const membership = (only?: MemberChange): Fault<MembershipTarget> => ({
  name: 'membership',
  summary: `changes the membership or transfers leadership: ${memberChanges.join(', ')}`,
  timing: defaultTiming,

  possible({ membership, nodes }) {
    if (membership === undefined) return 'the members of this cluster cannot be changed';
    if (only !== undefined && membership[methods[only]] === undefined) return `this system does not support '${only}'`;
    return nodes.length > 2 || 'it needs at least three nodes';
  },

  aim({ cluster, running, leader, random, draw, solo, logger }: TargetingContext) {
    const others = running.filter((node) => node !== leader);
    if (others.length === 0) return undefined;
    const known = memberChanges.filter((change) => capabilityOf(cluster, 'membership')[methods[change]] !== undefined);
    const change = only ?? draw(solo || logger !== undefined ? known.filter((one) => one !== 'transfer') : known);
    if (change === 'transfer') return { change, nodes: shuffled(random, others) };
    if (logger !== undefined) return { change, nodes: [logger] };
    const leaderToo = !solo && leader !== undefined && draw(['leader', 'other', 'other']) === 'leader';
    return { change, nodes: [leaderToo ? leader : pick(random, others)] };
  },

  async inject(stage: Stage, { change, nodes }) {
    const members = capabilityOf(stage.cluster, 'membership');
    const [node] = nodes as [NodeName];
    try {
      await defined(members[methods[change]], 'the change is possible here')(node);
    } catch (error) {
      const measured = members.isUserDefined?.() ? { required: [change] } : {};
      return unmeasurable(`the change did not complete: ${(error as Error).message}`, measured);
    }
    return change === 'transfer' ? verifyLeader(stage, node) : verifyVoter(stage, node, false);
  },

  async hold({ cluster, time, signal }: Stage, { change, nodes }) {
    for (let turn = 1; change === 'transfer'; turn++) {
      await time.sleep(leadershipMs, signal);
      if (signal.aborted) return;
      await defined(
        capabilityOf(cluster, 'membership').handOver,
        'the leader can hand over',
      )(defined(nodes[turn % nodes.length], 'the cluster has nodes'));
    }
  },

  async heal(stage: Stage, { change, nodes }) {
    if (change === 'transfer') return proven('the current leader stays', {});
    const [node] = nodes as [NodeName];
    await capabilityOf(stage.cluster, 'membership').add(node);
    return verifyVoter(stage, node, true);
  },
});

const methods = { remove: 'remove', replace: 'replace', transfer: 'handOver' } as const;

async function verifyLeader(stage: Stage, node: NodeName): Promise<Evidence> {
  const leader = await pollUntilDefined(stage, () => stage.cluster.leader());
  if (leader === undefined) return unmeasurable('no node reports being the leader', {});
  return leader === node
    ? proven(`${node} is the leader`, { leader })
    : unproven(`the leader is ${leader}, not ${node}`, { leader });
}

export const awaitVoters = (stage: Stage): Promise<readonly NodeName[] | undefined> =>
  pollUntilDefined(stage, () => capabilityOf(stage.cluster, 'membership').voters());

async function verifyVoter(stage: Stage, node: NodeName, expected: boolean): Promise<Evidence> {
  const voters = await awaitVoters(stage);
  if (voters === undefined) return unmeasurable('no leader reports the voters', {});
  if (voters.length === 0) return unproven("the member list names no node; check 'members.voters'", { voters });
  const what = `the leader reports these voters: ${voters.join(', ')}`;
  return voters.includes(node) === expected ? proven(what, { voters }) : unproven(what, { voters });
}

/** Polls for as long as an election may take, since a removed leader has no successor yet. */
async function pollUntilDefined<T>(
  { time, signal }: Stage,
  query: () => Promise<T | undefined>,
): Promise<T | undefined> {
  const deadlineMs = time.nowMs() + electionMs;
  for (;;) {
    const result = await query();
    if (result !== undefined || signal.aborted || time.nowMs() >= deadlineMs) return result;
    await time.sleep(pollIntervalMs, signal);
  }
}

export const membershipKind: FaultKind<MembershipTarget, MemberChange> = {
  name: 'membership',
  variants: memberChanges,
  make: membership,
  // A removed node is killed, and so is a leader that does not remove itself.
  combines: ['kill'],
  needs: 'membership',
  remedy: "set the field 'members', and start three or more processes or containers",
  actions: ['add', 'take-out', 'hand-over', 'order'],
  actionsOf: ({ nodes, change }) =>
    change === 'transfer'
      ? perNode(nodes, (node) => ({ kind: 'hand-over', node })).slice(0, 1)
      : perNode(nodes, (node) => ({ kind: 'take-out', node, emptied: change === 'replace' })),
};
