import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { runsIn } from '../../../../../harness/campaign/merge/merge-runs.ts';
import {
  linkAsMaelstrom,
  removeBrokenMaelstromLinks,
} from '../../../../../harness/extensions/maelstrom/cli/store-links.ts';
import { createRunDirectory, writeRunRecord } from '../../../../../harness/store/layout.ts';
import { storedRuns } from '../../../../../harness/store/stored-runs.ts';
import { sampleRun } from '../../../store/sample-run.ts';

function newStore() {
  const store = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-links-')));
  onTestFinished(() => rmSync(store, { recursive: true }));
  async function addRun(seed: number): Promise<string> {
    const record = sampleRun({ workload: 'echo', seed, startedAt: '2026-03-04T05:06:07.089Z' });
    const directory = await createRunDirectory(store, { ...record, startedAt: new Date(record.startedAt) });
    await writeRunRecord(directory, record);
    await linkAsMaelstrom(store, directory, record);
    return directory;
  }
  return { store, addRun };
}

test("each run has one of Maelstrom's paths, and is listed once", async () => {
  const { store, addRun } = newStore();
  const runs = [await addRun(1), await addRun(2)];
  const names = ['20260304T050607.089Z', '20260304T050607.090Z'];
  expect(names.map((name) => realpathSync(join(store, 'echo', name)))).toEqual(runs);
  expect(['echo/latest', 'latest', 'current'].map((link) => readlinkSync(join(store, link)))).toEqual([
    names[1],
    `echo/${names[1]}`,
    `echo/${names[1]}`,
  ]);
  expect([(await storedRuns(store)).length, (await runsIn(store)).length]).toEqual([2, 2]);
});

test("a user's file with the workload's name does not break the other links", async () => {
  const { store, addRun } = newStore();
  writeFileSync(join(store, 'echo'), '');
  const directory = await addRun(1);
  expect(realpathSync(join(store, 'latest'))).toBe(directory);
});

test("only the links of deleted runs are removed, and not Maelstrom's own runs or a user's links", async () => {
  const { store, addRun } = newStore();
  rmSync(await addRun(1), { recursive: true });
  await addRun(2);
  mkdirSync(join(store, 'echo/20250101T000000.000Z'));
  symlinkSync('../../unmounted/archive/run', join(store, 'echo/20250102T000000.000Z'));
  removeBrokenMaelstromLinks(store);
  expect(readdirSync(join(store, 'echo'))).toEqual([
    '20250101T000000.000Z',
    '20250102T000000.000Z',
    '20260304T050607.090Z',
    'latest',
  ]);
});
