import { type History, OK, UNKNOWN } from '../../../checkers/history/history.ts';
import { isRefusal, valueAt } from '../effects.ts';
import { groupedByKey, type Situation, sentOperations } from './situation.ts';

/**
 * Counts the operations that started before an earlier one of their group had completed. One of the two must have
 * succeeded, and neither may be indeterminate, because such an operation overlaps all later ones.
 */
export function countOverlaps(
  history: History,
  groups: Iterable<readonly number[]>,
  hasSucceeded = (op: number): boolean => history.outcome[op] === OK,
): number {
  let count = 0;
  for (const group of groups) {
    let anyEnd = -1;
    let successEnd = -1;
    for (const op of group) {
      if (history.outcome[op] === UNKNOWN) continue;
      const isSuccess = hasSucceeded(op);
      if (history.invokedAt[op]! < (isSuccess ? anyEnd : successEnd)) count++;
      anyEnd = Math.max(anyEnd, history.completedAt[op]!);
      if (isSuccess) successEnd = Math.max(successEnd, history.completedAt[op]!);
    }
  }
  return count;
}

export const tookEffect = (history: History, op: number): boolean =>
  history.outcome[op] === OK && !isRefusal(history, op, history.names.get(history.f[op]!));

/** Operations with these names that overlapped on one key. */
export const overlapping = (name: string, operations: readonly string[]): Situation => ({
  name,
  needsTwoClients: true,
  count: (history) => countOverlaps(history, groupedByKey(history, sentOperations(history, operations))),
});

/** Operations with these names that overlapped, on any keys. */
export const concurrent = (name: string, operations: readonly string[]): Situation => ({
  name,
  needsTwoClients: true,
  count: (history) => countOverlaps(history, [sentOperations(history, operations)]),
});

export const conflictingTransactions: Situation = {
  name: 'concurrent transactions on one key',
  needsTwoClients: true,
  count(history) {
    const byKey = new Map<unknown, number[]>();
    for (const op of sentOperations(history, ['txn'])) {
      const steps = valueAt(history, history.input[op]);
      for (const key of new Set(Array.isArray(steps) ? steps.map((step) => step?.[1]) : [])) {
        if (!byKey.has(key)) byKey.set(key, []);
        byKey.get(key)?.push(op);
      }
    }
    return countOverlaps(history, byKey.values());
  },
};
