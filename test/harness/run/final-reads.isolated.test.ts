/** Servers that lose old data, or are only slow, on virtual time. */

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseSchedule } from '../../../harness/store/schedule-file.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { nightly, nightlyFor } from '../../support/nightly.ts';
import { notesProject, notesServer, writeProject } from '../../support/project.ts';
import { simulate } from '../environments/simulation.ts';

const forgetful = 'test/testdata/systems/forgetful';
const store = { system: `${forgetful}/system.yaml`, nodes: 1 };

nightlyFor('register').each([
  ['register', 'keeps-12', 300],
  ['archive', 'keeps-200', 900],
])('%s finds that old keys were lost in a restart', async (workload, mode, rate) => {
  const { verdict } = await simulate({
    ...store,
    workload,
    nemesis: 'kill',
    concurrency: '10',
    rate,
    timeLimit: '20s',
    options: { mode },
  });
  expect(verdict.diagnosis?.kind, verdict.why).toBe('lost write');
});

test('a schedule from when only 12 registers were read back replays, and shows the loss of the 13th', async () => {
  const parsed = parseSchedule(readFileSync(`${forgetful}/schedule.json`, 'utf8'));
  if ('problem' in parsed) throw new Error(parsed.problem);
  const { verdict, schedule } = await simulate(parsed.schedule.request, parsed);
  expect(schedule?.operations).toEqual(parsed.schedule.operations);
  expect(verdict.diagnosis?.kind, verdict.why).toBe('lost write');
});

test('a slow store passes, although its final reads take more than a minute', async () => {
  const { verdict, record } = await simulate({
    ...store,
    workload: 'archive',
    concurrency: '1',
    timeLimit: '1500s',
    options: { mode: 'slow' },
  });
  expect(record.operations.final?.read?.ok).toBeGreaterThan(60);
  expect([verdict.verdict, verdict.notes], verdict.why).toEqual(['pass', undefined]);
});

/** The node reports that it is ready throughout, but serves nothing from its 4th second until `untilMs`. */
async function stalledRun(readyWithin: string, untilMs: number, fields = '') {
  const files = notesProject();
  const system = files['notes.yaml']!.replace('nodes: 1', `nodes: 1, readyWithin: ${readyWithin}`);
  const silence = `const age = Date.now() - started;
    if (url !== '/up' && age > 4000 && age < ${untilMs}) return;`;
  const server = `const started = Date.now();\n${notesServer().replace('const [, key', `${silence}\n$&`)}`;
  const directory = writeProject({ ...files, 'notes.yaml': `${system}\n${fields}`, 'dist/notes.mjs': server });
  return simulate({ system: join(directory, 'notes.yaml'), nodes: 1, rate: 200, timeLimit: '5s' });
}

test('final operations that stall for longer than readyWithin leave the run undecided', async () => {
  const { verdict } = await stalledRun('15s', 30_000);
  expect(verdict.verdict, verdict.why).toBe('undecided');
});

test('a stall of more than 15 s without a fault is suspect, until the system declares it', async () => {
  const { verdict } = await stalledRun('40s', 30_000);
  expect(verdict.doubts).toMatchObject([{ kind: 'outage', what: expect.stringMatching(/stalled for 2\d s/) }]);
  const declared = await stalledRun('40s', 30_000, 'allowDoubts: [outage]');
  expect(declared.verdict.verdict, declared.verdict.why).toBe('pass');
});

test('a shorter stall has no note', async () => {
  const { verdict } = await stalledRun('40s', 15_000);
  expect([verdict.verdict, verdict.notes], verdict.why).toEqual(['pass', undefined]);
});

test('a stall that readyWithin allows still violates a shorter progress bound', async () => {
  const { verdict } = await stalledRun('40s', 30_000, 'progress: { within: 10s }');
  expect(
    verdict.findings.filter((finding) => finding.verdict === 'violation'),
    verdict.why,
  ).toMatchObject([{ checker: 'makes progress' }]);
});

test.each(['set', 'archive', 'counter', 'sessions'])('%s reads every key on every node', async (workload) => {
  const { history, verdict } = await simulate({ workload, nodes: 3, rate: 800, timeLimit: '4s' });
  const events = history
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const keys = new Set(events.flatMap(({ key }) => key ?? []));
  const reads = events.filter(({ type, phase }) => type === 'ok' && phase === 'final');
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(reads).toHaveLength(3 * keys.size);
});

test('copies of a server without `nodes` are undecided, unless one is wrong by itself', async () => {
  const files = notesProject();
  const run = (server: string) => {
    const system = files['notes.yaml']!.replace(/,? ?nodes: 1/, '');
    const directory = writeProject({ ...files, 'notes.yaml': system, 'dist/notes.mjs': server });
    return simulate({ system: join(directory, 'notes.yaml'), nodes: 3, timeLimit: '2s' });
  };
  const { verdict } = await run(notesServer());
  expect(verdict.doubts[0]).toMatchObject({
    kind: 'unproven-violation',
    what: expect.stringContaining('set nodes: 1'),
  });
  expect((await run(notesServer({ isForgetful: true }))).verdict.verdict).toBe('violation');
});

test.each([
  ['lock', 'acquire', 11],
  ['fenced-lock', 'fenced-read', 4],
])('in %s, even a single client finally takes every lock', async (workload, f, locks) => {
  const { history } = await simulate({ workload, nodes: 1, concurrency: '1', timeLimit: '1s' });
  const successes = history.matchAll(new RegExp(`"ok","f":"${f}","key":"(?!short)(.+?)".*"final"`, 'g'));
  expect(new Set(Array.from(successes, ([, key]) => key)).size).toBe(locks);
});

test('watch finds that a feed silently dropped its old changes', nightly, async () => {
  const copy = temporaryStore();
  onTestFinished(copy.remove);
  cpSync('examples/change-feed', copy.path, { recursive: true });
  const file = join(copy.path, 'changes.mjs');
  writeFileSync(file, readFileSync(file, 'utf8').replace('rows.slice(position)', 'rows.slice(position).slice(-500)'));
  const system = join(copy.path, 'change-feed.yaml');
  const { verdict } = await simulate({ system, workload: 'watch', nodes: 1, options: { 'slow-readers': 'off' } });
  expect(verdict.diagnosis?.kind, verdict.why).toBe('lost event');
});

test('a single watch message that matches no rule keeps the run from passing', async () => {
  const copy = temporaryStore();
  onTestFinished(copy.remove);
  cpSync('examples/change-feed', copy.path, { recursive: true });
  const file = join(copy.path, 'server.mjs');
  const notice = "if (position === 5) response.write('event: notice\\ndata: 1\\n\\n');";
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(/if \(key\.startsWith\(prefix\)\).*/, (line) => line + notice),
  );
  const system = join(copy.path, 'change-feed.yaml');
  const { verdict } = await simulate({ system, workload: 'watch', nodes: 1, timeLimit: '2s' });
  expect(verdict.doubts).toMatchObject([{ kind: 'misread', what: expect.stringContaining("the event 'notice'") }]);
});
