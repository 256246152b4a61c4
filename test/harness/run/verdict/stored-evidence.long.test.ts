import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { SimulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { migrate } from '../../../../harness/store/migrate.ts';
import { files } from '../../../../harness/store/names.ts';
import type { Finding } from '../../../../harness/store/run-record.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { simulate } from '../../environments/simulation.ts';
import { checkStored, storeRun } from './stored.ts';

const store = temporaryStore();
afterAll(store.remove);

const sets = { workload: 'set', rate: 50, timeLimit: '20s' };

async function stored(run: SimulatedRun, ...without: string[]) {
  const directory = mkdtempSync(join(store.path, 'run-'));
  await storeRun(directory, run);
  for (const name of without) rmSync(join(directory, name));
  return directory;
}

/** From the observations alone, and from the files of an earlier release. */
async function expectSameVerdict(run: SimulatedRun, kind: string) {
  const { verdict, why, coverage } = run.verdict;
  expect(verdict).toBe(kind);
  for (const missing of [files.verdict, files.observations])
    expect(await checkStored(await stored(run, missing))).toMatchObject(kind === 'pass' ? { kind } : { kind, why });
  const asText = coverage.map(({ kind: _kind, subject: _subject, timedOut: _timedOut, ...released }) => released);
  expect(migrate('verdict', { version: 1, vacuity: asText }, files.verdict)).toEqual({ version: 2, coverage });
}

test.each([
  ['pass', { nemesis: 'partition,kill' }],
  ['pass', { nemesis: 'kill:all' }],
  ['pass', { nemesis: 'pause:majority' }],
  ['undecided', { rate: 5, timeLimit: '1s' }],
])('a stored run keeps its verdict: %s with %o', async (kind, changes) => {
  await expectSameVerdict(await simulate({ ...sets, ...changes }), kind);
});

test('a replay has no more coverage than the original run', async () => {
  const request = { ...sets, nemesis: 'kill:all' };
  const schedule = (await simulate(request)).schedule!;
  await expectSameVerdict(await simulate(request, { schedule }), 'pass');
  const nothing = await simulate(request, { schedule: { ...schedule, actions: [] } });
  expect(nothing.verdict.why).toContain('never injected');
  await expectSameVerdict(nothing, 'undecided');
});

test('a run without observations keeps its findings about the nodes', async () => {
  const run = await simulate(sets);
  const crash: Finding = { checker: 'nodes stayed up', verdict: 'violation', why: 'n1 ended', operations: [] };
  const directory = await stored({ ...run, verdict: { ...run.verdict, findings: [crash] } }, files.observations);
  expect(await checkStored(directory)).toEqual({ kind: 'violation', why: 'n1 ended', operations: [] });
});

test('a violation that the harness may have caused is excused again', async () => {
  const run = await simulate({ nemesis: 'partition', bugs: ['stale-follower-read'], timeLimit: '5s' });
  const observations = { ...run.observations, incidents: [{ kind: 'distortion' as const, what: 'a timer was early' }] };
  expect(await checkStored(await stored({ ...run, observations }))).toEqual({
    kind: 'undecided',
    why: `a timer was early, which may explain: ${run.verdict.why}`,
  });
});

test('a shortened history or damaged observations are no pass', async () => {
  const run = await simulate({ rate: 50 });
  const history = `${run.history.split('\n').slice(0, 600).join('\n')}\n`;
  const why = expect.stringMatching(/^the history has only/);
  for (const missing of [files.verdict, files.observations])
    expect(await checkStored(await stored({ ...run, history }, missing))).toEqual({ kind: 'undecided', why });
  const directory = await stored(run);
  writeFileSync(join(directory, files.observations), '{"version":1');
  await expect(checkStored(directory)).rejects.toThrow('observations.json cannot be read');
});

test('a run with observations in format version 1 gets its verdict from them', async () => {
  const verdict = await checkStored(join(import.meta.dirname, '../../../testdata/runs/observations-v1'));
  expect(verdict).toMatchObject({ kind: 'violation', why: expect.stringContaining('their states differ') });
});
