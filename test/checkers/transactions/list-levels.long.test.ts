import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { forbids, isolations } from '../../../checkers/transactions/isolation.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { sweep } from '../sweep.ts';
import { eventsOf, type Step, type Transaction } from './databases.ts';
import { levelsOf } from './definitions.ts';
import { smallTransactions } from './small-transactions.ts';

const runs = sweep(200);
const settings = { numRuns: runs, seed: Number(process.env.FAULTLINE_SEED ?? 1) };

const key = fc.constantFrom('x', 'y', 'z');
/** Transactions whose appends are never read, so that only missed writes constrain their order. */
const unread: fc.Arbitrary<Transaction[]> = fc
  .array(fc.record({ reads: fc.uniqueArray(key, { maxLength: 2 }), writes: fc.uniqueArray(key, { maxLength: 2 }) }), {
    minLength: 4,
    maxLength: 5,
  })
  .chain((plans) =>
    fc.record({ plans: fc.constant(plans), length: fc.array(fc.nat(7), { minLength: 5, maxLength: 5 }) }),
  )
  .map(({ plans, length }) =>
    plans.map(({ reads, writes }, process) => ({
      process,
      steps: [
        ...reads.map((from): Step => ['r', from, null]),
        ...writes.map((to, at): Step => ['append', to, 10 * process + at]),
      ],
      outcome: 'ok',
      invokedAt: 2 * process,
      returnedAt: 2 * (process + length[process]!) + 1 + process / 10,
    })),
  );

test.each([
  ['that read each other', smallTransactions(true), 1 / 100],
  ['whose appends are never read', unread, 0],
] as const)(
  'transactions %s have exactly the levels that their definitions give them',
  { timeout: 3_600_000 },
  (_, some, share) => {
    const held = new Map(isolations.map((isolation) => [isolation, 0]));
    fc.assert(
      fc.property(some, (transactions) => {
        const history = historyOf(eventsOf(transactions));
        const expected = levelsOf(transactions);
        const found = isolations.filter((isolation) => {
          const { anomalies, verdict } = checkTransactions('list-append', history, { isolation });
          const isForbidden = anomalies.some(({ anomaly }) => forbids(isolation, anomaly));
          if (verdict.kind !== 'undecided') expect(verdict.kind).toBe(isForbidden ? 'violation' : 'pass');
          return !isForbidden;
        });
        expect(found).toEqual(isolations.filter((isolation) => expected.has(isolation)));
        for (const isolation of found) held.set(isolation, held.get(isolation)! + 1);
      }),
      settings,
    );
    if (process.env.FAULTLINE_SWEEP) console.log(`of ${runs} histories`, Object.fromEntries(held));
    for (const count of held.values()) expect(Math.min(count, runs - count)).toBeGreaterThanOrEqual(runs * share);
  },
);
