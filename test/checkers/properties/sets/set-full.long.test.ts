import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Affected, unpackOperations } from '../../../../checkers/affected.ts';
import type { Finding } from '../../../../checkers/checker.ts';
import { notesOf } from '../../../../checkers/framework/notes.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import { broadcast, setFull } from '../../../../checkers/properties/sets/set-full.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkEvents, checkShorts, kindsOf } from '../check-helpers.ts';
import { before, type Call, type Content, eventsOfCalls, layOut } from '../random-operations.ts';

const add = (process: number, value: Value, type: 'ok' | 'fail' | 'info' = 'ok'): Short[] => [
  [process, 'invoke', 'add', { value }],
  [process, type, 'add', { value }],
];
const read = (process: number, value: Value): Short[] => [
  [process, 'invoke', 'read'],
  [process, 'ok', 'read', { value }],
];

describe('elements', () => {
  test.each<[name: string, shorts: Short[], verdict: string, kinds: string[]]>([
    ['all there', [...add(0, 1), ...add(0, 2), ...read(0, [2, 1])], 'pass', []],
    ['lost after its acknowledgement', [...add(0, 1), ...read(0, [])], 'violation', ['lost']],
    [
      'lost after it was seen',
      [...add(0, 9), ...add(1, 1, 'info'), ...read(0, [9, 1]), ...read(0, [9])],
      'violation',
      ['lost'],
    ],
    ['back again: stale', [...add(0, 1), ...read(0, []), ...read(0, [1])], 'violation', ['stale']],
    [
      'indeterminate, visible late',
      [...add(0, 9), ...add(1, 1, 'info'), ...read(0, [9]), ...read(0, [9, 1])],
      'pass',
      [],
    ],
    ['twice in one read', [...add(0, 1), ...read(0, [1, 1])], 'violation', ['duplicated']],
    ['never added', [...add(0, 1), ...read(0, [1, 7])], 'violation', ['unexpected']],
    ['never added, and gone again', [...add(0, 1), ...read(0, [1, 7]), ...read(0, [1])], 'violation', ['unexpected']],
    ['failed, seen, and gone again', [...add(0, 1, 'fail'), ...read(0, [1]), ...read(0, [])], 'violation', ['phantom']],
    ['never added, of another type', [...add(0, 1), ...read(0, [1, '1'])], 'violation', ['unexpected']],
    [
      'read before it was added',
      [...add(0, 1), ...read(0, [1, 2]), ...add(0, 2), ...read(0, [1, 2])],
      'violation',
      ['unexpected'],
    ],
    ['seen though it failed', [...add(0, 9), ...add(0, 1, 'fail'), ...read(0, [9, 1])], 'violation', ['phantom']],
    ['failed, then added', [...add(0, 1, 'fail'), ...add(0, 1), ...read(0, [1])], 'pass', []],
    ['acknowledged and never read', [...read(0, []), ...add(0, 1)], 'undecided', []],
    ['one never read among others', [...add(0, 1), ...read(0, [1]), ...add(0, 2)], 'undecided', []],
    [
      'a read that overlaps the add may miss it',
      [
        [0, 'invoke', 'add', { value: 1 }],
        [1, 'invoke', 'read'],
        [0, 'ok', 'add', { value: 1 }],
        [1, 'ok', 'read', { value: [] }],
        ...read(1, [1]),
      ],
      'pass',
      [],
    ],
    [
      'reads that overlap may disagree',
      [
        ...add(0, 9),
        [2, 'invoke', 'add', { value: 1 }],
        [0, 'invoke', 'read'],
        [1, 'invoke', 'read'],
        [0, 'ok', 'read', { value: [9, 1] }],
        [1, 'ok', 'read', { value: [9] }],
      ],
      'pass',
      [],
    ],
    ['null is the empty set', [...read(0, null), ...add(0, 1), ...read(0, [1])], 'pass', []],
    ['only reads', read(0, []), 'undecided', []],
    ['a read that is not a list', [...add(0, 1), ...read(0, 5)], 'undecided', []],
    [
      'an operation sets do not have',
      [[0, 'invoke', 'remove', { value: 1 }], ...add(1, 1), ...read(1, [1])],
      'undecided',
      [],
    ],
  ])('%s', (_name, shorts, verdict, kinds) => {
    const finding = checkShorts(setFull(), shorts);
    expect([finding.verdict.kind, kindsOf(finding)]).toEqual([verdict, kinds]);
  });

  test('stale reads are tolerated unless the set must be linearizable; lost elements are not', () => {
    const weak = setFull({ linearizable: false });
    const stale = checkShorts(weak, [...add(0, 1), ...read(0, []), ...read(0, [1])]);
    expect(stale).toMatchObject({ verdict: { kind: 'pass' }, details: { stale: 1 } });
    expect(checkShorts(weak, [...add(0, 1), ...read(0, [1]), ...read(0, [])]).verdict.kind).toBe('violation');
  });

  const final = (process: number, value: Value): Short[] => [
    [process, 'invoke', 'read', { phase: 'final' }],
    [process, 'ok', 'read', { phase: 'final', value }],
  ];

  test('in an eventually consistent set, late elements are noted and every final read must be complete', () => {
    const eventual = setFull({ linearizable: false, unread: 'noted' });
    const late = checkShorts(eventual, [
      ...add(0, 1),
      ...add(1, 2),
      ...read(0, [1]),
      ...final(0, [1, 2]),
      ...final(1, [1, 2]),
    ]);
    expect(late.verdict.kind).toBe('pass');
    expect(notesOf(late.details)).toEqual([
      'element 2 became visible late: it was known to be present, but a later read misses it (index 4)',
    ]);
    const lost = checkShorts(eventual, [...add(0, 1), ...add(1, 2), ...final(0, [1]), ...final(1, [1, 2])]);
    expect(lost.verdict).toEqual({
      kind: 'violation',
      why: 'element 2 was acknowledged, and a final read misses it',
      operations: [2, 4],
    });
  });

  test('with unread: noted, unread elements are noted and the others must be present', () => {
    const asked = setFull({ unread: 'noted' });
    const finding = checkShorts(asked, [...add(0, 1), ...read(0, [1]), ...add(0, 2)]);
    expect([finding.verdict.kind, notesOf(finding.details)]).toEqual(['pass', ['element 2 was never read (index 4)']]);
    expect(checkShorts(asked, [...read(0, []), ...add(0, 2)]).verdict.kind).toBe('undecided');
  });

  test('broadcast checks messages like set elements, but allows duplicates', () => {
    const send = (value: Value): Short[] => [
      [0, 'invoke', 'broadcast', { value }],
      [0, 'ok', 'broadcast', { value }],
    ];
    const finding = checkShorts(broadcast(), [...send(1), ...read(1, []), ...read(1, [1, 1])]);
    expect([finding.verdict.kind, notesOf(finding.details).length]).toEqual(['pass', 3]);
    expect(kindsOf(checkShorts(broadcast(), [...send(1), ...send(2), ...read(1, [1])]))).toEqual(['lost']);
  });

  test('sets of different keys are independent, and the reason names element, key and witnesses', () => {
    const finding = checkShorts(setFull(), [
      [0, 'invoke', 'add', { key: 'a', value: 'e' }],
      [0, 'ok', 'add', { key: 'a', value: 'e' }],
      [0, 'invoke', 'read', { key: 'b' }],
      [0, 'ok', 'read', { key: 'b', value: [] }],
      [0, 'invoke', 'read', { key: 'a' }],
      [0, 'ok', 'read', { key: 'a', value: [] }],
    ]);
    expect(finding.verdict).toEqual({
      kind: 'violation',
      why: 'element "e" of key "a" was acknowledged, and the last read misses it',
      operations: [0, 4],
    });
  });
});

