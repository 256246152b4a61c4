import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Pace } from '../../../../harness/campaign/pace/pace.ts';
import { planCampaign } from '../../../../harness/campaign/plan.ts';
import { defaultBudgetMs } from '../../../../harness/campaign/planning/budget.ts';
import { type AdmittedRun, TimedRuns } from '../../../../harness/campaign/planning/timed-runs.ts';
import { idOf } from '../../../../harness/run/jobs/job.ts';
import type { RunPlan } from '../../../../harness/run/plan.ts';
import { doubt } from '../../../../harness/store/doubts.ts';

const request = { file: undefined, shard: undefined, freshSeed: 1, seed: 1, system: 'etcd' };
const workloadsOf = ({ plan }: AdmittedRun) => plan.request.workload.split('+');

function paceOf(startMs: number, failoverMs: number): Pace {
  return { base: { speed: 1, cores: 2, startMs, restartMs: startMs / 2, failoverMs, afterLoadMs: 2000 } };
}

interface Search {
  pace: Pace;
  budgetMs: number;
  jobs?: number;
  seed?: number;
  settings?: object;
  finished?: number[];
}

/** On a virtual clock. A walk overruns its limit by a fifth, as far as it may. */
function search({ pace, budgetMs, jobs = 1, seed = 1, settings = {}, finished = [] }: Search) {
  const { startMs = 0, restartMs = 0, failoverMs = 0 } = pace.base;
  const trialMs = startMs + failoverMs + restartMs + 6000;
  let nowMs = trialMs;
  const earlier = new Map(finished.map((place) => [String(place), { place }]));
  const planned = planCampaign({ ...request, seed, settings }).atPace(pace);
  const timed = new TimedRuns(planned, () => budgetMs - nowMs, { earlier });
  const freeMs = Array.from({ length: jobs }, (_, job) => trialMs + 1000 * job);
  const runs: AdmittedRun[] = [];
  for (let run = timed.admit(); run !== undefined; run = timed.admit()) {
    const { timeLimitMs, nemesis } = run.plan as RunPlan;
    const wantedMs = startMs + timeLimitMs * (nemesis.includes('walk') ? 1.2 : 1);
    const loadEndMs = Math.max(startMs + timeLimitMs, Math.min(wantedMs, run.unit.loadWithinMs!));
    freeMs[0] = nowMs + loadEndMs + restartMs + 3000;
    nowMs = freeMs.sort((a, b) => a - b)[0]!;
    runs.push(run);
  }
  return { runs, endMs: Math.max(...freeMs) };
}

test('a search ends within a tenth of its budget, and in ten minutes', () => {
  const systems = fc.record({
    startMs: fc.integer({ min: 200, max: 30_000 }),
    failoverMs: fc.integer({ min: 100, max: 10_000 }),
    jobs: fc.integer({ min: 1, max: 6 }),
    seed: fc.nat(1000),
  });
  const property = fc.property(fc.noBias(systems), ({ startMs, failoverMs, jobs, seed }) => {
    const pace = paceOf(startMs, failoverMs);
    const budgetMs = defaultBudgetMs(request, pace);
    const { endMs, runs } = search({ pace, budgetMs, jobs, seed });
    expect(Math.abs(endMs - budgetMs)).toBeLessThan(budgetMs / 10);
    expect(endMs).toBeLessThan(600_000);
    expect(runs.some(({ plan }) => plan.nemesis.includes('walk'))).toBe(true);
  });
  fc.assert(property, { seed: 1, numRuns: 8 });
});

test('every workload runs without faults, and then under a partition and a restart, before any walk', () => {
  const { runs } = search({ pace: paceOf(1000, 500), budgetMs: 500_000 });
  const firstWalk = runs.findIndex(({ plan }) => plan.nemesis.includes('walk'));
  const byFaults = Map.groupBy(runs.slice(0, firstWalk), ({ plan }) => plan.nemesis);
  const all = Object.keys(planCampaign(request).scope!.allowed).sort();
  expect([...byFaults].map(([faults, own]) => [faults, own.flatMap(workloadsOf).sort()])).toEqual([
    ['none', all],
    ['partition,kill', all],
  ]);
});

