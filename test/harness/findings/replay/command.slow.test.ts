import { existsSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readCampaigns } from '../../../../harness/campaign/record/record.ts';
import { faultline, temporaryStore } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';

const store = temporaryStore();
afterAll(store.remove);
const inStore = (line: string) => faultline(...line.split(' '), '--store', store.path);

test("a user's failure is shrunk on real processes, and its fix is confirmed", {
  ...nightly,
  timeout: 400_000,
}, async () => {
  const system = join(import.meta.dirname, 'forgetful.yaml');
  const load = '--workload set --nemesis kill=200ms+1s --rate 50 --concurrency 1 --time-limit 4s --seed 1';
  const found = await inStore(`run --system ${system} ${load}`);
  expect(found.stdout, found.stderr).toMatch(/^shrink {2}npx faultline replay \S+ --shrink$/m);

  const shrinking = await inStore('replay latest --shrink --times 4 --jobs 2 --json');
  expect(shrinking.code, shrinking.stderr).toBe(1);
  const { shrunk, rate, others, cause } = JSON.parse(shrinking.stdout);
  expect(shrunk.from.actions).toBeGreaterThan(1);
  expect([shrunk.to.actions, rate.replays]).toEqual([1, 4]);
  expect(shrunk.story.filter((line: string) => line.includes('n1 is killed'))).toHaveLength(1);
  expect(rate.failed).toBeGreaterThan(0);
  expect(cause.needs).toMatchObject([{ fault: 'kill', change: 'removed', failed: 0 }]);
  expect(cause.needs[0].replays).toBeGreaterThan(0);
  expect(realpathSync(join(store.path, 'latest'))).toBe(realpathSync(shrunk.dir));
  expect(existsSync(shrunk.report)).toBe(true);
  const runs = readdirSync(store.path, { recursive: true }).filter((path) => /\dZ-\S+\/run\.json$/.test(String(path)));
  expect(runs).toHaveLength(2 + others.length);

  // A fixed rate bounds the number of replays below.
  const rateFile = join(shrunk.dir, 'reproduction.json');
  const stored = JSON.parse(readFileSync(rateFile, 'utf8'));
  expect(stored).toMatchObject(rate);
  const before = { failed: 20, replays: 20 };
  writeFileSync(rateFile, JSON.stringify({ ...stored, ...before }));
  const once = await inStore(`replay ${shrunk.dir} --option storage=disk --json`);
  const [{ fix }] = JSON.parse(once.stdout);
  expect(fix, once.stdout).toMatchObject({ confirmed: false, before, clean: 1, moreNeeded: 1 });
  const enough = await inStore(`replay ${shrunk.dir} --option storage=disk --times 2`);
  expect([enough.code, enough.stdout]).toEqual([0, expect.stringContaining('The fix is confirmed')]);

  const passed = await inStore('replay latest --shrink');
  expect([passed.code, passed.stderr]).toEqual([64, expect.stringContaining('has no violation')]);
});

test('a campaign shrinks its finding, and its summary, record and JUnit file offer the replay', {
  ...nightly,
  timeout: 400_000,
}, async () => {
  const system = join(import.meta.dirname, 'forgetful.yaml');
  const junit = join(store.path, 'junit.xml');
  const load = '--workload set --nemesis kill=200ms+1s --rate 50 --concurrency 1 --time-limit 4s --seed 2';
  const { code, stdout, stderr } = await inStore(`campaign --system ${system} ${load} --shrink --junit ${junit}`);
  expect(code, stderr).toBe(1);
  expect(stdout).toMatch(
    /n1 is killed[\s\S]*Shrunk from \d faults, \d+ operations to 1 fault,[\s\S]*It needs a kill[\s\S]*try fix/,
  );
  const [campaign] = await readCampaigns(store.path);
  const { id, times } = campaign!.runs[0]!.shrunk!;
  expect(realpathSync(join(store.path, id!))).toBe(realpathSync(join(store.path, 'latest')));
  expect(readFileSync(junit, 'utf8')).toContain(`${id} --times ${times}`);
});
