import { expect, test } from 'vitest';
import { TimeLeft } from '../../../../harness/campaign/execution/time-left.ts';

const runsOf = (loadsMs: number[]) => loadsMs.map((loadMs) => ({ loadMs }));

test.each([1, 2, 4])('the estimate is exact for equal runs, %i at a time', (jobs) => {
  const runs = runsOf(Array(12).fill(7000));
  const timeLeft = new TimeLeft(runs, ({ loadMs }) => loadMs);
  const totalMs = (12 / jobs) * 10_000;
  for (let first = 0; first < runs.length; first += jobs) {
    const startMs = (first / jobs) * 10_000;
    const batch = runs.slice(first, first + jobs);
    for (const run of batch) timeLeft.start(run, startMs);
    expect(timeLeft.active).toEqual(batch);
    expect(timeLeft.estimateMs(startMs + 4000)).toBe(first === 0 ? undefined : totalMs - startMs - 4000);
    for (const run of batch) timeLeft.end(run, 10_000, startMs + 10_000);
  }
});

test('the rest takes at least as long as its longest run', () => {
  const runs = runsOf([1000, 1000, 60_000]);
  const timeLeft = new TimeLeft(runs, ({ loadMs }) => loadMs);
  for (const run of runs.slice(0, 2)) timeLeft.start(run, 0);
  for (const run of runs.slice(0, 2)) timeLeft.end(run, 1000, 1000);
  expect(timeLeft.estimateMs(1000)).toBe(60_000);
});

test('results from before a resume do not make the machine look fast', () => {
  const runs = runsOf(Array(10).fill(7000));
  const timeLeft = new TimeLeft(runs, ({ loadMs }) => loadMs);
  for (const run of runs.slice(0, 8)) {
    timeLeft.start(run, 0);
    timeLeft.end(run, 10_000, 0);
  }
  expect(timeLeft.estimateMs(1)).toBe(20_000);
});
