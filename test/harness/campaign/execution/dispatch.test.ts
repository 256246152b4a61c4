import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { type DispatchOptions, dispatchJobs } from '../../../../harness/campaign/execution/dispatch.ts';
import type { FinishedRun } from '../../../../harness/campaign/execution/finished-run.ts';
import { idOf } from '../../../../harness/run/jobs/job.ts';
import { type RunResult, type RunUnit, summaryIn } from '../../../../harness/run/jobs/run-unit.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { summarise } from '../../../../harness/store/run-summary.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

const plans = [1, 2, 3, 4].map((seed) => plan({ ...defaults, workload: 'register', seed, bugs: [], options: {} }));

const overload = { name: 'rate', ok: true, what: 'the CPUs were busy', cause: 'overload' } as const;
const tooFew = { name: 'enough write', ok: false, what: 'too few writes' };
const missed = { name: 'kill took hold', ok: false, what: 'the fault misses', cause: 'missed' };
const verdicts = {
  pass: sampleVerdict({ verdict: 'pass', coverage: [overload] }),
  violation: sampleVerdict({ verdict: 'violation', coverage: [tooFew, overload] }),
  overloaded: sampleVerdict({ verdict: 'undecided', why: tooFew.what, coverage: [tooFew, overload] }),
  undecided: sampleVerdict({ verdict: 'undecided', coverage: [tooFew] }),
  missed: sampleVerdict({ verdict: 'undecided', coverage: [tooFew, missed, overload] }),
};
type Outcome = keyof typeof verdicts;

/** Each seed has these outcomes in turn, and passes if it has none. A run lasts for a few turns of the event loop. */
async function campaign(outcomes: Record<number, Outcome[]>, options: Partial<DispatchOptions> = {}) {
  const starts: { seed: number; others: number; id: string }[] = [];
  const reported: FinishedRun[] = [];
  let active = 0;
  const run = async (unit: RunUnit): Promise<RunResult> => {
    const { seed } = unit.request;
    const directory = `run-${starts.length}`;
    starts.push({ seed, others: active++, id: idOf(unit) });
    for (let turn = 0; turn < 10; turn++) await setImmediate();
    active--;
    const verdict = verdicts[outcomes[seed]?.shift() ?? 'pass'];
    const summary = summarise({ directory, reportPath: undefined, record: sampleRun({ seed }), verdict });
    return { startedAt: '2026-01-01T00:00:00.000Z', wallMs: 1, result: { kind: 'summary', summary } };
  };
  const ended = await dispatchJobs(plans, {
    executor: { capacity: 3, run, withdraw: async () => ({ violations: new Map() }) },
    signal: new AbortController().signal,
    onStart: () => undefined,
    onEnd: (finished) => reported.push(finished),
    onOverload: () => undefined,
    ...options,
  });
  expect(reported).toEqual(ended);
  const results = ended.map(({ plan: { seed }, result, firstAttempt }) => ({
    seed,
    verdict: summaryIn({ result })?.verdict,
    firstAttempt,
  }));
  return { starts, results };
}

describe('a run that an overload left undecided', () => {
  test.each<[Outcome, string]>([
    ['pass', 'pass'],
    ['violation', 'violation'],
    ['overloaded', 'undecided'],
  ])('is repeated once, alone, and keeps its first attempt: %s', async (second, verdict) => {
    const { starts, results } = await campaign({ 1: ['overloaded', second], 2: ['overloaded', 'pass'] });
    expect(starts.slice(4)).toMatchObject([
      { seed: 1, others: 0 },
      { seed: 2, others: 0 },
    ]);
    expect(results).toHaveLength(4);
    expect(results[2]).toEqual({
      seed: 1,
      verdict,
      firstAttempt: { dir: 'run-0', why: 'too few writes', overload: 'the CPUs were busy' },
    });
    // A checkpoint would otherwise answer the repetition with the first attempt.
    expect(new Set(starts.map(({ id }) => id)).size).toBe(6);
  });

  test.each([
    ['before', 0],
    ['during', 5],
  ])('is reported as it was after an interrupt %s its repetition', async (_, atStart) => {
    const interrupt = new AbortController();
    let started = 0;
    const { results } = await campaign(
      { 1: ['overloaded', 'undecided'] },
      {
        signal: interrupt.signal,
        onStart: () => void (++started === atStart && interrupt.abort()),
        onOverload: () => void (atStart === 0 && interrupt.abort()),
      },
    );
    expect(results.filter(({ seed }) => seed === 1)).toEqual([{ seed: 1, verdict: 'undecided' }]);
  });
});

test.each<Outcome>(['violation', 'pass', 'undecided', 'missed'])('a run is not repeated after: %s', async (first) => {
  const { starts, results } = await campaign({ 1: [first] });
  expect(starts).toHaveLength(4);
  expect(results[0]).toEqual({ seed: 1, verdict: verdicts[first].verdict });
});

test.each([
  ['without a measurement', undefined, [0, 1, 2]],
  ['on an idle machine', true, [0, 1, 2]],
  ['on a busy machine', false, [0, 0, 0, 0]],
])('runs start in order, and %s have this many others beside them', async (_, isIdle, others) => {
  const hasRoom = isIdle === undefined ? undefined : () => setImmediate(isIdle);
  const { starts } = await campaign({}, { hasRoom });
  expect(starts.map(({ seed }) => seed)).toEqual([1, 2, 3, 4]);
  expect(starts.map((start) => start.others).slice(0, others.length)).toEqual(others);
  expect(Math.max(...starts.map((start) => start.others))).toBeLessThan(3);
});

test('a run with a limit of one starts alone, and no other run joins it', async () => {
  const { starts } = await campaign({}, { maxActive: ({ seed }) => (seed === 3 ? 1 : 3) });
  expect(starts.map(({ others }) => others)).toEqual([0, 1, 0, 0]);
});
