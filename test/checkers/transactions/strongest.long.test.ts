import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { isolated } from '../../../checkers/transactions/checker.ts';
import { describeLevels } from '../../../checkers/transactions/describe-levels.ts';
import { type Isolation, implies, isolations } from '../../../checkers/transactions/isolation.ts';
import { unlimited } from '../properties/check-helpers.ts';
import { sweep } from '../sweep.ts';
import { eventsOf } from './databases.ts';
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

test('both levels are named', () => {
  expect(describeLevels({ isolation: 'serializable', strongest: ['snapshot-isolation'] })).toBe(
    'Isolation level checked: serializable. Strongest that held: snapshot-isolation.',
  );
  expect(describeLevels({ reads: 3 })).toBeUndefined();
});
