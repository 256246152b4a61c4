import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CampaignRecord } from '../../../harness/campaign/record/record.ts';
import { type ExitedCommand, faultline, start, temporaryStore } from '../../support/command-line.ts';

const directory = temporaryStore();
const inDirectory = (name: string): string => join(directory.path, name);
const campaign = (store: string, ...more: string[]): Promise<ExitedCommand> =>
  faultline('campaign', inDirectory('nightly.yaml'), '--store', inDirectory(store), ...more);

const recordOf = ({ stdout }: ExitedCommand): CampaignRecord =>
  JSON.parse(stdout.split('\n').at(-2)!) as CampaignRecord;

let whole: ExitedCommand;
let shards: ExitedCommand[];
let merged: ExitedCommand;

beforeAll(async () => {
  writeFileSync(
    inDirectory('nightly.yaml'),
    'workloads: set\nnemeses: [kill, none]\nenvironment: simulated\nbugs: ack-before-fsync\nnodes: 3\nrate: 50\ntime-limit: 4s\nseed: 1\n',
  );
  whole = await campaign('whole', '--jobs', '2', '--junit', inDirectory('whole.xml'));
  shards = await Promise.all(['1/2', '2/2'].map((shard, i) => campaign(`shard-${i}`, '--shard', shard, '--json')));
  const stores = [inDirectory('shard-1'), inDirectory('shard-0')];
  merged = await faultline(
    'merge',
    ...stores,
    '--store',
    inDirectory('all'),
    '--json',
    '--junit',
    inDirectory('all.xml'),
  );
}, 120_000);
afterAll(directory.remove);

describe('a campaign', () => {
  test('prints each kind of failure once, what was tested, and the page path', () => {
    expect(whole.code).toBe(1);
    expect(whole.stdout).toMatch(/^broken +acknowledged writes survive +in 1 run$/m);
    expect(whole.stdout).toMatch(/^not tested +a lock has one holder +use --workload lock$/m);
    expect(whole.stdout).toMatch(/^faults {4}.* \d+ crash/m);
    expect(whole.stdout).toMatch(/ s {2}client .* is missing\n.*^ {2}shrink {4}npx faultline replay .*--shrink$/ms);
    expect(whole.stdout).not.toContain('--bug stale-follower-read');
    const page = /^campaign {2}(.*)$/m.exec(whole.stdout)![1]!;
    expect(readFileSync(page, 'utf8')).toContain('<!doctype html>');
  });

  test('shrinks a simulated finding, and prints the result as one more JSON object', async () => {
    const { code, stdout, stderr } = await campaign('shrunk', '--shrink', '--json');
    expect(code, stderr).toBe(1);
    const { original, shrunk } = JSON.parse(stdout.trim().split('\n').at(-2)!);
    expect([existsSync(original), shrunk.cause]).toEqual([true, expect.stringContaining('Cause: kill')]);
    expect(shrunk.to.operations).toBeLessThan(shrunk.from.operations);
  }, 120_000);

  test('lists its runs in campaign.json, and each run refers back to it', async () => {
    const again = await faultline('merge', inDirectory('whole'), '--store', inDirectory('whole'), '--json');
    const { id, runs } = recordOf(again);
    expect(runs.map(({ seed, verdict }) => [seed, verdict])).toEqual([
      [1, 'violation'],
      [2, 'pass'],
    ]);
    for (const run of runs)
      expect(JSON.parse(readFileSync(join(inDirectory('whole'), run.id, 'run.json'), 'utf8')).campaign).toBe(id);
  });
});

describe('shards', () => {
  test('each run their part and print one JSON object per run, and then the promises', () => {
    expect(shards.map(({ code }) => code).sort()).toEqual([0, 1]);
    const printed = shards.map(({ stdout }) =>
      stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    );
    const runs = printed.flatMap((lines) => lines.slice(0, -1));
    expect(printed.flatMap((lines) => lines.at(-1).promises)).toContainEqual({
      system: 'raft-kv',
      promise: 'acknowledged writes survive',
      state: 'broken',
      why: 'in 1 run',
    });
    expect(runs.map(({ seed }) => seed).sort()).toEqual([1, 2]);
    expect(Object.keys(runs[0])).toEqual(
      expect.arrayContaining(['dir', 'report', 'verdict', 'why', 'operations', 'faults']),
    );
  });

  test('merge into the same result as an unsharded campaign', async () => {
    expect([merged.code, merged.stderr]).toEqual([1, '']);
    const one = recordOf(await faultline('merge', inDirectory('whole'), '--store', inDirectory('whole'), '--json'));
    const facts = ({ planned, command, runs }: CampaignRecord) => ({
      planned,
      command,
      runs: runs.map(({ id: _, startedAt: __, wallMs: ___, campaign: ____, ...run }) => run),
    });
    expect(facts(recordOf(merged))).toEqual(facts(one));
    const cases = (name: string) =>
      readFileSync(inDirectory(name), 'utf8').match(/<testcase classname="[^"]*" name="[^"]*"/g);
    expect(cases('all.xml')).toEqual(cases('whole.xml'));
    expect(cases('all.xml')?.filter((tag) => !tag.includes('.promises"'))).toHaveLength(2);
    expect(JSON.parse(merged.stdout).promises[0]).toMatchObject({ state: 'broken' });
  });

  test('require a common seed', async () => {
    const { code, stderr } = await faultline('campaign', '--shard', '1/2', '--store', inDirectory('none'));
    expect([code, stderr]).toEqual([64, expect.stringMatching(/--shard: all shards need the same --seed/)]);
  });
});

test('Ctrl-C leaves a campaign undecided, even if its runs have only just started', async () => {
  const { child, ended } = start(['campaign', inDirectory('nightly.yaml'), '--store', inDirectory('cut')], {
    ownGroup: true,
  });
  // The campaign record is written before the first run.
  await expect.poll(() => existsSync(inDirectory('cut/campaigns')), { timeout: 30_000 }).toBe(true);
  process.kill(-child.pid!, 'SIGINT');
  const { code, stdout } = await ended;
  expect([code, stdout]).toEqual([2, expect.not.stringMatching(/error|failed/)]);
});
