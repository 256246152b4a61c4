import { type History, UNKNOWN } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { valueAt } from '../effects.ts';
import type { RegisterFeatures } from '../register-contests.ts';
import { countOverlaps, overlapping, tookEffect } from './overlaps.ts';
import { groupedByKey, type Situation, sentOperations } from './situation.ts';

const deletes = ['delete', 'compare-and-delete'];

/** The value that a `cas` or a `compare-and-delete` expects. */
function expectedBy(history: History, op: number): Value | undefined {
  const input = valueAt(history, history.input[op]);
  return Array.isArray(input) ? input[0] : input;
}

function countRaces(history: History, areCreates: boolean): number {
  const swaps = sentOperations(history, ['cas']).filter((op) => (expectedBy(history, op) === null) === areCreates);
  const races = Map.groupBy(swaps, (op) => `${history.key[op]} ${expectedBy(history, op)}`);
  return countOverlaps(history, races.values(), (op) => tookEffect(history, op));
}

/** Counts the answered operations among `later` that follow a successful one among `earlier` on their key. */
function countAfter(
  history: History,
  earlier: readonly string[],
  later: readonly string[],
  matches: (first: number, second: number) => boolean,
): number {
  const isAmong = (names: readonly string[], op: number): boolean => names.includes(history.names.get(history.f[op]!));
  return groupedByKey(history, sentOperations(history, [...earlier, ...later])).flatMap((operations) => {
    const firsts = operations.filter((op) => isAmong(earlier, op) && tookEffect(history, op));
    return operations
      .filter((op) => isAmong(later, op) && history.outcome[op] !== UNKNOWN)
      .filter((op) => firsts.some((first) => history.precedes(first, op) && matches(first, op)));
  }).length;
}

const outdated = (name: string, f: string): Situation => ({
  name,
  count: (history) =>
    countAfter(history, ['cas'], [f], (swap, op) => {
      const expected = expectedBy(history, op);
      return expected !== null && expected === expectedBy(history, swap);
    }),
});

const ofSwaps: readonly Situation[] = [
  {
    name: 'concurrent swaps from one value',
    isMain: true,
    needsTwoClients: true,
    count: (history) => countRaces(history, false),
  },
  { name: 'concurrent creates of one key', needsTwoClients: true, count: (history) => countRaces(history, true) },
  outdated('swaps from an outdated value', 'cas'),
];

const swapsAfterDelete: Situation = {
  name: 'swaps after a delete',
  count: (history) => countAfter(history, deletes, ['cas'], (_, op) => expectedBy(history, op) !== null),
};

const recreations: Situation = {
  name: 'writes that recreated a key',
  count: (history) => countAfter(history, deletes, ['cas', 'write'], (_, op) => tookEffect(history, op)),
};

export function registerSituations(features: RegisterFeatures): Situation[] {
  const { cas, compareAndDelete, recreate } = features;
  const mayDelete = features.delete || compareAndDelete;
  return [
    overlapping('concurrent operations on one key', ['read', 'write', 'cas']),
    ...(cas ? ofSwaps : []),
    ...(cas && mayDelete ? [swapsAfterDelete] : []),
    ...(cas && compareAndDelete ? [outdated('deletes of an outdated value', 'compare-and-delete')] : []),
    ...(mayDelete && recreate ? [recreations] : []),
  ];
}
