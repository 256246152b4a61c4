import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { Entry, Now } from '../consensus.ts';
import type { Campaign, Report } from './campaign.ts';
import { Leadership } from './leadership.ts';
import { follow, maxBatchEntries, observeBallot, type PaxosNode, send } from './node.ts';
import type { MessageOf } from './protocol.ts';

/**
 * Becomes leader: `quorum` acceptors have promised this node's ballot and reported their accepted entries (Paxos Made
 * Simple, 3).
 */
export function lead(node: PaxosNode, campaign: Campaign, quorum: number, now: Now): void {
  const { acceptor, members, rules } = node;
  const { ballot, first } = campaign;
  const promises = campaign.promises?.size ?? 0;
  assert(
    promises >= quorum,
    () =>
      `${node.id}: phase 2 needs the promises of a quorum (Paxos Made Simple, 2.2), but ballot ${ballot} has ${promises} of ${quorum}`,
  );
  assert(
    acceptor.begun === ballot && acceptor.promiseSequence === 0,
    () =>
      `${node.id}: a proposer's ballot and own promise are durable before it leads (Paxos Made Simple, 2.5), but those of ballot ${ballot} are not`,
  );
  const leadership = new Leadership({ ballot, members: members.length, quorum, rules, chosen: acceptor.chosen, now });
  node.campaign = null;
  node.leadership = leadership;
  node.leader = node.id;

  const reports = campaign.reports();
  const last = [...reports.keys()].reduce((a, b) => Math.max(a, b), first - 1);
  const entries: Entry[] = [];
  for (let index = first; index <= last; index += 1) {
    const entry = recoverEntry(node, reports.get(index) ?? []) ?? { kind: 'noop', index, term: ballot };
    const isVote = ({ accepted }: Report) => rules.countsFor(accepted, { ballot, entry });
    const votes = (reports.get(index) ?? []).filter(isVote).map(({ from }) => from);
    leadership.propose(entry, votes, !rules.mustProposeAgain(), now);
    entries.push(entry);
  }
  const own: Entry = { kind: 'noop', index: last + 1, term: ballot };
  leadership.propose(own, [], false, now);
  leadership.ownFrom = own.index;
  beginRound(leadership, now);
  publish(node, leadership, [...entries, own], now);
  decide(node, leadership);
}

export function tickLeadership(node: PaxosNode, leadership: Leadership, now: Now): void {
  const { heartbeatMs, minElectionTimeoutMs } = node.options;
  // Wait as long as the longest election timeout, since stepping down early costs an election.
  if (leadership.rounds.silenceMs(now) > 2 * minElectionTimeoutMs) {
    node.reached('leader-gave-up');
    follow(node, null, now);
    return;
  }
  if (now.monotonicMs < leadership.heartbeatDueMs) return;
  leadership.heartbeatDueMs = now.monotonicMs + heartbeatMs;
  beginRound(leadership, now);
  for (const to of node.others) {
    const isResponsive = leadership.silenceMs(to, now) < minElectionTimeoutMs;
    const lost = isResponsive ? leadership.overdueAt(to, now.monotonicMs - 2 * heartbeatMs, maxBatchEntries(node)) : [];
    if (lost.length > 0) sendAll(node, leadership, to, lost);
    else sendAccept(node, leadership, to, []);
  }
}

export function onPropose(node: PaxosNode, commands: readonly unknown[], now: Now): void {
  const { leadership } = node;
  if (leadership === null) {
    node.out.push({ kind: 'refused', commands, leader: node.leader });
    return;
  }
  const first = leadership.last + 1;
  const entries = commands.map((command, at): Entry => {
    return { kind: 'command', index: first + at, term: leadership.ballot, command };
  });
  for (const entry of entries) leadership.propose(entry, [], false, now);
  publish(node, leadership, entries, now);
}

export function onAccepted(node: PaxosNode, from: NodeId, message: MessageOf<'accepted'>, now: Now): void {
  const { leadership } = node;
  if (leadership?.ballot !== message.ballot) return;
  leadership.recordReply(from, now);
  leadership.rounds.acknowledge(from, message.round);
  leadership.accepted(from, message.first, message.last);
  decide(node, leadership);
}

