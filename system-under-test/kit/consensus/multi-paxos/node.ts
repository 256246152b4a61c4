import type { NodeId } from '../../../contract/world.ts';
import type { CoreOptions, CoreStart, Effect, Now } from '../consensus.ts';
import { FollowerReads } from '../read-index.ts';
import { Acceptor } from './acceptor.ts';
import type { Campaign } from './campaign.ts';
import type { PreviousState } from './invariants.ts';
import type { AcceptorRecord } from './journal.ts';
import type { Leadership } from './leadership.ts';
import type { Milestone } from './milestones.ts';
import type { Message } from './protocol.ts';
import type { MultiPaxosRules } from './rules.ts';

/** One node's state: always an acceptor and a learner, sometimes the proposer. */
export interface PaxosNode {
  readonly id: NodeId;
  /** In an order that is the same on all nodes. */
  readonly members: readonly NodeId[];
  readonly others: readonly NodeId[];
  readonly options: CoreOptions;
  readonly rules: MultiPaxosRules;
  readonly random: () => number;
  readonly reached: (milestone: Milestone) => void;

  readonly acceptor: Acceptor;
  /** The last slot passed to the state machine. */
  applied: number;
  /** The proposer of the promised ballot, once it is known to lead. */
  leader: NodeId | null;
  heardFromLeaderMs: number;
  readonly followerReads: FollowerReads;
  /** The outstanding fetch of missing slots, up to `last`. */
  fetch: { readonly last: number; readonly sentMs: number } | null;

  /** The latest ballot seen. */
  latestBallot: number;
  /** When to start an election, or to abandon the current one. */
  deadlineMs: number;
  campaign: Campaign | null;
  /** Non-null exactly while this node is leader. */
  leadership: Leadership | null;

  /** The state after the previous step, for invariants that compare steps. */
  readonly checked: PreviousState;
  /** The effects of the current step. */
  out: Effect<Message, AcceptorRecord>[];
}

export function createNode(
  { id, members, restored, incarnation, random, reached, now }: CoreStart<AcceptorRecord>,
  options: CoreOptions,
  rules: MultiPaxosRules,
): PaxosNode {
  const acceptor = new Acceptor(rules, restored.record, restored.snapshot);
  const node: PaxosNode = {
    id,
    members: [...members].sort(),
    others: members.filter((member) => member !== id),
    options,
    rules,
    random,
    reached,
    acceptor,
    applied: acceptor.slots.base,
    leader: null,
    heardFromLeaderMs: now.monotonicMs,
    followerReads: new FollowerReads({
      incarnation,
      repeatMs: 2 * options.heartbeatMs,
      timeoutMs: 2 * options.minElectionTimeoutMs,
    }),
    fetch: null,
    latestBallot: Math.max(acceptor.promised, acceptor.begun),
    deadlineMs: 0,
    campaign: null,
    leadership: null,
    checked: { promised: acceptor.promised, begun: acceptor.begun, chosen: acceptor.chosen },
    out: [],
  };
  resetDeadline(node, now);
  return node;
}

const maxBatchMessages = 16;

/** Maximum number of entries in one catch-up batch. With a single message per batch, a node might never catch up. */
export const maxBatchEntries = ({ options }: PaxosNode): number => maxBatchMessages * options.maxEntries;

/** `after`: the persist effect that must be durable before the message leaves; 0 when none. */
export function send(node: PaxosNode, to: NodeId, message: Message, after: number): void {
  node.out.push({ kind: 'send', to, message, after });
}

/** Randomized for each attempt, so that competing proposers do not collide again. */
export function resetDeadline(node: PaxosNode, now: Now): void {
  node.deadlineMs = now.monotonicMs + node.options.minElectionTimeoutMs * (1 + node.random());
}

/** Ends any campaign or leadership. */
export function follow(node: PaxosNode, leader: NodeId | null, now: Now): void {
  if (node.leadership !== null) node.out.push(...node.leadership.reads.abandon(leader));
  node.leadership = null;
  node.campaign = null;
  node.leader = leader;
  resetDeadline(node, now);
}

export function observeBallot(node: PaxosNode, ballot: number): void {
  node.latestBallot = Math.max(node.latestBallot, ballot);
}
