import { expect, test } from 'vitest';
import { runSummary } from '../../../../harness/report/run-text.ts';
import { HostMonitor, maxHostSamples } from '../../../../harness/run/observe/host-monitor.ts';
import { type HostLoad, hostLoadIn, overloadCheck } from '../../../../harness/run/verdict/overload.ts';
import type { Time } from '../../../../harness/support/time.ts';
import { each, list } from '../../../../harness/workloads/generator/combinators.ts';
import type { Generator } from '../../../../harness/workloads/generator/generator.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

const idle: HostLoad = {
  durationMs: 10_000,
  meanDelayMs: 1,
  maxDelayMs: 8,
  stalledMs: 0,
  loopBusyShare: 0.1,
  harnessCpuShare: 0.1,
  hostCpuShare: 0.2,
  isSelfPaced: false,
};
const checkOf = (opsPerSecond: number, host: Partial<HostLoad>, rate = 1000) =>
  overloadCheck({ host: { ...idle, ...host }, rate, opsPerSecond, concurrency: 10, hasFaults: false });
const saturated = { loopBusyShare: 0.98, harnessCpuShare: 0.9 };

test.each<[string, number, Partial<HostLoad>, number?]>([
  ['an ordinary run', 990, {}],
  ['a busy machine that keeps the rate', 950, { ...saturated, meanDelayMs: 12, maxDelayMs: 400, stalledMs: 700 }],
  ['a slow system, or faults', 20, {}],
  ['a slow system on a busy machine', 20, { hostCpuShare: 1, meanDelayMs: 9 }],
  ['a synchronous client that waits', 200, { loopBusyShare: 1, meanDelayMs: 6 }],
  ['a workload with its own pace', 30, { ...saturated, isSelfPaced: true }],
  ['a low rate that is missed by chance', 1.2, saturated, 2],
])('the machine is not blamed for %s', (_, opsPerSecond, host, rate) => {
  expect(checkOf(opsPerSecond, host, rate)).toBeUndefined();
});

test.each<[RegExp, number, Partial<HostLoad>]>([
  [/could not keep the requested rate: achieved 400 of 1,000 .* busy 98%/, 400, saturated],
  [/could not keep the requested rate: .* CPUs were 100% busy/, 200, { hostCpuShare: 1, meanDelayMs: 15 }],
  [/could not keep the requested rate/, 200, { hostCpuShare: 1, loopBusyShare: 0.6 }],
  [/a CPU quota of 0.5 cores throttled the run/, 200, { bindingQuota: 0.5 }],
  [/stalled for 30% of the load/, 990, { stalledMs: 3000, maxDelayMs: 300 }],
  [/stalled/, 990, { durationMs: 60_000, stalledMs: 2500, maxDelayMs: 2500 }],
])('an overload is reported: %s', (what, opsPerSecond, host) => {
  expect(checkOf(opsPerSecond, host)).toMatchObject({
    name: 'rate',
    ok: true,
    what: expect.stringMatching(what),
  });
});

test('faults on a busy machine are not taken for an overload', () => {
  const host = { ...idle, hostCpuShare: 1, loopBusyShare: 0.6, meanDelayMs: 5 };
  expect(overloadCheck({ host, rate: 1000, opsPerSecond: 200, concurrency: 10, hasFaults: true })).toBeUndefined();
});

test.each(['violation', 'undecided'] as const)('it is shown next to the verdict %s', (kind) => {
  const verdict = sampleVerdict({ verdict: kind, why: 'w', coverage: [checkOf(400, saturated)!] });
  expect(runSummary({ run: sampleRun(), verdict })).toMatch(/^\w+: w\nWarning: the machine could not keep/);
});

/** Measures three steps of a generator, during which the timer fires with these delays. */
function measure(inner: Generator, delaysMs: readonly number[] = []): HostLoad {
  let nowMs = 0;
  let fire = (_lateMs: number): void => undefined;
  const time: Time = {
    nowNs: () => nowMs * 1e6,
    after(delayMs, run) {
      fire = (lateMs) => {
        nowMs += delayMs + lateMs;
        run();
      };
      return { cancel: () => undefined };
    },
  };
  const usage = () => ({
    loopBusyMs: nowMs / 2,
    harnessCpuMs: nowMs / 4,
    hostBusyMs: 3 * nowMs,
    hostIdleMs: nowMs,
    throttledMs: 0,
    oomKills: 0,
  });
  const monitor = new HostMonitor(time, { limits: { cores: 4 }, usage, cpuWaitMeter: () => () => 0 }, 'children');
  let generator = monitor.watchPace(inner);
  for (let step = 0; step < 3; step++) {
    const next = generator.next({ nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: () => 0 });
    if (next.kind !== 'done') generator = next.rest;
  }
  for (const lateMs of delaysMs) fire(lateMs);
  monitor.stop();
  expect(monitor.observations.samples.length).toBeLessThanOrEqual(maxHostSamples);
  return hostLoadIn(monitor.observations, { fromNs: 0, toNs: nowMs * 1e6 });
}

test('only long delays count as stalls', () => {
  expect(
    measure(
      each(() => ({ f: 'read' })),
      [0, 50, 350],
    ),
  ).toEqual({
    durationMs: 460,
    meanDelayMs: 400 / 3,
    maxDelayMs: 350,
    stalledMs: 350,
    loopBusyShare: 0.5,
    harnessCpuShare: 0.25,
    hostCpuShare: 0.75,
    isSelfPaced: false,
  });
});

test('the samples of many hours are merged without loss', () => {
  const load = measure(list([]), Array(40_000).fill(480));
  expect(load).toMatchObject({ durationMs: 40_000 * 500, stalledMs: 40_000 * 480, hostCpuShare: 0.75 });
});

test('a workload is self-paced if it has no operation when one is due', () => {
  expect(measure(list([{ f: 'read' }])).isSelfPaced).toBe(true);
});

test.each([
  [1, true, "the machine's CPUs were 100% busy during the load"],
  [1, false, undefined],
  [0.7, true, undefined],
])('with a CPU share of %d and missing evidence (%s), the overload is: %s', (hostCpuShare, lacksCoverage, what) => {
  const load = { rate: 1000, opsPerSecond: 990, concurrency: 10, hasFaults: true, lacksCoverage };
  expect(overloadCheck({ ...load, host: { ...idle, hostCpuShare } })?.what).toBe(what);
});
