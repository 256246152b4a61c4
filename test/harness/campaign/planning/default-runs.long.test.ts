import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { planCampaign } from '../../../../harness/campaign/plan.ts';
import { defineSystem } from '../../../../harness/config/define-system.ts';
import { hasLeaderAndFollowers } from '../../../../harness/workloads/fault-obstacles.ts';
import { notesProject, writeProject } from '../../../support/project.ts';
import { simulate } from '../../environments/simulation.ts';

const planned = (more = {}) => planCampaign({ file: undefined, shard: undefined, freshSeed: 1, seed: 1, ...more });
const requestsOf = (more = {}) => planned(more).runs.map(({ plan }) => plan.request);

function firstOf(count: number, more = {}) {
  const runs = planned(more).endless();
  return Array.from({ length: count }, () => runs.next().value!.plan.request);
}

function systemWith(fields: string) {
  const files = notesProject();
  return join(writeProject({ ...files, 'notes.yaml': `${files['notes.yaml']}\n${fields}` }), 'notes.yaml');
}

const faultsOf = (more: object) => new Set(firstOf(20, more).flatMap(({ nemesis }) => nemesis.split(',')));

test('a seed fixes the plan, a longer search continues it, and shards divide it', () => {
  const requests = requestsOf();
  expect(firstOf(requests.length)).toEqual(requests);
  expect(requestsOf({ seed: 2 }).map(({ nemesis }) => nemesis)).not.toEqual(requests.map(({ nemesis }) => nemesis));
  expect(firstOf(20, { shard: '2/2' })).toEqual(firstOf(40).filter((_, at) => at % 2 === 1));
});

test('the search varies what the flags leave open', () => {
  const sizesOf = (more = {}) => new Set(firstOf(30, more).map(({ nodes }) => nodes));
  expect(sizesOf()).toEqual(new Set([3, 4, 5]));
  expect(sizesOf({ settings: { nodes: 7 } })).toEqual(new Set([7]));
  const readsOf = (more = {}) => new Set(firstOf(30, more).map(({ options }) => options.reads));
  expect(readsOf()).toEqual(new Set([undefined, 'lease']));
  expect(readsOf({ settings: { options: { reads: 'read-index' } } })).toEqual(new Set(['read-index']));
});

test('a plugged-in system gets disk and connection faults, unless its file excludes them', () => {
  expect([...faultsOf({ system: systemWith('') })]).toEqual(expect.arrayContaining(['power', 'disk', 'lost-reply']));
  const left = faultsOf({ system: systemWith('excludeFaults: [kill]') });
  expect(['kill', 'power', 'disk', 'pause'].filter((fault) => left.has(fault))).toEqual(['pause']);
  expect(() => planned({ system: systemWith('excludeFaults: [powr]') })).toThrow(
    /notes.yaml:\d+.*did you mean 'power'/,
  );
});

test('a stale leader is planned for locks without fencing tokens, and for nodes that connect directly', () => {
  const nomad = readFileSync(join(import.meta.dirname, '../../../../examples/nomad/nomad.yaml'), 'utf8');
  for (const text of [nomad, nomad.replace('\nstart:\n', '\nstart:\n  direct: true\n')]) {
    const system = join(writeProject({ 'nomad.yaml': text }), 'nomad.yaml');
    const runs = firstOf(40, { system }).map(({ workload, nemesis }) => `${workload} ${nemesis}`);
    expect(runs).toEqual(
      expect.arrayContaining(['register stale-leader', 'unfenced-lock stale-leader', 'register skewed-leader']),
    );
  }
});

test('files are damaged only if the system opts in', () => {
  const damageOf = (fields: string) =>
    [...faultsOf({ system: systemWith(fields) })].filter((name) => /flip|truncate|data-loss/.test(name));
  expect(damageOf('')).toEqual([]);
  expect(damageOf('includeFaults: [disk:flip, data-loss]').sort()).toEqual(['data-loss', 'disk:flip']);
  expect(damageOf('includeFaults: [disk:flip]\nexcludeFaults: [kill]')).toEqual([]);
  expect(damageOf('excludeFaults: [disk:truncate]')).toEqual([]);
  expect(() => planned({ system: systemWith('includeFaults: [disk:flop]') })).toThrow(/notes.yaml:\d+.*disk:flip/s);
});

test('a lower rate needs fewer clients', () => {
  const runAt = (rate: number) => firstOf(1, { settings: { rate, nodes: 3 } })[0];
  expect([1, 30, 500].map(runAt)).toMatchObject(['6', '30', '75'].map((concurrency) => ({ concurrency })));
});

test.each([true, false])('in TypeScript, hasLeader: %s decides on the runs for a leader', (hasLeader) => {
  const system = defineSystem({
    name: 'store',
    summary: 'a store',
    hasLeader,
    start: () => ['server'],
    connect: (address) => address,
    status: async () => ({ leads: true }),
    operations: { read: async () => null },
  });
  expect(hasLeaderAndFollowers(system as never, 3)).toBe(hasLeader);
});

test('nodes that advertise their addresses are partitioned too', () => {
  expect([...faultsOf({ system: 'zookeeper' })]).toContain('partition');
});

test('an option that is worth trying need not be a number', () => {
  const system = systemWith('options: { mode: { summary: the mode, default: old, worthTrying: [new] } }');
  expect(firstOf(8, { system }).map(({ options }) => options.mode)).toContain('new');
});

const faults = 'partition,kill,pause,link,slow-disk';
const load = { workload: 'set', nodes: 3, rate: 50, timeLimit: '20s' };

test.each(['random-walk', 'random-walk:scenarios:5'])('%s passes, and replays exactly', async (walk) => {
  const request = { ...load, nemesis: `${walk},${faults}` };
  const { verdict, schedule, history } = await simulate(request);
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(verdict.reached?.leaderChanges).toBeGreaterThan(3);
  const operationsIn = (text: string) =>
    text
      .split('\n')
      .filter((line) => !line.includes('"nemesis"'))
      .map((line) => line.replace(/"index":\d+/, ''));
  expect(operationsIn((await simulate(request, { schedule: schedule! })).history)).toEqual(operationsIn(history));
});

test('the unit of a walk follows the election timeout', async () => {
  const unitWith = async (ms: string) => {
    const { history } = await simulate({ ...load, nemesis: 'random-walk,partition', options: { 'election-ms': ms } });
    return Number(/"unitMs":(\d+)/.exec(history)![1]);
  };
  expect(await unitWith('1000')).toBeGreaterThan(2 * (await unitWith('150')));
});

test('a walk uses only the listed faults, and needs some', async () => {
  const { schedule } = await simulate({ ...load, nemesis: 'random-walk,partition' });
  expect(new Set(schedule!.actions.filter(({ atMs }) => atMs < 18_000).map(({ kind }) => kind))).toEqual(
    new Set(['cut']),
  );
  await expect(simulate({ nemesis: 'random-walk,clock' })).rejects.toThrow('needs the faults that it may use');
});
