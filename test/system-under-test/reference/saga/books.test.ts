import { expect, test } from 'vitest';
import { Books, type Request } from '../../../../system-under-test/reference/saga/books.ts';
import { rules } from '../../../../system-under-test/reference/saga/rules.ts';
import { diskWith } from '../../kit/coordination/disk.ts';

const open = (records: unknown[] = []): Promise<Books> =>
  Books.open({ disk: diskWith(records), rules, credit: 10, failed: () => {}, reached: () => {} });

const request = (kind: 'do' | 'undo', amount: number, more: Partial<Request> = {}): Request => ({
  kind,
  saga: 's',
  step: 0,
  account: 'a',
  amount,
  mayRefuse: true,
  ...more,
});

test('a step takes effect once, and so does its compensation, however often they are retried', async () => {
  const books = await open();
  for (const kind of ['do', 'do', 'undo', 'undo'] as const) await books.perform(request(kind, -5));
  expect(await books.read('a')).toEqual({
    balance: 0,
    entries: [
      ['s', 0, -5],
      ['s', 0, 5],
    ],
  });
});

test('a step that arrives after its compensation is refused', async () => {
  const books = await open();
  expect(await books.perform(request('undo', -5))).toBe('undone');
  expect(await books.perform(request('do', -5))).toBe('refused');
  expect(await books.read('a')).toEqual({ balance: 0, entries: [] });
});

test('a refusal is permanent, and no step after the pivot is refused', async () => {
  const books = await open();
  expect(await books.perform(request('do', -11))).toBe('refused');
  await books.perform(request('do', 20, { saga: 't' }));
  expect(await books.perform(request('do', -11))).toBe('refused');
  expect(await books.perform(request('do', -100, { saga: 'u', mayRefuse: false }))).toBe('done');
});

test('a restarted node recovers its accounts and every step', async () => {
  const records: unknown[] = [];
  const books = await open(records);
  await books.perform(request('do', -5));
  await books.perform(request('undo', 1, { step: 1 }));
  const again = await open(records);
  expect(await again.read('a')).toEqual(await books.read('a'));
  expect(await again.perform(request('do', 1, { step: 1 }))).toBe('refused');
  expect(await again.perform(request('do', -5))).toBe('done');
  expect(await again.read('a')).toMatchObject({ balance: -5 });
});
