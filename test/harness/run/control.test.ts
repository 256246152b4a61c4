import { expect, test } from 'vitest';
import { blamesInstrument, type ControlRun } from '../../../harness/run/control/experiment.ts';
import {
  doubtedInstruments,
  experimentOn,
  type Instrument,
  type InstrumentedRun,
} from '../../../harness/run/control/instruments.ts';
import { requestAtNormalSpeed } from '../../../harness/run/control/normal-speed.ts';
import { defaults, plan } from '../../../harness/run/plan.ts';
import { networkRequestOf } from '../../../harness/run/planning/network.ts';
import { callsOfFaults } from '../../../harness/run/planning/tracing.ts';
import type { RunOptions } from '../../../harness/run/run-state.ts';
import { type DoubtKind, doubt } from '../../../harness/store/doubts.ts';

const request = { ...defaults, system: 'etcd', workload: 'register', nemesis: 'kill', seed: 1, bugs: [], options: {} };

/** A violation shows 2 s into the load. */
function outcome(
  result: 'pass' | 'violation' | DoubtKind,
  { ok = 100, faultsAtMs = [] as number[], kind = 'stale read', network = 'namespaces', ...changes } = {},
): InstrumentedRun {
  const isDecided = result === 'pass' || result === 'violation';
  const planned = plan({ ...request, timeLimit: '60s', ...changes });
  const actions = faultsAtMs.map((atMs) => ({ kind: 'kill', nodes: ['n1'], atMs, untilMs: atMs }));
  return {
    // So that no test depends on a C compiler.
    plan: { ...planned, system: { ...planned.system, guard: { isEnabled: false } } },
    network: { name: network, mayNeedSharing: network === 'namespaces' },
    tracedCalls: callsOfFaults({ plan: planned }),
    observations: { incidents: [] },
    record: { operations: { load: { read: { ok } } }, phases: [], speed: planned.request.speed },
    verdict: {
      verdict: isDecided ? result : 'undecided',
      doubts: isDecided ? [] : [doubt(result, 'why')],
      ...(result === 'violation' && { diagnosis: { kind, story: [{ atNs: 2e9 }] } }),
    },
    schedule: { request: planned.request, endedMs: 60_000, actions, operations: [], leaders: [] },
  } as unknown as InstrumentedRun;
}

const finding = (changes: object): InstrumentedRun => outcome('violation', changes);
const pass = outcome('pass');
const violation = outcome('violation');
const afterFaults = finding({ faultsAtMs: [1000] });
const onFastClocks = finding({ faultsAtMs: [1000], speed: 5 });

async function compare(
  instrument: Instrument,
  run: InstrumentedRun,
  results: readonly (InstrumentedRun | undefined)[],
) {
  const experiment = (await experimentOn(instrument, run))!;
  const runs: ControlRun[] = [];
  const isBlamed = await blamesInstrument(experiment, async (one) => results[runs.push(one) - 1]);
  return { blame: isBlamed ? experiment.blame : undefined, runs, requests: runs.map((one) => one.request) };
}

const thrice = <T>(...round: T[]): T[] => [...round, ...round, ...round];

test('namespaces are blamed after three failures in them, and three passes on one network', async () => {
  const results = [violation, pass, outcome('no-convergence'), outcome('few-operations'), violation, pass];
  const { blame, requests } = await compare('network', afterFaults, results);
  expect(blame).toContain('--network proxies');
  expect(requests.map(({ network }) => network).join(' ')).toBe(
    'namespaces proxies namespaces direct namespaces proxies',
  );
  expect(new Set(requests.map(({ nemesis }) => nemesis))).toEqual(new Set(['none']));
});

test('proxies are compared with a direct network', async () => {
  const { blame, requests } = await compare('network', finding({ network: 'proxies' }), thrice(pass, violation));
  expect(blame).toContain('--network direct');
  expect(requests.map(({ network }) => network)).toEqual(thrice('direct', 'proxies'));
});

test('the tracer is compared on the same network, for a finding that preceded the faults', async () => {
  const early = finding({ nemesis: 'power', faultsAtMs: [3000] });
  const { blame, runs, requests } = await compare('tracer', early, thrice(pass, violation));
  expect(blame).toContain('the tracer');
  expect(runs.map(({ tracedCalls }) => tracedCalls?.storage)).toEqual(thrice(undefined, true));
  expect(requests.map(({ network, nemesis }) => `${network} ${nemesis}`)).toEqual(Array(6).fill('namespaces none'));
  expect(await experimentOn('tracer', finding({ nemesis: 'power', faultsAtMs: [1000] }))).toBeUndefined();
  expect(await experimentOn('tracer', violation)).toBeUndefined();
});

