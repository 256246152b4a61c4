import { expect, test } from 'vitest';
import { runSummary } from '../../../../harness/report/run-text.ts';
import { HostMonitor, maxHostSamples } from '../../../../harness/run/observe/host-monitor.ts';
import { sumOfSamples } from '../../../../harness/run/verdict/host-load.ts';
import { overloadIn } from '../../../../harness/run/verdict/overload.ts';
import type { Time } from '../../../../harness/support/time.ts';
import { each, list } from '../../../../harness/workloads/generator/combinators.ts';
import type { Generator } from '../../../../harness/workloads/generator/generator.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

const idle = {
  durationMs: 10_000,
  meanDelayMs: 1,
  maxDelayMs: 8,
  stalledMs: 0,
  loopBusyShare: 0.1,
  harnessCpuShare: 0.1,
  hostCpuShare: 0.2,
  isSelfPaced: false,
};
type HostLoad = typeof idle & { readonly bindingQuota?: number };

function checkOf(
  opsPerSecond: number,
  given: Partial<HostLoad>,
  rate = 1000,
  { hasFaults = false, lacksCoverage = false } = {},
) {
  const load = { ...idle, ...given };
  const { durationMs, bindingQuota, isSelfPaced } = load;
  const sample = {
    ...sumOfSamples([]),
    toNs: durationMs * 1e6,
    ticks: 1,
    delayMs: load.meanDelayMs,
    maxDelayMs: load.maxDelayMs,
    stalledMs: load.stalledMs,
    loopBusyMs: load.loopBusyShare * durationMs,
    harnessCpuMs: load.harnessCpuShare * durationMs,
    hostBusyMs: load.hostCpuShare * durationMs,
    hostIdleMs: (1 - load.hostCpuShare) * durationMs,
    throttledMs: bindingQuota === undefined ? 0 : durationMs / 2,
  };
  const phases = [{ name: 'load', startNs: 0, endNs: sample.toNs }];
  const run = { rate, opsPerSecond, concurrency: 10, faults: hasFaults ? [{ name: 'kill' }] : [], phases };
  const host = { isSelfPaced, quotaCores: bindingQuota, samples: [sample] };
  return overloadIn({ run, observations: { host } } as never, lacksCoverage);
}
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
  expect(checkOf(200, host, 1000, { hasFaults: true })).toBeUndefined();
});

test.each(['violation', 'undecided'] as const)('it is shown next to the verdict %s', (kind) => {
  const verdict = sampleVerdict({ verdict: kind, why: 'w', coverage: [checkOf(400, saturated)!] });
  expect(runSummary({ run: sampleRun(), verdict })).toMatch(/^\w+: w\nWarning: the machine could not keep/);
});

/** Measures three steps of a generator, during which the timer fires with these delays. */
function measure(inner: Generator, delaysMs: readonly number[] = []) {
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
  return { ...sumOfSamples(monitor.observations.samples), isSelfPaced: monitor.observations.isSelfPaced };
}

test('only long delays count as stalls', () => {
  expect(
    measure(
      each(() => ({ f: 'read' })),
      [0, 50, 350],
    ),
  ).toMatchObject({
    toNs: 460e6,
    ticks: 3,
    delayMs: 400,
    maxDelayMs: 350,
    stalledMs: 350,
    loopBusyMs: 230,
    harnessCpuMs: 115,
    hostBusyMs: 3 * 460,
    hostIdleMs: 460,
    isSelfPaced: false,
  });
});

test('the samples of many hours are merged without loss', () => {
  const load = measure(list([]), Array(40_000).fill(480));
  expect(load).toMatchObject({ toNs: 40_000 * 500e6, stalledMs: 40_000 * 480, hostIdleMs: 40_000 * 500 });
});

test('a workload is self-paced if it has no operation when one is due', () => {
  expect(measure(list([{ f: 'read' }])).isSelfPaced).toBe(true);
});

test.each([
  [1, true, "the machine's CPUs were 100% busy during the load"],
  [1, false, undefined],
  [0.7, true, undefined],
])('with a CPU share of %d and missing evidence (%s), the overload is: %s', (hostCpuShare, lacksCoverage, what) => {
  expect(checkOf(990, { hostCpuShare }, 1000, { hasFaults: true, lacksCoverage })?.what).toBe(what);
});
