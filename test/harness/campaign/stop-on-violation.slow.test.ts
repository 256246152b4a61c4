import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

test("a campaign's run of an hour ends at its first violation", async () => {
  const run = '--workload register --nemesis partition --nodes 3 --bug stale-follower-read --time-limit 1h --seed 1';
  const { code, stdout } = await faultline('campaign', ...run.split(' '), '--stop-on-violation', '--store', store.path);
  expect(code, stdout).toBe(1);
  expect(stdout).toContain('1 run: 1 violation');
});
