import { assert } from '../assert.ts';
import type { LogRecord } from './journal.ts';
import type { Effect, Entry, Snapshot } from './protocol.ts';
import type { Raft } from './raft.ts';

/**
 * Tracks durable writes, writes in flight, and the changes of the current step. Writes complete in issue order, several
 * may be in flight, and a step issues at most one.
 */
export interface Persistence {
  /** Sequence of the last persist effect; 0 before the first. */
  issued: number;
  /** Everything up to this sequence is durable. */
  persisted: number;
  /** The persist effect that carried the current term and vote. */
  hardStateSequence: number;
  /** The current log is durable up to here. */
  stableIndex: number;
  /** Once `sequence` is durable, the current log is durable up to `lastIndex`. */
  readonly inFlight: { readonly sequence: number; lastIndex: number }[];
  /** What this step has changed: term or vote, the log from an index on (0: nothing), the snapshot. */
  hardStateChanged: boolean;
  changedFrom: number;
  snapshot: Snapshot | null;
  keepsLog: boolean;
}

export function startPersistence(stableIndex: number): Persistence {
  return {
    issued: 0,
    persisted: 0,
    hardStateSequence: 0,
    stableIndex,
    inFlight: [],
    hardStateChanged: false,
    changedFrom: 0,
    snapshot: null,
    keepsLog: true,
  };
}

/** Appends to the log and includes the entry in this step's persist effect. */
export function appendEntry(raft: Raft, entry: Entry): void {
  raft.log.append(entry);
  const { persistence } = raft;
  if (persistence.changedFrom === 0) persistence.changedFrom = entry.index;
}

/** Replaces the log from `entries[0]` on. Completed and in-flight writes of that range no longer count as durable. */
export function replaceTail(raft: Raft, entries: readonly Entry[]): void {
  const from = entries[0]!.index;
  if (from <= raft.log.lastIndex) {
    assert(
      raft.role !== 'leader',
      () => `${raft.id}: a leader only appends (Raft 5.3), but it overwrites its entry ${from}`,
    );
    assert(
      raft.rules.mayGiveWay(from, raft.commitIndex),
      () =>
        `${raft.id}: a committed entry is never overwritten (Raft 5.4.3), but entry ${from} is, with commit ${raft.commitIndex}`,
    );
    if (raft.log.configurationIndex >= from) raft.reached('configuration-rolled-back');
    raft.log.truncateFrom(from, { rollBack: raft.rules.truncationEndsConfiguration() });
    raft.reached('tail-truncated');
    forgetAfter(raft.persistence, from - 1);
  }
  for (const entry of entries) appendEntry(raft, entry);
}

/** Includes the snapshot in this step's persist effect. The log has already been cut to follow it. */
export function persistSnapshot(raft: Raft, snapshot: Snapshot, keepsLog: boolean): void {
  const { persistence } = raft;
  // In a discarded log, only the committed prefix is known to agree with the snapshot.
  if (!keepsLog) forgetAfter(persistence, Math.min(raft.commitIndex, snapshot.lastIndex));
  persistence.snapshot = snapshot;
  persistence.keepsLog = keepsLog;
}

/** The sequence that must be durable before sending a message in the current term; 0 if it already is. */
export function termBarrier(raft: Raft): number {
  const { persistence } = raft;
  if (persistence.hardStateChanged) return raft.rules.promiseWaitsFor(persistence.issued + 1);
  return raft.rules.promiseWaitsFor(
    persistence.hardStateSequence > persistence.persisted ? persistence.hardStateSequence : 0,
  );
}

/** Like `termBarrier`, for a message that also acknowledges the log up to `index`. */
export function logBarrier(raft: Raft, index: number): number {
  return Math.max(termBarrier(raft), raft.rules.promiseWaitsFor(coveredBy(raft.persistence, index)));
}

/** Like `termBarrier`, for a message that acknowledges the current step's writes. */
export function stepBarrier(raft: Raft): number {
  return raft.rules.promiseWaitsFor(raft.persistence.issued + 1);
}

/** Turns what the step has changed into its one persist effect, ahead of all other effects. */
export function flushPersistence(raft: Raft): void {
  const { persistence } = raft;
  const { hardStateChanged, changedFrom, snapshot } = persistence;
  if (!hardStateChanged && changedFrom === 0 && snapshot === null) return;
  persistence.issued += 1;
  const effect: Mutable<Extract<Effect, { kind: 'persist' }>> = { kind: 'persist', sequence: persistence.issued };
  if (hardStateChanged || changedFrom !== 0) {
    const record: Mutable<LogRecord> = {};
    if (hardStateChanged) {
      record.hard = { term: raft.term, votedFor: raft.votedFor };
      persistence.hardStateSequence = persistence.issued;
    }
    if (changedFrom !== 0) record.entries = raft.log.slice(changedFrom, raft.log.lastIndex);
    effect.record = record;
  }
  if (snapshot !== null) {
    effect.snapshot = snapshot;
    effect.keepsLog = persistence.keepsLog;
  }
  const lastIndex = changedFrom !== 0 ? raft.log.lastIndex : (snapshot?.lastIndex ?? 0);
  persistence.inFlight.push({ sequence: persistence.issued, lastIndex });
  persistence.hardStateChanged = false;
  persistence.changedFrom = 0;
  persistence.snapshot = null;
  raft.out.unshift(effect);
}

/** Records that everything up to `sequence` is durable. Late and duplicate notifications are ignored. */
export function notePersisted(persistence: Persistence, sequence: number): void {
  assert(
    sequence <= persistence.issued,
    () => `only an issued write becomes durable, but write ${sequence} of ${persistence.issued} did`,
  );
  if (sequence <= persistence.persisted) return;
  persistence.persisted = sequence;
  const { inFlight } = persistence;
  while (inFlight.length > 0 && inFlight[0]!.sequence <= sequence) {
    persistence.stableIndex = Math.max(persistence.stableIndex, inFlight.shift()!.lastIndex);
  }
}

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };

function forgetAfter(persistence: Persistence, index: number): void {
  persistence.stableIndex = Math.min(persistence.stableIndex, index);
  for (const write of persistence.inFlight) write.lastIndex = Math.min(write.lastIndex, index);
}

/** The write after which the log is durable up to `index`: the oldest one that suffices, or this step's. */
function coveredBy(persistence: Persistence, index: number): number {
  if (index <= persistence.stableIndex) return 0;
  for (const write of persistence.inFlight) if (write.lastIndex >= index) return write.sequence;
  return persistence.issued + 1;
}
