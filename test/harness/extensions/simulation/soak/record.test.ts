import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { damagedRecords, findStores } from '../../../../../harness/campaign/merge/find-stores.ts';
import { runsIn } from '../../../../../harness/campaign/merge/merge-runs.ts';
import { readCampaigns } from '../../../../../harness/campaign/record/record.ts';
import {
  readSoakRecord,
  type SoakRecord,
  writeSoakRecord,
} from '../../../../../harness/extensions/simulation/soak/record.ts';
import { resumableSoak } from '../../../../../harness/extensions/simulation/soak/resume.ts';
import { removeExample } from '../../../../../harness/extensions/simulation/soak/shrink-example.ts';
import { oldPasses } from '../../../../../harness/store/old-passes.ts';
import { temporaryStore } from '../../../../support/command-line.ts';
import { storedSoak } from './stored-record.ts';

const directory = temporaryStore();
afterAll(directory.remove);
const stored = storedSoak();

async function storeWith(name: string, changes: Partial<SoakRecord> = {}): Promise<string> {
  const store = join(directory.path, name);
  await writeSoakRecord(store, { ...stored, ...changes });
  return store;
}

test('a stored record is read back whole, and is neither a run nor a campaign', async () => {
  const store = await storeWith('plain');
  expect(await readSoakRecord(store, stored.id)).toEqual(stored);
  expect(await findStores([store])).toEqual([store]);
  expect([await runsIn(store), await readCampaigns(store), await damagedRecords(store)]).toEqual([[], [], []]);
  expect(oldPasses(store, { olderThanMs: 0, nowMs: Date.now() })).toEqual([]);
});

test('a record that names a run outside the store is not read', async () => {
  const { groups } = storedSoak();
  groups[0]!.example.shrunk!.run = '../20260126T171204.055Z-151';
  expect(await readSoakRecord(await storeWith('outside', { groups }), stored.id)).toBeUndefined();
});

test('resuming needs the same settings and code, and a soak that has stopped but not ended', async () => {
  const submitter = { host: 'build-1', pid: process.pid };
  const resume = (store: string, changes = {}) =>
    resumableSoak(store, { ...stored, submitter, ...changes }, [], new Date(stored.updatedAt), () => undefined);
  const store = await storeWith('interrupted', { state: 'interrupted' });
  expect((await resume(store))?.[0]).toMatchObject({ nextSeed: stored.nextSeed, submitter });
  expect(await resume(store, { question: 'other' })).toBeUndefined();
  await expect(resume(store, { code: 'faultline 9' })).rejects.toThrow(/0\.1\.0 .* but this is faultline 9/);
  expect(await resume(await storeWith('ended', { state: 'ended' }))).toBeUndefined();
  const running = await storeWith('running', { submitter: { ...submitter, pid: process.ppid } });
  await expect(resume(running)).rejects.toThrow('is still running');
});

test('a replaced example is deleted with the links to it', () => {
  const store = join(directory.path, 'examples');
  for (const run of ['a/1', 'b/2']) mkdirSync(join(store, run), { recursive: true });
  writeFileSync(join(store, 'a/1/run.json'), '');
  symlinkSync('1', join(store, 'a/latest'));
  symlinkSync('b/2', join(store, 'latest'));
  removeExample(store, 'a/1');
  expect(readdirSync(store).sort()).toEqual(['b', 'latest']);
  expect(existsSync(join(store, 'latest'))).toBe(true);
});
