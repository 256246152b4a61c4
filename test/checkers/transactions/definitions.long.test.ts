import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Isolation } from '../../../checkers/transactions/isolation.ts';
import { sweep } from '../sweep.ts';
import type { Step, Transaction } from './databases.ts';
import { levelsOf } from './definitions.ts';
import { smallTransactions } from './small-transactions.ts';

const step = (text: string, isList: boolean): Step => {
  const [name, key, value] = text.split(' ') as [string, string, string];
  return [name === 'r' ? 'r' : isList ? 'append' : 'w', key, JSON.parse(value)];
};

/** Parses concurrent transactions, one per line: `r x null, w y 1`. */
const concurrent = (isList: boolean, ...lines: readonly string[]): Transaction[] =>
  lines.map((line, process) => ({
    process,
    outcome: 'ok',
    invokedAt: process,
    returnedAt: 100 + process,
    steps: line.split(', ').map((text) => step(text, isList)),
  }));

/** Textbook examples, each with a level that allows it and one that does not. */
test.each<[string, boolean, string[], Isolation, Isolation]>([
  ['write skew', false, ['r x null, w y 1', 'r y null, w x 2'], 'snapshot-isolation', 'serializable'],
  ['write skew', false, ['r x null, w y 1', 'r y null, w x 2'], 'strong-snapshot-isolation', 'repeatable-read'],
  [
    'long fork',
    false,
    ['w x 1', 'w y 2', 'r x 1, r y null', 'r x null, r y 2'],
    'parallel-snapshot-isolation',
    'snapshot-isolation',
  ],
  ['fuzzy read', false, ['r x null, r x 1', 'w x 1'], 'read-committed', 'read-atomic'],
  ['fuzzy read', true, ['r x [], r x [1]', 'w x 1'], 'cursor-stability', 'consistent-view'],
  ['fractured read', true, ['r x [1], r y []', 'w x 1, w y 2'], 'cursor-stability', 'read-atomic'],
  ['lost update', false, ['r x null, w x 1', 'r x null, w x 2'], 'read-atomic', 'cursor-stability'],
  ['lost update', false, ['r x null, w x 1', 'r x null, w x 2'], 'read-atomic', 'update-atomic'],
  ['read skew', false, ['r x null, r y 2', 'w x 1, w z 1', 'r z 1, w y 2'], 'read-atomic', 'consistent-view'],
  ['writers that missed each other', true, ['r x [], w y 1', 'r y [], w y 2, w x 3'], 'read-atomic', 'update-atomic'],
  ['half of a transaction', false, ['w x 1, w y 2', 'r x 1, r y null'], 'read-committed', 'monotonic-atomic-view'],
  ['a commit between two reads', false, ['w x 1, w y 2', 'r y null, r x 1'], 'monotonic-atomic-view', 'read-atomic'],
  ['an effect without its cause', false, ['w x 1', 'r x 1, w y 2', 'r y 2, r x null'], 'read-atomic', 'causal'],
  ['lost update', false, ['r x null, w x 1', 'r x null, w x 2'], 'causal', 'update-atomic'],
  ['intermediate read', false, ['w x 1, w x 2', 'r x 1'], 'read-uncommitted', 'read-committed'],
  ['circular reads', false, ['w x 1, r y 2', 'w y 2, r x 1'], 'strong-read-uncommitted', 'read-committed'],
  ['two orders of a list', true, ['w x 1', 'w x 2', 'r x [1,2]', 'r x [2,1]'], 'read-uncommitted', 'read-committed'],
])('%s (%#)', (_, isList, lines, allowed, forbidden) => {
  const held = levelsOf(concurrent(isList, ...lines));
  expect([held.has(allowed), held.has(forbidden)]).toEqual([true, false]);
});

test.each([
  ['a value that was never written', false, ['w x 1', 'r x 5']],
  ['an own write that was missed', false, ['w x 1', 'w x 2, r x 1']],
  ['an own append that was missed', true, ['w x 1', 'w x 2, r x [1]']],
  ['a dirty write', true, ['w x 1, w x 3', 'w x 2', 'r x [1,2,3]']],
  ['a read of its own later write', false, ['r x 1, w x 1']],
])('no level allows %s', (_, isList, lines) => {
  expect([...levelsOf(concurrent(isList, ...lines))]).toEqual([]);
});

test('real time matters only at the strong levels, and within a process at the session levels', () => {
  const [writer, reader] = concurrent(false, 'w x 1', 'r x null') as [Transaction, Transaction];
  const later = { ...reader, invokedAt: 200, returnedAt: 201 };
  const other = levelsOf([writer, later]);
  const same = levelsOf([writer, { ...later, process: writer.process }]);
  const serial = ['serializable', 'strong-session-serializable', 'strict-serializable'] as const;
  expect(serial.map((level) => other.has(level))).toEqual([true, true, false]);
  expect(serial.map((level) => same.has(level))).toEqual([true, false, false]);
});

/** Each level with the next weaker ones, according to the papers that define them. */
const weaker: readonly (readonly [Isolation, ...Isolation[]])[] = [
  ['read-committed', 'read-uncommitted'],
  ['monotonic-atomic-view', 'read-committed'],
  ['read-atomic', 'monotonic-atomic-view'],
  ['causal', 'read-atomic', 'strong-session-read-committed'],
  ['cursor-stability', 'read-committed'],
  ['update-atomic', 'read-atomic'],
  ['consistent-view', 'cursor-stability'],
  ['parallel-snapshot-isolation', 'update-atomic', 'consistent-view'],
  ['snapshot-isolation', 'parallel-snapshot-isolation'],
  ['serializable', 'snapshot-isolation', 'repeatable-read'],
  ['strong-session-read-committed', 'read-committed', 'strong-session-read-uncommitted'],
  ['strong-session-snapshot-isolation', 'snapshot-isolation', 'causal'],
  ['strong-session-serializable', 'serializable', 'strong-session-snapshot-isolation'],
  ['strong-read-committed', 'strong-session-read-committed', 'strong-read-uncommitted'],
  ['strong-snapshot-isolation', 'strong-session-snapshot-isolation', 'strong-read-committed'],
  ['strict-serializable', 'strong-session-serializable', 'strong-snapshot-isolation'],
];

test.each([true, false])(
  'random transactions distinguish all levels, and each level implies the weaker ones (lists: %s)',
  (isList) => {
    const count = new Map<Isolation, number>();
    const numRuns = sweep(1000);
    fc.assert(
      fc.property(smallTransactions(isList), (transactions) => {
        const held = levelsOf(transactions);
        for (const level of held) count.set(level, (count.get(level) ?? 0) + 1);
        for (const [level, ...others] of weaker) {
          if (held.has(level)) expect([...held]).toEqual(expect.arrayContaining(others));
        }
      }),
      { numRuns, seed: 1 },
    );
    if (process.env.FAULTLINE_SWEEP) console.log(Object.fromEntries(count));
    expect(count.get('strict-serializable')).toBeGreaterThan(numRuns / 10);
    expect(count.get('read-committed')).toBeLessThan(numRuns * 0.97);
  },
);
