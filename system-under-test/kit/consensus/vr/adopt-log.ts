import { assert } from '../assert.ts';
import type { Entry } from '../consensus.ts';
import { baseOf } from './journal.ts';
import type { MessageOf, VrSnapshot } from './messages.ts';
import { logChangedAfter } from './persistence.ts';
import type { Replica } from './replica.ts';

/** Replaces the local log by the sender's, atomically. Returns false if the two could not be joined. */
export function adoptLog(replica: Replica, message: MessageOf<'new-state'>): boolean {
  const { log, position, commitIndex } = replica;
  const { snapshot, normalView } = message;
  // A replica that has the snapshot's last entry has all earlier ones, and may have acknowledged later ones.
  const isNew = snapshot !== null && log.viewAt(snapshot.lastIndex) !== snapshot.lastView;
  if (isNew && snapshot.lastIndex > commitIndex) install(replica, snapshot);
  // Entries that the local snapshot covers are committed, and so the same everywhere.
  const covered = Math.max(0, log.base.index - message.after);
  const after = message.after + covered;
  if (covered === 0 && log.viewAt(after) !== message.afterView) return false;
  const entries = message.entries.slice(covered);
  const known = entries.findIndex(({ index, term }) => log.viewAt(index) !== term);
  const isSameView = normalView === position.normalView;
  if (known !== -1) continueLog(replica, after + known, entries.slice(known));
  else if (!isSameView && after + entries.length < log.lastIndex) continueLog(replica, after + entries.length, []);
  return true;
}

/** Replaces everything after `index` by these entries. */
export function continueLog(replica: Replica, index: number, entries: readonly Entry[]): void {
  const { log, rules, commitIndex, id } = replica;
  if (index < log.lastIndex) {
    assert(
      rules.mayGiveWay(index, commitIndex),
      () =>
        `${id}: a committed entry survives every view change (8.1), but the log is cut after ${index}, with commit ${commitIndex}`,
    );
    log.cutAfter(index);
    replica.reached('tail-truncated');
  }
  const { lastView } = log;
  const [first] = entries;
  if (first !== undefined)
    assert(
      rules.mayContinue(lastView, first.term),
      () => `${id}: views never decrease along a log, but an entry of view ${first.term} follows ${log.describe()}`,
    );
  logChangedAfter(replica, index);
  log.append(entries);
}

function install(replica: Replica, snapshot: VrSnapshot): void {
  const { log, persistence } = replica;
  log.replaceBy(baseOf(snapshot));
  logChangedAfter(replica, 0);
  persistence.changedAfter = snapshot.lastIndex;
  persistence.snapshot = snapshot;
  persistence.keepsLog = false;
  replica.snapshot = snapshot;
  replica.commitIndex = snapshot.lastIndex;
  replica.out.push({ kind: 'restore', snapshot });
  replica.reached('snapshot-installed');
}
