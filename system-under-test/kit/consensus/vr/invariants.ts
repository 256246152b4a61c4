import { BrokenInvariant } from '../assert.ts';
import { isNormal, primaryOf, type Replica } from './replica.ts';

/**
 * Invariants checked after every step, in production too; each costs O(1). Section numbers refer to "Viewstamped
 * Replication Revisited".
 *
 * They are chains of conditions, because the closures of `assert` would dominate their cost.
 */
export function checkInvariants(replica: Replica): void {
  const broken = brokenProgress(replica) ?? brokenLog(replica) ?? brokenPrimary(replica) ?? brokenDurability(replica);
  if (broken !== undefined) throw new BrokenInvariant(`${replica.id}: ${broken}`);
}

/** What never moves backwards from one step to the next. */
function brokenProgress({ checked, position, log, rules, commitIndex }: Replica): string | undefined {
  const { view, normalView } = position;
  const before = checked.position;
  if (view < before.view) return `the view never decreases (4.2), but went from ${before.view} to ${view}`;
  if (!rules.mayFollow(normalView, before.normalView))
    return `a log is never replaced by that of an earlier view (4.2), but that of ${normalView} replaced that of ${before.normalView}`;
  if (commitIndex < checked.commitIndex)
    return `a committed entry stays committed, but the commit index went from ${checked.commitIndex} to ${commitIndex}`;
  if (log.base.index < checked.baseIndex)
    return `only a later snapshot replaces a snapshot (5.1), but ${log.base.index} replaced ${checked.baseIndex}`;
  return undefined;
}

/** The order of the indexes, snapshot <= committed <= last, and of the views, last entry's <= normal <= entered. */
function brokenLog({ position, log, rules, snapshot, commitIndex, recovery }: Replica): string | undefined {
  const { view, normalView } = position;
  const snapshotIndex = snapshot?.lastIndex ?? 0;
  if (snapshotIndex !== log.base.index)
    return `the log begins where the snapshot ends (5.1), but the snapshot ends at ${snapshotIndex}, with ${log.describe()}`;
  if (log.base.index > commitIndex)
    return `only committed entries are compacted (5.1), but commit is ${commitIndex}, with ${log.describe()}`;
  if (!rules.mayGiveWay(log.lastIndex, commitIndex))
    return `the log holds every committed entry, but commit is ${commitIndex}, with ${log.describe()}`;
  if (normalView > view)
    return `a replica enters a view before it adopts that view's log (4.2), but has the log of ${normalView} in view ${view}`;
  // A crash during recovery can leave a snapshot without a position.
  if (recovery === null && !rules.mayContinue(log.lastView, normalView))
    return `a view's log has no entry of a later view, but view ${normalView} has ${log.describe()}`;
  return undefined;
}

function brokenPrimary(replica: Replica): string | undefined {
  if (replica.primaryState === null) return undefined;
  const { id, checked, position, log, leader } = replica;
  const { view } = position;
  if (primaryOf(replica) !== id || leader !== id)
    return `the view number determines the primary (4), but this replica leads view ${view} of ${primaryOf(replica)} and names ${leader}`;
  if (!isNormal(replica))
    return `a primary serves only in normal status (4.1), but leads view ${view} with the log of ${position.normalView}`;
  if (checked.wasPrimary && view === checked.position.view && log.lastIndex < checked.lastIndex)
    return `a primary only appends (4.1), but its last index went from ${checked.lastIndex} to ${log.lastIndex}`;
  return undefined;
}

function brokenDurability({ checked, position, log, persistence, recovery }: Replica): string | undefined {
  if (recovery === null && position !== checked.position && persistence.positionSequence <= checked.issued)
    return `a new position is persisted by the step that takes it, but view ${position.view} was not`;
  if (recovery?.sequence === null && persistence.positionSequence > 0)
    return 'a recovering replica persists no position before it has a log (4.3), or it would appear recovered after a crash';
  if (persistence.stableIndex > log.lastIndex)
    return `a removed entry no longer counts as durable, but ${persistence.stableIndex} does, with ${log.describe()}`;
  return undefined;
}

/** Remembers this step for the next one's checks. */
export function rememberStep({ checked, position, primaryState, commitIndex, log, persistence }: Replica): void {
  checked.position = position;
  checked.wasPrimary = primaryState !== null;
  checked.commitIndex = commitIndex;
  checked.baseIndex = log.base.index;
  checked.lastIndex = log.lastIndex;
  checked.issued = persistence.issued;
}
