import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { damagedRecords, findStores } from '../../../../harness/campaign/merge/find-stores.ts';
import { runsIn } from '../../../../harness/campaign/merge/merge-runs.ts';
import { writeCampaignRecord } from '../../../../harness/campaign/record/record.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-merge-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const id = '20260102T030405.006Z';
const run = `kv-register-none/${id}-1`;

async function store(name: string): Promise<string> {
  const path = join(folder, name);
  mkdirSync(join(path, run), { recursive: true });
  writeFileSync(join(path, run, 'run.json'), JSON.stringify({ campaign: id }));
  await writeCampaignRecord(path, { version: 2, id, startedAt: '', command: [], planned: 0, runs: [] });
  return path;
}

test('expands a directory of stores, and resolves the entries of a store to that store', async () => {
  const stores = [await store('all/a'), await store('all/b')];
  expect(await findStores([join(folder, 'all')])).toEqual(stores);
  expect(await findStores(readdirSync(stores[0]!).map((name) => join(stores[0]!, name)))).toEqual([stores[0]]);
});

test('rejects directories that are not stores', async () => {
  const path = await store('a');
  for (const parent of [path, join(folder, 'project')]) mkdirSync(join(parent, 'campaigns'), { recursive: true });
  for (const parent of [path, join(folder, 'project')]) mkdirSync(join(parent, 'src/keys'), { recursive: true });
  await expect(findStores([join(folder, 'project')])).rejects.toThrow('expected a store or a directory of stores');
  await expect(findStores([join(path, 'kv-register-none')])).rejects.toThrow(`is part of the store '${path}'`);
  expect(await runsIn(path)).toEqual([run]);
});

test('reports damaged and missing records', async () => {
  const path = await store('a');
  expect(await damagedRecords(path)).toEqual([]);
  const record = join(path, 'campaigns', id, 'campaign.json');
  writeFileSync(record, '{"version": 1,');
  expect(await damagedRecords(path)).toEqual([expect.stringContaining(`cannot read ${record}`)]);
  rmSync(join(path, 'campaigns'), { recursive: true });
  expect(await damagedRecords(path)).toEqual([expect.stringContaining('the record of a campaign is missing')]);
});
