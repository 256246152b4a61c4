import { defined } from '../../../contract/defined.ts';
import type { NodeId } from '../../../contract/world.ts';
import type { Now } from '../consensus.ts';
import { Campaign } from './campaign.ts';
import { lead } from './leading.ts';
import { follow, observeBallot, type PaxosNode, resetDeadline, send } from './node.ts';
import type { Message, MessageOf } from './protocol.ts';

export function tickElection(node: PaxosNode, now: Now): void {
  const { campaign } = node;
  if (now.monotonicMs >= node.deadlineMs) endAttempt(node, campaign, now);
  else if (campaign !== null && now.monotonicMs >= campaign.retryAtMs) sendRequests(node, campaign, now);
}

/**
 * Pre-vote: a rejoining node must not depose a leader that others follow, so it canvasses before it starts a ballot.
 */
export function onCanvass(node: PaxosNode, from: NodeId, { ballot, first }: MessageOf<'canvass'>, now: Now): void {
  const { acceptor, rules } = node;
  const { promised, slots } = acceptor;
  // A delayed duplicate: the ballot has already started.
  if (ballot === promised) return;
  if (ballot < promised) send(node, from, { kind: 'refused', ballot, promised }, acceptor.promiseSequence);
  else if (hasLeader(node, now)) node.reached('acceptor-stayed-loyal');
  else if (rules.canReport(first, slots.base)) support(node, from, ballot, now);
}

export function onSupport(node: PaxosNode, from: NodeId, { ballot, atMs }: MessageOf<'support'>, now: Now): void {
  const { campaign } = node;
  if (campaign?.ballot !== ballot) return;
  campaign.supporters.set(from, atMs);
  if (campaign.promises === null) advanceCampaign(node, campaign, node.members.length, now);
  else if (!campaign.hasReplied(from)) sendRequest(node, campaign, from);
}

/** Phase 1 at an acceptor, for all slots at once (Paxos Made Simple, 2.2 and 3). */
export function onPrepare(node: PaxosNode, from: NodeId, message: MessageOf<'prepare'>, now: Now): void {
  const { ballot, first, supportedAtMs } = message;
  const { acceptor, rules, options } = node;
  const { promised, slots } = acceptor;
  if (!rules.mayPromise(ballot, promised)) {
    send(node, from, { kind: 'refused', ballot, promised }, acceptor.promiseSequence);
  } else if (ballot !== promised && hasLeader(node, now)) {
    // The pre-vote that the proposer relies on is stale.
    node.reached('acceptor-stayed-loyal');
  } else if (!rules.canReport(first, slots.base)) {
    // Compacted here; another acceptor can report these slots.
  } else if (ballot !== promised && now.monotonicMs - supportedAtMs > 2 * options.minElectionTimeoutMs) {
    // The message was delayed, and its sender may have returned to a leader that this promise would depose.
    node.reached('late-proposer-asked-again');
    support(node, from, ballot, now);
  } else {
    observeBallot(node, ballot);
    if (ballot !== promised) follow(node, null, now);
    acceptor.promise(ballot);
    send(node, from, { kind: 'promise', ballot, accepted: slots.between(first, slots.last) }, acceptor.promiseSequence);
  }
}

export function onPromise(node: PaxosNode, from: NodeId, message: MessageOf<'promise'>, now: Now): void {
  const { campaign } = node;
  if (campaign?.ballot !== message.ballot || campaign.promises === null) return;
  campaign.promises.set(from, message.accepted);
  advanceCampaign(node, campaign, node.members.length, now);
}

/** The proposer's own promise comes last, and counts once it is durable. */
export function countOwnPromise(node: PaxosNode, campaign: Campaign, now: Now): void {
  const { id, acceptor } = node;
  if (campaign.quorum === null || acceptor.promiseSequence > 0) return;
  defined(campaign.promises, 'a quorum of promises comes after the pre-vote').set(
    id,
    acceptor.slots.between(campaign.first, acceptor.slots.last),
  );
  lead(node, campaign, campaign.quorum, now);
}

function support(node: PaxosNode, proposer: NodeId, ballot: number, now: Now): void {
  send(node, proposer, { kind: 'support', ballot, atMs: now.monotonicMs }, 0);
}

/** A node that leads, or has just heard from a leader, takes part in no other ballot. */
function hasLeader({ leadership, heardFromLeaderMs, options }: PaxosNode, now: Now): boolean {
  return leadership !== null || now.monotonicMs - heardFromLeaderMs < options.minElectionTimeoutMs;
}

function endAttempt(node: PaxosNode, campaign: Campaign | null, now: Now): void {
  if (campaign !== null) {
    node.reached('election-undecided');
    // A later ballot would have to wait for the same slow disk.
    if (node.acceptor.promiseSequence > 0) resetDeadline(node, now);
    else advanceCampaign(node, campaign, campaign.agreeing, now);
  }
  if (now.monotonicMs >= node.deadlineMs) canvass(node, now);
}

/** Starts a pre-vote, which checks that a ballot would win a majority without starting it. */
function canvass(node: PaxosNode, now: Now, isRepeated = false): void {
  const { id, members, rules, acceptor } = node;
  const ballot = rules.nextBallot(node.latestBallot, members.indexOf(id), members.length);
  // The next attempt uses a later ballot, so that a delayed pre-vote reply cannot be mistaken for a new one.
  observeBallot(node, ballot);
  node.leader = null;
  node.campaign = new Campaign(ballot, acceptor.chosen + 1, now.monotonicMs, isRepeated);
  resetDeadline(node, now);
  sendRequests(node, node.campaign, now);
  advanceCampaign(node, node.campaign, members.length, now);
}

/**
 * Moves to the next phase if a quorum agrees. `responsive` is the number of members that have replied or still may.
 *
 * A proposer gives its own promise last, so that it can return to the current leader if the others stay with it.
 */
function advanceCampaign(node: PaxosNode, campaign: Campaign, responsive: number, now: Now): void {
  const { acceptor, members, options, rules } = node;
  const quorum = rules.quorum(members.length, responsive);
  if (campaign.agreeing < quorum || campaign.quorum !== null) return;
  resetDeadline(node, now);
  if (
    campaign.promises === null &&
    !campaign.isRepeated &&
    now.monotonicMs - campaign.startedMs > options.heartbeatMs
  ) {
    // A partition may have started in the meantime, and the others may have a leader by now.
    canvass(node, now, true);
  } else if (campaign.promises === null) {
    campaign.promises = new Map();
    acceptor.begin(campaign.ballot);
    sendRequests(node, campaign, now);
    advanceCampaign(node, campaign, responsive, now);
  } else {
    campaign.quorum = quorum;
    acceptor.promise(campaign.ballot);
  }
}

/** Sends the current request to every node that has not replied yet. */
function sendRequests(node: PaxosNode, campaign: Campaign, now: Now): void {
  for (const to of node.others) if (!campaign.hasReplied(to)) sendRequest(node, campaign, to);
  campaign.retryAtMs = now.monotonicMs + node.options.heartbeatMs;
}

/**
 * A node gets a `prepare` only after it has granted the pre-vote, because messages can be delayed for longer than a
 * campaign lasts.
 */
function sendRequest(node: PaxosNode, { ballot, first, promises, supporters }: Campaign, to: NodeId): void {
  const supportedAtMs = promises === null ? undefined : supporters.get(to);
  const message: Message =
    supportedAtMs === undefined
      ? { kind: 'canvass', ballot, first }
      : { kind: 'prepare', ballot, first, supportedAtMs };
  send(node, to, message, node.acceptor.promiseSequence);
}
