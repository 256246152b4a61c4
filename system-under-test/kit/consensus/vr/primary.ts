import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { Entry, Now } from '../consensus.ts';
import { LeaderReads } from '../read-index.ts';
import { Rounds } from '../rounds.ts';
import { continueLog } from './adopt-log.ts';
import { epochOf, reconfiguration } from './epochs.ts';
import type { Message, MessageOf } from './messages.ts';
import { isPositionDurable } from './persistence.ts';
import {
  changePosition,
  commitUpTo,
  isEnding,
  isMember,
  longAgo,
  type Replica,
  resetDeadline,
  send,
  sendToAll,
} from './replica.ts';

/** Primary-only state for one view. */
export interface PrimaryState {
  /** How far each backup has the log of this view on disk. */
  readonly matchIndex: Map<NodeId, number>;
  readonly rounds: Rounds;
  readonly reads: LeaderReads;
  heartbeatDueMs: number;
  /** Replicas that are catching up to become members, with the index that each must reach first. */
  readonly joining: Map<NodeId, CatchUpGoal>;
}

export interface CatchUpGoal {
  /** The primary's last index at `sinceMs`. */
  readonly index: number;
  readonly sinceMs: number;
}

const noEntries: readonly Entry[] = [];

/** Starts serving as primary, once the log is that of the new view (4.2). */
export function startView(replica: Replica, now: Now): void {
  const { position, log, id } = replica;
  const { view } = position;
  assert(
    replica.primaryState === null && replica.rules.mayBegin(view, replica.restoredView),
    () => `${id}: a view starts once, or one index could get two entries, but view ${view} starts again`,
  );
  assert(
    isPositionDurable(replica),
    () => `${id}: a view is durable before it starts, so that a restart cannot repeat it, but view ${view} is not`,
  );
  const rounds = new Rounds(position.epoch.members.length, now);
  const reads = new LeaderReads(rounds);
  replica.primaryState = { matchIndex: new Map(), rounds, reads, heartbeatDueMs: 0, joining: new Map() };
  replica.leader = id;
  replica.doViewChanges.clear();
  changePosition(replica, { normalView: view });
  const { lastIndex: after, lastView: afterView } = log;
  const entries = firstEntries(replica);
  continueLog(replica, log.lastIndex, entries);
  beginRound(replica, replica.primaryState, now);
  const { commitIndex: commit } = replica;
  // Sent before the local write is durable. Safe because a replica never restarts the same view after a crash.
  sendToAll(replica, { kind: 'start-view', view, after, afterView, entries, commit, round: rounds.latest }, 0);
}

/** A new view's first entries: none if the log already has the entry that ends the epoch. */
function firstEntries(replica: Replica): readonly Entry[] {
  const { position, log, rules, reached } = replica;
  const { view, epoch } = position;
  const { lastIndex } = log;
  if (!rules.mayPropose(isEnding(replica))) {
    reached('reconfiguration-inherited');
    return noEntries;
  }
  const noop: Entry = { kind: 'noop', index: lastIndex + 1, term: view };
  if (epochOf(view) === 0 || lastIndex > epoch.after) return [noop];
  // The membership change is acknowledged once a majority of the new members has this entry.
  const config = { voters: epoch.members, learners: [] };
  return [noop, { kind: 'configuration', index: lastIndex + 2, term: view, config }];
}

/** Client commands (4.1). They are sent immediately, since the primary's disk is just one of the copies that count. */
export function onPropose(replica: Replica, commands: readonly unknown[]): void {
  const { primaryState, log, position, rules } = replica;
  if (primaryState === null || !rules.mayPropose(isEnding(replica))) {
    replica.out.push({ kind: 'refused', commands, leader: primaryState === null ? replica.leader : null });
    return;
  }
  if (commands.length === 0) return;
  const first = log.lastIndex + 1;
  propose(
    replica,
    primaryState,
    commands.map((command, place) => ({ kind: 'command', index: first + place, term: position.view, command })),
  );
}

/**
 * Proposes the last request of this epoch (7.1). The current primary leads first in the next epoch, if it is still a
 * member.
 */
