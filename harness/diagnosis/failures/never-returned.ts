import type { History } from '../../../checkers/history/history.ts';
import { MajorityCrashes } from './majority-crashes.ts';
import { isValue, type Overwrite, valueExpected, valueRead, valueWritten } from './overwrite.ts';

/**
 * Whether the newer value that a read missed was lost: no later operation saw it, and either a majority had crashed
 * since it was last seen, or a swap then succeeded from the older value. Otherwise, a replica may only have lagged until
 * the next write.
 */
export function neverReturned(history: History, read: number, { by, cause }: Overwrite): boolean {
  const found = valueRead(history, read) ?? null;
  let lastSeen = cause;
  let isRewritten = false;
  let isSwapped = false;
  for (let op = 0; op < history.length; op++) {
    if (history.key[op] !== history.key[read]) continue;
    const seen = valueRead(history, op);
    if (isValue(seen === undefined ? valueExpected(history, op) : seen, by) && !history.precedes(op, read))
      return false;
    if (op <= cause) continue;
    if (isValue(seen, by)) lastSeen = op;
    const written = valueWritten(history, op);
    isRewritten ||= isValue(written, found);
    isSwapped ||= !isRewritten && isValue(seen, found) && written !== undefined && history.precedes(cause, op);
  }
  return isSwapped || new MajorityCrashes(history).restartBetween(lastSeen, read) !== undefined;
}
