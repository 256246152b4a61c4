import { chmod, cp, mkdir, mkdtemp, readdir, readFile, readlink, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { mergeStores } from '../../../../harness/campaign/merge/merge.ts';
import { gapsOf } from '../../../../harness/campaign/record/gaps.ts';
import { type CampaignRecord, readCampaigns, writeCampaignRecord } from '../../../../harness/campaign/record/record.ts';
import { dotOf } from '../../../../harness/report/overview/run-dot.ts';
import { createRunDirectory, writeRunRecord, writeVerdictRecord } from '../../../../harness/store/layout.ts';
import { type StoredRun, storedRuns } from '../../../../harness/store/stored-runs.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

let folder: string;
let target: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'faultline-merge-'));
  target = join(folder, 'all');
});
afterEach(() => rm(folder, { recursive: true, force: true }));

const at = (second: number): string => `2026-11-20T09:36:${String(second).padStart(2, '0')}.000Z`;

/** Creates the store of a shard that ran the given positions of a six-run plan, split across three shards. */
async function shard(index: number, places: readonly number[], startedAt = index): Promise<string> {
  const store = join(folder, `shard-${index}-${startedAt}`);
  const id = `20261120T0936${String(startedAt).padStart(2, '0')}.000Z-shard${index}`;
  const runs: CampaignRecord['runs'] = [];
  for (const place of places) {
    const run = sampleRun({ seed: place, startedAt: at(startedAt), campaign: id });
    const directory = await createRunDirectory(store, { ...run, startedAt: new Date(run.startedAt) });
    await writeRunRecord(directory, run);
    await writeVerdictRecord(directory, sampleVerdict());
    await writeFile(join(directory, 'history.jsonl'), `history of ${place} in shard ${index}\n`);
    const dot = dotOf(directory.slice(store.length + 1), run, sampleVerdict());
    runs.push({ ...dot, bugs: [], command: [...dot.command], place });
  }
  const sharding = { of: 3, here: [index], plan: 'abc', planned: 6 };
  const times = { startedAt: at(startedAt), endedAt: at(startedAt + 20) };
  await writeCampaignRecord(store, { version: 2, id, ...times, command: ['faultline'], planned: 2, runs, sharding });
  return store;
}

const seeds = async (store: string): Promise<number[]> =>
  (await storedRuns(store)).map(({ seed }) => seed).sort((a, b) => a - b);

test('merges shards into one campaign and reassigns their runs', async () => {
  const stores = [await shard(3, [4, 5]), await shard(1, [1, 2]), await shard(2, [0, 3])];
  const { campaigns, notes } = await mergeStores(stores, target);
  expect(notes).toEqual([]);
  expect(campaigns).toEqual(await readCampaigns(target));
  const [record] = campaigns;
  expect(record).toMatchObject({ id: '20261120T093601.000Z', startedAt: at(1), endedAt: at(23), planned: 6 });
  expect(record!.runs.map(({ seed }) => seed)).toEqual([0, 1, 2, 3, 4, 5]);
  expect(gapsOf(record!)).toEqual([]);
  expect(await seeds(target)).toEqual([0, 1, 2, 3, 4, 5]);
  for (const { id, seed } of record!.runs) {
    const run = JSON.parse(await readFile(join(target, id, 'run.json'), 'utf8'));
    expect(run).toMatchObject({ seed, campaign: record!.id });
  }
  expect(await readlink(join(target, 'latest'))).toMatch(/^raft-kv-register-partition.20261120T093603/);
});

test("does not copy the nodes' data", async () => {
  const store = await shard(1, [0]);
  await mkdir(join((await storedRuns(store))[0]!.directory, '.data/n1'), { recursive: true });
  await mergeStores([store], target);
  const [merged] = await storedRuns(target);
  expect((await readdir(merged!.directory)).sort()).toEqual(['history.jsonl', 'run.json', 'verdict.json']);
});

test('reports a missing shard and accepts it later, in any order', async () => {
  const one = await shard(1, [0, 1]);
  const two = await shard(2, [2, 3]);
  const three = await shard(3, [4, 5]);
  const { campaigns } = await mergeStores([two!, three!], target);
  expect(gapsOf(campaigns[0]!)).toEqual(['missing: shard 1 of 3', '2 of 6 runs were not executed']);
  const { campaigns: whole, notes } = await mergeStores([one!, two!], target);
  expect(notes).toEqual([`${two}: 2 of its 2 runs were already merged`]);
  await mergeStores([three!, one!, two!], join(folder, 'at once'));
  expect(whole).toEqual(await readCampaigns(join(folder, 'at once')));
  expect(await readdir(join(target, 'campaigns'))).toEqual([whole[0]!.id]);
});

