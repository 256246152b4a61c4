import { expect, test } from 'vitest';
import { maxRevisions } from '../../../../system-under-test/kit/service/feed.ts';
import { parseRequest } from '../../../../system-under-test/kit/service/request.ts';
import { RecordedMachine } from './recorder.ts';

test('writes get consecutive revisions, and deleting a missing key produces no event', () => {
  const recorded = new RecordedMachine();
  expect(recorded.value({ op: 'feed-delete', key: 'a' })).toBe(false);
  expect(recorded.value({ op: 'feed-put', key: 'a', value: 1 })).toBe(1);
  const changes = ['a', 'b'].map((key) => ({ key, value: null }));
  expect(recorded.value({ op: 'feed-batch', changes })).toBe(2);
  expect(recorded.machine.feed.changesAt(2)).toEqual([{ key: 'a', value: null }]);
  expect(recorded.value({ op: 'feed-delete', key: 'a' })).toBe(false);
});

test('a compaction keeps its own revision and the keys, also in a snapshot', () => {
  const recorded = new RecordedMachine();
  for (const key of ['a', 'b']) recorded.value({ op: 'feed-put', key, value: 1 });
  recorded.value({ op: 'feed-delete', key: 'b' });
  expect(recorded.do({ op: 'feed-compact', position: 4 })).toMatchObject({ code: 'out-of-range', definite: true });
  for (const position of [3, 2]) recorded.value({ op: 'feed-compact', position });
  const copy = recorded.restored();
  expect(copy.machine.feed.snapshot()).toEqual({ keys: ['a'], oldest: 3, revisions: [[{ key: 'b', value: null }]] });
  expect(copy.value({ op: 'feed-delete', key: 'a' })).toBe(4);
});

test('the history is bounded without compactions', () => {
  const recorded = new RecordedMachine();
  for (let value = 1; value <= maxRevisions + 5; value++) recorded.value({ op: 'feed-put', key: 'a', value });
  expect(recorded.machine.feed.oldest).toBe(6);
  expect(recorded.machine.feed.changesAt(6)).toEqual([{ key: 'a', value: 6 }]);
});

test('a snapshot has no feed until the first write, and such a snapshot loads', () => {
  const recorded = new RecordedMachine();
  recorded.value({ op: 'write', key: 'a', value: 1 });
  expect(recorded.machine.snapshot()).not.toHaveProperty('feed');
  expect(recorded.restored().value({ op: 'feed-put', key: 'a', value: 1 })).toBe(1);
});

const change = { key: 'a', value: 1 };

test.each([
  ['feed-batch', { changes: [] }, 'a list of 1 to'],
  ['feed-batch', { changes: [change, { key: 'b' }] }, '"changes"[1] must be an object of'],
  ['feed-batch', { changes: [{ key: 1, value: 1 }] }, '"changes"[0]: the key must be'],
  ['feed-batch', { changes: [change, change] }, 'must be distinct'],
  ['feed-watch', { prefix: 1 }, '"prefix" must be'],
  ['feed-watch', { prefix: '', after: -1 }, '"after" must be'],
  ['feed-watch', { prefix: '', progress: 1 }, '"progress" must be'],
])('%s %j is rejected', (name, body, why) => {
  const expected = { kind: 'malformed', why: expect.stringContaining(why) };
  expect(parseRequest(name, body, { takesOrders: false })).toEqual(expected);
});
