import fc from 'fast-check';
import { expect, test } from 'vitest';
import { notesOf } from '../../../../checkers/framework/notes.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import { log } from '../../../../checkers/properties/queues/log.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkShorts, kindsOf } from '../check-helpers.ts';

type End = 'ok' | 'fail' | 'info';
let process = 0;
const call = (f: string, request: Value, response: Value, end: End, phase = 'load'): Short[] => {
  process++;
  return [
    [process, 'invoke', f, { phase, value: request }],
    [process, end, f, { phase, value: end === 'ok' ? response : request }],
  ];
};
const add = (element: string, offset: number, end: End = 'ok') => call('produce', element, offset, end);
/** Records as `1a 2b`. */
const get = (from: number, records: string, phase?: string) =>
  call(
    'fetch',
    from,
    records.match(/\d\w/g)?.map(([offset, element]) => [Number(offset), element!]) ?? [],
    'ok',
    phase,
  );

/** The same calls, sent to one node. */
const at = (node: string, ...calls: Short[][]) =>
  calls.flat().map(([who, type, f, more]): Short => [who, type, f, { ...more, node }]);

test.each<[what: string, calls: readonly Short[][], expected: string | readonly string[]]>([
  ['all is there, with gaps', [add('a', 1), add('b', 4), get(0, '1a'), get(2, '4b'), get(5, '', 'final')], 'pass'],
  ['a fetch lags behind', [add('a', 1), get(0, ''), get(0, '1a', 'final')], 'pass'],
  ['a final reader lags and catches up', [add('a', 1), at('n1', get(0, '', 'final'), get(0, '1a', 'final'))], 'pass'],
  [
    'one replica lacks the tail',
    [add('a', 1), at('n1', get(0, '1a', 'final')), at('n2', get(0, '', 'final'))],
    ['lost'],
  ],
  [
    'the replica that lacks the tail is read first',
    [add('a', 1), at('n2', get(0, '', 'final')), at('n1', get(0, '1a', 'final'))],
    ['lost'],
  ],
  [
    'a final reader lags and stops early',
    [add('a', 1), add('b', 2), at('n1', get(0, '', 'final'), get(0, '1a', 'final'))],
    'undecided',
  ],
  [
    'fetched, never acknowledged, and then lost',
    [add('a', 1), add('b', 0, 'info'), get(0, '1a 2b'), get(2, '', 'final')],
    ['lost'],
  ],
  ['a failed produce is retried', [add('a', 0, 'fail'), add('a', 1), get(0, '1a', 'final')], 'pass'],
  [
    'equal elements hide no loss',
    [add('a', 1), add('a', 2), add('b', 3), get(0, '1a 2a'), get(3, '', 'final')],
    ['lost'],
  ],
  ['an indeterminate produce took effect', [add('a', 0, 'info'), add('b', 2), get(0, '1a 2b')], 'pass'],
  ['never read to the end', [add('a', 1), add('b', 2), get(0, '1a', 'final')], 'undecided'],
  ['lost at the end', [add('a', 1), add('b', 2), get(0, '1a 2b'), get(2, '', 'final')], ['lost']],
  ['lost in the middle', [add('a', 1), add('b', 2), get(0, '2b', 'final')], ['lost']],
  ['replaced', [add('a', 1), add('b', 1), get(0, '1b', 'final')], ['lost', 'overwritten']],
  ['twice', [add('a', 1), get(0, '1a 2a')], ['duplicate']],
  ['an element that was never produced', [add('a', 1), get(0, '1a 2z')], ['phantom']],
  [
    'a phantom that is gone again',
    [add('a', 1), get(0, '1a 2z'), get(0, '1a', 'final'), get(2, '', 'final')],
    ['phantom'],
  ],
  ['a phantom whose offset is used later', [get(0, '1z'), add('a', 1), get(0, '1a', 'final')], ['phantom']],
  ['its produce failed', [add('a', 1), add('b', 0, 'fail'), get(0, '1a 2b')], ['phantom']],
  ['an element placed before an earlier one', [add('a', 2), add('b', 1), get(0, '1b 2a')], ['reordered']],
  ['offsets go back', [add('a', 1), add('b', 2), get(0, '2b 1a')], ['backwards']],
  ['a fetch that starts before the requested offset', [add('a', 1), get(2, '1a')], ['backwards']],
  ['skipped', [add('a', 1), add('b', 2), get(0, '2b'), get(0, '1a 2b')], ['skipped']],
  ['equal elements', [add('a', 1), add('a', 2), get(0, '1a 2a')], 'undecided'],
  ['a response that is not a list of records', [add('a', 1), call('fetch', 0, ['a'], 'ok')], 'undecided'],
])('%s', (_, calls, expected) => {
  const finding = checkShorts(log(), calls.flat());
  if (typeof expected === 'string') expect(finding.verdict.kind).toBe(expected);
  else expect(kindsOf(finding)).toEqual(expected);
});

