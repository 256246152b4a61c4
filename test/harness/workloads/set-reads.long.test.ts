import { afterAll, expect, test } from 'vitest';
import { summaryOfRun, temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

test.each([0, 1])('a pass says that stale reads were not checked only without reads: %d percent', async (percent) => {
  const {
    verdict,
    why,
    notes = [],
  } = await summaryOfRun(
    ...['--store', store.path, '--option', `read-percent=${percent}`],
    ...'--system raft-kv --workload set --environment simulated --time-limit 5s --seed 1'.split(' '),
  );
  expect(verdict, why).toBe('pass');
  expect(notes.join().includes('stale reads were not checked')).toBe(percent === 0);
});
