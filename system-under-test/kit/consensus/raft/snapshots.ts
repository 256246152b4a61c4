import { assert } from '../assert.ts';
import type { Leadership, Peer } from './leadership.ts';
import { persistSnapshot, stepBarrier, termBarrier } from './persistence.ts';
import type { Message, NodeId, Now, Snapshot } from './protocol.ts';
import type { Raft } from './raft.ts';
import { recordLeaderContact } from './replication.ts';
import { send } from './roles.ts';

/** Compacts the log up to a snapshot that the driver took (Raft 7). Stale snapshots are ignored. */
export function onCompact(raft: Raft, index: number, data: unknown): void {
  if (index <= raft.log.baseIndex) return;
  assert(
    index <= raft.appliedIndex,
    () =>
      `${raft.id}: a snapshot covers only applied entries (Raft 7), but ends at ${index}, with ${raft.appliedIndex} applied`,
  );
  const config = raft.log.configurationAt(index);
  const covered: Snapshot = { lastIndex: index, lastTerm: raft.log.termAt(index)!, config, data };
  raft.log.startAfter(covered);
  const snapshot = { ...covered, config: raft.rules.configurationInSnapshot(config, raft.bootstrap) };
  raft.snapshot = snapshot;
  persistSnapshot(raft, snapshot, true);
}

/**
 * For a peer that lacks entries this log no longer has. The next request probes right after the snapshot, so a
 * rejection means that the snapshot was lost; it is then resent, at most once per election timeout. Returns whether it
 * was sent now.
 */
export function sendSnapshot(raft: Raft, leadership: Leadership, peer: Peer, now: Now): boolean {
  const { snapshot, options } = raft;
  assert(
    snapshot !== null,
    () =>
      `${raft.id}: a snapshot covers the entries that the log lacks (Raft 7), but there is none, ${raft.log.describe()}`,
  );
  peer.probing = true;
  peer.probeSent = true;
  peer.next = snapshot.lastIndex + 1;
  if (now.monotonicMs - peer.snapshotSentMs < options.minElectionTimeoutMs) return false;
  peer.snapshotSentMs = now.monotonicMs;
  const { latest: round } = leadership.rounds;
  send(raft, peer.id, { kind: 'install-snapshot', term: raft.term, snapshot, round }, 0);
  return true;
}

/** The sender leads the current term. */
export function onInstallSnapshot(
  raft: Raft,
  from: NodeId,
  message: Extract<Message, { kind: 'install-snapshot' }>,
  now: Now,
): void {
  recordLeaderContact(raft, from, message.term, now);
  const { snapshot, round } = message;
  const { commitIndex, log } = raft;
  const replaced = raft.rules.snapshotReplaces(snapshot, { commitIndex, termAt: (index) => log.termAt(index) });
  if (replaced === 'nothing') {
    const matched = Math.min(commitIndex, raft.persistence.stableIndex);
    send(raft, from, { kind: 'append-reply', term: raft.term, success: true, matched, round }, termBarrier(raft));
    return;
  }
  install(raft, snapshot, { keepsLog: replaced === 'prefix' });
  const after = stepBarrier(raft);
  send(raft, from, { kind: 'append-reply', term: raft.term, success: true, matched: snapshot.lastIndex, round }, after);
}

function install(raft: Raft, snapshot: Snapshot, { keepsLog }: { readonly keepsLog: boolean }): void {
  const { log } = raft;
  persistSnapshot(raft, snapshot, keepsLog);
  if (keepsLog) log.startAfter(snapshot);
  else log.replaceBy(snapshot);
  raft.snapshot = snapshot;
  raft.commitIndex = snapshot.lastIndex;
  raft.appliedIndex = snapshot.lastIndex;
  raft.out.push({ kind: 'restore', snapshot });
  raft.reached(keepsLog ? 'snapshot-kept-log' : 'snapshot-installed');
}
