import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { UsedKeys } from '../../../../harness/run/clients/used-keys.ts';

function keysAfter(completions: readonly Partial<HistoryEvent>[]): UsedKeys {
  const keys = new UsedKeys(2);
  for (const fields of completions) {
    const event: HistoryEvent = { index: 0, time: 0, process: 0, type: 'ok', f: 'write', ...fields };
    keys.record({ ...event, type: 'invoke' });
    keys.record(event);
  }
  return keys;
}

test('a key counts as progress once for each node', () => {
  const reads = [1, 2, 3].map((time) => ({ f: 'read', key: 'a', phase: 'final', time }));
  expect(keysAfter([{ key: 'a' }, ...reads]).progressNs).toBe(2);
});

test('acknowledged keys that were not read back are reported, unless an audit may have covered them', () => {
  const events: Partial<HistoryEvent>[] = [
    { key: ['a'] },
    { key: 'b' },
    { key: 'c', type: 'fail' },
    { f: 'read', key: ['a'], phase: 'final' },
    { f: 'read', key: 'b', phase: 'final', type: 'info' },
  ];
  expect(keysAfter(events).unread).toContain('1 of 2 keys, such as "b"');
  expect(keysAfter([...events, { f: 'audit', phase: 'final' }]).unread).toBeUndefined();
});

test('a step of a transaction without a key adds none', () => {
  const keys = keysAfter([{ f: 'txn', value: [['w', 'a', 1], ['commit']] }]);
  expect(keys.all).toEqual(['a']);
});
