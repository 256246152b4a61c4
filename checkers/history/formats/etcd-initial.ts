import { type Exchange, stepsOf, textOf } from './etcd-requests.ts';
import { changesStore, revisionOf } from './etcd-revisions.ts';
import type { Interval } from './interval-events.ts';

/** A new store has revision 1, so its first write gets 2. */
const firstChange = 2;

/** Stands for a value that no response shows. */
const unknownValue = { '(initial)': true };

/**
 * The writes that explain what a used store held before the first request, which `exchanges` must begin with. A key's
 * `ModRevision` proves that its value is older than the history. Any other key may have existed with an unknown value.
 */
export function initialWrites(exchanges: readonly Exchange[], keys: Iterable<string>): Interval[] {
  const answered = exchanges.filter((exchange) => revisionOf(exchange) > 0);
  const first = answered.reduce((least, exchange) => Math.min(least, revisionOf(exchange)), Number.POSITIVE_INFINITY);
  const [earliest] = exchanges;
  if (earliest === undefined || answered.length === 0 || first <= firstChange) return [];
  const startsWithChange = answered.some((exchange) => revisionOf(exchange) === first && changesStore(exchange));
  const values = valuesAt(startsWithChange ? first - 1 : first, answered);
  const { line } = earliest;
  const from = typeof earliest.from === 'bigint' ? earliest.from - 1n : earliest.from - 1;
  return Array.from(keys, (key): Interval => {
    const value = values.get(key);
    const write = { client: undefined, from, line, call: { f: 'write', key, value: value ?? unknownValue } };
    return value === undefined
      ? { ...write, to: undefined, completion: { type: 'info' } }
      : { ...write, to: from, completion: { type: 'ok', value } };
  });
}

/** The latest value of each key that a response shows to be at least as old as this revision. */
function valuesAt(revision: number, exchanges: readonly Exchange[]): Map<string, string> {
  const pairs = exchanges
    .flatMap((exchange) => stepsOf(exchange).filter(({ step }) => !step.Range?.KeysOnly && !step.Range?.Revision))
    .flatMap(({ result }) => result?.KVs ?? [])
    .filter(({ ModRevision = 0 }) => ModRevision > 0 && ModRevision <= revision)
    .sort((a, b) => Number(a.ModRevision) - Number(b.ModRevision));
  return new Map(pairs.map(({ Key = '', Value }) => [Key, textOf(Value)]));
}
