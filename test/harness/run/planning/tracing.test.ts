import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import type { History } from '../../../../checkers/history/history.ts';
import { pass, violation } from '../../../../checkers/verdict.ts';
import { TracedNodes } from '../../../../harness/environments/local/traced-nodes.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { tracedCallsOf } from '../../../../harness/run/planning/tracing.ts';
import { excusing } from '../../../../harness/run/verdict/conclude.ts';
import type { Schedule } from '../../../../harness/store/schedule/schedule.ts';
import { realTime } from '../../../../harness/support/real-time.ts';
import { workloadNamed } from '../../../../harness/workloads/catalogue.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import { findingsBy } from '../../store/sample-run.ts';

const etcd = plan({
  ...defaults,
  system: 'etcd',
  workload: 'register',
  nemesis: 'all',
  seed: 1,
  bugs: [],
  options: {},
});

test.each([
  ['kill', { clock: false }],
  ['step-clock', { clock: true, isOptional: false }],
  ['bend-clocks', { clock: true, isOptional: false }],
])('a replay of all with the action %s needs %j', (kind, expected) => {
  const schedule = { actions: [{ kind }] } as unknown as Schedule;
  expect(tracedCallsOf({ plan: etcd, schedule })).toMatchObject(expected);
});

test.each([
  ['register', 'all', true],
  ['unfenced-lock', 'all', false],
  ['job-queue', 'all', false],
  ['unfenced-lock', 'clock', true],
])('%s under %s traces clocks: %s', (name, nemesis, expected) => {
  expect(tracedCallsOf({ plan: { ...etcd, nemesis, workload: workloadNamed(name) } }).clock).toBe(expected);
});

test.each([
  ['all', 0.92],
  ['clock', 0.92],
  ['kill,clock:drift=2s', 0.92],
  ['clock:jump,clock:rewind', undefined],
])('%s traces durations for the rate %s', (nemesis, rate) => {
  expect(tracedCallsOf({ plan: { ...etcd, nemesis } }).slowestRate).toBe(rate);
});

test('a replay traces durations for its slowest rate', () => {
  const schedule = { actions: [{ kind: 'bend-clocks', rate: 0.5 }] } as unknown as Schedule;
  expect(tracedCallsOf({ plan: etcd, schedule }).slowestRate).toBe(0.5);
});

test('a violation that the tracer may have caused is undecided, and a pass stays', () => {
  const checkers = [violation('a stale read', [1]), pass].map((verdict) => ({
    name: 'reads',
    check: () => ({ checker: 'reads', verdict }),
  }));
  const verdicts = (distortion?: string) => excusing(distortion, findingsBy(checkers, {} as History));
  expect(verdicts().map(({ verdict }) => verdict)).toEqual(['violation', 'pass']);
  expect(verdicts('a timer was early')).toMatchObject([
    { verdict: 'undecided', why: 'a timer was early, which may explain: a stale read', excuse: 'other' },
    { verdict: 'pass' },
  ]);
});

test.each([
  ['partition:bridge=2s', { network: true, isOptional: true }],
  ['kill,unaware-leader', { network: true, isOptional: true }],
  ['link,power', { network: true, isOptional: false }],
  ['lingering-leader=5s', { network: true, clock: true, storage: false, isOptional: false }],
  ['partition-after-transfer', { network: true, clock: false, storage: true, isOptional: false }],
  ['all', { network: true, isOptional: true }],
  ['kill,clock', { network: false }],
  ['none', { network: false }],
])('the network under %s: %o, but never for one node or a reference system', (nemesis, expected) => {
  const plan = { ...etcd, nemesis };
  expect(tracedCallsOf({ plan })).toMatchObject(expected);
  expect(tracedCallsOf({ plan: { ...plan, nodes: ['n1'] } }).network).toBe(false);
  expect(tracedCallsOf({ plan: { ...plan, system: systems['raft-kv']! } }).network).toBe(false);
});

test("the default campaign's own choice of clock faults spares a lock without fencing tokens", () => {
  const request = { ...etcd.request, hasDrawnFaults: true as const };
  const drawn = { ...etcd, request, nemesis: 'clock', workload: workloadNamed('unfenced-lock') };
  expect(tracedCallsOf({ plan: drawn }).clock).toBe(false);
});

test('the final heal can reset the clock of a mock, which no fault sets', async () => {
  const topology = { roles: [{ nodes: ['app1'] }, { nodes: ['mail1'], recordedCalls: [] }] };
  const clocks = new TracedNodes({
    plan: { system: { topology }, nodes: ['app1', 'mail1'], traced: { clock: true }, runDirectory: tmpdir() },
    time: realTime(),
    dataDirectory: tmpdir(),
  } as never).clocks.capability;
  expect(['app1', 'mail1'].map((node) => clocks!.canSet!(node))).toEqual([true, false]);
  await expect(clocks!.reset('mail1')).resolves.toBeUndefined();
});
