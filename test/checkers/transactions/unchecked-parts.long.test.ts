import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { isolated } from '../../../checkers/transactions/checker.ts';
import { type Isolation, isolations } from '../../../checkers/transactions/isolation.ts';
import type { TransactionModel } from '../../../checkers/transactions/model.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { unlimited } from '../properties/check-helpers.ts';
import { sweep } from '../sweep.ts';
import { eventsOf, type Step } from './databases.ts';
import { smallTransactions } from './small-transactions.ts';

const call = (fields: object, type = 'ok', response: object = {}): LooseEvent[] =>
  [
    { process: 90, type: 'invoke', f: 'txn', ...fields },
    { process: 90, type, f: 'txn', ...fields, ...response },
  ] as LooseEvent[];

const kindOf = (model: TransactionModel, isolation: Isolation, events: readonly LooseEvent[]) => {
  const renumbered = events.map((event, index) => ({ ...event, index, time: index }));
  return isolated(model, isolation).check(historyOf(renumbered), unlimited).verdict.kind;
};

describe.each([
  ['list-append', 'append'],
  ['rw-register', 'w'],
] as const)('%s', (model, write) => {
  const isList = model === 'list-append';
  const read = (key: string, ...values: number[]): Step => ['r', key, isList ? values : (values.at(-1) ?? null)];
  const settings = { numRuns: sweep(150), seed: 1 };
  const level = fc.constantFrom(...isolations);

  /** None of these can affect the keys x, y and z before the end of the history. */
  const harmless: readonly (readonly [string, LooseEvent[]])[] = [
    ['an unknown operation at the end', call({ f: 'compact' })],
    ['a transaction that is not a list at the end', call({ value: 'oops' }, 'info')],
    ['an unknown operation that failed', call({ f: 'compact' }, 'fail')],
    ['an unknown operation on another key', call({ f: 'delete', key: 'other' })],
    ['an unknown step on another key', call({ value: [['increment', 'other', 1]] })],
    ['a response that differs on another key', call({ value: [[write, 'other', 1]] }, 'ok', { value: [] })],
    ['a read with a malformed response', call({ value: [['r', 'x', null]] }, 'ok', { value: 'busy' })],
    [
      'a value written twice to another key',
      [1, 1].flatMap((value) => call({ value: [[write, 'other', value]] })).concat(call({ value: [read('other', 1)] })),
    ],
  ];

  test.each(harmless)('%s keeps every violation and prevents every pass', { timeout: 3_600_000 }, (name, unknown) => {
    const seen = new Set<string>();
    fc.assert(
      fc.property(smallTransactions(isList), level, fc.nat(), (transactions, isolation, position) => {
        const events: LooseEvent[] = eventsOf(transactions);
        const before = kindOf(model, isolation, events);
        seen.add(before);
        const at = name.endsWith('at the end') ? events.length : position % (events.length + 1);
        const after = kindOf(model, isolation, events.toSpliced(at, 0, ...unknown));
        expect(after).toBe(before === 'violation' ? 'violation' : 'undecided');
      }),
      settings,
    );
    expect([...seen]).toEqual(expect.arrayContaining(['pass', 'violation']));
  });

  test('renaming keys and processes keeps the verdict', { timeout: 3_600_000 }, () => {
    const keys = fc.shuffledSubarray(['r', 'append', 'x', '0'], { minLength: 4 });
    fc.assert(
      fc.property(smallTransactions(isList), level, keys, (transactions, isolation, names) => {
        const renamed = transactions.map((each) => ({
          ...each,
          process: 50 - 3 * each.process,
          steps: each.steps.map(([name, key, value]): Step => [name, names['xyz'.indexOf(key)]!, value]),
        }));
        expect(kindOf(model, isolation, eventsOf(renamed))).toBe(kindOf(model, isolation, eventsOf(transactions)));
      }),
      settings,
    );
  });

  const txn = (...steps: Value[]) => call({ value: steps });
  const strict = (...events: LooseEvent[][]) => kindOf(model, 'strict-serializable', events.flat());

  test.each([
    ['without a key', call({ f: 'reset' })],
    ['on the same key', call({ f: 'delete', key: 'x' })],
    ['as a step on the same key', txn(['delete', 'x'])],
    ['as a step without a key', txn(17)],
  ])('an unknown operation %s may explain a later read', (_, unknown) => {
    expect(strict(txn([write, 'x', 1]), unknown, txn(read('x')))).toBe('undecided');
    expect(strict(unknown, txn(read('x', 7)))).toBe('undecided');
  });

  test('the other steps of a transaction with an unknown step are checked', () => {
    expect(strict(txn([write, 'x', 1]), txn(['delete', 'y'], read('x')))).toBe('violation');
  });

  test('an earlier unknown operation does not excuse a transaction that misses its own write', () => {
    const missed = txn([write, 'x', 1], read('x'));
    expect(strict(call({ f: 'init' }), missed)).toBe('violation');
    expect(
      strict(
        call({ f: 'init' }, 'info')
          .slice(0, 1)
          .map((event) => ({ ...event, process: 91 })),
        missed,
      ),
    ).toBe('undecided');
  });

  test('a violation comes with a note on what was not checked', () => {
    const history = historyOf([txn(read('x', 7)), txn(['delete', 'y'])].flat());
    expect(isolated(model).check(history, unlimited).details?.notes).toEqual([
      expect.stringContaining('["delete","y"]'),
    ]);
  });

  test("Elle's level names are equivalent to the levels that they alias", () => {
    const stale = historyOf([txn([write, 'x', 1]), txn(read('x'))].flat());
    const resultAt = (isolation: 'strong-serializable' | 'PL-3' | Isolation) =>
      checkTransactions(model, stale, { isolation });
    expect(resultAt('strong-serializable')).toEqual(resultAt('strict-serializable'));
    expect([resultAt('strong-serializable').verdict.kind, resultAt('PL-3').verdict.kind]).toEqual([
      'violation',
      'pass',
    ]);
    expect(isolated(model, 'PL-SI').isolates.isolation).toBe('snapshot-isolation');
    expect(() => resultAt('serialisable' as Isolation)).toThrow(/expected an isolation level .* found "serialisable"/);
  });

  test.each<[Isolation, Isolation, string, Value[][]]>([
    [
      'read-committed',
      'monotonic-atomic-view',
      'non-monotonic-view',
      [
        [
          [write, 'x', 1],
          [write, 'y', 1],
        ],
        [read('x', 1), read('y')],
      ],
    ],
    ['read-atomic', 'causal', 'causality-violation', [[[write, 'x', 1]], [[write, 'y', 1]], [read('y', 1), read('x')]]],
  ])('%s allows what %s reports as %s', (weaker, isolation, anomaly, transactions) => {
    const history = historyOf(transactions.flatMap((steps) => txn(...steps)));
    expect(checkTransactions(model, history, { isolation: weaker }).verdict.kind).toBe('pass');
    expect(checkTransactions(model, history, { isolation }).shown?.anomaly).toBe(anomaly);
  });
});

test('a malformed read may have been the one that an append followed', () => {
  const update = (first: Value, second: Value) => ({
    value: [
      ['r', 'x', first],
      ['r', 'x', second],
      ['append', 'x', 2],
    ],
  });
  const kindWith = (second: Value) =>
    kindOf('list-append', 'cursor-stability', [
      ...call({ value: [['append', 'x', 1]] }),
      ...call(update(null, null), 'ok', update([], second)),
      ...call({ value: [['r', 'x', [1, 2]]] }),
    ]);
  expect([kindWith([1]), kindWith([]), kindWith('busy')]).toEqual(['pass', 'violation', 'undecided']);
});