export function endEpoch(replica: Replica, primacy: PrimaryState, next: readonly NodeId[]): void {
  const { log, position, id } = replica;
  assert(
    !isEnding(replica),
    () => `${id}: an epoch ends with one reconfiguration (7.1), but view ${position.view} proposes a second`,
  );
  assert(next.length > 0, () => `${id}: an epoch has a member, but the one after view ${position.view} has none`);
  const inTurn = next.includes(id) ? [id, ...next.filter((member) => member !== id)] : next;
  const config = reconfiguration(position.epoch.members, inTurn);
  propose(replica, primacy, [{ kind: 'configuration', index: log.lastIndex + 1, term: position.view, config }]);
}

function propose(replica: Replica, primacy: PrimaryState, entries: readonly Entry[]): void {
  const { maxEntries } = replica.options;
  const after = replica.log.lastIndex;
  continueLog(replica, after, entries);
  for (let sent = 0; sent < entries.length; sent += maxEntries)
    sendPrepare(replica, primacy, after + sent, entries.slice(sent, sent + maxEntries));
}

export function onPrepareOk(replica: Replica, from: NodeId, message: MessageOf<'prepare-ok'>): void {
  const { primaryState, position } = replica;
  if (primaryState === null || message.view !== position.view) return;
  if (isMember(replica, from)) primaryState.rounds.acknowledge(from, message.round);
  if (message.index <= (primaryState.matchIndex.get(from) ?? 0)) return;
  primaryState.matchIndex.set(from, message.index);
  advanceCommit(replica, primaryState);
}

/** Commits what a majority has on disk (4.1). */
export function advanceCommit(replica: Replica, { matchIndex }: PrimaryState): void {
  const { id, rules, log, persistence, position, commitIndex } = replica;
  const own = isPositionDurable(replica) ? persistence.stableIndex : 0;
  const reached = position.epoch.members.map((member) => (member === id ? own : (matchIndex.get(member) ?? 0)));
  const committed = rules.committed(reached.sort((a, b) => b - a));
  if (committed <= commitIndex) return;
  if (log.viewAt(commitIndex + 1)! < position.view) replica.reached('earlier-view-committed');
  commitUpTo(replica, committed);
}

export function tickPrimary(replica: Replica, primacy: PrimaryState, now: Now): void {
  if (!replica.rules.mayStayPrimary(primacy.rounds.silenceMs(now), replica.options.minElectionTimeoutMs)) {
    replica.reached('primary-gave-up');
    stepDown(replica, now);
    return;
  }
  if (now.monotonicMs < primacy.heartbeatDueMs) return;
  confirm(replica, primacy, now);
}

/** Called at the end of every step: starts a round for waiting reads and releases confirmed ones. */
export function serveReads(replica: Replica, primacy: PrimaryState, now: Now): void {
  if (primacy.reads.needsRound && knowsCommitted(replica)) confirm(replica, primacy, now);
  replica.out.push(...primacy.reads.ready());
}

/** Stops serving and waits for a primary like any backup. */
export function stepDown(replica: Replica, now: Now): void {
  const { primaryState } = replica;
  if (primaryState === null) return;
  replica.primaryState = null;
  replica.leader = null;
  replica.heardFromPrimaryMs = longAgo;
  replica.out.push(...primaryState.reads.abandon(null));
  resetDeadline(replica, now);
}

/** Starts a confirmation round, which also lets backups detect missing entries. */
function confirm(replica: Replica, primacy: PrimaryState, now: Now): void {
  primacy.heartbeatDueMs = now.monotonicMs + replica.options.heartbeatMs;
  beginRound(replica, primacy, now);
  sendPrepare(replica, primacy, replica.log.lastIndex, noEntries);
}

function beginRound(replica: Replica, { rounds, reads }: PrimaryState, now: Now): void {
  rounds.begin(now);
  reads.joinRound(knowsCommitted(replica) ? replica.commitIndex : null);
}

const knowsCommitted = ({ rules, log, commitIndex, position }: Replica): boolean =>
  rules.knowsCommitted(log.viewAt(commitIndex), position.view);

function sendPrepare(replica: Replica, primacy: PrimaryState, after: number, entries: readonly Entry[]): void {
  const { position, commitIndex: commit } = replica;
  const { latest: round } = primacy.rounds;
  const message: Message = { kind: 'prepare', view: position.view, after, entries, commit, round };
  sendToAll(replica, message, 0);
  for (const candidate of primacy.joining.keys()) send(replica, candidate, message, 0);
}
