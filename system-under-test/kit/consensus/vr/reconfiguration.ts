import { defined } from '../../../contract/defined.ts';
import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { MemberChange, Now, Refusal } from '../consensus.ts';
import { continueLog } from './adopt-log.ts';
import { type Epoch, epochOf, firstViewOf, nextMembers } from './epochs.ts';
import type { MessageOf } from './messages.ts';
import { endEpoch, stepDown } from './primary.ts';
import {
  changePosition,
  commitUpTo,
  isEnding,
  isMember,
  moveTo,
  primaryOf,
  type Replica,
  send,
  sendToAll,
} from './replica.ts';
import { requestState } from './state-transfer.ts';
import { enterView } from './view-change.ts';

/**
 * Reconfiguration (7). The primary proposes an entry that names the next members, and nothing after it. Once that entry
 * is committed, the epoch is over: its members notify the next ones, which continue with the same log in the first view
 * of the next epoch. In the paper an operator names any new group; here one server is added or removed at a time.
 */
export function onChangeMember(replica: Replica, id: number, { kind, server }: MemberChange, now: Now): void {
  const { primaryState, log, position } = replica;
  const { members } = position.epoch;
  const refuse = (why: Refusal) => replica.out.push({ kind: 'order-refused', id, why });
  if (primaryState === null) refuse('not-leader');
  else if (isEnding(replica)) refuse('busy');
  else if (kind === 'add') {
    if (members.includes(server)) refuse('already-so');
    else if (!primaryState.joining.has(server))
      primaryState.joining.set(server, { index: log.lastIndex, sinceMs: now.monotonicMs });
  } else {
    primaryState.joining.delete(server);
    if (!members.includes(server)) refuse('already-so');
    else if (members.length === 1) refuse('last-voter');
    else {
      const next = members.filter((member) => member !== server);
      endEpoch(replica, primaryState, next);
    }
  }
}

/** Called on each reply from a backup. A joining replica becomes a member once it keeps up with the log (7.6). */
export function considerJoining(replica: Replica, from: NodeId, now: Now): void {
  const { primaryState, log, rules, options, position } = replica;
  const goal = primaryState?.joining.get(from);
  if (primaryState === null || goal === undefined || isEnding(replica)) return;
  const missing = Math.max(0, goal.index - (primaryState.matchIndex.get(from) ?? 0));
  if (rules.mayJoin(missing, now.monotonicMs - goal.sinceMs, options.minElectionTimeoutMs)) {
    endEpoch(replica, primaryState, [...position.epoch.members, from]);
  } else if (missing === 0) {
    primaryState.joining.set(from, { index: log.lastIndex, sinceMs: now.monotonicMs });
  }
}

/** Primaries rotate by view, so this enters the next view whose primary is the target. */
export function onTransfer(replica: Replica, id: number, to: NodeId, now: Now): void {
  const why = transferRefusal(replica, to);
  if (why !== null) {
    replica.out.push({ kind: 'order-refused', id, why });
    return;
  }
  let view = replica.position.view + 1;
  while (primaryOf(replica, view) !== to) view += 1;
  replica.reached('leadership-handed-over');
  enterView(replica, view, now);
}

function transferRefusal(replica: Replica, to: NodeId): Refusal | null {
  const { primaryState, commitIndex, id } = replica;
  if (primaryState === null) return 'not-leader';
  if (to === id) return 'already-so';
  if (!isMember(replica, to)) return 'no-voter';
  if (isEnding(replica)) return 'busy';
  return (primaryState.matchIndex.get(to) ?? 0) < commitIndex ? 'not-caught-up' : null;
}

/** At the end of every step: the entry that ends this epoch may have been committed. */
export function considerNextEpoch(replica: Replica, now: Now): void {
  const { log, position, rules, commitIndex, recovery } = replica;
  const { ending } = log;
  if (recovery !== null || ending === undefined || !isEnding(replica)) return;
  if (!rules.mayBeginEpoch(ending.index, commitIndex)) return;
  const { primaryState } = replica;
  const { members: former } = position.epoch;
  const members = defined(nextMembers(ending), 'the entry that ends an epoch names the next members');
  beginEpoch(replica, epochOf(ending.term) + 1, { members, after: ending.index, afterView: ending.term }, now);
  if (primaryState === null) return;
  // Other replicas request the epoch when they see a message from it.
  sendToAll(replica, epochMessage(replica), 0);
  for (const member of former) if (!members.includes(member) && member !== replica.id) sendEpoch(replica, member);
}

/** Whether the message is from this replica's epoch. If not, starts bringing the one that is behind up to date. */
export function isOfThisEpoch(replica: Replica, from: NodeId, view: number): boolean {
  const own = epochOf(replica.position.view);
  if (epochOf(view) < own) sendEpoch(replica, from);
  else if (epochOf(view) > own) send(replica, from, { kind: 'get-epoch', view: replica.position.view });
  return epochOf(view) === own;
}

export function onStartEpoch(replica: Replica, from: NodeId, message: MessageOf<'start-epoch'>, now: Now): void {
  const { position, log } = replica;
  const { view, epoch } = message;
  if (epochOf(view) <= epochOf(position.view)) return;
  if (log.viewAt(epoch.after) === epoch.afterView) {
    commitUpTo(replica, epoch.after);
    beginEpoch(replica, epochOf(view), epoch, now);
    return;
  }
  replica.reached('epoch-learned');
  stepDown(replica, now);
  moveTo(replica, firstViewOf(epochOf(view)), now);
  changePosition(replica, { epoch });
  if (isMember(replica)) requestState(replica, from, now);
}

/** This replica has the log with which the epoch begins, and so that of its first view (7.1). */
function beginEpoch(replica: Replica, number: number, epoch: Epoch, now: Now): void {
  const { id, log, rules, commitIndex } = replica;
  assert(
    log.viewAt(epoch.after) === epoch.afterView,
    () =>
      `${id}: an epoch continues the log of the one before (7.1), but entry ${epoch.after}/${epoch.afterView} is not in ${log.describe()}`,
  );
  assert(
    rules.mayBeginEpoch(epoch.after, commitIndex),
    () =>
      `${id}: an epoch begins once its reconfiguration is committed (7.1), but that is entry ${epoch.after}, with commit ${commitIndex}`,
  );
  const view = firstViewOf(number);
  stepDown(replica, now);
  continueLog(replica, epoch.after, []);
  moveTo(replica, view, now);
  changePosition(replica, { normalView: view, epoch });
  replica.reached('epoch-begun');
}

const sendEpoch = (replica: Replica, to: NodeId): void => send(replica, to, epochMessage(replica), 0);

const epochMessage = ({ position }: Replica): MessageOf<'start-epoch'> => ({
  kind: 'start-epoch',
  view: position.view,
  epoch: position.epoch,
});
