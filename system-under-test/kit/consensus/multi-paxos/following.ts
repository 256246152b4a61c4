import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { Now } from '../consensus.ts';
import { follow, maxBatchEntries, observeBallot, type PaxosNode, resetDeadline, send } from './node.ts';
import type { MessageOf } from './protocol.ts';

/** Phase 2 at an acceptor, which also learns here what was chosen (Paxos Made Simple, 2.2 and 2.3). */
export function onAccept(node: PaxosNode, from: NodeId, message: MessageOf<'accept'>, now: Now): void {
  if (!acceptLeader(node, from, message.ballot, now)) return;
  const { acceptor } = node;
  const { ballot, entries, chosen, round } = message;
  acceptor.accept(ballot, entries);
  acceptor.learn(chosen, ballot);
  const first = entries[0]?.index ?? 1;
  // Acknowledge a heartbeat immediately, so that a slow disk does not make this node look dead.
  const after = entries.length > 0 ? acceptor.acceptSequence : acceptor.promiseSequence;
  send(node, from, { kind: 'accepted', ballot, first, last: first + entries.length - 1, round }, after);
  fetchMissing(node, from, chosen, now);
}

/** The leader replies with a snapshot if its log no longer has the entries that this node lacks. */
export function onSnapshot(node: PaxosNode, from: NodeId, message: MessageOf<'snapshot'>, now: Now): void {
  if (!acceptLeader(node, from, message.ballot, now)) return;
  const { snapshot } = message;
  if (snapshot.lastIndex <= node.acceptor.chosen) return;
  node.acceptor.install(snapshot);
  node.applied = snapshot.lastIndex;
  node.out.push({ kind: 'restore', snapshot });
  node.reached('snapshot-installed');
}

/**
 * Returns whether the sender is the current leader. A stale one is notified, since it may have missed its successor.
 */
function acceptLeader(node: PaxosNode, from: NodeId, ballot: number, now: Now): boolean {
  const { acceptor, rules } = node;
  const { promised } = acceptor;
  observeBallot(node, ballot);
  if (!rules.mayAccept(ballot, promised)) {
    send(node, from, { kind: 'refused', ballot, promised }, acceptor.promiseSequence);
    return false;
  }
  assert(
    ballot !== promised || rules.mayLead(from, node.leader),
    () =>
      `${node.id}: a ballot has one proposer (Paxos Made Simple, 2.5), but ${node.leader} and ${from} both lead ballot ${ballot}`,
  );
  if (node.leadership !== null) node.reached('leader-deposed');
  if (ballot > promised) acceptor.promise(ballot);
  if (from === node.leader) resetDeadline(node, now);
  else follow(node, from, now);
  node.heardFromLeaderMs = now.monotonicMs;
  return true;
}

/** Fetches slots missed through message loss, reordering or downtime. Only one fetch is outstanding at a time. */
function fetchMissing(node: PaxosNode, leader: NodeId, chosen: number, now: Now): void {
  const { acceptor, options, fetch } = node;
  const first = acceptor.chosen + 1;
  if (first > chosen) return;
  // The rest of the reply is still in flight.
  if (fetch !== null && first <= fetch.last && now.monotonicMs - fetch.sentMs < options.minElectionTimeoutMs) return;
  node.fetch = { last: Math.min(chosen, first + maxBatchEntries(node) - 1), sentMs: now.monotonicMs };
  node.reached('entries-fetched');
  send(node, leader, { kind: 'fetch', ballot: acceptor.promised, first }, acceptor.promiseSequence);
}