test('keeps both copies of a shard that ran twice, and separates runs with the same name', async () => {
  const first = await shard(1, [0, 1]);
  const again = await shard(1, [0, 1], 9);
  const other = join(folder, 'other');
  await cp(first, other, { recursive: true });
  const [{ directory }] = (await storedRuns(other)) as [StoredRun, ...StoredRun[]];
  await writeRunRecord(directory, sampleRun({ seed: 0, startedAt: at(1), opsPerSecond: 1 }));
  const { campaigns } = await mergeStores([first, again, other], target);
  expect(await seeds(target)).toHaveLength(5);
  expect(campaigns[0]!.runs).toHaveLength(5);
  expect(new Set(campaigns[0]!.runs.map(({ id }) => id)).size).toBe(5);
  expect(gapsOf(campaigns[0]!)).toEqual(['missing: shards 2, 3 of 3', '4 of 6 runs were not executed']);
});

test('merges shards that wrote to the same store', async () => {
  for (const store of [await shard(1, [0, 1]), await shard(2, [2, 3]), await shard(3, [4, 5])])
    await cp(store, target, { recursive: true, verbatimSymlinks: true });
  expect(await readCampaigns(target)).toHaveLength(3);
  const { campaigns } = await mergeStores([target], target);
  expect(await readCampaigns(target)).toEqual(campaigns);
  expect(gapsOf(campaigns[0]!)).toEqual([]);
  expect(await mergeStores([target], target)).toEqual({ campaigns, notes: [] });
});

test('does not report unrelated campaigns that were already in the target', async () => {
  await mergeStores([await shard(1, [0, 1])], target);
  const run = sampleRun({ seed: 7 });
  const directory = await createRunDirectory(join(folder, 'a'), { ...run, startedAt: new Date(run.startedAt) });
  await writeRunRecord(directory, run);
  expect((await mergeStores([join(folder, 'a')], target)).campaigns).toEqual([]);
});

test('an interrupted merge leaves only complete runs and can be resumed', async () => {
  const one = await shard(1, [0, 1]);
  const two = await shard(2, [2, 3]);
  const interrupted = mergeStores([one!, two!], target, AbortSignal.abort('Ctrl-C'));
  await expect(interrupted).rejects.toBe('Ctrl-C');
  // A killed merge may leave a partial copy.
  await cp(join(one!, (await readCampaigns(one!))[0]!.runs[0]!.id), join(target, 'campaigns/.run.1.1.tmp'), {
    recursive: true,
  });
  await mergeStores([one!, two!], target);
  expect(await seeds(target)).toEqual([0, 1, 2, 3]);
});

test('runs from a read-only store are writable in the merged one', async () => {
  const store = await shard(1, [0]);
  const { id } = (await readCampaigns(store))[0]!.runs[0]!;
  await chmod(join(store, id), 0o555);
  await mergeStores([store], target).finally(() => chmod(join(store, id), 0o755));
  expect((await stat(join(target, id))).mode & 0o777).toBe(0o755);
});

test('merges each run once when symlinks were copied as directories', async () => {
  const copy = join(folder, 'copy');
  const store = await shard(1, [0, 1]);
  await mergeStores([store], join(folder, 'linked'));
  await cp(join(folder, 'linked'), copy, { recursive: true, dereference: true });
  expect((await readdir(copy)).includes('latest')).toBe(true);
  await mergeStores([copy], target);
  expect(await seeds(target)).toEqual([0, 1]);
});

test('merges stores without a campaign and reports empty ones', async () => {
  const run = sampleRun({ seed: 7 });
  const directory = await createRunDirectory(join(folder, 'a'), { ...run, startedAt: new Date(run.startedAt) });
  await writeRunRecord(directory, run);
  await mkdir(join(folder, 'b'));
  const { campaigns, notes } = await mergeStores([join(folder, 'a'), join(folder, 'b')], target);
  expect(campaigns).toEqual([]);
  expect(notes).toEqual([`${join(folder, 'b')} is empty`]);
  expect(await seeds(target)).toEqual([7]);
});
