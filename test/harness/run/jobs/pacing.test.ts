import { expect, test } from 'vitest';
import { competingTimes, sustainableRuns } from '../../../../harness/run/jobs/pacing.ts';

test('one run per core starts before the usage is known, however idle the machine is', () => {
  expect(sustainableRuns({ cores: 2, elapsedMs: 3000, busyMs: 100, runMs: 5000 })).toBe(2);
});

test.each([
  { coresPerRun: 0.5, runs: 4 },
  { coresPerRun: 0.9, runs: 2 },
  { coresPerRun: 5, runs: 1 },
])('two cores carry $runs runs of $coresPerRun cores each', ({ coresPerRun, runs }) => {
  expect(sustainableRuns({ cores: 2, elapsedMs: 60_000, busyMs: coresPerRun * 20_000, runMs: 20_000 })).toBe(runs);
});

test.each([2, 3, 4])('a machine that %i runs saturate gets no further run', (runs) => {
  expect(sustainableRuns({ cores: 2, elapsedMs: 60_000, busyMs: 120_000, runMs: runs * 60_000 })).toBe(runs);
});

test('runs that seem free are added gradually', () => {
  const runsAfter = (elapsedMs: number) => sustainableRuns({ cores: 2, elapsedMs, busyMs: 100, runMs: elapsedMs });
  expect([8000, 16_000, 24_000].map(runsAfter)).toEqual([4, 6, 8]);
});

test('work of a lower priority leaves room, unless the runs are such work', () => {
  const times = { cores: 2, busyMs: 1000, idleMs: 0, niceMs: 900 };
  expect(competingTimes(times, 0)).toEqual({ cores: 2, busyMs: 100, idleMs: 900 });
  expect(competingTimes(times, 10)).toEqual({ cores: 2, busyMs: 1000, idleMs: 0 });
});
