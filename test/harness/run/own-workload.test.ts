/** The mistakes that a user can make in a workload, in short simulated runs of a correct system. */

import { afterEach, describe, expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import { pass, violation } from '../../../checkers/verdict.ts';
import { type SimulatedRun, simulateSeed } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { isUndecided } from '../../../harness/extensions/simulation/seeds/totals.ts';
import { undecidedReasonsOf } from '../../../harness/report/data/undecided.ts';
import { runSummary } from '../../../harness/report/run-text.ts';
import { defaults } from '../../../harness/run/plan.ts';
import { concludeFromRecords } from '../../../harness/run/verdict/conclude.ts';
import { parseRecord, serialise, verdictRecordSchema } from '../../../harness/store/run-record.ts';
import { registerUserWorkloads, workloadNamed } from '../../../harness/workloads/catalogue.ts';
import { each, insist, list } from '../../../harness/workloads/generator/combinators.ts';
import { parseWorkload, type WorkloadDefinition } from '../../../harness/workloads/workload-file.ts';
import { simulate } from '../environments/simulation.ts';
import { findingsBy } from '../store/sample-run.ts';

afterEach(() => registerUserWorkloads([]));

const request = { workload: 'own', nodes: 1, concurrency: '2', rate: 120, timeLimit: '1s' };
const passing: Checker = { name: 'fine', check: () => ({ checker: 'fine', verdict: pass }) };
const read = { f: 'read', key: 'x' };

function runOf(changes: Partial<WorkloadDefinition>): Promise<SimulatedRun> {
  const base = {
    name: 'own',
    operations: ['read'],
    load: () => each(() => read),
    final: () => list([read]),
    checkers: () => [passing],
  };
  registerUserWorkloads([parseWorkload({ ...base, ...changes }, 'it')]);
  return simulate(request);
}

/** The verdict of `faultline check` on the run's files, without its observations. */
function checkedAgain({ record, history, verdict }: SimulatedRun, findings = verdict.findings) {
  const parsed = readHistory(history, { format: 'jsonl' });
  const stored = parseRecord(verdictRecordSchema, serialise({ ...verdict, findings }));
  if (parsed.kind !== 'history' || !stored.ok) throw new Error('the run is malformed');
  const workload = workloadNamed('own');
  const evidence = { run: record, history: parsed.history, workload };
  const again = concludeFromRecords(evidence, stored.record, findingsBy(workload.checkers(), parsed.history));
  return { kind: again.verdict, why: again.why };
}

const summaryOf = ({ record, verdict }: SimulatedRun): string =>
  runSummary({ run: record, verdict }).replaceAll(/\s+/g, ' ');

test('keys that are not read back make the run thin, unless the workload declares that', async () => {
  const final = () => list([]);
  expect((await runOf({ final })).verdict.doubts).toMatchObject([{ kind: 'untested-check' }]);
  expect((await runOf({ final, unchecked: 'no durability' })).verdict).toMatchObject({ verdict: 'pass' });
});

describe('a final operation that fails', () => {
  const final = () => list([read, { f: 'raed', key: 'x' }]);

  test('makes the run, its seed and a later check undecided, with its error', async () => {
    const run = await runOf({ final });
    const why = expect.stringMatching(/^the final raed of "x" at n1 did not succeed: unknown operation "raed"/);
    expect(run.verdict).toMatchObject({ verdict: 'undecided', why });
    expect(checkedAgain(run)).toEqual({ kind: 'undecided', why });
    expect(checkedAgain(run, [])).toEqual({ kind: 'undecided', why });
    const { report } = await simulateSeed({ request: { ...defaults, ...request, seed: 1, bugs: [], options: {} } });
    expect(isUndecided(report)).toBe(true);
  });

  test('is not blamed on the system if it is retried until the time limit', async () => {
    const { verdict } = await runOf({ final: () => insist([{ f: 'raed' }], { attempts: 99, restMs: 1000 }) });
    expect(verdict).toMatchObject({
      verdict: 'undecided',
      why: expect.stringMatching(/for 15 s; the final raed .* unknown/),
    });
  });

  test('is accepted if the workload allows it', async () => {
    const run = await runOf({ final, finalMayFail: ['raed'] });
    expect([run.verdict.verdict, checkedAgain(run).kind]).toEqual(['pass', 'pass']);
  });
});

describe('operations of the load that fail', () => {
  test('are reported with their error, and the advice is not to run longer', async () => {
    const run = await runOf({ load: () => each(() => ({ f: 'read' })), final: () => list([]) });
    expect(run.verdict.why).toMatch(/^0 read operations succeeded .* errors like: the operation has no key$/);
    expect(summaryOf(run)).toMatch(/most frequent errors [\d,]+ read unknown the operation has no key/);
    expect(undecidedReasonsOf(run).advice).toEqual([expect.stringContaining('ended with an error')]);
    expect(checkedAgain(run)).toEqual({ kind: 'undecided', why: run.verdict.why });
  });

  test('need a success even if the workload does not list them', async () => {
    const run = await runOf({ load: () => each((_, { random }) => (random() < 0.1 ? { ...read, f: 'raed' } : read)) });
    expect(run.verdict).toMatchObject({
      verdict: 'undecided',
      why: expect.stringMatching(/^no raed operation succeeded/),
    });
    expect(checkedAgain(run).kind).toBe('undecided');
  });

  test('a listed operation that the load never generates gets its own advice', async () => {
    const run = await runOf({ operations: ['read', 'write'] });
    expect(undecidedReasonsOf(run).advice).toEqual([expect.stringContaining("generates each of its 'operations'")]);
  });
});

test("a checker's message is the headline, and hides no other checker's", async () => {
  const finds = (name: string, why: string): Checker => ({
    name,
    check: (history) => ({
      checker: name,
      verdict: violation(why, [history.index(0)]),
      details: { notes: ['a remark'] },
    }),
  });
  const message = 'row 7 of the hall has two owners, although only one of them was ever sent a confirmation';
  const run = await runOf({ checkers: () => [finds('one owner', message), finds('paid', 'row 7 is unpaid')] });
  expect(run.verdict.diagnosis?.headline).toBe(message);
  expect(summaryOf(run)).toContain(`violation: ${message}`);
  expect(summaryOf(run)).toMatch(/also paid: row 7 is unpaid note one owner: a remark/);
});
