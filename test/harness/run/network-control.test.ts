import { expect, test } from 'vitest';
import { networkRequestOf } from '../../../harness/run/network.ts';
import { blameOfNamespaces, type ControlOutcome, needsControl } from '../../../harness/run/network-control.ts';
import { defaults, plan, type RunRequest } from '../../../harness/run/plan.ts';
import type { RunOptions } from '../../../harness/run/run-state.ts';
import { type DoubtKind, doubt } from '../../../harness/store/doubts.ts';

const request = { ...defaults, system: 'etcd', workload: 'register', nemesis: 'kill', seed: 1, bugs: [], options: {} };
const etcd = plan(request);

function outcome(result: 'pass' | 'violation' | DoubtKind, { ok = 100, actions = 0 } = {}): ControlOutcome {
  const isDecided = result === 'pass' || result === 'violation';
  return {
    record: { operations: { load: { read: { ok } } } },
    verdict: { verdict: isDecided ? result : 'undecided', doubts: isDecided ? [] : [doubt(result, 'why')] },
    schedule: { actions: Array.from({ length: actions }) },
  } as unknown as ControlOutcome;
}

const pass = outcome('pass');
const violation = outcome('violation');
const afterFaults = outcome('violation', { actions: 1 });

async function compare(finding: ControlOutcome, controls: readonly (ControlOutcome | undefined)[]) {
  const requests: RunRequest[] = [];
  const blame = await blameOfNamespaces(etcd, finding, async (one) => controls[requests.push(one) - 1]);
  return { blame, requests, networks: requests.map(({ network }) => network).join(' ') };
}

test('namespaces are blamed after three failures in them, and three passes on one network', async () => {
  const controls = [violation, pass, outcome('no-convergence'), outcome('few-operations'), violation, pass];
  const { blame, networks, requests } = await compare(afterFaults, controls);
  expect(blame).toContain('--network proxies');
  expect(networks).toBe('namespaces proxies namespaces direct namespaces proxies');
  expect(new Set(requests.map(({ nemesis }) => nemesis))).toEqual(new Set(['none']));
});

test.each([
  ['needs its faults', afterFaults, [pass]],
  ['needs no fault', violation, [violation]],
  ['is rare', violation, [pass, violation, pass, pass]],
  ['is hidden by the delay of proxies', violation, [pass, violation, violation]],
  ['is not tested on proxies', afterFaults, [violation, outcome('few-operations', { ok: 3 })]],
  ['is of a system that does not start on proxies', violation, [undefined]],
])('a bug that %s stands, and the comparison ends early', async (_, finding, controls) => {
  const { blame, requests } = await compare(finding, controls);
  expect([blame, requests.length]).toEqual([undefined, controls.length]);
});

test('only a finding without another explanation needs a control', () => {
  const outcomes = [violation, outcome('outage'), pass, outcome('few-operations'), outcome('unproven-violation')];
  expect(outcomes.map((one) => needsControl(etcd, one))).toEqual([true, true, false, false, false]);
  expect(needsControl({ ...etcd, bugs: ['planted'] }, violation)).toBe(false);
});

test.each([
  ['membership:replace', true, true],
  ['kill,partition', true, false],
  ['kill', false, false],
])('%s as a recipe (%s) can do without its namespaces: %s', (nemesis, isRepetition, expected) => {
  const options = { plan: plan({ ...request, nemesis, network: 'namespaces' }), isRepetition } as RunOptions;
  expect(networkRequestOf(options).isOptional ?? false).toBe(expected);
});
