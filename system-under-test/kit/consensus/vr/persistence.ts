import { assert } from '../assert.ts';
import type { Effect } from '../consensus.ts';
import type { VrRecord } from './journal.ts';
import type { VrSnapshot } from './messages.ts';
import type { Replica } from './replica.ts';

/** Tracks durable writes, writes in flight, and the changes of the current step. Writes complete in order. */
export interface Persistence {
  /** Sequence of the last persist effect; 0 before the first. */
  issued: number;
  /** Everything up to this sequence is on disk. */
  persisted: number;
  /** The persist effect that carried the current position. */
  positionSequence: number;
  /** The current log is durable up to here. */
  stableIndex: number;
  /** Once `sequence` is durable, the current log is durable up to `lastIndex`. */
  readonly inFlight: { readonly sequence: number; lastIndex: number }[];
  /** What this step has changed: the position, the log after an index, the snapshot and, if need be, all before it. */
  positionChanged: boolean;
  changedAfter: number | null;
  snapshot: VrSnapshot | null;
  keepsLog: boolean;
}

export const startPersistence = (stableIndex: number): Persistence => ({
  issued: 0,
  persisted: 0,
  positionSequence: 0,
  stableIndex,
  inFlight: [],
  positionChanged: false,
  changedAfter: null,
  snapshot: null,
  keepsLog: true,
});

export function logChangedAfter({ persistence }: Replica, index: number): void {
  persistence.changedAfter = Math.min(persistence.changedAfter ?? index, index);
  persistence.stableIndex = Math.min(persistence.stableIndex, index);
  for (const write of persistence.inFlight) write.lastIndex = Math.min(write.lastIndex, index);
}

/** Whether this step has changes to persist. */
export const isWriting = ({ positionChanged, changedAfter, snapshot }: Persistence): boolean =>
  positionChanged || changedAfter !== null || snapshot !== null;

export const isPositionDurable = ({ persistence }: Replica): boolean =>
  !persistence.positionChanged && persistence.positionSequence <= persistence.persisted;

/** The sequence that must be durable before sending a message that reveals the current position; 0 if it already is. */
export function positionBarrier({ persistence, rules }: Replica): number {
  const { positionChanged, positionSequence, issued, persisted } = persistence;
  if (positionChanged) return rules.promiseWaitsFor(issued + 1);
  return positionSequence > persisted ? rules.promiseWaitsFor(positionSequence) : 0;
}

/** Like `positionBarrier`, for a message that acknowledges the current step's writes. */
export const stepBarrier = ({ persistence, rules }: Replica): number => rules.promiseWaitsFor(persistence.issued + 1);

/** Turns what the step has changed into its one persist effect, ahead of all other effects. */
export function flushPersistence(replica: Replica): void {
  const { persistence, log } = replica;
  if (!isWriting(persistence)) return;
  const { positionChanged, changedAfter, snapshot, keepsLog } = persistence;
  persistence.issued += 1;
  const sequence = persistence.issued;
  if (positionChanged) persistence.positionSequence = sequence;
  if (changedAfter !== null) persistence.inFlight.push({ sequence, lastIndex: log.lastIndex });
  const record: VrRecord = {
    ...(positionChanged && { position: replica.position }),
    ...(changedAfter !== null && { after: changedAfter, entries: log.after(changedAfter) }),
  };
  const effect: Effect<never, VrRecord> = {
    kind: 'persist',
    sequence,
    ...((positionChanged || changedAfter !== null) && { record }),
    ...(snapshot !== null && { snapshot, keepsLog }),
  };
  persistence.positionChanged = false;
  persistence.changedAfter = null;
  persistence.snapshot = null;
  replica.out.unshift(effect);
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
  while (inFlight.length > 0 && inFlight[0]!.sequence <= sequence)
    persistence.stableIndex = Math.max(persistence.stableIndex, inFlight.shift()!.lastIndex);
}
