import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { gunzipSync, gzipSync, inflateRawSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type PackedRun, packRun, unpackRun } from '../../../../harness/extensions/fleets/evidence.ts';
import { packFiles, unpackFiles } from '../../../../harness/extensions/fleets/evidence-files.ts';
import { onProcesses } from '../../../../harness/extensions/simulation/scorecard/on-processes.ts';
import { unpackReport } from '../../../../harness/report/data/report.ts';
import { replayCommand } from '../../../../harness/run/attempts/attempt.ts';
import type { Executor, JobResult } from '../../../../harness/run/jobs/job.ts';
import { type RunResult, summaryIn } from '../../../../harness/run/jobs/run-unit.ts';
import { commandOf, defaults, plan } from '../../../../harness/run/plan.ts';
import { runAndStore } from '../../../../harness/run/stored-run.ts';
import { type RunSummary, summarise } from '../../../../harness/store/run-summary.ts';
import { storedRuns } from '../../../../harness/store/stored-runs.ts';

const scratch = mkdtempSync(join(tmpdir(), 'faultline-evidence-'));
const newStore = (): string => mkdtempSync(join(scratch, 'store-'));
const worker = newStore();
const signal = new AbortController().signal;
const request = {
  ...defaults,
  workload: 'register',
  environment: 'simulated',
  nodes: 3,
  rate: 30,
  timeLimit: '2s',
  seed: 1,
  bugs: [],
  options: {},
};
let summary: RunSummary;
let packed: Required<PackedRun>;

const resultOf = (summary: RunSummary): RunResult => ({
  startedAt: new Date(0).toISOString(),
  wallMs: 1,
  result: { kind: 'summary', summary },
});
const dirOf = (done: JobResult): string => summaryIn(done)!.dir;
const read = (directory: string, name: string): string => readFileSync(join(directory, name), 'utf8');
const reportIn = (directory: string) =>
  unpackReport(
    new Uint8Array(
      inflateRawSync(Buffer.from(/id="data">([^<]*)/.exec(read(directory, 'report.html'))![1]!, 'base64')),
    ),
  );

const edited = (name: string, edit: (text: string) => string): PackedRun => {
  const files = packed.evidence.files.map((file) =>
    file.name === name
      ? { name, gzip: gzipSync(edit(gunzipSync(Buffer.from(file.gzip, 'base64')).toString())).toString('base64') }
      : file,
  );
  return { ...packed, evidence: { ...packed.evidence, files } };
};

beforeAll(async () => {
  const run = await runAndStore({ plan: plan(request), store: worker, signal, quiet: true });
  summary = { ...summarise(run), verdict: 'undecided' };
  writeFileSync(join(summary.dir, 'n1.log'), 'started\n');
  packed = JSON.parse(JSON.stringify(await packRun(resultOf(summary), worker)));
});
afterAll(() => rmSync(scratch, { recursive: true }));

test("a run that did not pass arrives whole, once, and with this store's paths", async () => {
  expect(JSON.stringify(packed)).not.toContain(worker);
  const store = newStore();
  const [first, second] = await Promise.all([unpackRun(packed, store), unpackRun(packed, store)]);
  const dir = join(store, packed.evidence.id);
  const expected = resultOf({ ...summary, dir, report: join(dir, 'report.html') });
  expect([first, second, await unpackRun(packed, store)]).toEqual([expected, expected, expected]);
  expect((await storedRuns(store)).map(({ directory }) => directory)).toEqual([dir]);
  expect(readdirSync(store).sort()).toEqual(['latest', 'raft-kv-register-none']);
  for (const name of ['history.jsonl', 'schedule.json', 'verdict.json', 'n1.log'])
    expect(read(dir, name)).toBe(read(summary.dir, name));
  expect(JSON.parse(read(dir, 'run.json'))).toEqual(JSON.parse(read(summary.dir, 'run.json')));
  expect(reportIn(dir)).toEqual({ ...reportIn(summary.dir), replay: replayCommand(dir) });
});

test('a pass arrives as its records and its report, which name the rest', async () => {
  const dir = dirOf(await unpackRun(await packRun(resultOf({ ...summary, verdict: 'pass' }), worker), newStore()));
  expect(readdirSync(dir).sort()).toEqual(['report.html', 'run.json', 'verdict.json']);
  expect(JSON.parse(read(dir, 'run.json')).leftOut).toEqual([
    'schedule.json',
    'history.jsonl',
    'observations.json',
    'n1.log',
  ]);
  expect(reportIn(dir).problems).toEqual([expect.stringContaining('did not send schedule.json, history.jsonl')]);
  expect(reportIn(dir).replay).toBeUndefined();
});

