import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { CoreOptions, CoreStart, Effect, Now } from '../consensus.ts';
import { FollowerReads } from '../read-index.ts';
import { epochOf } from './epochs.ts';
import { baseOf, type Position, type VrRecord } from './journal.ts';
import { Log, origin } from './log.ts';
import type { Message, MessageOf, VrSnapshot } from './messages.ts';
import type { Milestone } from './milestones.ts';
import { type Persistence, positionBarrier, startPersistence } from './persistence.ts';
import type { PrimaryState } from './primary.ts';
import type { Recovery } from './recovery.ts';
import type { VrRules } from './rules.ts';
import type { ViewRequests } from './view-change.ts';

export interface ReplicaStart extends CoreStart<VrRecord> {
  readonly options: CoreOptions;
  readonly rules: VrRules;
}

/** The state reported to the driver in `role` effects. */
export interface RoleState {
  readonly role: string;
  readonly term: number;
  readonly leader: NodeId | null;
}

/** The state after the previous step. */
interface PreviousState {
  position: Position;
  wasPrimary: boolean;
  commitIndex: number;
  baseIndex: number;
  lastIndex: number;
  /** The sequence of the last persist effect. */
  issued: number;
}

/** One replica's protocol state. Changed only by `step`. */
export interface Replica {
  readonly id: NodeId;
  readonly options: CoreOptions;
  readonly rules: VrRules;
  readonly generation: number;
  /** Unique across all incarnations of this replica, with or without its disk. */
  readonly nonce: number;
  readonly random: () => number;
  readonly reached: (milestone: Milestone) => void;

  /** In normal operation both views are the same. Neither ever decreases. */
  position: Position;
  /** The view that the previous incarnation had entered. */
  readonly restoredView: number;
  /** The view's primary, if it is this replica or this replica is in contact with it. */
  leader: NodeId | null;

  readonly log: Log;
  readonly persistence: Persistence;
  /** The log begins after it. */
  snapshot: VrSnapshot | null;
  /** Never decreases. All entries up to here have been passed to the state machine. */
  commitIndex: number;

  /** Monotonic time at which the wait for a primary, or for a view to start, times out. */
  deadlineMs: number;
  heardFromPrimaryMs: number;
  repeatAtMs: number;
  /** Non-null exactly for a primary. */
  primaryState: PrimaryState | null;
  readonly viewRequests: ViewRequests;
  /** The do-view-change messages received as primary of the pending view. */
  readonly doViewChanges: Map<NodeId, MessageOf<'do-view-change'>>;
  /** When the last state transfer request was sent. */
  stateRequestedMs: number;
  /** Present until a replica that has lost its disk has recovered. */
  recovery: Recovery | null;
  readonly reads: FollowerReads;

  /** As last reported, or as at the start. */
  reported: RoleState;
  /** For invariants that compare steps. */
  readonly checked: PreviousState;
  /** The effects of the current step. */
  out: Effect<Message, VrRecord>[];
}

export const longAgo = Number.NEGATIVE_INFINITY;

/** Throws if this core could not have written the restored state. */
export function startReplica(start: ReplicaStart): Replica {
  const { id, members, options, rules, restored, generation, incarnation, random, now, reached } = start;
  const { record } = restored;
  const snapshot = restored.snapshot as VrSnapshot | null;
  const onDisk = record.position;
  const epoch = { members, after: 0, afterView: 0 };
  const position = rules.restoredPosition(onDisk ?? { view: 0, normalView: 0, lives: {}, epoch }, members);
  const log = new Log(snapshot === null ? origin : baseOf(snapshot), record.entries ?? []);
  assert(
    onDisk === undefined || log.lastView <= onDisk.normalView,
    () =>
      `${id}: a view's log has no entry of a later view, but restored ${log.describe()} in view ${onDisk?.normalView}`,
  );
  const mustRecover = rules.mustRecover(generation, onDisk !== undefined);
  const lives = generation > 1 ? { ...position.lives, [id]: generation } : position.lives;
  const startPosition = { ...position, lives };
  const replica: Replica = {
    id,
    options,
    rules,
    generation,
    nonce: incarnation,
    random,
    reached,
    position: startPosition,
    restoredView: position.view,
    leader: null,
    log,
    persistence: startPersistence(log.lastIndex),
    snapshot,
    commitIndex: log.base.index,
    deadlineMs: now.monotonicMs + options.minElectionTimeoutMs * (1 + random()),
    heardFromPrimaryMs: now.monotonicMs,
    repeatAtMs: now.monotonicMs,
    primaryState: null,
    viewRequests: { own: 0, others: new Map() },
    doViewChanges: new Map(),
    stateRequestedMs: longAgo,
    recovery: mustRecover ? { responses: new Map(), sequence: null } : null,
    reads: new FollowerReads({
      incarnation,
      repeatMs: 2 * options.heartbeatMs,
      timeoutMs: 2 * options.minElectionTimeoutMs,
    }),
    reported: { role: '', term: 0, leader: null },
    checked: {
      position: startPosition,
      wasPrimary: false,
      commitIndex: log.base.index,
      baseIndex: log.base.index,
      lastIndex: log.lastIndex,
      issued: 0,
    },
    out: [],
  };
  replica.reported = roleStateOf(replica);
  return replica;
}

