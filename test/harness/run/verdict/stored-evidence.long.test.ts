import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { readHistory } from '../../../../checkers/history/format.ts';
import type { Verdict } from '../../../../checkers/verdict.ts';
import { simulatedRun } from '../../../../harness/campaign/simulate/one-run.ts';
import { defaults, type RunRequest } from '../../../../harness/run/plan.ts';
import { storedEvidence } from '../../../../harness/run/verdict/stored-evidence.ts';
import { files } from '../../../../harness/store/names.ts';
import { type Finding, serialise, type VerdictRecord } from '../../../../harness/store/run-record.ts';
import { workloadNamed } from '../../../../harness/workloads/catalogue.ts';
import { faultline, temporaryStore } from '../../../support/command-line.ts';
import { sampleVerdict } from '../../store/sample-run.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const request = (changes: Partial<RunRequest>): RunRequest => ({
  ...defaults,
  workload: 'set',
  environment: 'simulated',
  rate: 50,
  seed: 1,
  bugs: [],
  options: {},
  ...changes,
});

type Run = Awaited<ReturnType<typeof simulatedRun>>;

/** The verdicts derived from a run's stored files, by default from all of them. */
function storedVerdicts({ record, history, verdict }: Run, kept: VerdictRecord | undefined = verdict): Verdict[] {
  const read = readHistory(history, { format: 'jsonl' });
  if (read.kind !== 'history') throw new Error('the history is malformed');
  const stored = { run: record, verdict: kept, workload: workloadNamed(record.workload) };
  const limits = { timeMs: 1000, memoryBytes: 1e9, now: () => 0 };
  return storedEvidence(stored).map((checker) => checker.check(read.history, limits).verdict);
}

describe('a stored run gets the same coverage verdict as the original:', () => {
  test.each([
    ['pass', { nemesis: 'partition,kill' }],
    ['pass', { nemesis: 'kill:all' }],
    ['pass', { nemesis: 'pause:majority' }],
    ['undecided', { nemesis: 'none', rate: 5, timeLimit: '1s' }],
  ])('%s with %o', async (kind, changes) => {
    const run = await simulatedRun(request(changes));
    expect(run.verdict.verdict).toBe(kind);
    expect(storedVerdicts(run)).toEqual([kind === 'pass' ? { kind } : { kind, why: run.verdict.why }]);
  });

  test("the harness's stored observations of the nodes are kept", async () => {
    const run = await simulatedRun(request({ nemesis: 'none' }));
    const crash: Finding = { checker: 'nodes stayed up', verdict: 'violation', why: 'n1 ended', operations: [] };
    expect(storedVerdicts(run, sampleVerdict({ findings: [crash] }))).toEqual([
      { kind: 'violation', why: 'n1 ended', operations: [] },
      { kind: 'pass' },
    ]);
  });
});

test('a replay has no more coverage than the original run', async () => {
  const shown = await simulatedRun(request({ nemesis: 'kill:all' }));
  const again = await simulatedRun(request({ nemesis: 'kill:all' }), { schedule: shown.schedule! });
  expect(again.verdict.verdict).toBe('pass');
  expect(storedVerdicts(again)).toEqual([{ kind: 'pass' }]);
  const idle = { ...shown.schedule!, actions: [] };
  const nothing = await simulatedRun(request({ nemesis: 'kill:all' }), { schedule: idle });
  expect(nothing.verdict).toMatchObject({ verdict: 'undecided', why: expect.stringContaining('never injected') });
  expect(storedVerdicts(nothing)).toMatchObject([{ kind: 'undecided' }]);
});

test('checking a run directory reports the missing coverage', async () => {
  const { record, history, verdict } = await simulatedRun(request({ nemesis: 'none', rate: 5, timeLimit: '1s' }));
  const directory = join(store.path, 'run');
  mkdirSync(directory);
  writeFileSync(join(directory, files.run), serialise(record));
  writeFileSync(join(directory, files.history), history);
  writeFileSync(join(directory, files.verdict), serialise(verdict));
  const { code, stdout } = await faultline('check', directory, '--json');
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({ code: 2, verdict: 'undecided', why: verdict.why });
});
