import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import { resultOf } from '../../../checkers/properties/locks/lock-operations.ts';
import { cellOf, endTimesOf, operationName, startsBeforeEnd } from '../history-columns.ts';

const maxUses = 3;
const maxReleases = 2;

export const succeeded = (history: History, op: number): boolean =>
  history.outcome[op] === OK && resultOf(history, op) !== false && resultOf(history, op) !== null;

/**
 * The last releases and renewals, by any client, that may have taken effect between two grants of a lock. They show who
 * held it, and why it became free. Releases have priority, and so have operations that were acknowledged.
 */
export function usesBetween(history: History, first: number, second: number): number[] {
  const endedNs = endTimesOf(history);
  const own: number[] = [];
  for (let op = 0; op < history.length && startsBeforeEnd(history, op, second); op++)
    if (history.key[op] === history.key[first] && history.outcome[op] !== FAILED) own.push(op);
  const named = (f: string): number[] => own.filter((op) => operationName(history, op) === f);
  const start = Math.min(first, second);
  const previousGrant = named('acquire').findLast((op) => op < start && succeeded(history, op)) ?? start;
  // The previous holder's request may still arrive after its client has given up.
  const isPending = (op: number): boolean =>
    history.outcome[op] !== OK && (op > previousGrant || cellOf(endedNs, op) >= cellOf(history.invokedNs, start));
  const isAcknowledged = (op: number): boolean => succeeded(history, op) && startsBeforeEnd(history, start, op);
  const byPriority = (f: string): number[] => [...named(f).filter(isPending), ...named(f).filter(isAcknowledged)];
  return [...byPriority('renew'), ...byPriority('release').slice(-maxReleases)].slice(-maxUses).sort((a, b) => a - b);
}
