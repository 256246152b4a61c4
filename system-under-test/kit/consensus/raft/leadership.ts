import { defined } from '../../../contract/defined.ts';
import { assert } from '../assert.ts';
import type { Lease } from './lease.ts';
import { isRemovalCommitted } from './membership.ts';
import { appendEntry } from './persistence.ts';
import type { NodeId, Now } from './protocol.ts';
import type { Raft } from './raft.ts';
import type { LeaderReads } from './reads.ts';
import { heartbeatTo, replicateTo } from './replication.ts';
import { becomeFollower } from './roles.ts';
import { beginRound, type Rounds, settleRounds } from './rounds.ts';
import { type Transfer, tickTransfer } from './transfer.ts';

/** Leader-only state for one term. */
export interface Leadership {
  /** All other members, learners too. */
  readonly peers: Map<NodeId, Peer>;
  readonly rounds: Rounds;
  readonly reads: LeaderReads;
  readonly lease: Lease;
  transfer: Transfer | null;
  heartbeatDueMs: number;
}

/** A leader's view of one other member. */
export interface Peer {
  readonly id: NodeId;
  /** The peer's log is known to be durable and to match the leader's up to here. Never decreases within the term. */
  match: number;
  /** The next entry to send; always above `match`. */
  next: number;
  /** Where the logs agree is not known yet: one request at a time, until one succeeds. */
  probing: boolean;
  /** The probe has been sent; the next heartbeat repeats it. */
  probeSent: boolean;
  /** The newest confirmation round that the peer has acknowledged. */
  acknowledgedRound: number;
  /** The highest commit index sent to the peer. */
  commitSent: number;
  lastReplyMs: number;
  snapshotSentMs: number;
  /**
   * For a learner: the leader's last index at `goalSinceMs`. The time it takes to reach it shows whether the learner
   * keeps up.
   */
  goal: number;
  goalSinceMs: number;
}

/** Becomes leader and immediately appends an entry of its own term, so that earlier entries can commit (Raft 8). */
export function startLeadership(raft: Raft, now: Now): void {
  assert(
    raft.role === 'candidate',
    () => `${raft.id}: only a candidate becomes leader (Raft, Figure 4), but this node is ${raft.role}`,
  );
  if (raft.campaign?.transfer === true) raft.reached('transfer-completed');
  raft.role = 'leader';
  raft.leader = raft.id;
  raft.campaign = null;
  const leadership: Leadership = {
    peers: new Map(),
    rounds: { latest: 0, unconfirmed: [] },
    reads: { batches: [], waiting: [] },
    lease: { untilMs: Number.NEGATIVE_INFINITY, forfeited: false },
    transfer: null,
    heartbeatDueMs: now.monotonicMs + raft.options.heartbeatMs,
  };
  raft.leadership = leadership;
  followConfiguration(raft, leadership, now);
  appendEntry(raft, { kind: 'noop', index: raft.log.lastIndex + 1, term: raft.term });
  beginRound(raft, leadership, now);
  for (const peer of leadership.peers.values()) replicateTo(raft, leadership, peer, now);
  settleRounds(raft, leadership, now);
}

/** Updates the peers to the other members of the current configuration. */
export function followConfiguration(raft: Raft, { peers }: Leadership, now: Now): void {
  const { voters, learners } = raft.log.configuration;
  const members = [...voters, ...learners];
  for (const id of peers.keys()) if (!members.includes(id)) peers.delete(id);
  for (const id of members) if (id !== raft.id && !peers.has(id)) peers.set(id, newPeer(raft, id, now));
}

export function tickLeadership(raft: Raft, leadership: Leadership, now: Now): void {
  const lastReplyMs = quorumValue(raft, now.monotonicMs, peerLastReplyMs);
  if (!raft.rules.mayStayLeader(now.monotonicMs - lastReplyMs, raft.options.minElectionTimeoutMs)) {
    raft.reached('leader-gave-up');
    becomeFollower(raft, null, now);
    return;
  }
  if (isRemovalCommitted(raft)) {
    raft.reached('removed-leader-stepped-down');
    becomeFollower(raft, null, now);
    return;
  }
  tickTransfer(raft, leadership, now);
  if (now.monotonicMs < leadership.heartbeatDueMs) return;
  leadership.heartbeatDueMs = now.monotonicMs + raft.options.heartbeatMs;
  beginRound(raft, leadership, now);
  for (const peer of leadership.peers.values()) heartbeatTo(raft, leadership, peer, now);
  settleRounds(raft, leadership, now);
}

/** Whether the commit index includes everything that earlier leaders committed (dissertation 6.4, step 1). */
export function knowsCommit(raft: Raft): boolean {
  return raft.rules.leaderKnowsCommit(raft.log.termAt(raft.commitIndex), raft.term);
}

/**
 * The greatest value that a majority of the voters has reached. `own` is the leader's value, which counts if it is a
 * voter.
 */
export function quorumValue(raft: Raft, own: number, reachedBy: (peer: Peer) => number): number {
  const { peers } = defined(raft.leadership, 'only a leader counts a quorum');
  const { voters } = raft.log.configuration;
  const values: number[] = [];
  let votes = false;
  for (let i = 0; i < voters.length; i += 1) {
    const id = voters[i]!;
    if (id === raft.id) votes = true;
    else insert(values, reachedBy(defined(peers.get(id), 'a leader has a peer for every other voter')));
  }
  if (raft.rules.leaderCountsItself(votes)) insert(values, own);
  return values[voters.length >> 1]!;
}

/** Inserts into a short descending list. Avoids a sort because it runs for every acknowledgement. */
function insert(values: number[], value: number): void {
  let place = values.length;
  while (place > 0 && values[place - 1]! < value) {
    values[place] = values[place - 1]!;
    place -= 1;
  }
  values[place] = value;
}

const peerLastReplyMs = (peer: Peer): number => peer.lastReplyMs;

function newPeer(raft: Raft, id: NodeId, now: Now): Peer {
  return {
    id,
    match: 0,
    next: raft.log.lastIndex + 1,
    probing: true,
    probeSent: false,
    acknowledgedRound: 0,
    commitSent: 0,
    lastReplyMs: now.monotonicMs,
    snapshotSentMs: Number.NEGATIVE_INFINITY,
    goal: raft.log.lastIndex,
    goalSinceMs: now.monotonicMs,
  };
}
