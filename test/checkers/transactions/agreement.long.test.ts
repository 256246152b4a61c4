import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import type { AnomalyReport } from '../../../checkers/transactions/findings.ts';
import { type Anomaly, forbids, type Isolation } from '../../../checkers/transactions/isolation.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { nightlyOr } from '../../support/nightly.ts';
import { sweep } from '../sweep.ts';
import { databases, eventsOf, type Program, run, type Step, type Transaction } from './databases.ts';
import { isSerializable } from './serial-orders.ts';

const runs = sweep(nightlyOr(1500, 600));
const seed = Number(process.env.FAULTLINE_SEED ?? 1);
const settings = { numRuns: runs, seed };

const names = Object.keys(databases);
const step = fc.record({ isWrite: fc.boolean(), key: fc.constantFrom('x', 'y') });
const fate = fc.oneof(
  { arbitrary: fc.constant('ok' as const), weight: 8 },
  { arbitrary: fc.constantFrom('abort' as const, 'lost-request' as const, 'lost-answer' as const), weight: 2 },
);
const program: fc.Arbitrary<Program> = fc.record({ steps: fc.array(step, { minLength: 1, maxLength: 4 }), fate });
const programs = fc.array(program, { minLength: 2, maxLength: 6 });
const schedule = fc.array(fc.nat(2), { maxLength: 40 });

/** Corrupted responses: which read, and what it returns instead. */
const corruptions = fc.array(fc.record({ read: fc.nat(20), how: fc.nat(3), other: fc.nat(20) }), { maxLength: 2 });

describe.each(['list-append', 'rw-register'] as const)('%s', (model) => {
  const isList = model === 'list-append';

  test('agrees with a search over all serial orders', { timeout: 3_600_000 }, () => {
    const count = { legal: 0, stale: 0, illegal: 0 };
    fc.assert(
      fc.property(
        fc.constantFrom(...names),
        programs,
        schedule,
        corruptions,
        (database, workload, turns, corrupted) => {
          const transactions = run(database, workload, turns, isList);
          for (const corruption of corrupted) corrupt(transactions, corruption, isList);
          const history = historyOf(eventsOf(transactions));
          const holds = (isolation: Isolation): boolean => {
            const { anomalies, verdict } = checkTransactions(model, history, { isolation });
            for (const anomaly of anomalies) expectDrawable(anomaly);
            const isForbidden = anomalies.some(({ anomaly }) => forbids(isolation, anomaly));
            if (verdict.kind !== 'undecided') expect(verdict.kind).toBe(isForbidden ? 'violation' : 'pass');
            return !isForbidden;
          };
          const serializable = isSerializable(transactions, false);
          const strict = serializable && isSerializable(transactions, true);
          count[strict ? 'legal' : serializable ? 'stale' : 'illegal']++;
          expect([holds('serializable'), holds('strict-serializable')]).toEqual([serializable, strict]);
        },
      ),
      settings,
    );
    if (process.env.FAULTLINE_SWEEP) console.log(model, JSON.stringify(count));
    expect(Math.min(count.legal, count.illegal)).toBeGreaterThan(runs / 8);
    expect(count.stale).toBeGreaterThan(runs / 200);
  });

  test.each(names)(
    'a database that is %s shows what its level allows, and no more',
    { timeout: 3_600_000 },
    (database) => {
      const { has, shows } = databases[database]!;
      const seen = new Set<Anomaly>();
      fc.assert(
        fc.property(programs, schedule, (workload, turns) => {
          const { anomalies } = checkTransactions(model, historyOf(eventsOf(run(database, workload, turns, isList))));
          for (const { anomaly } of anomalies) seen.add(anomaly);
          expect(anomalies.filter(({ anomaly }) => forbids(has, anomaly))).toEqual([]);
        }),
        settings,
      );
      expect([...seen]).toEqual(expect.arrayContaining([...shows]));
    },
  );
});

/** Asserts that the dependencies form a cycle, with the kinds of edges that define the anomaly. */
function expectDrawable({ anomaly, operations, steps, dependencies }: AnomalyReport): void {
  expect(steps).toHaveLength(operations.length);
  const cycle = /^G(0|1c|-single|-nonadjacent|2-item)/.exec(anomaly)?.[1];
  if (cycle !== undefined) expect(dependencies.length).toBeGreaterThan(1);
  expect(dependencies.map(({ to }) => to)).toEqual(
    dependencies.map((_, at) => dependencies[(at + 1) % dependencies.length]!.from),
  );
  const count = (workload: string) => dependencies.filter(({ kind }) => kind === workload).length;
  if (cycle === undefined) return;
  if (cycle === '0') expect(count('wr') + count('rw')).toBe(0);
  else if (cycle === '1c') expect(count('rw')).toBe(0);
  else if (cycle === '-single') expect(count('rw')).toBe(1);
  else expect(count('rw')).toBeGreaterThan(1);
}

function corrupt(
  transactions: readonly Transaction[],
  { read, how, other }: { read: number; how: number; other: number },
  isList: boolean,
): void {
  const reads = transactions.flatMap(({ steps, outcome }) =>
    steps.flatMap(([name], at) => (name === 'r' && outcome === 'ok' ? [{ steps, at }] : [])),
  );
  if (reads.length === 0) return;
  const { steps, at } = reads[read % reads.length]!;
  const [name, key, value] = steps[at]!;
  if (!isList) {
    steps[at] = [
      name,
      key,
      [null, other, reads[other % reads.length]!.steps[reads[other % reads.length]!.at]![2], how][how]!,
    ];
    return;
  }
  const list = (value ?? []) as Value[];
  const another = reads[other % reads.length]!;
  const answers = [list.slice(0, -1), [...list, other], list.toReversed(), another.steps[another.at]![2] as Value[]];
  steps[at] = [name, key, answers[how]!] as Step;
}
