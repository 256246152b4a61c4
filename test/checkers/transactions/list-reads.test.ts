import { describe, expect, test } from 'vitest';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';

type Steps = readonly Value[];

const append = (key: string, value: number): Value => ['append', key, value];
const read = (key: string, ...values: number[]): Value => ['r', key, values];

/** Transactions that all overlap, each in a process of its own. */
function concurrent(committed: readonly Steps[], failed: readonly Steps[] = []) {
  const all = [...committed, ...failed];
  const asked = (steps: Steps): Value =>
    steps.map((step) => (Array.isArray(step) && step[0] === 'r' ? ['r', step[1]!, null] : step));
  const events = (type: 'invoke' | 'ok' | 'fail', some: readonly Steps[]): LooseEvent[] =>
    some.map((steps) => ({
      process: all.indexOf(steps),
      type,
      f: 'txn',
      value: type === 'ok' ? [...steps] : asked(steps),
    }));
  return historyOf([...events('invoke', all), ...events('ok', committed), ...events('fail', failed)]);
}

describe('every read of a key counts, not only the first', () => {
  test.each([
    ['an aborted read', 'G1a', [[read('x'), read('x', 1)]], [[append('x', 1)]]],
    ['a garbage read', 'garbage-read', [[read('x'), read('x', 7)]], []],
    [
      'an intermediate read',
      'G1b',
      [
        [append('x', 1), append('x', 2)],
        [read('x'), read('x', 1)],
      ],
      [],
    ],
    [
      'a circular flow',
      'G1c',
      [
        [read('x', 2), append('y', 1)],
        [read('y'), read('y', 1), append('x', 2)],
      ],
      [],
    ],
    ['a read of what is appended later', 'future-read', [[read('x'), read('x', 1), append('x', 1)]], []],
  ] as const)('%s', (_, anomaly, committed, failed) => {
    const { verdict } = checkTransactions('list-append', concurrent(committed, failed), {
      isolation: 'read-committed',
    });
    expect(verdict).toMatchObject({ kind: 'violation', why: expect.stringContaining(`: ${anomaly}: `) });
  });

  test('a fuzzy read is legal at read committed, and not at repeatable read', () => {
    const history = concurrent([[append('x', 1)], [read('x'), read('x', 1)]]);
    const verdict = (isolation: 'read-committed' | 'read-atomic' | 'repeatable-read') =>
      checkTransactions('list-append', history, { isolation }).verdict;
    expect(verdict('read-committed').kind).toBe('pass');
    expect(verdict('read-atomic')).toMatchObject({
      why: expect.stringContaining('T1 (index 1) read "x" as [], and then'),
    });
    expect(verdict('repeatable-read')).toMatchObject({ why: expect.stringContaining('G-single') });
  });
});

describe("a transaction's own append", () => {
  const verdict = (...committed: readonly Steps[]) =>
    checkTransactions('list-append', concurrent(committed), { isolation: 'read-uncommitted' }).verdict;

  test.each([
    ['is missing', [append('x', 1), read('x')]],
    ['was there, and is missing later', [append('x', 1), read('x', 1), read('x')]],
    ['is there in part', [append('x', 1), append('x', 2), read('x', 1)]],
  ])('%s: no level allows that', (_, steps) => {
    expect(verdict(steps)).toMatchObject({ kind: 'violation', why: expect.stringContaining('missed-own-write') });
  });

  test('must not appear twice', () => {
    expect(verdict([append('x', 1), read('x', 1)], [read('x', 1, 1)])).toMatchObject({
      why: expect.stringContaining('duplicate-elements'),
    });
    expect(verdict([append('x', 1), read('x', 1, 1)], [read('x', 1)])).toMatchObject({
      why: expect.stringContaining('duplicate-elements'),
    });
  });

  test('may appear after the appends of others, but not before them', () => {
    expect(verdict([append('x', 1), read('x', 1), read('x', 2, 1)], [append('x', 2)]).kind).toBe('pass');
    expect(verdict([append('x', 1), read('x', 1, 2)], [append('x', 2)]).kind).toBe('violation');
  });
});

test('an aborted read is reported with its earliest reader and the first writer of the element', () => {
  const history = historyOf([
    { process: 0, type: 'invoke', f: 'txn', value: [append('x', 1)] },
    { process: 0, type: 'fail', f: 'txn', value: [append('x', 1)] },
    { process: 1, type: 'invoke', f: 'txn', value: [['r', 'x', null]] },
    { process: 1, type: 'ok', f: 'txn', value: [read('x', 1)] },
    { process: 2, type: 'invoke', f: 'txn', value: [append('x', 2), ['r', 'x', null]] },
    { process: 2, type: 'ok', f: 'txn', value: [append('x', 2), read('x', 1, 2)] },
    { process: 1, type: 'invoke', f: 'txn', value: [['r', 'x', null]] },
    { process: 1, type: 'ok', f: 'txn', value: [read('x', 1, 2)] },
  ]);
  const { verdict } = checkTransactions('list-append', history, { isolation: 'read-committed' });
  expect(verdict).toMatchObject({ kind: 'violation', operations: [0, 2] });
});

