import { expect, test } from 'vitest';
import type { Clock } from '../../../../system-under-test/contract/world.ts';
import { Accounts, type Request } from '../../../../system-under-test/reference/tcc/accounts.ts';
import { bugs } from '../../../../system-under-test/reference/tcc/bugs.ts';
import { rules } from '../../../../system-under-test/reference/tcc/rules.ts';
import { diskWith } from '../../kit/coordination/disk.ts';

const open = (records: unknown[] = []): Promise<Accounts> => {
  const clock = { monotonicMs: () => 0 } as Clock;
  return Accounts.open({ disk: diskWith(records), clock, rules, failed: () => {}, reached: () => {} });
};

const request = (kind: Request['kind'], amount: number, transaction = 't'): Request => ({
  kind,
  transaction,
  branch: 0,
  account: 'a',
  amount,
});

test('a branch is spent once, however often it is retried', async () => {
  const accounts = await open();
  await accounts.perform(request('try', 30));
  expect(await accounts.read('a')).toMatchObject({ available: 70, frozen: 30, spent: 0 });
  for (const kind of ['try', 'confirm', 'confirm', 'try'] as const) await accounts.perform(request(kind, 30));
  expect(await accounts.read('a')).toEqual({ available: 70, frozen: 0, spent: 30, entries: [['t', 0, 30]] });
});

test('a cancellation refunds the reservation once, and nothing if it never arrived', async () => {
  const accounts = await open();
  await accounts.perform(request('try', 30));
  for (const transaction of ['t', 't', 'u']) await accounts.perform(request('cancel', 30, transaction));
  expect(await accounts.read('a')).toMatchObject({ available: 100, frozen: 0, spent: 0 });
  expect(await accounts.perform(request('try', 30, 'u'))).toBe('refused');
});

test('reserved funds are unavailable to other transactions', async () => {
  const accounts = await open();
  expect(await accounts.perform(request('try', 60))).toBe('done');
  expect(await accounts.perform(request('try', 60, 'u'))).toBe('refused');
});

test('a restarted node recovers its accounts and every branch', async () => {
  const records: unknown[] = [];
  const accounts = await open(records);
  await accounts.perform(request('try', 30));
  await accounts.perform(request('cancel', 1, 'u'));
  const again = await open(records);
  expect(await again.read('a')).toEqual(await accounts.read('a'));
  expect(await again.perform(request('try', 1, 'u'))).toBe('refused');
  await again.perform(request('confirm', 30));
  expect(await again.read('a')).toMatchObject({ available: 70, frozen: 0, spent: 30 });
});

test('every rule has a planted bug', () => {
  expect(bugs.flatMap(({ wrong }) => Object.keys(wrong)).sort()).toEqual(Object.keys(rules).sort());
});
