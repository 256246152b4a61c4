import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { type Anomaly, type Isolation, isolations } from '../../../checkers/transactions/isolation.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { sweep } from '../sweep.ts';
import { eventsOf, type Program, run, type Step, type Transaction } from './databases.ts';
import { levelsOf } from './definitions.ts';
import { smallTransactions } from './small-transactions.ts';

const runs = sweep(500);
const seed = Number(process.env.FAULTLINE_SEED ?? 1);

test('registers: the verdict at each level matches its definition', { timeout: 3_600_000 }, () => {
  const count = new Map(isolations.map((isolation) => [isolation, { pass: 0, violation: 0 }]));
  fc.assert(
    fc.property(smallTransactions(false), (transactions) => {
      const held = levelsOf(transactions);
      const history = historyOf(eventsOf(transactions));
      for (const isolation of isolations) {
        const { verdict } = checkTransactions('rw-register', history, { isolation });
        if (verdict.kind === 'undecided') continue;
        const expected = held.has(isolation) ? 'pass' : 'violation';
        count.get(isolation)![expected]++;
        expect([isolation, verdict.kind]).toEqual([isolation, expected]);
      }
    }),
    { numRuns: runs, seed },
  );
  if (process.env.FAULTLINE_SWEEP) console.log(Object.fromEntries(count));
  for (const { violation } of count.values()) expect(violation).toBeGreaterThan(runs / 100);
});

test('registers with an initial value get the same verdicts as those that start as null', () => {
  const zeros = fc.infiniteStream(fc.boolean());
  fc.assert(
    fc.property(smallTransactions(false), zeros, fc.constantFrom(...isolations), (transactions, isZero, isolation) => {
      const begun = transactions.map((each) => ({
        ...each,
        steps: each.steps.map(([name, key, value]): Step => [name, key, value ?? (isZero.next().value ? 0 : null)]),
      }));
      const expected = checkTransactions('rw-register', historyOf(eventsOf(transactions)), { isolation });
      const found = checkTransactions('rw-register', historyOf(eventsOf(begun)), { isolation, initial: 0 });
      expect(found.verdict.kind).toBe(expected.verdict.kind);
      expect(levelsOf(begun, 0)).toEqual(levelsOf(transactions));
    }),
    { numRuns: 300, seed },
  );
});

/** Some levels that each database satisfies, including its strictest. */
const levels: Readonly<Record<string, readonly Isolation[]>> = {
  serial: ['strict-serializable', 'strong-session-serializable', 'strong-snapshot-isolation', 'read-atomic'],
  lagging: ['serializable', 'repeatable-read', 'snapshot-isolation', 'cursor-stability'],
  snapshot: [
    ...(['strong-snapshot-isolation', 'strong-session-snapshot-isolation', 'snapshot-isolation'] as const),
    ...(['consistent-view', 'update-atomic', 'cursor-stability', 'read-atomic', 'strong-read-committed'] as const),
  ],
  committed: ['strong-read-committed', 'read-committed'],
  uncommitted: ['read-uncommitted', 'strong-read-uncommitted'],
};

const step = fc.record({ isWrite: fc.boolean(), key: fc.constantFrom('x', 'y', 'z') });
const fate = fc.constantFrom('ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'abort', 'lost-request', 'lost-answer');
const program = fc.record({ steps: fc.array(step, { minLength: 1, maxLength: 5 }), fate }) as fc.Arbitrary<Program>;

test.each(Object.entries(levels))(
  'longer runs of a database that is %s satisfy its levels',
  { timeout: 3_600_000 },
  (name, has) => {
    fc.assert(
      fc.property(
        fc.array(program, { minLength: 10, maxLength: 40 }),
        fc.array(fc.nat(2), { maxLength: 200 }),
        fc.constantFrom(...has),
        (programs, schedule, isolation) => {
          const history = historyOf(eventsOf(run(name, programs, schedule, false)));
          expect(checkTransactions('rw-register', history, { isolation }).verdict).not.toMatchObject({
            kind: 'violation',
          });
        },
      ),
      { numRuns: runs / 5, seed },
    );
  },
);

test('the reported subset of a long history violates the level by itself', { timeout: 3_600_000 }, () => {
  const asked = [
    'read-atomic',
    'update-atomic',
    'consistent-view',
    'strong-snapshot-isolation',
    'serializable',
  ] as const;
  const reported = new Set<Anomaly>();
  fc.assert(
    fc.property(
      fc.constantFrom('committed', 'snapshot', 'lagging'),
      fc.array(program, { minLength: 40, maxLength: 100 }),
      fc.array(fc.nat(2), { maxLength: 400 }),
      fc.constantFrom(...asked),
      (name, programs, schedule, isolation) => {
        const transactions = run(name, programs, schedule, false).map(withoutRereads);
        const { shown } = checkTransactions('rw-register', historyOf(eventsOf(transactions)), { isolation });
        if (!shown?.why.includes('No order') || shown.dependencies.length > 0 || shown.operations.length > 6) return;
        reported.add(shown.anomaly);
        expect(levelsOf(alone(shown.operations.map((op) => transactions[op]!))).has(isolation)).toBe(false);
      },
    ),
    { numRuns: runs / 4, seed },
  );
  if (process.env.FAULTLINE_SWEEP) console.log([...reported]);
  expect([...reported]).toEqual(expect.arrayContaining(['fractured-read', 'lost-update', 'write-conflict']));
});

/** Removes repeated reads of a key, which would expose most weak databases immediately. */
function withoutRereads(transaction: Transaction): Transaction {
  const isFirst = ([name, key]: Step, at: number): boolean =>
    name !== 'r' || transaction.steps.findIndex(([other, of]) => other === 'r' && of === key) === at;
  return { ...transaction, steps: transaction.steps.filter(isFirst) };
}

/** Removes reads of writes from outside these transactions. */
function alone(transactions: readonly Transaction[]): Transaction[] {
  const written = transactions.flatMap(({ steps }) =>
    steps.flatMap(([name, , value]) => (name === 'w' ? [value] : [])),
  );
  const isKnown = ([name, , value]: Step): boolean => name !== 'r' || value === null || written.includes(value);
  return transactions.map((each) => ({ ...each, steps: each.steps.filter(isKnown) }));
}