/** Every pair of element and read, by the definition in the checker's header. */
function breachesOf(calls: readonly Call[]): { kinds: string[]; neverRead: number; stale: number[] } {
  const kinds = new Set<string>();
  const stale = new Set<Call>();
  let neverRead = 0;
  for (const key of ['a', 'b']) {
    const adds = calls.filter((call) => call.f === 'add' && call.key === key);
    const reads = calls.filter((call) => call.f === 'read' && call.key === key && call.outcome === 'ok');
    const sees = (r: Call, e: Value) => (r.answer as Value[]).includes(e);
    const last = reads.toSorted((a, b) => a.invoked - b.invoked).at(-1);
    for (const e of [0, 1, 2, 3]) {
      const mine = adds.filter(({ value }) => value === e);
      const seen = reads.filter((r) => sees(r, e));
      const possible = mine.filter(({ outcome }) => outcome !== 'fail');
      const isExplained = (r: Call) => possible.some((call) => call.invoked < r.completed);
      const sure = [...mine.filter(({ outcome }) => outcome === 'ok'), ...seen.filter(isExplained)];
      const missedBy = reads.filter((r) => !sees(r, e) && sure.some((known) => before(known, r)));
      if (missedBy.length > 0) kinds.add(sees(last!, e) ? 'stale' : 'lost');
      if (missedBy.length > 0 && sees(last!, e)) for (const r of missedBy) stale.add(r);
      if (reads.some((r) => (r.answer as Value[]).filter((x) => x === e).length > 1)) kinds.add('duplicated');
      for (const r of seen) {
        if (mine.length > 0 && possible.length === 0) kinds.add('phantom');
        else if (!isExplained(r)) kinds.add('unexpected');
      }
      const acknowledged = mine.filter(({ outcome }) => outcome === 'ok');
      const judged = reads.some((r) => acknowledged.some((call) => before(call, r)));
      if (acknowledged.length > 0 && seen.length === 0 && !judged) neverRead++;
    }
  }
  const inOrder = calls.toSorted((a, b) => a.invoked - b.invoked);
  return { kinds: [...kinds].sort(), neverRead, stale: [...inOrder.keys()].filter((op) => stale.has(inOrder[op]!)) };
}