test('what the tracer cannot model is blamed only after replays with and without its faults', async () => {
  const run = finding({ nemesis: 'kill,clock', faultsAtMs: [1000] });
  const actions = [{ kind: 'bend-clocks', node: 'n1', rate: 0.5, atMs: 500, untilMs: 1500 }, ...run.schedule!.actions];
  const incidents = [{ kind: 'inaccuracy', what: 'a timer was early' }];
  const seen = { ...run, schedule: { ...run.schedule, actions }, observations: { incidents } } as InstrumentedRun;
  const { blame, runs } = await compare('tracer', seen, thrice(violation, pass));
  expect(blame).toContain('a timer was early');
  expect(runs.map(({ schedule }) => schedule?.actions.map(({ kind }) => kind).join())).toEqual(
    thrice('bend-clocks,kill', 'kill'),
  );
  for (const results of [[pass], [violation, violation]])
    expect((await compare('tracer', seen, results)).blame).toBeUndefined();
});

test('fast clocks are compared by replays of the faults around the violation', async () => {
  const { blame, runs, requests } = await compare('speed', onFastClocks, thrice(violation, pass));
  expect(blame).toContain('--speed 1');
  expect(requests.map(({ speed }) => speed)).toEqual(thrice(5, undefined));
  expect(runs.map(({ schedule }) => schedule?.actions[0]?.atMs)).toEqual(thrice(1000, 5000));
  expect(plan(requests[1]!).timeLimitMs).toBeLessThan(60_000);
});

test.each([
  ['needs its faults', 'network', afterFaults, [pass]],
  ['needs no fault', 'network', violation, [violation]],
  ['is rare', 'network', violation, [pass, violation, pass, pass]],
  ['is hidden by the delay of proxies', 'network', violation, [pass, violation, violation]],
  ['is not tested on proxies', 'network', afterFaults, [violation, outcome('few-operations', { ok: 3 })]],
  ['is of a system that does not start on proxies', 'network', violation, [undefined]],
  ['is rare on fast clocks', 'speed', onFastClocks, [pass]],
  ['recurs at normal speed', 'speed', onFastClocks, [violation, violation]],
  ['is not what fast clocks cause', 'speed', onFastClocks, [finding({ kind: 'lost write' })]],
  ['is missed by the replay at normal speed', 'speed', onFastClocks, [violation, outcome('missed-role')]],
] as const)('a bug that %s stands, and the experiment ends early', async (_, instrument, run, results) => {
  const { blame, runs } = await compare(instrument, run, results);
  expect([blame, runs.length]).toEqual([undefined, results.length]);
});

test('only a finding without another explanation gets an experiment', async () => {
  const planted = { ...violation, plan: { ...violation.plan, bugs: ['planted'] } };
  const runs = [violation, outcome('outage'), pass, outcome('few-operations'), outcome('unproven-violation'), planted];
  const experiments = await Promise.all(runs.map((run) => experimentOn('network', run)));
  expect(experiments.map(Boolean)).toEqual([true, true, false, false, false, false]);
  expect(doubtedInstruments(plan({ ...request, network: 'proxies' }))).not.toContain('network');
});

test.each([
  ['10s', 100_000],
  ['60s', 300_000],
  ['10m', 600_000],
])('a run of %s that did not start at speed 10 lasts %d ms at normal speed', (timeLimit, expectedMs) => {
  const { system, timeLimitMs } = plan(requestAtNormalSpeed(plan({ ...request, timeLimit, speed: 10 })));
  expect([system.speed, timeLimitMs]).toEqual([undefined, expectedMs]);
});

test.each([
  ['membership:replace', true, true],
  ['kill,partition', true, false],
  ['kill', false, false],
])('%s as a recipe (%s) can do without its namespaces: %s', (nemesis, isRepetition, expected) => {
  const options = { plan: plan({ ...request, nemesis, network: 'namespaces' }), isRepetition } as RunOptions;
  expect(networkRequestOf(options).isOptional ?? false).toBe(expected);
});
