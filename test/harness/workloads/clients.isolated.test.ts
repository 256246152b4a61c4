import { cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { expectedRuns } from '../../../harness/campaign/planning/budget.ts';
import { scopeOfSearch } from '../../../harness/campaign/planning/scope.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import type { RunRequest } from '../../../harness/run/plan.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { nightlyFor } from '../../support/nightly.ts';
import { simulate } from '../environments/simulation.ts';

const store = temporaryStore();
afterAll(() => store.remove());

/** A copy of the fixture, with a text of its system file replaced. */
function fixture(text: string | RegExp = '', replacement = ''): string {
  const directory = mkdtempSync(join(store.path, 'clients-'));
  cpSync(join(import.meta.dirname, '../../testdata/clients'), directory, { recursive: true });
  const file = join(directory, 'clients.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(text, replacement));
  return file;
}

const system = fixture();
const usual = { system, nodes: 1, concurrency: '6', rate: 40, timeLimit: '10s' };
const run = (workload: string, defect: string, more: Partial<RunRequest> = {}) =>
  simulate({ ...usual, workload, options: { defect }, ...more });

nightlyFor('counter', 'multi-register').each(['register', 'counter', 'multi-register', 'lock', 'listing'])(
  'a correct server passes %s with lost replies and restarts, also in a replay',
  async (workload) => {
    const nemesis = 'kill,lost-reply';
    const { verdict, schedule } = await run(workload, 'none', { nemesis });
    expect(verdict.verdict, verdict.why).toBe('pass');
    const repeats = verdict.coverage.find(({ subject }) => subject?.includes('sent again'));
    expect(repeats?.count).toBeGreaterThan(10);
    const shorter = { ...schedule!, operations: schedule!.operations.filter((_, at) => at % 5 > 0) };
    const replayed = await simulate({ ...usual, workload, nemesis }, { schedule: shorter });
    expect(replayed.verdict.findings.filter((finding) => finding.verdict === 'violation')).toEqual([]);
  },
);

test.each([
  ['counter', 'forgets-ids', 'kill', 'linearizable counter'],
  ['counter', 'short-memory', 'none', 'repeated requests'],
  ['register', 'forgets-ids', 'kill', 'linearizable kv'],
  ['multi-register', 'wrong-undo', 'none', 'linearizable multi-register'],
  ['multi-register', 'ignores-aborts', 'none', 'answers are well-formed'],
  ['lock', 'ignores-tokens', 'none', 'linearizable fenced-mutex'],
  ['listing', 'cursor-needs-key', 'none', 'listings'],
  ['listing', 'loses-key', 'kill', 'listings'],
])('%s finds the bug %s', async (workload, defect, nemesis, checker) => {
  const { verdict } = await run(workload, defect, { nemesis });
  expect(verdict.findings.filter((finding) => finding.verdict === 'violation').map((one) => one.checker)).toContain(
    checker,
  );
});

test('a holder keeps its lock for the whole run', async () => {
  const { verdict } = await run('lock', 'limits-holds', { timeLimit: '20s' });
  expect(verdict).toMatchObject({ verdict: 'violation', why: expect.stringContaining('long-roaming') });
});

test('a holder releases its lock long after the lease, and the next holder is challenged', async () => {
  const { verdict } = await run('lock', 'keeps-timer');
  expect(verdict).toMatchObject({ verdict: 'violation', why: expect.stringContaining('short-overdue') });
});

test('a holder goes on after a renewal with an unknown outcome', async () => {
  const { verdict } = await run('lock', 'none', { nemesis: 'kill=500ms+9s,pause=7s+3s', timeLimit: '40s' });
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(verdict.coverage.find(({ subject }) => subject?.includes('unknown renewal'))?.count).toBeGreaterThan(0);
});

test('an owner sends no late release if the file leaves out the token, and the pass says so', async () => {
  const { verdict } = await run('lock', 'ignores-tokens', { system: fixture(/, token: '\{\{token\}\}'/g) });
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(verdict.notes?.join()).toContain("declare 'leases.checksToken'");
});

test('no request is sent again after the time for which the system remembers its id', async () => {
  const { verdict } = await run('counter', 'short-memory', { system: fixture('24h', '6s'), timeLimit: '20s' });
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(verdict.coverage.find(({ subject }) => subject?.includes('sent again'))?.count).toBeGreaterThan(10);
});

test('a run whose transactions never fail as intended cannot pass', async () => {
  const { verdict } = await run('multi-register', 'none', {
    system: fixture('ok: body.result = "aborted"', 'failed: body'),
  });
  expect(verdict).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('failed after their writes') });
});

test.each([
  ['[write,', '[wrote, write,', /requestIds.operations.0.*found 'wrote'/],
  ['[write,', '[delete, write,', /operations.delete.*must use \{\{requestId\}\}/],
  ['24h', 'a day', /rememberedFor.*expected how long/],
  ['snapshot: page', 'duplicates: true', /duplicates needs the order any/],
])('a file with %s changed to %s is refused', (text, replacement, error) => {
  expect(() => systemNamed(fixture(text, replacement))).toThrow(error);
});

test('a long search gives each workload lost replies, and names the workloads that it leaves out', () => {
  const runs = expectedRuns({ system }, 1, 8).filter(({ faults }) => faults.some(({ name }) => name === 'lost-reply'));
  expect(runs.flatMap(({ workload, companions = [] }) => [workload, ...companions])).toEqual(
    expect.arrayContaining(['register', 'keyspace', 'counter', 'lock', 'multi-register', 'listing']),
  );
  expect(scopeOfSearch({ system }).excluded.map(({ name }) => name)).toContain('pn-counter');
});
