import type { NodeId } from '../../../contract/world.ts';
import type { Now } from '../consensus.ts';
import { fromLatestGenerations } from './generations.ts';
import type { MessageOf } from './messages.ts';
import { isPositionDurable } from './persistence.ts';
import { startView, stepDown } from './primary.ts';
import {
  commitUpTo,
  hasJoined,
  isMember,
  isNormal,
  longAgo,
  moveTo,
  primaryOf,
  type Replica,
  resetDeadline,
  send,
  sendToAll,
} from './replica.ts';
import { requestState } from './state-transfer.ts';

/**
 * The views that replicas have requested. A view is entered only once a majority requests it, so a single replica
 * cannot depose the primary.
 */
export interface ViewRequests {
  /** 0 for none. */
  own: number;
  readonly others: Map<NodeId, { readonly view: number; readonly atMs: number }>;
}

/** Tick of a replica that waits for a primary, or for a view to start. */
export function tickBackup(replica: Replica, now: Now): void {
  const { position, viewRequests } = replica;
  if (now.monotonicMs >= replica.deadlineMs) {
    if (!isMember(replica)) {
      replica.leader = null;
    } else if (isPositionDurable(replica)) {
      if (!isNormal(replica)) replica.reached('view-skipped');
      replica.leader = null;
      requestView(replica, position.view + 1, now);
    }
    resetDeadline(replica, now);
  }
  // Resend periodically, since messages may be lost.
  if (now.monotonicMs < replica.repeatAtMs || !isMember(replica)) return;
  replica.repeatAtMs = now.monotonicMs + replica.options.heartbeatMs;
  if (!isNormal(replica)) sendDoViewChange(replica, now);
  if (viewRequests.own > 0 || !isNormal(replica)) sendStartViewChange(replica);
}

export function onStartViewChange(
  replica: Replica,
  from: NodeId,
  { view, entered }: MessageOf<'start-view-change'>,
  now: Now,
): void {
  const { position, rules, options, viewRequests } = replica;
  if (view <= position.view || !isMember(replica) || !isMember(replica, from)) return;
  viewRequests.others.set(from, { view, atMs: now.monotonicMs });
  if (entered > position.view && replica.primaryState !== null) {
    // The sender cannot return to this view, so it would otherwise be excluded permanently.
    replica.reached('primary-overtaken');
    stepDown(replica, now);
  }
  // The primary itself requests the view change, so it no longer counts as alive.
  if (from === replica.leader) replica.heardFromPrimaryMs = longAgo;
  const silenceMs = now.monotonicMs - replica.heardFromPrimaryMs;
  if (replica.primaryState !== null) return;
  if (rules.primarySeemsAlive(silenceMs, options.minElectionTimeoutMs)) {
    replica.reached('backup-stayed-loyal');
    return;
  }
  requestView(replica, view, now);
}

/** Requests a view, and enters it once a majority does too (4.2). */
function requestView(replica: Replica, view: number, now: Now): void {
  const { viewRequests, options, position, rules } = replica;
  if (view > viewRequests.own) {
    viewRequests.own = view;
    sendStartViewChange(replica);
  }
  const isFresh = (atMs: number) => now.monotonicMs - atMs < options.minElectionTimeoutMs;
  const supporters = [...viewRequests.others.values()].filter(
    (other) => other.view >= viewRequests.own && isFresh(other.atMs),
  );
  if (rules.mayChangeView(supporters.length + 1, position.epoch.members.length))
    enterView(replica, viewRequests.own, now);
}

/** From here on, this replica rejects all earlier views (4.2). */
export function enterView(replica: Replica, view: number, now: Now): void {
  stepDown(replica, now);
  moveTo(replica, view, now);
  sendStartViewChange(replica);
  sendDoViewChange(replica, now);
}

function sendStartViewChange(replica: Replica): void {
  const { view: entered } = replica.position;
  sendToAll(replica, { kind: 'start-view-change', view: Math.max(replica.viewRequests.own, entered), entered });
}

/** Sends do-view-change to the pending view's primary. The primary counts itself once its position is durable. */
function sendDoViewChange(replica: Replica, now: Now): void {
  const { random, id } = replica;
  const { members } = replica.position.epoch;
  const primary = primaryOf(replica);
  if (primary === id) tryStartView(replica, now);
  else if (hasJoined(replica)) send(replica, primary, ownDoViewChange(replica));
  if (hasJoined(replica)) return;
  const others = members.filter((member) => member !== id);
  if (others.length > 0) requestState(replica, others[Math.floor(random() * others.length)]!, now);
}

export function onDoViewChange(replica: Replica, from: NodeId, message: MessageOf<'do-view-change'>, now: Now): void {
  const { position, doViewChanges } = replica;
  if (message.view < position.view || primaryOf(replica, message.view) !== replica.id) return;
  if (!isMember(replica, from)) return;
  // The sender has already seen a majority request this view.
  if (message.view > position.view) enterView(replica, message.view, now);
  if (isNormal(replica)) return;
  doViewChanges.set(from, message);
  tryStartView(replica, now);
}

/** Starts the view with the best log of a majority, once this replica has that log (4.2). */
export function tryStartView(replica: Replica, now: Now): void {
  const { position, log, rules, id, restoredView } = replica;
  const { members, after } = position.epoch;
  if (primaryOf(replica) !== id || !rules.mayBegin(position.view, restoredView) || !isPositionDurable(replica)) return;
  if (isNormal(replica)) {
    // All members of a new epoch start with the same log, so its first view needs no log exchange (7.1).
    if (replica.primaryState === null && log.lastIndex === after) startView(replica, now);
    return;
  }
  const own = ownDoViewChange(replica);
  const all = new Map(replica.doViewChanges);
  if (hasJoined(replica)) all.set(id, own);
  const summaries = fromLatestGenerations(all, rules.hasEnded);
  if (!rules.mayChangeView(summaries.size, members.length)) return;
  let best = id;
  let bestLog = own;
  for (const [node, summary] of summaries)
    if (rules.isBetter(summary, bestLog)) {
      best = node;
      bestLog = summary;
    }
  if (best !== id) {
    requestState(replica, best, now);
    return;
  }
  commitUpTo(replica, Math.max(...[...summaries.values()].map(({ commit }) => commit)));
  startView(replica, now);
}

function ownDoViewChange({ position, log, commitIndex: commit }: Replica): MessageOf<'do-view-change'> {
  const { view, normalView, lives } = position;
  return { kind: 'do-view-change', view, normalView, lastIndex: log.lastIndex, commit, lives };
}
