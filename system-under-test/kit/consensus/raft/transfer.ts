import { defined } from '../../../contract/defined.ts';
import { startElection } from './election.ts';
import type { Leadership } from './leadership.ts';
import { forfeitLease } from './lease.ts';
import type { Message, NodeId, Now, Refusal } from './protocol.ts';
import type { Raft } from './raft.ts';
import { isVoter, send } from './roles.ts';

/**
 * A leadership transfer: the leader rejects proposals, brings the target up to date and sends it `timeout-now`
 * (dissertation 3.10).
 */
export interface Transfer {
  /** The id of the admin command. */
  readonly id: number;
  readonly to: NodeId;
  /** When the leader aborts the transfer and resumes, so that a dead target costs at most one election timeout. */
  readonly deadlineMs: number;
  timeoutNowSent: boolean;
}

export function onTransfer(raft: Raft, id: number, to: NodeId, now: Now): void {
  const { leadership } = raft;
  const why = refusalOf(raft, to);
  if (leadership === null || why !== null) {
    raft.out.push({ kind: 'order-refused', id, why: why ?? 'not-leader' });
    return;
  }
  const deadlineMs = now.monotonicMs + raft.options.minElectionTimeoutMs;
  leadership.transfer = { id, to, deadlineMs, timeoutNowSent: false };
  advanceTransfer(raft, leadership);
}

function refusalOf({ id, leadership, log }: Raft, to: NodeId): Refusal | null {
  if (leadership === null) return 'not-leader';
  if (leadership.transfer !== null) return 'busy';
  if (to === id) return 'already-so';
  return log.configuration.voters.includes(to) ? null : 'no-voter';
}

/** Sends `timeout-now` to the target as soon as its log is complete. */
export function advanceTransfer(raft: Raft, leadership: Leadership): void {
  const { transfer } = leadership;
  if (transfer === null || transfer.timeoutNowSent) return;
  if (
    defined(leadership.peers.get(transfer.to), 'the membership is fixed during a transfer').match !== raft.log.lastIndex
  )
    return;
  transfer.timeoutNowSent = true;
  forfeitLease(raft, leadership.lease);
  send(raft, transfer.to, { kind: 'timeout-now', term: raft.term }, 0);
}

export function tickTransfer(raft: Raft, leadership: Leadership, now: Now): void {
  const { transfer } = leadership;
  if (transfer === null || now.monotonicMs < transfer.deadlineMs) return;
  leadership.transfer = null;
  raft.reached('transfer-given-up');
  // A target that received `timeout-now` may still be elected.
  if (!transfer.timeoutNowSent) raft.out.push({ kind: 'order-refused', id: transfer.id, why: 'not-caught-up' });
}

/** The leader asks this node to take over. A request from an earlier term is ignored. */
export function onTimeoutNow(
  raft: Raft,
  from: NodeId,
  message: Extract<Message, { kind: 'timeout-now' }>,
  now: Now,
): void {
  if (message.term !== raft.term || raft.leader !== from || !isVoter(raft)) return;
  startElection(raft, now, { transfer: true });
}
