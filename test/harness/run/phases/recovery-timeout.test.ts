import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { describeWait, Waits } from '../../../../harness/run/attempts/waits.ts';
import { RecoveryTimeout } from '../../../../harness/run/phases/recovery-timeout.ts';
import { defaults, plan, type RunRequest } from '../../../../harness/run/plan.ts';
import { sleep } from '../../../../harness/support/time.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

beforeEach(() => void vi.stubEnv('FAULTLINE_RECOVERY_TIMEOUT', ''));
afterEach(() => void vi.unstubAllEnvs());

function timeoutWith(more: Partial<RunRequest> = {}, startMs = 1000) {
  const time = new VirtualTime();
  const request = { ...defaults, system: 'etcd', workload: 'register', seed: 1, bugs: [], options: {}, ...more };
  return { time, recoveryTimeout: new RecoveryTimeout(plan(request), time, startMs) };
}

test.each<[string, Partial<RunRequest>, number, number]>([
  ['a minute by default', {}, 1000, 60_000],
  ['three slow starts', {}, 40_000, 120_000],
  ['three slow failovers', { failover: '30s' }, 1000, 90_000],
  ['the limit of a start', { readyWithin: '200s' }, 1000, 200_000],
  ['less on fast clocks', { speed: 3, readyWithin: '10s' }, 1000, 20_000],
  ['three bounds', { progressWithin: '10s' }, 1000, 30_000],
])('the quiet time is %s', (_, request, startMs, expected) => {
  expect(timeoutWith(request, startMs).recoveryTimeout.leftMs).toBe(expected);
});

test('each improvement renews the wait, up to five quiet times', async () => {
  const { time, recoveryTimeout } = timeoutWith();
  async function improveForever() {
    for (; recoveryTimeout.leftMs > 0; recoveryTimeout.improved()) await sleep(time, 50_000);
  }
  await time.run(improveForever());
  expect(recoveryTimeout.waitedMs).toBe(300_000);
});

test('no improvement extends a bound', async () => {
  const { time, recoveryTimeout } = timeoutWith({ progressWithin: '10s' });
  recoveryTimeout.beginStrictly(10_000);
  await time.run(sleep(time, 9000));
  recoveryTimeout.improved();
  expect(recoveryTimeout.leftMs).toBe(1000);
});

test('a slow recovery during the load makes the later waits longer, and a dead system ends the wait', async () => {
  const { time, recoveryTimeout } = timeoutWith();
  const { signal } = new AbortController();
  expect(await time.run(recoveryTimeout.until(() => time.nowNs() >= 50e9, signal))).toBe(true);
  expect(recoveryTimeout.recoveryMs).toBe(50_000);
  expect(await time.run(recoveryTimeout.until(() => false, signal))).toBe(false);
  expect(recoveryTimeout.waitedMs).toBe(150_000);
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

test('a blocking wait is announced at once, but shown only while it is slow', () => {
  let nowMs = 0;
  const announced: unknown[] = [];
  const waits: Waits = new Waits(
    () => nowMs,
    () => announced.push([waits.isBlocking, waits.current]),
  );
  const check = waits.block('the checkers', 60_000);
  expect(announced).toEqual([[true, undefined]]);
  nowMs = 3000;
  expect(describeWait(waits.current!)).toBe('waiting for the checkers, up to 57 s more');
  check[Symbol.dispose]();
  expect([waits.isBlocking, waits.current]).toEqual([true, undefined]);
});
