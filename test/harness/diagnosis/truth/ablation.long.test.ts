import { expect, test } from 'vitest';
import { judgeStory } from './ablation.ts';

test.each([
  ['ack-before-fsync', 1],
  ['retry-double-count', 130],
  ['session-expiry-local-clock', 170],
])('the story of %s shows a fault that replays need, and states nothing false', async (bug, seed) => {
  expect(await judgeStory(bug, seed)).toMatchObject({ needsFault: true, showsNeeded: true, untrue: [] });
});

test('a bug that needs no fault is tied to none', async () => {
  expect(await judgeStory('txn-reads-early', 200)).toMatchObject({ needsFault: false, shown: [], untrue: [] });
});
