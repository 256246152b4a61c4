import { expect, test } from 'vitest';
import { competingTimes, sustainableRuns } from '../../../../harness/run/jobs/pacing.ts';

test('one run per core starts before the usage is known, however idle the machine is', () => {
  expect(sustainableRuns({ cores: 2, elapsedMs: 3000, busyMs: 100, runMs: 5000 })).toBe(2);
});

test.each([
  { coresPerRun: 0.3, runs: 5 },
  { coresPerRun: 0.5, runs: 3 },
  { coresPerRun: 0.7, runs: 2 },
  { coresPerRun: 0.9, runs: 2 },
  { coresPerRun: 5, runs: 1 },
])('two cores carry $runs runs of $coresPerRun cores each', ({ coresPerRun, runs }) => {
  expect(sustainableRuns({ cores: 2, elapsedMs: 60_000, busyMs: coresPerRun * 20_000, runMs: 20_000 })).toBe(runs);
});

test.each([
  [2, 2],
  [3, 2],
  [4, 3],
])('two cores that %i runs saturate get %i', (runs, sustainable) => {
  expect(sustainableRuns({ cores: 2, elapsedMs: 60_000, busyMs: 120_000, runMs: runs * 60_000 })).toBe(sustainable);
});

test('runs that seem free are added gradually', () => {
  const runsAfter = (elapsedMs: number) => sustainableRuns({ cores: 2, elapsedMs, busyMs: 100, runMs: elapsedMs });
  expect([5000, 10_000, 15_000].map(runsAfter)).toEqual([4, 6, 8]);
});

test('work of a lower priority leaves room, unless the runs are such work', () => {
  const times = { cores: 2, busyMs: 1000, idleMs: 0, niceMs: 900 };
  expect(competingTimes(times, 0)).toEqual({ cores: 2, busyMs: 100, idleMs: 900 });
  expect(competingTimes(times, 10)).toEqual({ cores: 2, busyMs: 1000, idleMs: 0 });
});