test('the directory of a crashed run is sent', async () => {
  const crashed: RunResult = { ...resultOf(summary), result: { kind: 'error', why: 'crashed' } };
  const store = newStore();
  expect(await unpackRun(await packRun(crashed, worker), store)).toEqual(crashed);
  expect(read(join(store, packed.evidence.id), 'n1.log')).toBe('started\n');
});

test("another run of the same name is kept, and the worker's config and markup are dropped", async () => {
  const store = newStore();
  const first = dirOf(
    await unpackRun(
      edited('report.html', (page) => `${page}<p>foreign</p>`),
      store,
    ),
  );
  expect(read(first, 'report.html')).not.toContain('<p>foreign');
  const other = edited('run.json', (text) => {
    const run = JSON.parse(text);
    return JSON.stringify({
      ...run,
      opsPerSecond: -1,
      workloadFile: 'a.js',
      command: [...run.command, '--config', '../w.ts'],
    });
  });
  const second = dirOf(await unpackRun(other, store));
  expect(second).toBe(`${first}-2`);
  expect(JSON.parse(read(second, 'run.json'))).toEqual({ ...JSON.parse(read(first, 'run.json')), opsPerSecond: -1 });
  expect(reportIn(second).run!.command).toEqual(commandOf(plan(request)));
});

test('invalid evidence is refused and leaves no run', async () => {
  const { id, files } = packed.evidence;
  const changed = (changes: object): PackedRun => ({ ...packed, evidence: { ...packed.evidence, ...changes } });
  const invalid = [
    ...[`../${id}`, `/${id}`, `latest/${basename(id)}`, `${dirname(id)}/..`].map((id) => changed({ id })),
    ...['../a', '/a', 'a\\b', '..', ''].map((name) => changed({ files: [...files, { ...files[0], name }] })),
    changed({ files: [...files, { name: 'n2.log', gzip: 'AAAA' }] }),
    changed({ files: files.slice(1) }),
    edited('schedule.json', (text) => text.replace('"raft-kv"', '"maelstrom:node"')),
    edited('run.json', (text) => text.replace('"register"', '"a.js"')),
    edited('report.html', () => 'not a report'),
    { ...packed, result: { ...packed.result, startedAt: 'never' } },
  ];
  const store = join(newStore(), 'store');
  for (const one of invalid) await expect(unpackRun(one, store)).rejects.toThrow("cannot store a worker's run");
  for (const limit of [
    { compressed: 1000, plain: 1e9 },
    { compressed: 1e9, plain: 1000 },
  ])
    await expect(unpackRun(packed, store, limit)).rejects.toThrow('expected at most');
  expect(readdirSync(dirname(store), { recursive: true }).filter((name) => name.includes('Z-'))).toEqual([]);
});

test('beyond the limit, the history is left out and logs lose their beginnings', async () => {
  const directory = newStore();
  const sizes = { 'run.json': 1000, 'schedule.json': 5000, 'history.jsonl': 50_000, 'n1.log': 90_000, 'n2.log': 0 };
  for (const [name, size] of Object.entries(sizes)) writeFileSync(join(directory, name), randomBytes(size));
  for (const limit of [
    { compressed: 20_000, plain: 1e6 },
    { compressed: 1e6, plain: 20_000 },
  ]) {
    const files = await packFiles(directory, false, limit);
    expect(files.leftOut).toEqual(['history.jsonl', 'the beginning of n1.log']);
    const end = (await unpackFiles(files, limit)).get('n1.log')!;
    expect(end.length).toBeGreaterThan(10_000);
    expect(end.equals(readFileSync(join(directory, 'n1.log')).subarray(-end.length))).toBe(true);
  }
});

test('the scorecard explains a violation that arrived without its history', async () => {
  const dir = newStore();
  cpSync(summary.dir, dir, { recursive: true, filter: (path) => !path.endsWith('history.jsonl') });
  writeFileSync(
    join(dir, 'verdict.json'),
    JSON.stringify({ ...JSON.parse(read(dir, 'verdict.json')), verdict: 'violation' }),
  );
  expect(existsSync(join(dir, 'history.jsonl'))).toBe(false);
  const withdraw = async () => ({ violations: new Map() });
  const executor = {
    slots: 1,
    capacity: 1,
    withdraw,
    run: async () => resultOf({ ...summary, dir }),
  } as unknown as Executor;
  const trials = onProcesses(executor, signal)(() => request, { maxSeeds: 1, enough: 1, caught: () => true });
  await expect(trials).rejects.toThrow('its history was too large to send');
});
