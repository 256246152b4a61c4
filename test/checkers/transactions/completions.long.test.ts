import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Value } from '../../../checkers/history/operation.ts';
import { pair } from '../../../checkers/history/pairing.ts';
import { type Isolation, isolations, requiresRealTime } from '../../../checkers/transactions/isolation.ts';
import type { TransactionModel } from '../../../checkers/transactions/model.ts';
import { checkTransactions } from '../../../checkers/transactions/transactions.ts';
import { nightlyOr } from '../../support/nightly.ts';
import { sweep } from '../sweep.ts';
import type { Transaction } from './databases.ts';
import { levelsOf } from './definitions.ts';
import { smallTransactions } from './small-transactions.ts';

const runs = sweep(nightlyOr(200, 80));
const settings = { numRuns: runs, seed: Number(process.env.FAULTLINE_SEED ?? 1) };

const types = { ok: 'ok', fail: 'fail', unknown: 'info' } as const;

/** A file with only the completions, in order. */
function completionsOf(transactions: readonly Transaction[]) {
  const events = transactions
    .toSorted((a, b) => (a.returnedAt === b.returnedAt ? 0 : a.returnedAt - b.returnedAt))
    .map(({ process, steps, outcome }) => ({ process, type: types[outcome], f: 'txn', value: steps }));
  const paired = pair(events);
  if (paired.kind === 'malformed') throw new Error(JSON.stringify(paired.problems));
  return paired.history;
}

/** True if a write of a failed transaction was read. The order of invocations then matters. */
function isAbortedRead(transactions: readonly Transaction[]): boolean {
  const steps = transactions.flatMap((each) => each.steps.map((step) => ({ step, isFailed: each.outcome === 'fail' })));
  const failed = steps.flatMap(({ step: [name, , value], isFailed }) => (name !== 'r' && isFailed ? [value] : []));
  const read = steps.flatMap(({ step: [name, , value] }): Value[] => (name === 'r' ? [value].flat() : []));
  return read.some((value) => failed.includes(value));
}

test.each(['list-append', 'rw-register'] as const)(
  'with completions only, %s is exact at all levels that do not require real time',
  { timeout: 3_600_000 },
  (model) => {
    let distinguished = 0;
    fc.assert(
      fc.property(smallTransactions(model === 'list-append'), (transactions) => {
        fc.pre(!isAbortedRead(transactions));
        const satisfied = levelsOf(transactions);
        const history = completionsOf(transactions);
        for (const isolation of isolations) {
          const { verdict } = checkTransactions(model, history, { isolation });
          if (requiresRealTime(isolation)) {
            expect(verdict.kind).not.toBe('pass');
            if (verdict.kind === 'violation') expect(satisfied.has(isolation)).toBe(false);
          } else if (verdict.kind !== 'undecided') {
            expect([isolation, verdict.kind]).toEqual([isolation, satisfied.has(isolation) ? 'pass' : 'violation']);
          }
        }
        if (satisfied.has('serializable') && !satisfied.has('strong-session-serializable')) distinguished++;
      }),
      settings,
    );
    expect(distinguished).toBeGreaterThan(0);
  },
);

const write = (process: number, value: number, type = 'ok') => ({
  process,
  type,
  f: 'txn',
  value: [['w', 'x', value]],
});
const read = (process: number, value: number | null) => ({ process, type: 'ok', f: 'txn', value: [['r', 'x', value]] });

test.each<[string, readonly object[], TransactionModel, Isolation, string]>([
  ['its own write is missed', [write(0, 1), read(0, null)], 'rw-register', 'strong-session-serializable', 'violation'],
  [
    'two processes disagree, and a cycle elsewhere is also reported',
    [
      {
        process: 5,
        type: 'ok',
        f: 'txn',
        value: [
          ['r', 'a', null],
          ['w', 'b', 1],
        ],
      },
      {
        process: 6,
        type: 'ok',
        f: 'txn',
        value: [
          ['r', 'b', null],
          ['w', 'a', 1],
        ],
      },
      ...[write(0, 1), write(0, 2), read(1, 2), read(1, 1)],
    ],
    'rw-register',
    'strong-session-snapshot-isolation',
    'violation',
  ],
  [
    'what is unknown may take effect after the next of its process',
    [write(0, 1, 'info'), write(0, 2), read(1, 2), read(1, 1)],
    'rw-register',
    'strong-session-serializable',
    'pass',
  ],
])('completions only: %s', (_, events, model, isolation, verdict) => {
  const paired = pair(events as Parameters<typeof pair>[0]);
  if (paired.kind === 'malformed') throw new Error(JSON.stringify(paired.problems));
  expect(checkTransactions(model, paired.history, { isolation }).verdict.kind).toBe(verdict);
});
