/** The records in `race-store` were written by release 8d87d6d2. */
import { cpSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { historyPath } from '../../../harness/cli/history-path.ts';
import { serve } from '../../../harness/cli/serve/server.ts';
import { comparisonOf } from '../../../harness/report/overview/comparison.ts';
import type { RunDetails, StoreUpdate } from '../../../harness/report/overview/updates.ts';
import { writeReport } from '../../../harness/report/write-report.ts';
import { createRunDirectory, markLatest, writeRunRecord } from '../../../harness/store/layout.ts';
import { oldPasses } from '../../../harness/store/old-passes.ts';
import { type RaceRecord, readRaceRecord } from '../../../harness/store/race-record.ts';
import { findStored } from '../../../harness/store/stored-directory.ts';
import { storedRuns } from '../../../harness/store/stored-runs.ts';
import { root } from '../../../harness/support/installation.ts';
import { sampleRun } from './sample-run.ts';

let store: string;
let failed: string;
let passed: string;
let killed: string;
let run: string;

beforeEach(async () => {
  store = mkdtempSync(join(tmpdir(), 'faultline-store-'));
  cpSync(join(root, 'test/testdata/race-store'), store, { recursive: true });
  failed = join(store, 'gift-cards-races-none/20261229T011240.689Z-0');
  passed = join(store, 'gift-cards-races-none/20261229T011644.645Z-0');
  const startedAt = new Date('2026-12-01T02:03:04.005Z');
  const nemesis = 'kill,lost-reply';
  killed = await createRunDirectory(store, { system: 'my-shop', workload: 'races', nemesis, seed: 0, startedAt });
  run = await createRunDirectory(store, { ...sampleRun(), startedAt: new Date(sampleRun().startedAt) });
  await writeRunRecord(run, sampleRun());
});
afterEach(() => rmSync(store, { recursive: true, force: true }));

const recordIn = (directory: string) => readRaceRecord(join(directory, 'races.json'));
const change = (directory: string, changes: Partial<RaceRecord>) =>
  writeFileSync(join(directory, 'races.json'), JSON.stringify({ ...recordIn(directory), ...changes }));

function writeAt(name: string, time: string): void {
  writeFileSync(join(passed, name), '');
  utimesSync(join(passed, name), new Date(time), new Date(time));
}

test('races are listed and filtered with runs', async () => {
  expect(await storedRuns(store)).toMatchObject([
    { directory: passed, system: 'gift-cards', verdict: 'pass' },
    { directory: failed, verdict: 'violation', races: [{ race: 'post-cards-spend', findings: 1 }, {}] },
    { directory: killed, system: 'my-shop', verdict: 'interrupted', startedAt: '2026-12-01T02:03:04.005Z' },
    { directory: run, workload: 'register' },
  ]);
  expect(await storedRuns(store, { workload: 'races' })).toHaveLength(3);
  expect(await storedRuns(store, { nemesis: 'lost-reply,kill' })).toMatchObject([{ directory: killed }]);
});

test('races are found by path, name and latest, and have a report but no history', async () => {
  await markLatest(store, failed);
  change(failed, { name: '<script>' });
  for (const given of [failed, relative(store, failed), 'latest', 'latest/races.json']) {
    const page = readFileSync(await writeReport(findStored(given, store)!.directory), 'utf8');
    expect(page).toContain('lost update in cards.balance');
    expect(page).not.toContain('<script');
  }
  expect(() => historyPath('latest', store)).toThrow(/holds races.*faultline report .*faultline replay /);
  await expect(writeReport(killed)).rejects.toThrow('still running, was killed');
});

test('the server shows and compares races, and notices when they end', async () => {
  const server = await serve({ store, port: 0, name: 'one' });
  onTestFinished(() => server.close());
  const get = (path: string) => fetch(server.url + path);
  const id = relative(store, killed);
  const dot = async () => ((await (await get('news')).json()) as StoreUpdate).runs.find((one) => one.id === id);
  await expect.poll(dot, { timeout: 20_000 }).toMatchObject({ verdict: 'interrupted' });
  expect(await (await get(`store/${id}/report.html`)).text()).toContain('still running');
  cpSync(failed, killed, { recursive: true });
  expect(await dot()).toMatchObject({ verdict: 'violation', kind: 'lost update in cards.balance' });
  expect(await (await get(`store/${id}/report.html`)).text()).toContain('Usual remedies');
  const details = async (path: string) => (await (await get(`records/${relative(store, path)}`)).json()) as RunDetails;
  const rows = comparisonOf(await details(failed), await details(run)).flatMap(({ lines }) => lines);
  expect(rows).toContainEqual({ what: 'verdict', values: ['violation', 'interrupted'] });
  expect(rows).toContainEqual({ what: 'system', values: ['gift-cards', 'raft-kv'] });
});

test.each<[string, () => unknown]>([
  ['a latest link', () => markLatest(store, passed)],
  ['saved findings', () => writeAt('races.yaml', '2000')],
  ['accepted findings', () => change(passed, { results: [{ ...recordIn(failed).results[0]!, verdict: 'pass' }] })],
  ['no results', () => change(passed, { results: [] })],
  ['a damaged record', () => writeAt('races.json', '2001')],
  ["a user's file", () => writeAt('notes.log', '2000')],
  ['a log that was added later', () => writeAt('attempt2.log', '2099')],
])('prune selects only passing races, and keeps those with %s', async (_, protect) => {
  const selected = () => oldPasses(store, { olderThanMs: 0, nowMs: Date.parse('2100') });
  for (const log of ['app1.log', 'job2-db1.log', 'job2-keeper.log']) writeAt(log, '2000');
  expect(selected()).toMatchObject([{ directory: passed }]);
  await protect();
  expect(selected()).toEqual([]);
});
