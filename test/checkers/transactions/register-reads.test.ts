import { describe, expect, test } from 'vitest';
import type { Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import type { TransactionOptions } from '../../../checkers/transactions/anomaly-search.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import type { Step } from './databases.ts';

type TransactionSpec = readonly [type: 'ok' | 'fail' | 'info', ...steps: Step[]];

const invokedValue = (steps: readonly Step[]): Value =>
  steps.map(([f, key, value]) => [f, key, f === 'r' ? null : value]);
const completedValue = ([type, ...steps]: TransactionSpec): Value => (type === 'ok' ? steps : invokedValue(steps));

const eventsOf = (spec: TransactionSpec, process: number) => [
  { process, type: 'invoke', f: 'txn', value: invokedValue(spec.slice(1) as Step[]) } as const,
  { process, type: spec[0], f: 'txn', value: completedValue(spec) } as const,
];

const sequential = (...specs: readonly TransactionSpec[]) => historyOf(specs.flatMap(eventsOf));
const concurrent = (...specs: readonly TransactionSpec[]) => {
  const events = specs.map(eventsOf);
  return historyOf([...events.map(([invoke]) => invoke!), ...events.map(([, end]) => end!)]);
};

const anomaliesOf = (history: ReturnType<typeof historyOf>, options: TransactionOptions = {}) =>
  checkTransactions('rw-register', history, options).anomalies.map(({ anomaly }) => anomaly);

describe('every read of a key counts', () => {
  test.each([
    ['an aborted read', 'G1a', ['fail', ['w', 'x', 1]], ['ok', ['r', 'x', null], ['r', 'x', 1]]],
    ['a value that was never written', 'garbage-read', ['ok', ['w', 'x', 1]], ['ok', ['r', 'x', 1], ['r', 'x', 7]]],
    ['an intermediate read', 'G1b', ['ok', ['w', 'x', 1], ['w', 'x', 2]], ['ok', ['r', 'x', null], ['r', 'x', 1]]],
    [
      'circular information flow',
      'G1c',
      ['ok', ['w', 'x', 1], ['r', 'y', null], ['r', 'y', 2]],
      ['ok', ['w', 'y', 2], ['r', 'x', 1]],
    ],
    ['a non-repeatable read', 'G-single', ['ok', ['w', 'x', 1]], ['ok', ['r', 'x', null], ['r', 'x', 1]]],
    [
      'a missed own write',
      'missed-own-write',
      ['ok', ['w', 'x', 1]],
      ['ok', ['w', 'x', 2], ['r', 'x', 2], ['r', 'x', 1]],
    ],
  ] satisfies [string, string, TransactionSpec, TransactionSpec][])('%s', (_, anomaly, one, other) => {
    expect(anomaliesOf(concurrent(one, other))).toContain(anomaly);
  });

  test('a lost update concerns the last read before the write', () => {
    const update: TransactionSpec = ['ok', ['r', 'x', null], ['w', 'x', 1]];
    const late = (...reads: Value[]): TransactionSpec => [
      'ok',
      ...reads.map((value): Step => ['r', 'x', value]),
      ['w', 'x', 2],
    ];
    expect(anomaliesOf(concurrent(update, late(null)))).toContain('lost-update');
    expect(anomaliesOf(concurrent(update, late(null, 1)))).not.toContain('lost-update');
  });
});

test('a value read before its write was retried comes from the failed attempt', () => {
  const attempt: Step = ['w', 'x', 1];
  const read: TransactionSpec = ['ok', ['r', 'x', 1]];
  expect(anomaliesOf(sequential(['fail', attempt], read, ['ok', attempt]))).toContain('G1a');
  expect(anomaliesOf(sequential(['fail', attempt], ['ok', attempt], read))).toEqual([]);
});

test('reading one value and writing another orders the versions, also transitively', () => {
  // x is 1, then 2 by way of y. A transaction that reads x as 1 but sees a successor of 2 has no valid snapshot.
  const history = concurrent(
    ['ok', ['w', 'x', 1]],
    ['ok', ['r', 'x', 1], ['w', 'y', 1]],
    ['ok', ['r', 'y', 1], ['w', 'x', 2], ['w', 'z', 1]],
    ['ok', ['r', 'z', 1], ['r', 'x', 1]],
  );
  const verdict = (isolation: TransactionOptions['isolation'] & string) =>
    checkTransactions('rw-register', history, { isolation }).verdict.kind;
  expect(verdict('read-committed')).toBe('pass');
  expect(verdict('read-atomic')).toBe('violation');
  expect(verdict('snapshot-isolation')).toBe('violation');
});

test('under snapshot isolation, two writers of a key cannot both have missed each other', () => {
  const history = concurrent(
    ['ok', ['r', 'x', null], ['w', 'y', 1]],
    ['ok', ['r', 'z', null], ['w', 'y', 2], ['w', 'x', 1]],
    ['ok', ['r', 'x', 1], ['w', 'z', 1]],
  );
  const skewed = concurrent(
    ['ok', ['r', 'x', null], ['w', 'y', 1], ['w', 'z', 1]],
    ['ok', ['r', 'z', null], ['w', 'y', 2], ['w', 'x', 1]],
  );
  const verdict = (of: typeof history) =>
    checkTransactions('rw-register', of, { isolation: 'snapshot-isolation' }).verdict;
  expect(verdict(history).kind).toBe('pass');
  expect(verdict(skewed)).toMatchObject({ kind: 'violation', why: expect.stringContaining('write-conflict') });
});

describe('the state before the first write', () => {
  const reads: TransactionSpec = ['ok', ['r', 'x', 0], ['r', 'x', null], ['r', 'y', 0]];

  test('is null or the initial value', () => {
    expect(anomaliesOf(sequential(reads, ['ok', ['w', 'x', 1]]))).toContain('garbage-read');
    expect(anomaliesOf(sequential(reads, ['ok', ['w', 'x', 1]]), { initial: 0 })).toEqual([]);
    expect(anomaliesOf(sequential(['ok', ['w', 'x', 1]], reads), { initial: 0 })).toEqual(['G-single-realtime']);
  });

  test('is suggested by the message if a key was read before it was written', () => {
    const explanationOf = (...history: TransactionSpec[]) =>
      checkTransactions('rw-register', sequential(...history)).anomalies[0]?.why;
    expect(explanationOf(['ok', ['r', 'x', 0]], ['ok', ['w', 'x', 1]])).toContain('--initial VALUE');
    expect(explanationOf(['ok', ['w', 'x', 1]], ['ok', ['r', 'x', 0]])).toContain('no transaction wrote that');
  });

  test('cannot be written', () => {
    const { verdict } = checkTransactions('rw-register', sequential(['ok', ['w', 'x', 0]]), { initial: 0 });
    expect(verdict).toEqual({ kind: 'undecided', why: expect.stringContaining('0 was written to "x" (index 0)') });
  });
});

test('explains a read that completed before its only writer, which failed, started', () => {
  const reader: TransactionSpec = ['ok', ['r', 'x', 15]];
  const writer: TransactionSpec = ['fail', ['w', 'x', 15]];
  const { anomalies } = checkTransactions('rw-register', sequential(reader!, writer!));
  expect(anomalies).toMatchObject([
    {
      anomaly: 'garbage-read',
      why: expect.stringContaining('before any transaction wrote it: T2 (index 2) wrote it only later'),
    },
  ]);
  expect(anomaliesOf(sequential(writer!, reader!))).toEqual(['G1a']);
  expect(anomaliesOf(concurrent(reader!, writer!))).toEqual(['G1a']);
});