describe('with several attempts to append an element', () => {
  const at = (process: number, type: 'ok' | 'fail', value: Value) => [
    {
      process,
      type: 'invoke' as const,
      f: 'txn',
      value: [Array.isArray(value) && value[0] === 'r' ? ['r', 'x', null] : value],
    },
    { process, type, f: 'txn', value: [value] },
  ];
  const verdict = (...events: readonly LooseEvent[][]) =>
    checkTransactions('list-append', historyOf(events.flat()), { isolation: 'read-committed' }).verdict;

  test('all failed attempts that may be the source are reported', () => {
    const attempts = [at(0, 'fail', append('x', 1)), at(1, 'fail', append('x', 1))];
    expect(verdict(...attempts, at(2, 'ok', read('x', 1)), at(3, 'fail', append('x', 1)))).toMatchObject({
      why: expect.stringContaining('G1a: T1 (index 0) and T2 (index 2) each appended 1 to "x" and failed'),
      operations: [0, 2, 4],
    });
  });

  test('the attempt that did not fail explains only reads that completed after it started', () => {
    const failed = at(0, 'fail', append('x', 1));
    const tried = at(1, 'ok', append('x', 1));
    const seen = at(2, 'ok', read('x', 1));
    expect(verdict(failed, tried, seen).kind).toBe('pass');
    expect(verdict(failed, seen, tried)).toMatchObject({ kind: 'violation', operations: [0, 2] });
  });
});

test('an element read before its writer started must have existed already', () => {
  const history = historyOf([
    { process: 1, type: 'invoke', f: 'txn', value: [['r', 'x', null]] },
    { process: 1, type: 'ok', f: 'txn', value: [read('x', 1)] },
    { process: 0, type: 'invoke', f: 'txn', value: [append('x', 1)] },
    { process: 0, type: 'fail', f: 'txn', value: [append('x', 1)] },
  ]);
  const { verdict } = checkTransactions('list-append', history);
  expect(verdict).toMatchObject({ why: expect.stringContaining('garbage-read: T1 (index 0) read "x" as [1] before') });
});

describe('read atomic', () => {
  const anomalies = (...committed: readonly Steps[]) =>
    checkTransactions('list-append', concurrent(committed), { isolation: 'read-atomic' });
  const writer = [append('x', 1), append('y', 2)];

  test('a reader that sees one append of a transaction must see the others', () => {
    const { verdict } = anomalies(writer, [read('x', 1), read('y')]);
    const why = 'fractured-read: T1 (index 0) appended 1 to "x" and appended 2 to "y", and T2 (index 1) saw only one';
    expect(verdict).toMatchObject({ kind: 'violation', why: expect.stringContaining(why) });
    expect(anomalies(writer, [read('y', 2), read('x'), read('x', 1)]).verdict.kind).toBe('violation');
  });

  test('this includes keys that the reader also appends to', () => {
    const reader = [append('x', 4), read('x', 4), read('y', 2)];
    expect(anomalies([append('x', 3), read('x', 3)], reader, writer).verdict.kind).toBe('violation');
  });

  test('a reader may see none of the appends, or later versions', () => {
    expect(anomalies(writer, [read('x'), read('y')]).verdict.kind).toBe('pass');
    expect(anomalies(writer, [append('y', 3)], [read('x', 1), read('y', 2, 3)]).verdict.kind).toBe('pass');
  });
});

describe('a transaction that reads a key and appends to it must have seen all earlier appends', () => {
  const anomalies = (...committed: readonly Steps[]) =>
    checkTransactions('list-append', concurrent(committed)).anomalies.map(({ anomaly }) => anomaly);

  test('whether or not their writers read the key', () => {
    expect(anomalies([read('x'), append('x', 1)], [append('x', 2)], [read('x', 2, 1)])).toContain('lost-update');
    expect(anomalies([read('x'), append('x', 1)], [read('x'), append('x', 2)])).toContain('lost-update');
  });

  test('but a blind append may follow, and an earlier read of the same transaction may be stale', () => {
    expect(anomalies([read('x'), append('x', 1)], [append('x', 2)], [read('x', 1, 2)])).toEqual([]);
    const old = anomalies([read('x'), read('x', 2), append('x', 1)], [append('x', 2)], [read('x', 2, 1)]);
    expect(old).toContain('G-single');
    expect(old).not.toContain('lost-update');
  });
});

describe('snapshot isolation: the first to commit wins', () => {
  const verdict = (...committed: readonly Steps[]) =>
    checkTransactions('list-append', concurrent(committed), { isolation: 'snapshot-isolation' }).verdict;

  test('two transactions that appended to one key cannot both have missed each other', () => {
    const both = [
      [read('x'), append('y', 1)],
      [read('y'), append('y', 2), append('x', 1)],
    ];
    const why = 'write-conflict: T1 (index 0) and T2 (index 1) both appended to "y"';
    expect(verdict(...both)).toMatchObject({ kind: 'violation', why: expect.stringContaining(why) });
    expect(verdict([read('x'), append('y', 1)], [read('y'), append('x', 1)]).kind).toBe('pass');
  });

  test('two consecutive transactions cannot both overlap two other consecutive ones', () => {
    const four = [
      [read('x'), append('y', 1)],
      [read('x'), append('y', 2)],
      [read('y'), append('x', 3)],
      [read('y'), append('x', 4)],
    ];
    expect(verdict(...four)).toMatchObject({ kind: 'violation', why: expect.stringContaining('no-snapshot-order') });
    expect(verdict(...four.slice(1)).kind).toBe('pass');
  });
});

test('a read may be invoked without a value, and a transaction may be named read or write', () => {
  const history = historyOf([
    { process: 0, type: 'invoke', f: 'write', value: [append('x', 1)] },
    { process: 0, type: 'ok', f: 'write', value: [append('x', 1)] },
    { process: 1, type: 'invoke', f: 'read', value: [['r', 'x']] },
    { process: 1, type: 'ok', f: 'read', value: [read('x')] },
  ]);
  expect(checkTransactions('list-append', history, { isolation: 'serializable' }).verdict.kind).toBe('pass');
  expect(checkTransactions('list-append', history).verdict.kind).toBe('violation');
});
