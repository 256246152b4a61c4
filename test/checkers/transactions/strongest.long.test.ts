import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { LimitReached } from '../../../checkers/linearizability/limits.ts';
import { isolated } from '../../../checkers/transactions/checker.ts';
import { describeLevels } from '../../../checkers/transactions/describe-levels.ts';
import { type Isolation, implies, isolations } from '../../../checkers/transactions/isolation.ts';
import { strongestLevels } from '../../../checkers/transactions/strongest.ts';
import { analyseTransactions } from '../../../checkers/transactions/transactions.ts';
import { Random } from '../linearizability/random.ts';
import { unlimited } from '../properties/check-helpers.ts';
import { sweep } from '../sweep.ts';
import { eventsOf, type Step, type Transaction } from './databases.ts';
import { levelsOf } from './definitions.ts';
import { smallTransactions } from './small-transactions.ts';

test.each(['list-append', 'rw-register'] as const)(
  '%s: the strongest levels match brute force, whichever level is checked',
  (model) => {
    const seen = new Set<string>();
    fc.assert(
      fc.property(smallTransactions(model === 'list-append'), fc.constantFrom(...isolations), (transactions, level) => {
        const history = historyOf(eventsOf(transactions));
        if (isolated(model, 'read-uncommitted').check(history, unlimited).verdict.kind === 'undecided') return;
        const strongest = isolated(model, level).check(history, unlimited).details!.strongest as Isolation[];
        const implied = isolations.filter((weaker) => strongest.some((one) => implies(one, weaker)));
        const expected = levelsOf(transactions);
        expect(implied).toEqual(isolations.filter((one) => expected.has(one)));
        seen.add(String(strongest));
      }),
      { seed: 3, numRuns: sweep(150) },
    );
    expect(seen.size).toBeGreaterThan(4);
  },
);

test.each(['list-append', 'rw-register'] as const)(
  '%s: a search that is cut short proves nothing, and does not affect later ones',
  (model) => {
    const levels = fc.shuffledSubarray([...isolations], { minLength: isolations.length });
    let cutShort = 0;
    fc.assert(
      fc.property(smallTransactions(model === 'list-append'), levels, fc.nat(2), (transactions, order, budget) => {
        const history = historyOf(eventsOf(transactions));
        const { result, proves } = analyseTransactions(model, history, { isolation: 'read-uncommitted' });
        if (result.verdict.kind === 'undecided') return;
        const expected = levelsOf(transactions);
        for (const level of order) {
          let steps = budget;
          const isProven = proves(level, () => {
            if (steps-- === 0) throw new LimitReached('out of steps');
          });
          if (steps < 0) cutShort++;
          expect(isProven, level).toBe(steps >= 0 && expected.has(level));
          expect(
            proves(level, () => {}),
            level,
          ).toBe(expected.has(level));
        }
      }),
      { seed: 4, numRuns: sweep(300) },
    );
    expect(cutShort).toBeGreaterThan(0);
  },
);

/** Ten clients take turns on eight registers. Near the end, a transaction reads one of the first values. */
function withOneOldRead(length: number): Transaction[] {
  const random = new Random(1);
  const versions = Array.from({ length: 8 }, (): number[] => []);
  return Array.from({ length }, (_, at): Transaction => {
    const first = random.below(versions.length);
    const steps = [0, 1, 2].map((offset): Step => {
      const key = (first + offset) % versions.length;
      const values = versions[key]!;
      if (at === length - 100) return ['r', `k${key}`, values.at(offset === 0 ? 1 : -1)!];
      if (random.below(2) === 0) return ['r', `k${key}`, values.at(-1) ?? null];
      values.push(at);
      return ['w', `k${key}`, at];
    });
    return { process: at % 10, steps, outcome: 'ok', invokedAt: 2 * at, returnedAt: 2 * at + 11 };
  });
}

test('after one very old read, the other levels take few steps', () => {
  const length = 5000;
  let checkpoints = 0;
  const history = historyOf(eventsOf(withOneOldRead(length)));
  const analysis = analyseTransactions('rw-register', history, { checkpoint: () => checkpoints++ });
  expect(analysis.result.verdict.kind).toBe('violation');
  checkpoints = 0;
  expect(strongestLevels(analysis)).toContain('strong-read-committed');
  expect(checkpoints).toBeLessThan(length / 2);
});

test('both levels are named', () => {
  expect(describeLevels({ isolation: 'serializable', strongest: ['snapshot-isolation'] })).toBe(
    'Isolation level checked: serializable. Strongest that held: snapshot-isolation.',
  );
  expect(describeLevels({ reads: 3 })).toBeUndefined();
});