const affectedBy = ({ details }: Finding, kind: string): number[] =>
  unpackOperations((details?.affected as Affected | undefined)?.[kind] ?? '');

/** The operation that made an element known and the read that misses it, by invocation position. */
const contradictions = ({ details }: Finding): (readonly number[])[] =>
  ((details?.examples ?? []) as { kind: string; operations: readonly number[] }[]).flatMap(({ kind, operations }) =>
    ['lost', 'stale'].includes(kind) ? [operations] : [],
  );

function isBefore(calls: readonly Call[], known: number, read: number): boolean {
  const at = (place: number) => calls.find(({ invoked }) => invoked === place)!;
  return before(at(known), at(read));
}

/** The same calls on a set in which every add and read takes effect at its invocation. */
const onCorrectSet = (calls: readonly Call[]): Call[] =>
  calls.map((call) => {
    if (call.f === 'add') return call;
    const there = calls.filter(
      ({ f, key, outcome, invoked }) => f === 'add' && key === call.key && outcome !== 'fail' && invoked < call.invoked,
    );
    return { ...call, answer: [...new Set(there.map(({ value }) => value!))] };
  });

test('agrees with the definition, element by element and read by read', () => {
  const outcome = fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info' as const);
  const key = fc.constantFrom('a', 'a', 'b');
  const content: fc.Arbitrary<Content> = fc.oneof(
    fc.record({ f: fc.constant('add'), key, value: fc.nat({ max: 3 }), outcome }),
    fc.record({ f: fc.constant('read'), key, answer: fc.subarray([0, 1, 2, 3, 1]), outcome }),
    fc.record({ f: fc.constant('read'), key, answer: fc.constantFrom([0, 1, 2, 3], [0, 1]), outcome }),
  );
  const seen: Record<string, number> = {};
  fc.assert(
    fc.property(fc.oneof(layOut(content, 10), layOut(content, 10).map(onCorrectSet)), (calls) => {
      const finding = checkEvents(setFull(), eventsOfCalls(calls));
      const { kinds, neverRead, stale } = breachesOf(calls);
      expect(kindsOf(finding)).toEqual(kinds);
      expect(affectedBy(finding, 'stale')).toEqual(stale);
      expect(contradictions(finding).every(([known, read]) => isBefore(calls, known!, read!))).toBe(true);
      expect(finding.details).toMatchObject({ neverRead });
      if (kinds.length > 0) expect(finding.verdict.kind).toBe('violation');
      else if (neverRead > 0) expect(finding.verdict.kind).toBe('undecided');
      for (const kind of [...kinds, finding.verdict.kind]) seen[kind] = (seen[kind] ?? 0) + 1;
    }),
    { seed: 13, numRuns: sweep(5000) },
  );
  for (const kind of ['lost', 'stale', 'duplicated', 'unexpected', 'phantom', 'pass', 'undecided', 'violation']) {
    expect(seen[kind], kind).toBeGreaterThan(30);
  }
});

test('a correct set is never reported', () => {
  const outcome = fc.constantFrom('ok', 'ok', 'fail', 'info' as const);
  const content: fc.Arbitrary<Content> = fc.oneof(
    fc.record({ f: fc.constant('add'), key: fc.constant('a'), value: fc.nat({ max: 9 }), outcome }),
    fc.record({ f: fc.constant('read'), key: fc.constant('a'), outcome }),
  );
  fc.assert(
    fc.property(layOut(content, 25), (calls) => {
      expect(kindsOf(checkEvents(setFull(), eventsOfCalls(onCorrectSet(calls))))).toEqual([]);
    }),
    { seed: 14, numRuns: sweep(500) },
  );
});