export function roleStateOf(replica: Replica): RoleState {
  const { position, leader } = replica;
  return { role: roleOf(replica), term: position.view, leader };
}

function roleOf(replica: Replica): string {
  if (replica.recovery !== null) return 'recovering';
  if (replica.primaryState !== null) return 'leader';
  if (!isMember(replica)) return 'outside';
  return isNormal(replica) ? 'backup' : 'view-change';
}

/** Whether the replica has the log of its current view. */
export const isNormal = ({ position, recovery }: Replica): boolean =>
  recovery === null && position.view === position.normalView;

/**
 * Whether the replica has the log with which its epoch started. Until then it cannot influence the epoch's log (7.1).
 */
export const hasJoined = ({ position }: Replica): boolean => epochOf(position.normalView) === epochOf(position.view);

/** Whether the log has the entry that ends this epoch. */
export const isEnding = ({ log, position }: Replica): boolean =>
  log.ending !== undefined && epochOf(log.ending.term) === epochOf(position.view);

/** Non-members may receive the log, but never count towards a quorum. */
export const isMember = ({ position, id }: Replica, node = id): boolean => position.epoch.members.includes(node);

/** `view` must belong to the current epoch. */
export const primaryOf = ({ rules, position }: Replica, view = position.view): NodeId =>
  rules.primaryOf(view, position.epoch.members);

/** The change is durable before any message that depends on it is sent. */
export function changePosition(replica: Replica, change: Partial<Position>): void {
  replica.position = { ...replica.position, ...change };
  replica.persistence.positionChanged = true;
}

/** Resets all per-view state and restarts the timeout. */
export function moveTo(replica: Replica, view: number, now: Now): void {
  const { id, position } = replica;
  assert(
    view > position.view,
    () => `${id}: a replica enters each view once, in ascending order (4.2), but enters ${view} from ${position.view}`,
  );
  changePosition(replica, { view });
  replica.leader = null;
  replica.viewRequests.own = 0;
  replica.doViewChanges.clear();
  replica.stateRequestedMs = longAgo;
  replica.heardFromPrimaryMs = now.monotonicMs;
  resetDeadline(replica, now);
}

/** `after`: the persist sequence that must be durable before the message is sent. Defaults to that of the position. */
export function send(replica: Replica, to: NodeId, message: Message, after = positionBarrier(replica)): void {
  replica.out.push({ kind: 'send', to, message, after });
}

export function sendToAll(replica: Replica, message: Message, after = positionBarrier(replica)): void {
  for (const member of replica.position.epoch.members) if (member !== replica.id) send(replica, member, message, after);
}

/** Randomized each time, so that replicas do not keep colliding. */
export function resetDeadline(replica: Replica, now: Now): void {
  replica.deadlineMs = now.monotonicMs + replica.options.minElectionTimeoutMs * (1 + replica.random());
}

/** Passes newly committed entries to the state machine, in log order. */
export function commitUpTo(replica: Replica, committed: number): void {
  const { id, log, rules } = replica;
  assert(
    rules.mayGiveWay(log.lastIndex, committed),
    () => `${id}: a replica commits only entries that it has, but commits ${committed} of ${log.describe()}`,
  );
  const index = Math.min(committed, log.lastIndex);
  if (index <= replica.commitIndex) return;
  replica.out.push({ kind: 'apply', entries: log.after(replica.commitIndex, index) });
  replica.commitIndex = index;
}
