import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { Now } from '../consensus.ts';
import { adoptLog, continueLog } from './adopt-log.ts';
import type { MessageOf } from './messages.ts';
import { isWriting, positionBarrier, stepBarrier } from './persistence.ts';
import { stepDown } from './primary.ts';
import {
  changePosition,
  commitUpTo,
  hasJoined,
  isNormal,
  longAgo,
  moveTo,
  primaryOf,
  type Replica,
  resetDeadline,
  send,
} from './replica.ts';
import { requestState } from './state-transfer.ts';
import { tryStartView } from './view-change.ts';

/** Normal operation at a backup (4.1). */
export function onPrepare(
  replica: Replica,
  from: NodeId,
  message: MessageOf<'prepare'> | MessageOf<'start-view'>,
  now: Now,
): void {
  if (!follow(replica, from, message.view, now)) return;
  const { log } = replica;
  const { after, entries } = message;
  if (!isNormal(replica) || after > log.lastIndex) {
    requestState(replica, from, now);
    // A backup in normal status acknowledges the primary even if it lacks entries.
    if (isNormal(replica)) acknowledge(replica, from, message);
    return;
  }
  // Within one view, logs differ only in length.
  if (after + entries.length > log.lastIndex) continueLog(replica, log.lastIndex, entries.slice(log.lastIndex - after));
  commitUpTo(replica, Math.min(message.commit, log.lastIndex));
  acknowledge(replica, from, message);
}

/** The primary has started a new view (4.2). */
export function onStartView(replica: Replica, from: NodeId, message: MessageOf<'start-view'>, now: Now): void {
  if (isNormal(replica) && message.view === replica.position.view) {
    // This replica had the view's log before the primary started, which happens at the start of an epoch.
    onPrepare(replica, from, message, now);
    return;
  }
  if (!follow(replica, from, message.view, now)) return;
  const { log } = replica;
  const { view, after, afterView, entries, commit } = message;
  if (log.viewAt(after) !== afterView) {
    requestState(replica, from, now);
    return;
  }
  continueLog(replica, after, entries);
  changePosition(replica, { normalView: view });
  replica.leader = from;
  commitUpTo(replica, commit);
  acknowledge(replica, from, message);
}

/** The reply to this replica's state transfer request (5.2). */
export function onNewState(replica: Replica, from: NodeId, message: MessageOf<'new-state'>, now: Now): void {
  const { position, commitIndex } = replica;
  const { view, normalView, commit } = message;
  if (message.nonce !== replica.nonce || replica.primaryState !== null) return;
  // The log with which the epoch started is the same in all its views.
  const joins = !hasJoined(replica);
  if (view !== position.view && !joins) return;
  // A stale reply, or a log that is no better than the local one.
  if (normalView < position.normalView || !adoptLog(replica, message)) return;
  replica.stateRequestedMs = longAgo;
  if (normalView > position.view) moveTo(replica, normalView, now);
  if (normalView > position.normalView) changePosition(replica, { normalView });
  commitUpTo(replica, Math.min(commit, replica.log.lastIndex));
  if (joins) replica.reached('epoch-joined');
  if (normalView !== view || primaryOf(replica) !== from) {
    if (!joins) replica.reached('log-fetched');
    tryStartView(replica, now);
    return;
  }
  if (replica.commitIndex > commitIndex) replica.reached('state-transferred');
  replica.leader = from;
  resetDeadline(replica, now);
  acknowledge(replica, from, { view, round: 0 });
}

/** Records that this primary is alive. Returns whether this replica is in its view. */
function follow(replica: Replica, from: NodeId, view: number, now: Now): boolean {
  const { position, rules } = replica;
  if (!rules.mayFollow(view, position.view)) {
    send(replica, from, { kind: 'start-view-change', view: position.view, entered: position.view });
    return false;
  }
  const primary = primaryOf(replica, view);
  assert(
    rules.mayLead(from, primary),
    () => `${replica.id}: the view number determines the primary (4), but ${from} leads view ${view} of ${primary}`,
  );
  // The view has started, so its primary already has do-view-change messages from a majority.
  if (view > position.view) moveTo(replica, view, now);
  stepDown(replica, now);
  if (isNormal(replica)) replica.leader = from;
  replica.viewRequests.own = 0;
  replica.heardFromPrimaryMs = now.monotonicMs;
  resetDeadline(replica, now);
  return true;
}

/**
 * Reports to the primary how much of its view's log is durable here (4.1). A message with no new entries is
 * acknowledged immediately, so that a slow disk does not make this replica look dead.
 */
function acknowledge(
  replica: Replica,
  to: NodeId,
  { view, round }: { readonly view: number; readonly round: number },
): void {
  const { log, persistence } = replica;
  const writes = isWriting(persistence);
  const index = writes ? log.lastIndex : persistence.stableIndex;
  const after = writes ? stepBarrier(replica) : positionBarrier(replica);
  send(replica, to, { kind: 'prepare-ok', view, index, round }, after);
}