test('without phases, an empty fetch may only lag', () => {
  const plain = (calls: Short[][]) =>
    calls.flat().map(([who, type, f, more]): Short => [who, type, f, { value: more!.value! }]);
  expect(checkShorts(log(), plain([add('a', 1), get(0, '')])).verdict.kind).toBe('undecided');
  expect(checkShorts(log(), plain([add('a', 1), get(0, '1a'), get(0, '')])).verdict.kind).toBe('pass');
  expect(kindsOf(checkShorts(log(), plain([add('a', 1), add('b', 2), get(0, '2b')])))).toEqual(['lost']);
  expect(checkShorts(log(), plain([add('a', 1), get(0, ''), add('b', 2), get(0, '1a 2b')])).verdict.kind).toBe('pass');
});

interface Span {
  readonly begins: number;
  readonly ends: number;
}
interface Produce extends Span {
  readonly end: End;
  readonly offset: number;
}
interface Fetch extends Span {
  readonly from: number;
  /** Elements are the numbers of their produces. */
  readonly records: readonly (readonly [offset: number, element: number])[];
  readonly isFinal: boolean;
}

const offsets = [1, 2, 3, 4];

/** Whether some log explains the history, by trying every element at every offset, or absent. */
function isPossible(produces: readonly Produce[], fetches: readonly Fetch[], placed: readonly number[] = []): boolean {
  const next = produces[placed.length];
  if (next !== undefined) {
    const choices = { ok: [next.offset], fail: [0], info: [0, ...offsets] }[next.end];
    return choices.some((at) => (at === 0 || !placed.includes(at)) && isPossible(produces, fetches, [...placed, at]));
  }
  const whole = offsets.flatMap((offset) =>
    placed.includes(offset) ? [[offset, placed.indexOf(offset)] as const] : [],
  );
  const isFetchedIn = (fetch: Fetch, element: number) => fetch.records.some((record) => record[1] === element);
  const showsPartOfIt = ({ from, records }: Fetch) =>
    String(whole.filter(([offset]) => offset >= from).slice(0, records.length)) === String(records);
  // Each record is appended after its produce started and after the previous record, and before any client observes it.
  let added = -1;
  const isInTime = whole.every(([, element]) => {
    const { begins, ends, end } = produces[element]!;
    added = Math.max(added, begins);
    const known = [
      ...(end === 'ok' ? [ends] : []),
      ...fetches.filter((one) => isFetchedIn(one, element)).map((one) => one.ends),
    ];
    return known.every((moment) => added < moment);
  });
  // Every fetch is its own reader, so an empty final one claims that the log ends before its offset.
  const ends = fetches.filter(({ isFinal, records }) => isFinal && records.length === 0);
  const isKept = ([offset, element]: readonly [number, number]) => {
    const { end, ends: acknowledged } = produces[element]!;
    const known = [
      ...(end === 'ok' ? [acknowledged] : []),
      ...fetches.filter((one) => isFetchedIn(one, element)).map((one) => one.ends),
    ];
    return !ends.some(({ from, begins }) => from <= offset && known.some((moment) => moment < begins));
  };
  return fetches.every(showsPartOfIt) && isInTime && whole.every(isKept);
}

const span = fc.tuple(fc.nat(9), fc.nat(6));
const mostly = <T>(usual: T, other: fc.Arbitrary<T>) => fc.oneof({ arbitrary: fc.constant(usual), weight: 5 }, other);

