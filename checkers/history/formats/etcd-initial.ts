import type { Value } from '../operation.ts';
import { type Exchange, stepsOf, textOf } from './etcd-requests.ts';
import { changesStore, revisionOf } from './etcd-revisions.ts';
import type { Interval } from './interval-events.ts';

/** A request, and the operations that it became. */
export interface Translated {
  readonly exchange: Exchange;
  readonly accesses: readonly Pick<Interval, 'call' | 'completion'>[];
}

/** A new store has revision 1, so its first write gets 2. */
const firstChange = 2;

/** Stands for a value that no response shows. */
const unknownValue = { '(initial)': true };

/** The writes that explain what a used store held before the first request, which `requests` must begin with. */
export function initialWrites(requests: readonly Translated[]): Interval[] {
  const answered = requests.filter(({ exchange }) => revisionOf(exchange) > 0).sort(inOrderOfEffect);
  const earliest = requests[0]?.exchange;
  const first = answered[0]?.exchange;
  if (earliest === undefined || first === undefined || revisionOf(first) <= firstChange) return [];
  const revision = revisionOf(first) - Number(changesStore(first));
  const values = new Map([...keysFoundFirst(answered), ...valuesAt(revision, answered)]);
  const from = typeof earliest.from === 'bigint' ? earliest.from - 1n : earliest.from - 1;
  const span = { client: undefined, from, to: from, line: earliest.line };
  return Array.from(values, ([key, value]) => ({
    ...span,
    call: { f: 'write', key, value },
    completion: { type: 'ok', value },
  }));
}

/** A change precedes the reads that report its revision. */
const inOrderOfEffect = ({ exchange: a }: Translated, { exchange: b }: Translated): number =>
  revisionOf(a) - revisionOf(b) || Number(changesStore(b)) - Number(changesStore(a));

/** The keys whose first operation shows that they existed, but not their value: a delete, or a list of keys. */
function keysFoundFirst(answered: readonly Translated[]): [string, Value][] {
  const definite = answered.flatMap(({ accesses }) => accesses).filter(({ completion }) => completion.type === 'ok');
  const found: [string, Value][] = [];
  for (const [key, [first]] of Map.groupBy(definite, ({ call }) => String(call.key)))
    if (first?.call.f === 'cas' || first?.completion.result === true) found.push([key, unknownValue]);
  return found;
}

/** The latest value of each key whose `ModRevision` shows that it is at least as old as this revision. */
function valuesAt(revision: number, answered: readonly Translated[]): [string, Value][] {
  const results = answered.flatMap(({ exchange }) =>
    stepsOf(exchange).filter(({ step: { Range } }) => {
      const isCurrent = !Range?.Revision || Range.Revision === revisionOf(exchange);
      return isCurrent && !Range?.KeysOnly;
    }),
  );
  return results
    .flatMap(({ result }) => result?.KVs ?? [])
    .filter(({ ModRevision = 0 }) => ModRevision > 0 && ModRevision <= revision)
    .sort((a, b) => Number(a.ModRevision) - Number(b.ModRevision))
    .map(({ Key = '', Value }) => [Key, textOf(Value)]);
}
