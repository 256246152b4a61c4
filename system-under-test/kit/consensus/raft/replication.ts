import { assert } from '../assert.ts';
import { type Leadership, type Peer, quorumValue } from './leadership.ts';
import { considerPromotion } from './membership.ts';
import { appendEntry, logBarrier, replaceTail, termBarrier } from './persistence.ts';
import type { Entry, Message, NodeId, Now } from './protocol.ts';
import type { Raft } from './raft.ts';
import { startWaitingReads } from './reads.ts';
import { becomeFollower, resetElectionDeadline, send } from './roles.ts';
import { settleRounds } from './rounds.ts';
import { sendSnapshot } from './snapshots.ts';
import { advanceTransfer } from './transfer.ts';

/** Appends may run ahead of their acknowledgements by this many full messages (dissertation 10.2.1). */
const maxInFlightMessages = 16;

/** A leader rejects proposals during a leadership transfer (dissertation 3.10). */
export function onPropose(raft: Raft, commands: readonly unknown[], now: Now): void {
  const { leadership } = raft;
  if (leadership === null || leadership.transfer !== null) {
    raft.out.push({ kind: 'refused', commands, leader: raft.role === 'leader' ? null : raft.leader });
    return;
  }
  if (commands.length === 0) return;
  const firstIndex = raft.log.lastIndex + 1;
  for (let i = 0; i < commands.length; i += 1) {
    appendEntry(raft, { kind: 'command', index: firstIndex + i, term: raft.term, command: commands[i] });
  }
  for (const peer of leadership.peers.values()) replicateTo(raft, leadership, peer, now);
}

/** Sends the entries that the peer lacks, without waiting for the local disk or for replies (dissertation 10.2.1). */
export function replicateTo(raft: Raft, leadership: Leadership, peer: Peer, now: Now): void {
  assert(
    peer.match < peer.next && peer.next <= raft.log.lastIndex + 1,
    () =>
      `${raft.id}: a peer's next index lies after its match and at most one past the log (Raft, Figure 2), but ${peer.id} has match ${peer.match} and next ${peer.next}, ${raft.log.describe()}`,
  );
  if (peer.probing) {
    if (!peer.probeSent) probe(raft, leadership, peer, now);
    return;
  }
  const maxInFlightEntries = maxInFlightMessages * raft.options.maxEntries;
  while (peer.next <= raft.log.lastIndex) {
    // Compaction may have passed this peer's position, even while its send window is full.
    if (raft.log.termAt(peer.next - 1) === undefined) {
      sendSnapshot(raft, leadership, peer, now);
      return;
    }
    if (peer.next - 1 - peer.match >= maxInFlightEntries) return;
    peer.next += sendEntries(raft, leadership, peer);
  }
}

/** Signals that the leader is alive, and detects whether earlier requests were lost. */
export function heartbeatTo(raft: Raft, leadership: Leadership, peer: Peer, now: Now): void {
  const sent = peer.probing && probe(raft, leadership, peer, now);
  if (!sent) sendEmpty(raft, leadership, peer);
}

/** Sends a request with no entries, which every follower acknowledges immediately. */
export function sendEmpty(raft: Raft, leadership: Leadership, peer: Peer): void {
  const previousTerm = raft.log.termAt(peer.next - 1);
  // Before the base nothing can be compared; 0/0 matches every log.
  if (previousTerm === undefined) sendAppend(raft, leadership, peer, 0, 0, []);
  else sendAppend(raft, leadership, peer, peer.next - 1, previousTerm, []);
}

