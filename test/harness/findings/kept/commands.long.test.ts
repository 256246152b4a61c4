import { globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { start } from '../../../support/command-line.ts';
import { writeProject } from '../../../support/project.ts';

test('a simulated finding is kept, accepted in a search, and reported once it is gone', async () => {
  const project = writeProject({});
  const faultline = (line: string) => start(line.split(' '), { cwd: project }).ended;
  const settings = '--environment simulated --workload register --nodes 3 --rate 50 --time-limit 5s --seed 1';
  const bug = '--bug stale-follower-read';
  expect((await faultline(`run --system raft-kv ${settings} --nemesis partition ${bug}`)).code).toBe(1);
  const kept = await faultline('keep latest --name stale --accept known --json');
  expect([kept.code, JSON.parse(kept.stdout).file], kept.stderr).toEqual([0, 'faultline-findings/stale.yaml']);
  const path = join(project, 'faultline-findings/stale.yaml');
  expect(readFileSync(path, 'utf8').split('\n').length).toBeLessThan(100);

  const known = await faultline(`campaign ${settings} --nemesis partition ${bug} --prune-passes --store known`);
  expect([known.code, known.stdout]).toEqual([0, expect.stringContaining('accepted stale in 1 run')]);
  expect(known.stdout).toMatch(/^broken +reads see the latest write +accepted as known: stale$/m);
  expect(globSync('known/*/*/history.jsonl', { cwd: project })).not.toEqual([]);

  writeFileSync(path, readFileSync(path, 'utf8').replace(/bugs: .*/, 'bugs: []'));
  const quick = JSON.parse((await faultline('test --json')).stdout);
  expect(quick).toMatchObject({ state: 'accepted', why: expect.stringContaining('This quick check has a chance') });
  const fixed = await faultline(`campaign ${settings} --nemesis partition --prune-passes --store fixed`);
  expect([fixed.code, fixed.stdout]).toEqual([0, expect.stringContaining('accepted, but not found')]);
  expect(readdirSync(join(project, 'fixed/latest')).sort()).toEqual(['run.json', 'verdict.json']);
  expect(globSync('fixed/campaigns/*/report.html', { cwd: project })).toHaveLength(1);

  writeFileSync(join(project, 'faultline-accepted.yaml'), '');
  writeFileSync(path, readFileSync(path, 'utf8').replace(/rate: \{failed.*/, 'rate: {failed: 7, replays: 10}'));
  const tested = async (line: string) => JSON.parse((await faultline(line)).stdout);
  expect(await tested('test --json')).toMatchObject({ verdict: 'pass', state: 'not recurred', replays: 5 });
  expect(await tested('test --confirm --json')).toMatchObject({ verdict: 'pass', state: 'fixed', replays: 7 });
});
