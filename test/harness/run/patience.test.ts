import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Patience } from '../../../harness/run/patience.ts';
import { defaults, plan, type RunRequest } from '../../../harness/run/plan.ts';
import { describeWait, Waits } from '../../../harness/run/waits.ts';
import { sleep } from '../../../harness/support/time.ts';
import { VirtualTime } from '../../support/virtual-time.ts';

beforeEach(() => void vi.stubEnv('FAULTLINE_RECOVERY_TIMEOUT', ''));
afterEach(() => void vi.unstubAllEnvs());

function patienceWith(more: Partial<RunRequest> = {}, startMs = 1000) {
  const time = new VirtualTime();
  const request = { ...defaults, system: 'etcd', workload: 'register', seed: 1, bugs: [], options: {}, ...more };
  return { time, patience: new Patience(plan(request), time, startMs) };
}

test.each<[string, Partial<RunRequest>, number, number]>([
  ['a minute by default', {}, 1000, 60_000],
  ['three slow starts', {}, 40_000, 120_000],
  ['three slow failovers', { failover: '30s' }, 1000, 90_000],
  ['the limit of a start', { readyWithin: '200s' }, 1000, 200_000],
  ['less on fast clocks', { speed: 3, readyWithin: '10s' }, 1000, 20_000],
  ['three bounds', { progressWithin: '10s' }, 1000, 30_000],
])('the quiet time is %s', (_, request, startMs, expected) => {
  expect(patienceWith(request, startMs).patience.leftMs).toBe(expected);
});

test('each improvement renews the wait, up to five quiet times', async () => {
  const { time, patience } = patienceWith();
  async function improveForever() {
    for (; patience.leftMs > 0; patience.improved()) await sleep(time, 50_000);
  }
  await time.run(improveForever());
  expect(patience.waitedMs).toBe(300_000);
});

test('no improvement extends a bound', async () => {
  const { time, patience } = patienceWith({ progressWithin: '10s' });
  patience.beginStrictly(10_000);
  await time.run(sleep(time, 9000));
  patience.improved();
  expect(patience.leftMs).toBe(1000);
});

test('a slow recovery during the load makes the later waits longer, and a dead system ends the wait', async () => {
  const { time, patience } = patienceWith();
  const { signal } = new AbortController();
  expect(await time.run(patience.until(() => time.nowNs() >= 50e9, signal))).toBe(true);
  expect(patience.recoveryMs).toBe(50_000);
  expect(await time.run(patience.until(() => false, signal))).toBe(false);
  expect(patience.waitedMs).toBe(150_000);
});

test('the progress line names the latest wait that has become slow', () => {
  let nowMs = 0;
  const waits = new Waits(() => nowMs);
  waits.begin('the load', 60_000);
  expect(waits.current).toBeUndefined();
  nowMs = 10_000;
  const inner = waits.begin('n1', () => 7000);
  expect(describeWait(waits.current!)).toBe('waiting for the load, up to 50 s more');
  nowMs = 20_000;
  expect(describeWait(waits.current!)).toBe('waiting for n1, up to 7 s more');
  inner[Symbol.dispose]();
  expect(waits.current?.what).toBe('the load');
});
