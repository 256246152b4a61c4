/** Workloads that share a simulated cluster. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { finishedRun } from '../../../../harness/campaign/execution/finished-run.ts';
import { campaignRun, companionEntries } from '../../../../harness/campaign/record/entry.ts';
import { judgedWorkloads } from '../../../../harness/campaign/record/workloads.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { packRun, unpackRun } from '../../../../harness/extensions/fleets/evidence.ts';
import { simulateSeed } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { shrinkFailure } from '../../../../harness/extensions/simulation/seeds/shrink-failure.ts';
import { describeRun } from '../../../../harness/run/companions/describe.ts';
import { runKind } from '../../../../harness/run/jobs/run-kind.ts';
import { type RunResult, summaryIn } from '../../../../harness/run/jobs/run-unit.ts';
import { defaults, plan, type RunRequest } from '../../../../harness/run/plan.ts';
import { runAndStore, type StoredRun } from '../../../../harness/run/stored-run.ts';
import { files } from '../../../../harness/store/names.ts';
import { prunePass } from '../../../../harness/store/prune-pass.ts';
import { overallResult, summarise } from '../../../../harness/store/run-summary.ts';
import { storedRuns } from '../../../../harness/store/stored-runs.ts';
import { workloadsFor } from '../../../../harness/workloads/catalogue.ts';
import { canShare, joinWorkloads } from '../../../../harness/workloads/sharing.ts';
import { faultline } from '../../../support/command-line.ts';
import { simulate } from '../../environments/simulation.ts';

const scratch = mkdtempSync(join(tmpdir(), 'faultline-companions-'));
const newStore = (): string => mkdtempSync(join(scratch, 'store-'));
const signal = new AbortController().signal;
afterAll(() => rmSync(scratch, { recursive: true }));

test.each([
  ['raft-kv', 'partition,kill', 1],
  ['paxos-kv', 'random-walk,partition,kill,pause', 2],
  ['vr-kv', 'partition,pause', 3],
  ['sharded-kv', 'kill', 4],
])('%s has no finding with all its workloads under %s', async (name, nemesis, seed) => {
  const system = systemNamed(name);
  const names = workloadsFor(system).flatMap((workload) => (canShare(system, workload) ? workload.name : []));
  const workload = joinWorkloads([...names.slice(seed % names.length), ...names.slice(0, seed % names.length)]);
  const request = { system: name, workload, nemesis, seed, nodes: 3, rate: 60, timeLimit: '12s' };
  const { verdict, record, isCompanion } = await simulate({ ...request, hasDrawnFaults: true });

  expect({ isCompanion, verdict: verdict.verdict }, verdict.why).toEqual({ isCompanion: undefined, verdict: 'pass' });
  expect(record.companions).toHaveLength(names.length - 1);
  for (const { doubts, checked } of record.companions ?? []) {
    expect(doubts.filter(({ kind }) => kind !== 'few-operations')).toEqual([]);
    expect(checked.operations).toBeGreaterThan(20);
  }
});

const request: RunRequest = {
  ...defaults,
  workload: 'register+listing+set',
  environment: 'simulated',
  nodes: 3,
  rate: 300,
  timeLimit: '4s',
  seed: 1,
  bugs: ['inclusive-bound'],
  options: {},
};

describe('a violation that only a companion sees', () => {
  const store = newStore();
  let main: StoredRun;
  let found: StoredRun;
  let result: RunResult;
  beforeAll(async () => {
    main = await runAndStore({ plan: plan(request), store, signal, quiet: true });
    found = main.companionRuns![0]!;
    result = { startedAt: new Date(0).toISOString(), wallMs: 1, result: { kind: 'summary', summary: summarise(main) } };
  });

  test('keeps a later check of the main history from passing, and is found again in its own', async () => {
    const ofMain = await faultline('check', main.directory);
    expect([ofMain.code, ofMain.stdout]).toEqual([2, expect.stringContaining('companion-listing-history.jsonl')]);
    const check = (name: string) => faultline('check', join(main.directory, files.ofCompanion(name, files.history)));
    expect([(await check('listing')).code, (await check('set')).code]).toEqual([1, 0]);
  });

  test('is a stored run of that workload, and decides the result', async () => {
    expect(main.verdict.verdict).toBe('pass');
    expect(found.record).toMatchObject({ workload: 'listing', command: main.record.command });
    expect(found.schedule?.request.workload).toBe('listing+register+set');
    expect((await storedRuns(store, {}, 10)).map(({ workload }) => workload).sort()).toEqual(['listing', 'register']);
    expect(overallResult(summarise(main))).toMatchObject({ verdict: 'violation', report: found.reportPath });
    expect(runKind.outcomeOf(result).verdict).toBe('violation');
    expect(describeRun(main)).toMatch(/^violation: .*\nworkloads {2}register, set \(pass\); listing \(violation\)\n$/s);
  });

  test('recurs in its replay, which checks no other workload', async () => {
    const schedule = found.schedule!;
    const replay = await runAndStore({
      plan: plan(schedule.request),
      schedule,
      store: newStore(),
      signal,
      quiet: true,
    });
    expect(replay.verdict.diagnosis?.kind).toBe(found.verdict.diagnosis!.kind);
    expect(replay.record.companions).toBeUndefined();
  });

  test('is the result of its seed, which repeats exactly and shrinks to one workload', async () => {
    const { report } = await simulateSeed({ request, repeat: 'always' });
    expect(report.catches).toMatchObject([{ checker: 'listings' }]);
    expect(report.divergence).toBeUndefined();
    const shrunk = await shrinkFailure(request, { signal, maxRuns: 5 });
    expect(shrunk).toMatchObject({ checker: 'listings', schedule: { request: { workload: 'listing' } } });
  });

  test('travels from a worker with the main run', async () => {
    const target = newStore();
    const received = summaryIn(await unpackRun(await packRun(result, store), target))!;
    const { dir, report } = overallResult(received);
    expect(dir.startsWith(target)).toBe(true);
    expect([report, join(dir, files.schedule), join(dir, files.history)].filter((path) => !existsSync(path))).toEqual(
      [],
    );
  });

  test('has its own entry in a campaign, which counts the cluster once', async () => {
    const run = finishedRun(plan(request), result);
    const runs = [await campaignRun(store, 'id', run), ...(await companionEntries(store, 'id', run))];
    expect(runs.map(({ reached }) => reached !== undefined)).toEqual([true, false]);
    expect(judgedWorkloads({ runs }).map(({ workload, verdict }) => `${workload} ${verdict}`)).toEqual([
      'register pass',
      'set pass',
      'listing violation',
    ]);
  });

  test('keeps its files when the main run is pruned', async () => {
    const ofCompanion = join(main.directory, files.ofCompanion('set', files.history));
    expect(existsSync(ofCompanion)).toBe(true);
    await prunePass(main.directory);
    expect([ofCompanion, join(found.directory, files.history)].map(existsSync)).toEqual([false, true]);
  });
});

test('a companion with too little evidence leaves the run undecided', async () => {
  const thin = { ...request, bugs: [], workload: 'set+listing', rate: 60, timeLimit: '1s' };
  const done = await runAndStore({ plan: plan(thin), store: newStore(), signal, quiet: true });
  expect(done).toMatchObject({ verdict: { verdict: 'pass' }, companionRuns: [] });
  expect(overallResult(summarise(done))).toMatchObject({
    verdict: 'undecided',
    why: expect.stringMatching(/^listing: /),
  });
});
