import { expect, test } from 'vitest';
import { ABSENT } from '../../../../checkers/history/history.ts';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { historyOf } from '../../../../checkers/history/pairing.ts';
import { checkLinearizability } from '../../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../../checkers/models/models.ts';
import { findDuplicatedOperations } from '../../../../harness/diagnosis/failures/duplicates.ts';

test('a lock that is lost soon after a renewal is not explained by a duplicated renewal', () => {
  const grant = { owner: 'a', token: 1 };
  const calls = [
    ['acquire', { owner: 'a', ttlMs: 1000 }, 1, 0, 10],
    ['renew', grant, true, 100, 900],
    ['renew', grant, true, 1000, 1010],
    ['renew', grant, false, 1200, 1210],
  ] as const;
  const events = calls.flatMap(([f, value, result, fromMs, toMs], at): HistoryEvent[] => [
    { index: 2 * at, time: fromMs * 1e6, process: 0, type: 'invoke', f, value },
    { index: 2 * at + 1, time: toMs * 1e6, process: 0, type: 'ok', f, value, result },
  ]);
  const model = models.get('fenced-mutex')!;
  const history = historyOf(events);
  expect(checkLinearizability(model, history).perKey[0]!.kind).toBe('violation');
  expect(findDuplicatedOperations(model, history, ABSENT)).toEqual([]);
});

test('one duplicate is preferred to two slower ones with the same sum', () => {
  const calls = [
    ['add', 1, 0, 900],
    ['add', 3, 1000, 1800],
    ['add', 4, 2000, 2100],
    ['read', 12, 3000, 3010],
  ] as const;
  const events = calls.flatMap(([f, value, fromMs, toMs], at): HistoryEvent[] => [
    { index: 2 * at, time: fromMs * 1e6, process: 0, type: 'invoke', f, value: f === 'add' ? value : null },
    { index: 2 * at + 1, time: toMs * 1e6, process: 0, type: 'ok', f, value },
  ]);
  expect(findDuplicatedOperations(models.get('counter')!, historyOf(events), ABSENT)).toEqual([2]);
});