/** Three produces and three fetches of the log 1, 2, 3, with occasional corrupted responses. */
const histories = fc
  .record({
    produces: fc.array(
      fc.tuple(span, mostly<End>('ok', fc.constantFrom('fail', 'info')), mostly(0, fc.constantFrom(...offsets))),
      { minLength: 3, maxLength: 3 },
    ),
    fetches: fc.array(
      fc.tuple(
        span,
        fc.nat(4),
        fc.nat(3),
        fc.boolean(),
        mostly<readonly [number, number] | undefined>(undefined, fc.tuple(fc.constantFrom(...offsets), fc.nat(3))),
      ),
      { maxLength: 3 },
    ),
  })
  .map((drawn) => {
    let unique = 0;
    const spanOf = ([begins, lasts]: readonly [number, number], later: number) => ({
      begins: 100 * (begins + later) + unique++,
      ends: 100 * (begins + later + lasts) + unique++,
    });
    const produces = drawn.produces.map(([when, end, offset], at) => ({
      ...spanOf(when, 3 * at),
      end,
      offset: offset || at + 1,
    }));
    const fetches = drawn.fetches.map(([when, from, length, isFinal, wrong]) => {
      const records = [1, 2, 3]
        .filter((offset) => offset >= from)
        .slice(0, length)
        .map((offset) => [offset, offset - 1] as const);
      return { ...spanOf(when, 8), from, isFinal, records: wrong ? [...records.slice(0, -1), wrong] : records };
    });
    return { produces, fetches };
  });

test('reports a violation if and only if no log explains the responses', () => {
  const runs = sweep(3000);
  const seen = { possible: 0, impossible: 0 };
  fc.assert(
    fc.property(histories, ({ produces, fetches }) => {
      const calls = [
        ...produces.map((one, element) => ({ ...one, events: call('produce', element, one.offset, one.end) })),
        ...fetches.map((one) => ({
          ...one,
          events: call('fetch', one.from, one.records, 'ok', one.isFinal ? 'final' : 'load'),
        })),
      ];
      const timed = calls.flatMap(
        ({ begins, ends, events }) =>
          [
            [begins, events[0]!],
            [ends, events[1]!],
          ] as const,
      );
      const events = timed.sort(([a], [b]) => a - b).map(([, event]) => event);
      const possible = isPossible(produces, fetches);
      seen[possible ? 'possible' : 'impossible']++;
      expect(checkShorts(log(), events).verdict.kind === 'violation').toBe(!possible);
    }),
    { seed: 1, numRuns: runs },
  );
  expect(Math.min(seen.possible, seen.impossible)).toBeGreaterThan(runs / 10);
});

const failedFetch = call('fetch', 0, null, 'info', 'final');
const complete = [add('a', 1), at('n1', get(0, '1a', 'final'))];
const withResult = (result: Value) =>
  add('b', 2).map(([who, type, f, more]): Short => [who, type, f, type === 'ok' ? { ...more, result } : { ...more }]);

test.each<[string, Short[][], string]>([
  ['so n2 may lack element "a"', [...complete, at('n2', failedFetch)], 'undecided'],
  ['has the result false', [...complete, withResult(false)], 'undecided'],
  ['last fetch did not succeed', [...complete, at('n1', failedFetch)], 'pass'],
  ['last fetch did not succeed', [add('a', 1), failedFetch, get(0, '1a', 'final')], 'pass'],
  [
    'whether n2 has element "b"',
    [add('a', 1), add('b', 2), at('n1', get(0, '1a 2b', 'final')), at('n2', get(0, '1a', 'final'))],
    'pass',
  ],
  ['whether element "a" was still in the log', [add('a', 1), get(0, '1a', 'finall')], 'pass'],
  ['ignored the result "no"', [withResult('no'), get(0, '2b', 'final')], 'pass'],
])('states what it could not check: %s (case %#)', (text, calls, kind) => {
  const { verdict, details } = checkShorts(log(), calls.flat());
  expect(verdict.kind).toBe(kind);
  expect(verdict.kind === 'undecided' ? Object.values(verdict).join() : notesOf(details).join()).toContain(text);
});

test('a node that succeeds after a failed final fetch needs no note', () => {
  const { verdict, details } = checkShorts(log(), [...complete, at('n2', failedFetch, get(0, '1a', 'final'))].flat());
  expect([verdict.kind, notesOf(details)]).toEqual(['pass', []]);
});