/** AppendEntries: adopts the leader's log where it differs (Raft 5.3). The sender leads the current term. */
export function onAppend(raft: Raft, from: NodeId, message: Extract<Message, { kind: 'append' }>, now: Now): void {
  recordLeaderContact(raft, from, message.term, now);
  const { log } = raft;
  const { previousIndex, entries, round } = message;
  if (previousIndex > log.baseIndex && log.termAt(previousIndex) !== message.previousTerm) {
    refuse(raft, from, message);
    return;
  }
  // What the snapshot covers is committed, hence the same at every later leader (Raft 5.4.3).
  const unknown = previousIndex >= log.baseIndex ? entries : entries.slice(log.baseIndex - previousIndex);
  const verified = previousIndex + entries.length;
  const isNew = mergeEntries(raft, unknown);
  assert(
    verified <= log.lastIndex,
    () =>
      `${raft.id}: a follower has every entry of a request that it accepts (Raft 5.3), but lacks ${verified}, ${log.describe()}`,
  );
  commitUpTo(raft, raft.rules.verifiedCommit(raft.commitIndex, message.commit, verified, log.lastIndex));
  // A request with no new entries is acknowledged immediately, up to the durable index, so that a slow disk does not
  // make this node look dead.
  const matched = isNew ? verified : Math.min(verified, raft.persistence.stableIndex);
  const after = isNew ? logBarrier(raft, matched) : termBarrier(raft);
  send(raft, from, { kind: 'append-reply', term: raft.term, success: true, matched, round }, after);
}

/** The sender is the only leader of the current term. Hearing from it also postpones the next election. */
export function recordLeaderContact(raft: Raft, from: NodeId, term: number, now: Now): void {
  assert(
    term === raft.term,
    () =>
      `${raft.id}: a node follows only the leader of its own term (Raft 5.1), but ${from} leads term ${term}, not ${raft.term}`,
  );
  assert(
    raft.rules.mayLead(from, raft.leader),
    () => `${raft.id}: a term has one leader (Raft 5.2), but ${raft.leader} and ${from} both lead term ${raft.term}`,
  );
  becomeFollower(raft, from, now);
  raft.heardFromLeaderMs = now.monotonicMs;
  resetElectionDeadline(raft, now);
}

/** Any reply in the leader's term acknowledges its leadership, whether or not the logs matched. */
export function onAppendReply(
  raft: Raft,
  leadership: Leadership,
  peer: Peer,
  message: Extract<Message, { kind: 'append-reply' }>,
  now: Now,
): void {
  peer.lastReplyMs = now.monotonicMs;
  if (message.round > peer.acknowledgedRound) {
    peer.acknowledgedRound = message.round;
    settleRounds(raft, leadership, now);
  }
  if (message.success) onSuccess(raft, leadership, peer, message.matched, now);
  else onRefusal(raft, leadership, peer, message, now);
  considerPromotion(raft, peer, now);
}

/** Commits what a majority holds durably, the leader's own disk included (Raft 5.3, 5.4.2). */
export function advanceCommit(raft: Raft, leadership: Leadership, now: Now): void {
  const own = raft.rules.ownMatch(raft.persistence.stableIndex, raft.log.lastIndex);
  const replicated = quorumValue(raft, own, peerMatch);
  if (replicated <= raft.commitIndex || !raft.rules.mayCommit(raft.log.termAt(replicated)!, raft.term)) return;
  if (raft.log.termAt(raft.commitIndex + 1)! < raft.term) raft.reached('earlier-term-committed');
  commitUpTo(raft, replicated);
  startWaitingReads(raft, leadership, now);
}

const peerMatch = (peer: Peer): number => peer.match;
const noEntries: readonly Entry[] = [];

function onSuccess(raft: Raft, leadership: Leadership, peer: Peer, matched: number, now: Now): void {
  const match = raft.rules.matchAfterSuccess(peer.match, matched, raft.log.lastIndex);
  assert(
    match <= raft.log.lastIndex,
    () =>
      `${raft.id}: a follower acknowledges only the leader's entries, but ${peer.id} acknowledges ${match}, ${raft.log.describe()}`,
  );
  if (peer.probing && match >= peer.next - 1) {
    peer.probing = false;
    peer.next = match + 1;
  }
  if (match > peer.match) {
    peer.match = match;
    peer.next = Math.max(peer.next, match + 1);
    advanceCommit(raft, leadership, now);
    advanceTransfer(raft, leadership);
  }
  replicateTo(raft, leadership, peer, now);
}

