import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { unlimited } from '../properties/check-helpers.ts';

const holder = { owner: 'a', token: 1 };
const rival = { owner: 'b', ttlMs: 1000 };

test.each([
  ['acquire', rival, false, 'pass'],
  ['acquire', rival, 2, 'pass'],
  ['release', holder, true, 'pass'],
  ['renew', holder, true, 'violation'],
] as const)('after a renewal that came too late, %s %o returns %s: %s', (f, value, result, expected) => {
  const calls = [
    { f: 'acquire', value: { owner: 'a', ttlMs: 1000 }, result: 1 },
    { f: 'renew', value: holder, result: false },
    { f, value, result },
  ];
  const events = calls.flatMap(({ result, ...call }, at) => [
    { ...call, key: 'l', process: 0, index: 2 * at, time: 2e9 * at, type: 'invoke' as const },
    { ...call, key: 'l', process: 0, index: 2 * at + 1, time: 2e9 * at + 1e6, type: 'ok' as const, result },
  ]);
  expect(linearizable('fenced-mutex').check(historyOf(events), unlimited).verdict.kind).toBe(expected);
});
