import type { NodeId } from '../../../contract/world.ts';
import { assert } from '../assert.ts';
import type { CoreEvent, Effect, Now } from '../consensus.ts';
import { notLeading } from '../read-index.ts';
import { onNewState, onPrepare, onStartView } from './backup.ts';
import { epochOf } from './epochs.ts';
import { checkInvariants, rememberStep } from './invariants.ts';
import type { VrRecord } from './journal.ts';
import type { Message, VrSnapshot } from './messages.ts';
import { flushPersistence, notePersisted } from './persistence.ts';
import { advanceCommit, onPrepareOk, onPropose, serveReads, tickPrimary } from './primary.ts';
import {
  considerJoining,
  considerNextEpoch,
  isOfThisEpoch,
  onChangeMember,
  onStartEpoch,
  onTransfer,
} from './reconfiguration.ts';
import {
  considerRecovered,
  onEpochWhileRecovering,
  onRecoveredState,
  onRecovery,
  onRecoveryResponse,
  type Recovery,
  tickRecovery,
} from './recovery.ts';
import { type Replica, roleStateOf } from './replica.ts';
import { onGetState } from './state-transfer.ts';
import { onDoViewChange, onStartViewChange, tickBackup, tryStartView } from './view-change.ts';

/** One event in, its effects out, `replica` changed in between. Throws `BrokenInvariant` when the node must stop. */
export function step(replica: Replica, event: CoreEvent<Message>, now: Now): Effect<Message, VrRecord>[] {
  replica.out = [];
  dispatch(replica, event, now);
  considerNextEpoch(replica, now);
  if (replica.primaryState !== null) serveReads(replica, replica.primaryState, now);
  replica.out.push(...replica.reads.follow(replica.primaryState === null ? replica.leader : null));
  flushPersistence(replica);
  reportRole(replica);
  checkInvariants(replica);
  rememberStep(replica);
  return replica.out;
}

function dispatch(replica: Replica, event: CoreEvent<Message>, now: Now): void {
  switch (event.kind) {
    case 'tick':
      tick(replica, now);
      break;
    case 'receive':
      if (replica.recovery === null) receive(replica, event.from, event.message, now);
      else receiveForRecovery(replica, replica.recovery, event.from, event.message, now);
      break;
    case 'propose':
      onPropose(replica, event.commands);
      break;
    case 'read':
      if (replica.primaryState !== null) replica.primaryState.reads.read(event.id);
      else replica.out.push(...replica.reads.read(event.id, now));
      break;
    case 'persisted':
      persisted(replica, event.sequence, now);
      break;
    case 'compact':
      compact(replica, event.index, event.data);
      break;
    case 'transfer':
      onTransfer(replica, event.id, event.to, now);
      break;
    case 'change-member':
      onChangeMember(replica, event.id, event.change, now);
      break;
    default:
      event satisfies never;
  }
}

function tick(replica: Replica, now: Now): void {
  if (replica.recovery !== null) tickRecovery(replica, replica.recovery, now);
  else if (replica.primaryState !== null) tickPrimary(replica, replica.primaryState, now);
  else tickBackup(replica, now);
  replica.out.push(...replica.reads.tick(now));
}

function receive(replica: Replica, from: NodeId, message: Message, now: Now): void {
  if ('view' in message && message.kind !== 'start-epoch' && !isOfThisEpoch(replica, from, message.view)) return;
  switch (message.kind) {
    case 'start-epoch':
      onStartEpoch(replica, from, message, now);
      break;
    case 'get-epoch':
      break;
    case 'prepare':
      onPrepare(replica, from, message, now);
      break;
    case 'prepare-ok':
      onPrepareOk(replica, from, message);
      considerJoining(replica, from, now);
      break;
    case 'start-view-change':
      onStartViewChange(replica, from, message, now);
      break;
    case 'do-view-change':
      onDoViewChange(replica, from, message, now);
      break;
    case 'start-view':
      onStartView(replica, from, message, now);
      break;
    case 'get-state':
      onGetState(replica, from, message);
      break;
    case 'new-state':
      onNewState(replica, from, message, now);
      break;
    case 'recovery':
      onRecovery(replica, from, message);
      break;
    case 'recovery-response':
      break;
    case 'read-index':
      if (replica.primaryState !== null) replica.primaryState.reads.onRequest(from, message);
      else replica.out.push(notLeading(from, message));
      break;
    case 'read-index-reply':
      replica.out.push(...replica.reads.onReply(message, now));
      break;
    default:
      message satisfies never;
  }
}

/** A replica that has lost its disk takes part in nothing else (4.3). */
function receiveForRecovery(replica: Replica, recovery: Recovery, from: NodeId, message: Message, now: Now): void {
  if (message.kind === 'recovery-response') onRecoveryResponse(replica, recovery, from, message, now);
  else if (message.kind === 'new-state') onRecoveredState(replica, recovery, message, now);
  else if (message.kind === 'start-epoch') onEpochWhileRecovering(replica, recovery, message);
}

function persisted(replica: Replica, sequence: number, now: Now): void {
  notePersisted(replica.persistence, sequence);
  if (replica.recovery !== null) considerRecovered(replica, replica.recovery, now);
  else if (replica.primaryState !== null) advanceCommit(replica, replica.primaryState);
  else tryStartView(replica, now);
}

/**
 * Compacts the log up to a snapshot that the driver took. Ignores stale snapshots, and those of an earlier epoch, whose
 * membership is no longer known.
 */
function compact(replica: Replica, index: number, data: unknown): void {
  const { log, persistence, commitIndex, id, position } = replica;
  if (index <= log.base.index) return;
  assert(
    index <= commitIndex,
    () => `${id}: a snapshot covers only applied entries (5.1), but ends at ${index}, with ${commitIndex} applied`,
  );
  const lastView = log.viewAt(index)!;
  if (epochOf(lastView) < epochOf(position.view)) return;
  const { epoch } = position;
  const snapshot: VrSnapshot = { lastIndex: index, lastView, epoch, data };
  log.startAfter({ index, view: snapshot.lastView });
  replica.snapshot = snapshot;
  persistence.snapshot = snapshot;
  persistence.keepsLog = true;
}

function reportRole(replica: Replica): void {
  const { reported } = replica;
  const { role, term, leader } = roleStateOf(replica);
  if (role === reported.role && term === reported.term && leader === reported.leader) return;
  replica.reported = { role, term, leader };
  replica.out.push({ kind: 'role', role, term, leader });
}