/** Goes back to where the logs may agree, a whole term at a time (Raft 5.3, end). */
function onRefusal(
  raft: Raft,
  leadership: Leadership,
  peer: Peer,
  message: Extract<Message, { kind: 'append-reply' }>,
  now: Now,
): void {
  const refusedAt = message.refusedAt ?? 0;
  // A stale reply: that index has matched since, or another probe has been sent.
  if (refusedAt <= peer.match || (peer.probing && refusedAt !== peer.next - 1)) return;
  const hint = Math.min(message.matched, refusedAt - 1);
  const agree = raft.log.lastWithTermAtMost(hint, message.conflictTerm ?? raft.term);
  peer.probing = true;
  peer.probeSent = false;
  peer.next = Math.max(peer.match, agree) + 1;
  replicateTo(raft, leadership, peer, now);
}

/** Returns whether a message was sent: a snapshot may have to wait its turn. */
function probe(raft: Raft, leadership: Leadership, peer: Peer, now: Now): boolean {
  peer.probeSent = true;
  if (raft.log.termAt(peer.next - 1) === undefined) return sendSnapshot(raft, leadership, peer, now);
  sendEntries(raft, leadership, peer);
  return true;
}

/** Returns how many entries were sent. */
function sendEntries(raft: Raft, leadership: Leadership, peer: Peer): number {
  const { log, options } = raft;
  const to = Math.min(log.lastIndex, peer.next + options.maxEntries - 1);
  const entries = to < peer.next ? noEntries : log.slice(peer.next, to);
  sendAppend(raft, leadership, peer, peer.next - 1, log.termAt(peer.next - 1)!, entries);
  return entries.length;
}

/** Sent without waiting for the local disk, since the message makes no promise (dissertation 10.2.1). */
function sendAppend(
  raft: Raft,
  { rounds }: Leadership,
  peer: Peer,
  previousIndex: number,
  previousTerm: number,
  entries: readonly Entry[],
): void {
  const { term, commitIndex: commit } = raft;
  peer.commitSent = Math.min(commit, previousIndex + entries.length);
  send(raft, peer.id, { kind: 'append', term, previousIndex, previousTerm, entries, commit, round: rounds.latest }, 0);
}

/** Truncates from the first conflict only: an old or short request must remove nothing (Raft 5.3). */
function mergeEntries(raft: Raft, entries: readonly Entry[]): boolean {
  if (entries.length === 0) return false;
  const position = raft.rules.firstToReplace((index) => raft.log.termAt(index), entries);
  if (position === entries.length) return false;
  replaceTail(raft, position === 0 ? entries : entries.slice(position));
  return true;
}

/** Rejects the request and reports the last index at which the logs may agree (Raft 5.3, end). */
function refuse(raft: Raft, to: NodeId, message: Extract<Message, { kind: 'append' }>): void {
  const { log } = raft;
  // Committed entries agree with every later leader's log.
  const matched = Math.max(raft.commitIndex, log.lastWithTermAtMost(message.previousIndex, message.previousTerm));
  const reply: Message = {
    kind: 'append-reply',
    term: raft.term,
    success: false,
    matched,
    conflictTerm: log.termAt(matched)!,
    refusedAt: message.previousIndex,
    round: message.round,
  };
  send(raft, to, reply, termBarrier(raft));
}

/** Passes newly committed entries to the state machine, in log order (Raft 5.3). */
function commitUpTo(raft: Raft, index: number): void {
  if (index <= raft.commitIndex) return;
  assert(
    index <= raft.log.lastIndex,
    () => `${raft.id}: a node commits only entries that it has, but commits ${index}, ${raft.log.describe()}`,
  );
  raft.commitIndex = index;
  raft.out.push({ kind: 'apply', entries: raft.log.slice(raft.appliedIndex + 1, index) });
  raft.appliedIndex = index;
}
