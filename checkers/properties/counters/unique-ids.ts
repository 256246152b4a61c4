import type { Checker } from '../../checker.ts';
import { byKey, ofKey } from '../../framework/keyed.ts';
import { Notes } from '../../framework/notes.ts';
import { checkNoOptions } from '../../framework/options.ts';
import { type PropertySpec, property } from '../../framework/property.ts';
import { whyUnclearWrite, withRefusalsFailed } from '../../framework/results.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { pass, undecided } from '../../verdict.ts';

const spec: PropertySpec = {
  name: 'unique-ids',
  writes: ['generate'],
  reads: [],
  others: 'ignored',
  summary: 'generate never returns an id twice',
  promise: 'ids are unique',
  prefixClosed: true,
  violations: {
    duplicate: {
      kind: 'duplicate id',
      headline: 'An id was issued twice',
      many: '{count} duplicate ids were issued',
      what: 'duplicate ids',
    },
  },
};

/**
 * Checks that no id is issued twice.
 *
 * This is Jepsen's `unique-ids`. The value of every ok `generate` is an id. Each key is a separate generator.
 *
 * Detects: two structurally equal acknowledged ids. Does not detect duplicates issued to indeterminate operations, and does
 * not check the order of ids.
 *
 * Runs in linear time, with 4 bytes per value.
 *
 * @example
 * import { readHistory, uniqueIds } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"generate"}
 * {"process":0,"type":"ok","f":"generate","value":7}
 * {"process":1,"type":"invoke","f":"generate"}
 * {"process":1,"type":"ok","f":"generate","value":7}
 * `);
 * const limits = { timeMs: 1000, memoryBytes: 2 ** 30, now: () => performance.now() };
 * if (read.kind === 'history') console.log(uniqueIds().check(read.history, limits).verdict.kind); // violation
 */
export function uniqueIds(...none: []): Checker {
  checkNoOptions('uniqueIds', none);
  return property(spec, (recorded, budget, { violations, skipped }) => {
    const history = withRefusalsFailed(recorded, spec.writes);
    const notes = new Notes(history);
    budget.claim(4 * history.values.size + 8 * history.length);
    const generate = history.names.find('generate');
    const previousOf = new Int32Array(history.values.size).fill(ABSENT);
    const nil = history.values.find(null);
    let acknowledged = 0;
    let last = ABSENT;
    let isCompared = false;
    for (const { key, operations } of byKey(history)) {
      for (const op of operations) {
        budget.step();
        if (history.f[op] !== generate || history.outcome[op] !== OK) continue;
        const id = history.output[op]!;
        if (id === ABSENT || (id === nil && history.result[op] !== ABSENT && history.result[op] !== nil)) {
          skipped.partly(`generate at index ${history.index(op)} is ok but has no id`);
          continue;
        }
        const unclear = whyUnclearWrite(history, op);
        if (unclear !== undefined && history.result[op] !== id) {
          skipped.partly(unclear);
          continue;
        }
        acknowledged++;
        if (id === nil) notes.add('null', () => ['generate returned null, which was taken for an id', op]);
        if (last !== ABSENT && history.key[last] === key) {
          isCompared = true;
          const before = typeOf(history, history.output[last]!);
          const now = typeOf(history, id);
          if (before !== now)
            notes.add('types', () => [`ids of different types (${before}, ${now}) never count as equal`, op]);
        }
        last = op;
        const previous = previousOf[id]!;
        previousOf[id] = op;
        if (previous === ABSENT || history.key[previous] !== key) continue;
        violations.add('duplicate', op, () => ({
          why: `id ${canonical(history.values.get(id))}${ofKey(history, key)} was issued twice`,
          operations: [previous, op],
          despite: 'earlier-writes',
        }));
      }
    }
    if (last !== ABSENT && !isCompared) notes.add('single', () => ['no key has two ids, so none were compared', last]);
    const details = { acknowledged, ...notes.details(), ...violations.details(history) };
    if (violations.any) return { verdict: violations.verdict(history), details };
    return { verdict: acknowledged === 0 ? undecided('no id was generated') : pass, details };
  });
}

const typeOf = ({ values }: History, id: number): string =>
  values.list(id) === ABSENT ? typeof values.get(id) : 'list';