test('a slow start is not spent on a run without faults', () => {
  expect(search({ pace: paceOf(40_000, 500), budgetMs: 500_000 }).runs[0]!.plan.nemesis).toBe('partition,kill');
});

test('without any time, a search executes what a pass needs, and collects the results from before a resume', () => {
  const settings = { workloads: ['register', 'set', 'lock'] };
  const placesWith = (finished: number[]) =>
    search({ pace: paceOf(1000, 500), budgetMs: 1, settings, finished }).runs.map(({ place }) => place);
  expect(placesWith([])).toEqual([2, 3]);
  expect(placesWith([1, 7])).toEqual([1, 2, 3, 7]);
});

test('a run keeps its identity in a checkpoint, whatever time it gets', () => {
  const walkWithin = (budgetMs: number) =>
    search({ pace: paceOf(1000, 500), budgetMs, settings: { workloads: ['set'] } }).runs.find(
      ({ place }) => place === 2,
    )!;
  const short = walkWithin(60_000);
  const usual = walkWithin(300_000);
  const idOfRun = ({ plan, unit }: AdmittedRun) => idOf({ kind: 'run', request: plan.request, ...unit });
  expect(short.plan.request.timeLimit).not.toBe(usual.plan.request.timeLimit);
  expect(idOfRun(short)).toBe(idOfRun(usual));
});

test('runs of a given length get the time that they need', () => {
  const settings = { 'time-limit': '20m' };
  const pace = paceOf(1000, 500);
  const { runs } = search({ pace, budgetMs: defaultBudgetMs({ ...request, settings }, pace), settings });
  expect(runs.filter(({ plan }) => plan.nemesis.includes('walk')).length).toBeGreaterThan(0);
});

test('thin workloads of the opening take the place of a walk, until one has been thin twice as the main one', () => {
  const planned = planCampaign({ ...request, settings: { workloads: ['register', 'set', 'keyspace'] } });
  const timed = new TimedRuns(planned, () => 300_000, { earlier: new Map() });
  const resultOf = (workload: string) =>
    workload === 'set'
      ? { workload, verdict: 'undecided', doubts: [doubt('few-operations', 'why')], checked: {} }
      : { workload, verdict: 'pass', checked: {} };
  const runs = Array.from({ length: 5 }, () => {
    const run = timed.admit()!;
    const [main, ...companions] = workloadsOf(run).map(resultOf);
    planned.steering!.learn(run.drawn!, { ...main, companions } as never);
    return run.plan.nemesis === 'partition,kill' ? run.plan.request.workload : run.drawn!.purpose;
  });
  expect(runs.slice(0, 4)).toEqual(['calm', 'register+set+keyspace', 'set', 'set']);
  expect(runs[4]).not.toBe('set');
});

test('a search of a system that never starts ends after three runs', () => {
  const planned = planCampaign({ ...request, settings: { workloads: ['set'] } });
  const timed = new TimedRuns(planned, () => 300_000, { earlier: new Map() });
  let runs = 0;
  for (let run = timed.admit(); run !== undefined && runs < 10; run = timed.admit(), runs++)
    planned.steering!.learn(run.drawn!, { workload: 'set', verdict: 'error' } as never);
  expect(runs).toBe(3);
});

test('a server that restarts slowly still loses its power', () => {
  const { runs } = search({ pace: paceOf(8000, 500), budgetMs: 540_000, settings: { workloads: ['set'], nodes: 1 } });
  const walks = runs.filter(({ plan, drawn }) => plan.nemesis.includes('walk') && !drawn!.isHurried);
  expect(walks.flatMap(({ plan }) => plan.nemesis.split(','))).toContain('power');
});

test('a system that needs a minute to start gets a walk within ten minutes', () => {
  const pace = paceOf(60_000, 10_000);
  const settings = { workloads: ['register', 'set'] };
  const { runs, endMs } = search({ pace, budgetMs: defaultBudgetMs(request, pace), settings });
  expect(runs.map(({ drawn }) => drawn!.purpose)).toEqual(['basic', 'steps']);
  expect(endMs).toBeLessThan(600_000);
});
