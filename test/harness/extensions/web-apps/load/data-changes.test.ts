import { expect, test } from 'vitest';
import { DataChanges } from '../../../../../harness/extensions/web-apps/load/data-changes.ts';

const tableWith = (rows: readonly object[]) => async (statement: string) =>
  (statement.startsWith('select * from seats') ? rows : [{ name: 'seats' }]) as never;

test.each(['postgres', 'mysql'] as const)('%s counts as changed from the first difference on', async (kind) => {
  const changes = new DataChanges(kind);
  const seen = [];
  for (const owner of ['a', 'a', 'b', 'a']) seen.push(await changes.isUnchanged(tableWith([{ owner }])));
  expect(seen).toEqual([true, true, false, false]);
});

test('what cannot be compared is not called unchanged', async () => {
  expect(await new DataChanges('postgres').isUnchanged(tableWith(Array(1000).fill({})))).toBe(false);
  expect(await new DataChanges('postgres').isUnchanged(() => Promise.reject(new Error('denied')))).toBe(false);
});

test('Redis is unchanged while it has no key', async () => {
  const changes = new DataChanges('redis');
  expect([await changes.isUnchanged(async () => 0), await changes.isUnchanged(async () => 2)]).toEqual([true, false]);
});
