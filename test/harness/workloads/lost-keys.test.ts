import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { integer, pick, randomFrom } from '../../../harness/support/random.ts';
import { lostKeys } from '../../../harness/workloads/lost-keys.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';

type Write = readonly [f: string, value: Value, type: 'ok' | 'fail' | 'info'];

/** Checks these writes, followed by a final read that finds nothing, or a balance. */
function check(writes: readonly Write[], { afterNs = 2e9, onlyNotes = false, balance = 0 } = {}) {
  const calls = [
    ...writes.map(([f, value, type]) => ({ type, value: [[f, 'x', value]], time: 0 })),
    { type: 'ok', value: [['r', 'x', balance || null]], time: afterNs, phase: 'final' } as const,
  ];
  const events = calls.flatMap((call, process): HistoryEvent[] => [
    { ...call, process, f: 'txn', index: 2 * process, type: 'invoke' },
    { ...call, process, f: 'txn', index: 2 * process + 1 },
  ]);
  return lostKeys({ onlyNotes, balances: balance !== 0 }).check(historyOf(events), unlimited);
}

test('a write is lost only if it was acknowledged long enough ago, and nothing may have cleared it', () => {
  const write: Write = ['w', 1, 'ok'];
  expect(check([write]).verdict).toMatchObject({ kind: 'violation', operations: [0, 2] });
  expect(check([write], { afterNs: 5e8 }).verdict.kind).toBe('pass');
  expect(check([['w', 1, 'info']]).verdict.kind).toBe('pass');
  expect(check([write, ['w', null, 'info']]).verdict.kind).toBe('pass');
  expect(check([write], { onlyNotes: true })).toMatchObject({
    verdict: { kind: 'pass' },
    details: { notes: [expect.stringContaining('"x" empty')] },
  });
});

test('a balance is lost if all its possible sums are on one side of zero', () => {
  const random = randomFrom(1, 'balances');
  for (let round = 0; round < 200; round++) {
    const writes = Array.from(
      { length: 4 },
      () => ['add', integer(random, -3, 4), pick(random, ['ok', 'fail', 'info'] as const)] as const,
    );
    let sums = [0];
    for (const [, amount, type] of writes)
      sums = sums.flatMap((sum) => ({ ok: [sum + amount], fail: [sum], info: [sum, sum + amount] })[type]);
    const isLost = sums.every((sum) => sum > 0) || sums.every((sum) => sum < 0);
    expect(check(writes).verdict.kind, JSON.stringify(writes)).toBe(isLost ? 'violation' : 'pass');
  }
});

test.each([
  [2, 'violation'],
  [7, 'pass'],
  [8, 'pass'],
])('after deposits of 5, 2 and perhaps 1, a balance of %i is a %s', (balance, kind) => {
  const writes: Write[] = [
    ['add', 5, 'ok'],
    ['add', 2, 'ok'],
    ['add', 1, 'info'],
  ];
  expect(check(writes, { balance }).verdict.kind).toBe(kind);
});
