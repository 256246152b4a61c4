import { appendFileSync, cpSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { RunRequest } from '../../../harness/run/plan.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { simulate } from '../environments/simulation.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const installed = join(store.path, 'node_modules/faultline');
mkdirSync(installed, { recursive: true });
for (const [name, source] of Object.entries({ index: 'harness/api/index.ts', checkers: 'checkers/index.ts' }))
  writeFileSync(join(installed, `${name}.js`), `export * from '${new URL(`../../../${source}`, import.meta.url)}';`);
const exports = { '.': './index.js', './checkers': './checkers.js' };
writeFileSync(join(installed, 'package.json'), JSON.stringify({ type: 'module', exports }));

/** A copy of the fixture `file`, with `fields` added to the system file. */
function fixture(file: string, fields = ''): string {
  const directory = mkdtempSync(join(store.path, 'leases-'));
  cpSync(join(import.meta.dirname, '../../testdata/leases'), directory, { recursive: true });
  appendFileSync(join(directory, 'leases.yaml'), fields);
  return join(directory, file);
}

const usual = { workload: 'lock', nodes: 1, concurrency: '5', rate: 50, timeLimit: '8s' };
const verdictOf = async (request: Partial<RunRequest>) => (await simulate({ ...usual, ...request })).verdict;

test.each([
  ['leases.yaml', 'lock'],
  ['leases.yaml', 'unfenced-lock'],
  ['functions.mjs', 'lock'],
])('%s is suspect in %s if it caps its leases', async (file, workload) => {
  const { verdict, doubts } = await verdictOf({ system: fixture(file), workload, options: { design: 'capped' } });
  expect(verdict).toBe('undecided');
  expect(doubts[0]).toMatchObject({ class: 'suspect', what: expect.stringContaining('leases: { max: 3s }') });
});

test.each([
  ['leases.yaml', 'lock', 'refusing', /no long leases \(none was granted/],
  ['functions.mjs', 'lock', 'fixed', /no long leases \(locks may end with their sessions/],
])('%s passes %s with %s leases, and has a note', async (file, workload, design, note) => {
  const { verdict, why, notes } = await verdictOf({ system: fixture(file), workload, options: { design } });
  expect(verdict, why).toBe('pass');
  expect(notes?.join()).toMatch(note);
});

test.each([
  ['leases.yaml', 'lock', 'capped', 'counts', 'undecided'],
  ['leases.yaml', 'lock', 'swept', 'counts', 'undecided'],
  ['leases.yaml', 'lock', 'exact', 'counts', 'pass'],
  ['leases.yaml', 'unfenced-lock', 'exact', 'forgets', 'violation'],
  ['functions.mjs', 'lock', 'exact', 'forgets', 'violation'],
])('%s, %s, %s leases and a restart that %s: %s, also in a replay', async (file, workload, design, restart, kind) => {
  const options = { design, restart };
  const request = { ...usual, system: fixture(file), workload, options, nemesis: 'kill=1s', timeLimit: '12s' };
  const { verdict, schedule } = await simulate(request);
  expect(verdict.verdict, verdict.why).toBe(kind);
  if (schedule === undefined) throw new Error('the load did not start');
  expect((await simulate(request, { schedule })).verdict.verdict).toBe(kind);
});

test.each([
  ['3s', 'pass'],
  ['10s', 'violation'],
])('a wrapped load relies on a declared maximum of %s: %s', async (max, expected) => {
  const system = fixture('leases.yaml', `leases: { max: ${max} }`);
  const { verdict, why } = await verdictOf({
    system,
    workload: fixture('wrapped.mjs'),
    options: { design: 'capped' },
  });
  expect(verdict, why).toBe(expected);
});
