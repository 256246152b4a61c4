import { defined } from '../../../contract/defined.ts';
import { assert } from '../assert.ts';
import { startLeadership } from './leadership.ts';
import { mayCampaign } from './membership.ts';
import { termBarrier } from './persistence.ts';
import type { Message, NodeId, Now } from './protocol.ts';
import type { Raft } from './raft.ts';
import { adoptTerm, enterTerm, followLeader, resetElectionDeadline, send } from './roles.ts';

/** An election or a pre-vote. */
export interface Campaign {
  /** The nodes that granted their vote. Includes this node once its own vote is durable. */
  readonly votes: Set<NodeId>;
  /** The persist effect that carries this node's own vote; 0 during a pre-vote, which promises nothing. */
  readonly ownVoteSequence: number;
  /** Started by a leadership transfer, so voters need not wait for the leader to time out (dissertation 3.10). */
  readonly transfer: boolean;
  /** When to resend requests to voters that have not granted their vote, since messages may be lost. */
  retryAtMs: number;
}

export function tickElection(raft: Raft, now: Now): void {
  const { campaign } = raft;
  if (now.monotonicMs >= raft.electionDeadlineMs) {
    if (!mayCampaign(raft)) {
      // A removed member will not hear from its former leader again.
      followLeader(raft, null);
      resetElectionDeadline(raft, now);
    } else if (waitsForOwnVote(raft)) {
      resetElectionDeadline(raft, now);
    } else {
      if (raft.role === 'candidate') raft.reached('election-undecided');
      startPreVote(raft, now);
    }
  } else if (campaign !== null && now.monotonicMs >= campaign.retryAtMs) {
    requestVotes(raft, campaign, now);
  }
}

/**
 * Checks whether an election in the next term could be won, without entering that term: a node that cannot reach the
 * leader must not depose it (dissertation 9.6).
 */
function startPreVote(raft: Raft, now: Now): void {
  assert(raft.role !== 'leader', () => `${raft.id}: a leader has no election timeout, but it requests pre-votes`);
  if (raft.rules.mustEnterTermToAsk()) enterTerm(raft, raft.term + 1, null);
  raft.role = 'pre-candidate';
  followLeader(raft, null);
  resetElectionDeadline(raft, now);
  raft.campaign = { votes: new Set([raft.id]), ownVoteSequence: 0, transfer: false, retryAtMs: 0 };
  requestVotes(raft, raft.campaign, now);
  countVotes(raft, now);
}

/** Enters the next term and votes for itself (Raft 5.2). */
export function startElection(raft: Raft, now: Now, { transfer }: { readonly transfer: boolean }): void {
  assert(
    raft.role !== 'leader',
    () => `${raft.id}: a leader steps down before it campaigns (Raft, Figure 4), but this one did not`,
  );
  enterTerm(raft, raft.term + 1, raft.id);
  raft.role = 'candidate';
  followLeader(raft, null);
  resetElectionDeadline(raft, now);
  raft.campaign = { votes: new Set(), ownVoteSequence: raft.persistence.issued + 1, transfer, retryAtMs: 0 };
  requestVotes(raft, raft.campaign, now);
}

/** Counts this node's own vote once it is durable. */
export function countOwnVote(raft: Raft, now: Now): void {
  const { campaign } = raft;
  if (campaign === null || campaign.votes.has(raft.id) || waitsForOwnVote(raft)) return;
  campaign.votes.add(raft.id);
  resetElectionDeadline(raft, now);
  countVotes(raft, now);
}

export function onRequestVote(
  raft: Raft,
  from: NodeId,
  message: Extract<Message, { kind: 'request-vote' }>,
  now: Now,
): void {
  if (!message.transfer && leaderSeemsAlive(raft, now)) {
    raft.reached('voter-stayed-loyal');
    sendVote(raft, from, message, false);
    return;
  }
  const candidate = { id: from, lastIndex: message.lastIndex, lastTerm: message.lastTerm };
  const { lastIndex, lastTerm } = raft.log;
  if (message.pre) {
    const voter = { votedFor: null, lastIndex, lastTerm };
    sendVote(raft, from, message, message.term > raft.term && raft.rules.mayGrantVote(candidate, voter));
    return;
  }
  if (raft.rules.mustAdoptTerm(message, raft.term, raft.role)) adoptTerm(raft, message.term, now);
  const voter = { votedFor: raft.votedFor, lastIndex, lastTerm };
  const granted = message.term === raft.term && raft.rules.mayGrantVote(candidate, voter);
  if (granted) {
    if (raft.votedFor !== from) enterTerm(raft, raft.term, from);
    resetElectionDeadline(raft, now);
  }
  sendVote(raft, from, message, granted);
}

export function onVote(raft: Raft, from: NodeId, message: Extract<Message, { kind: 'vote' }>, now: Now): void {
  const { campaign } = raft;
  if (campaign === null || !message.granted) return;
  // A pre-vote carries the term that the election would have.
  const expected = raft.role === 'pre-candidate' ? raft.term + 1 : raft.term;
  if (message.pre !== (raft.role === 'pre-candidate') || message.term !== expected) return;
  campaign.votes.add(from);
  countVotes(raft, now);
}

function requestVotes(raft: Raft, campaign: Campaign, now: Now): void {
  const pre = raft.role === 'pre-candidate';
  const message: Message = {
    kind: 'request-vote',
    term: pre ? raft.term + 1 : raft.term,
    lastIndex: raft.log.lastIndex,
    lastTerm: raft.log.lastTerm,
    pre,
    transfer: campaign.transfer,
  };
  campaign.retryAtMs = now.monotonicMs + raft.options.heartbeatMs;
  for (const voter of raft.log.configuration.voters) {
    if (voter !== raft.id && !campaign.votes.has(voter)) send(raft, voter, message, termBarrier(raft));
  }
}

function countVotes(raft: Raft, now: Now): void {
  const { votes } = defined(raft.campaign, 'a candidate or pre-candidate has a campaign');
  const { voters } = raft.log.configuration;
  const granted = voters.reduce((count, voter) => count + (votes.has(voter) ? 1 : 0), 0);
  if (granted * 2 <= voters.length) return;
  if (raft.role === 'pre-candidate') startElection(raft, now, { transfer: false });
  else startLeadership(raft, now);
}

function sendVote(raft: Raft, to: NodeId, request: Extract<Message, { kind: 'request-vote' }>, granted: boolean): void {
  const term = granted ? request.term : raft.term;
  send(raft, to, { kind: 'vote', term, granted, pre: request.pre }, termBarrier(raft));
}

/** A leader always counts as alive; check-quorum is what removes a leader without followers. */
function leaderSeemsAlive(raft: Raft, now: Now): boolean {
  if (raft.role === 'leader') return true;
  const silenceMs = now.monotonicMs - raft.heardFromLeaderMs;
  return raft.rules.leaderSeemsAlive(silenceMs, raft.options.minElectionTimeoutMs);
}

/** A new attempt before the vote is durable would only make the slow disk slower. */
function waitsForOwnVote(raft: Raft): boolean {
  return (
    raft.role === 'candidate' &&
    raft.persistence.persisted < defined(raft.campaign, 'a candidate or pre-candidate has a campaign').ownVoteSequence
  );
}
