import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { multiRegister } from '../../../checkers/models/multi-register.ts';
import { checkSequential } from '../../../checkers/sequential/sequential.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { sweep } from '../sweep.ts';
import { databases, eventsOf, type Program, run } from './databases.ts';

const step = fc.record({ isWrite: fc.boolean(), key: fc.constantFrom('x', 'y', 'z') });
const fate = fc.oneof({ arbitrary: fc.constant('ok' as const), weight: 9 }, fc.constantFrom('abort', 'lost-answer'));
const program = fc.record({ steps: fc.array(step, { minLength: 1, maxLength: 4 }), fate }) as fc.Arbitrary<Program>;

/** Runs of databases at every level, too long for brute force. */
const events = (maxTransactions: number) =>
  fc
    .record({
      database: fc.constantFrom(...Object.keys(databases)),
      programs: fc.array(program, { minLength: 5, maxLength: maxTransactions }),
      schedule: fc.array(fc.nat(2), { maxLength: 5 * maxTransactions }),
    })
    .map(({ database, programs, schedule }) => eventsOf(run(database, programs, schedule, false)));

const runs = sweep(500);

describe('transactions over registers have an order', () => {
  test.each([
    ['that keeps real time', 40, 'strict-serializable', checkLinearizability],
    ['that keeps each process', 12, 'strong-session-serializable', checkSequential],
  ] as const)(
    '%s, exactly when a search over states finds one',
    { timeout: 3_600_000 },
    (_, length, isolation, check) => {
      const count = { pass: 0, violation: 0, undecided: 0 };
      fc.assert(
        fc.property(events(length), (recorded) => {
          const history = historyOf(recorded);
          const expected = check(multiRegister, history).verdict.kind;
          const { verdict } = checkTransactions('rw-register', history, { isolation });
          count[expected]++;
          // Without any read, every order is valid and the check is vacuous.
          if (verdict.kind !== 'undecided') expect(verdict.kind).toBe(expected);
          else expect(expected).not.toBe('violation');
        }),
        { numRuns: runs, seed: 1 },
      );
      expect(count.undecided).toBeLessThan(runs / 10);
      expect(Math.min(count.pass, count.violation)).toBeGreaterThan(runs / 10);
    },
  );
});