/** The leader's own acceptances count once they are durable. */
export function countOwnAcceptances(node: PaxosNode, leadership: Leadership, sequence: number): void {
  leadership.persisted(node.id, sequence);
  decide(node, leadership);
}

/** An acceptor has promised a later ballot. */
export function onRefused(node: PaxosNode, { ballot, promised }: MessageOf<'refused'>, now: Now): void {
  observeBallot(node, promised);
  const { campaign, leadership } = node;
  if (leadership?.ballot !== ballot && campaign?.ballot !== ballot) return;
  if (leadership !== null) node.reached('leader-deposed');
  follow(node, null, now);
}

/**
 * A follower lacks decided slots. It may accept them under this ballot too, since no other entry can be proposed for
 * them.
 */
export function onFetch(node: PaxosNode, from: NodeId, { ballot, first }: MessageOf<'fetch'>): void {
  const { leadership, acceptor } = node;
  if (leadership?.ballot !== ballot) return;
  const { slots, snapshot, chosen } = acceptor;
  if (first <= slots.base) {
    assert(snapshot !== null, () => `${node.id}: a snapshot covers the slots up to ${slots.base}, but there is none`);
    send(node, from, { kind: 'snapshot', ballot, snapshot }, 0);
  } else {
    const found = slots.between(first, Math.min(chosen, first + maxBatchEntries(node) - 1));
    sendAll(
      node,
      leadership,
      from,
      found.map(({ entry }) => entry),
    );
  }
}

/** Starts a round for reads that arrived since the last one started, and releases confirmed reads. */
export function settleReads(node: PaxosNode, leadership: Leadership, now: Now): void {
  const { reads } = leadership;
  if (reads.needsRound) {
    if (leadership.knowsChosen) {
      beginRound(leadership, now);
      for (const to of node.others) sendAccept(node, leadership, to, []);
    } else {
      node.reached('read-waited-for-leader');
    }
  }
  node.out.push(...reads.ready());
}

/** Until its own first entry is chosen, a leader does not know everything that was chosen under earlier leaders. */
function beginRound({ rounds, reads, knowsChosen, chosen }: Leadership, now: Now): void {
  rounds.begin(now);
  reads.joinRound(knowsChosen ? chosen : null);
}

/** Picks, from the entries reported for a slot, the one that may have been chosen (Paxos Made Simple, 2.2, P2c). */
function recoverEntry(node: PaxosNode, reports: readonly Report[]): Entry | undefined {
  const entry = node.rules.entryToPropose(reports.map(({ accepted }) => accepted));
  node.reached(entry === undefined ? 'gap-filled' : 'entries-taken-over');
  if (reports.some(({ accepted }) => accepted.entry.term !== entry?.term)) node.reached('rival-entries');
  return entry;
}

/** Accepts the proposals locally and sends them to the other nodes in parallel, without waiting for the disk. */
function publish(node: PaxosNode, leadership: Leadership, entries: readonly Entry[], now: Now): void {
  const { acceptor, options } = node;
  acceptor.accept(leadership.ballot, entries);
  leadership.acceptLocally(acceptor.acceptSequence, entries[0]!.index, entries.at(-1)!.index);
  for (const to of node.others) {
    // An unresponsive node fetches what it lacks when it returns.
    if (leadership.silenceMs(to, now) < options.minElectionTimeoutMs) sendAll(node, leadership, to, entries);
  }
}

function sendAll(node: PaxosNode, leadership: Leadership, to: NodeId, entries: readonly Entry[]): void {
  const { maxEntries } = node.options;
  for (let at = 0; at < entries.length; at += maxEntries) {
    sendAccept(node, leadership, to, entries.slice(at, at + maxEntries));
  }
}

/** Sent without waiting for the local disk, since the message makes no promise. */
function sendAccept(
  node: PaxosNode,
  { ballot, chosen, rounds }: Leadership,
  to: NodeId,
  entries: readonly Entry[],
): void {
  send(node, to, { kind: 'accept', ballot, entries, chosen, round: rounds.latest }, 0);
}

function decide({ acceptor, reached }: PaxosNode, leadership: Leadership): void {
  leadership.settle();
  if (leadership.hasGap) reached('chosen-out-of-order');
  acceptor.decide(leadership.chosen);
}
