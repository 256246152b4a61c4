import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { nodeSpans } from '../../../../harness/diagnosis/node-spans.ts';
import { type SimulationOptions, simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());
copyFileSync(join(import.meta.dirname, 'expelled.mjs'), join(store.path, 'expelled.mjs'));

const command = ['node', 'expelled.mjs', '{{clientPort}}', '{{directory}}'];
const rejoin = { method: 'POST', path: '/rejoin' };
const repairedNote = expect.stringContaining('the system was repaired');

function run(fields: object = {}, nemesis = 'kill', options: SimulationOptions = {}) {
  const system = join(store.path, 'expelled.json');
  const file = {
    name: 'expelled',
    summary: 'a store that needs an operator after a restart',
    start: { command, nodes: 1 },
    status: { request: { path: '/status' } },
    repair: [rejoin],
    operations: {
      'set-add': {
        request: { method: 'PUT', path: '/{{key}}/{{value}}' },
        answers: [{ when: 'status = 200', ok: true }],
      },
      'set-read': { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
    },
    ...fields,
  };
  writeFileSync(system, JSON.stringify(file, null, 2));
  const load = { workload: 'set', nemesis, rate: 20, timeLimit: '10s', seed: 1 };
  return simulatedRun({ ...defaults, ...load, system, environment: 'simulated', bugs: [], options: {} }, options);
}

test('without a repair, the node stays expelled', async () => {
  const { verdict } = await run({ repair: undefined });
  expect(verdict.doubts[0]).toMatchObject({ kind: 'no-recovery', what: expect.stringContaining('expelled') });
});

test.each([
  ['a cluster', {}],
  ['a cluster with a bound', { progress: { within: '3s' } }],
  ['a role', { start: undefined, repair: undefined, roles: { app: { command, repair: [rejoin] } }, clientsUse: 'app' }],
])('%s passes with a repair, and says so', async (_, fields) => {
  const { verdict } = await run(fields);
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(verdict.notes).toContainEqual(repairedNote);
});

test('a run without faults has no repair', async () => {
  const { verdict } = await run({ repair: [{ ...rejoin, succeeds: 'false' }] }, 'none');
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(verdict.notes ?? []).not.toContainEqual(repairedNote);
});

test('a repair never begins during a fault, and a replay has the same ones', async () => {
  const { record, schedule, observations } = await run();
  const { repairs = [] } = observations;
  const loadNs = record.phases.find(({ name }) => name === 'load')!.startNs;
  const timesMs = repairs.flat().map(({ fromNs }) => (fromNs - loadNs) / 1e6);
  expect(timesMs.length).toBeGreaterThan(1);
  for (const { atMs, untilMs } of schedule!.actions)
    expect(timesMs.filter((ms) => ms > atMs && ms < untilMs)).toEqual([]);
  const replay = await run({}, 'kill', { schedule: schedule! });
  // The last one follows the load, whose end may differ in a replay.
  expect(replay.observations.repairs).toEqual([
    ...repairs.slice(0, -1),
    [expect.objectContaining({ succeeded: true })],
  ]);
});

test('the timeline shows each repair', async () => {
  const { repairs = [] } = (await run()).observations;
  const facts = { notes: [], nodes: ['n1'], beganNs: 0, endNs: 0, concurrency: 1, schedule: undefined, repairs };
  expect(repairs).not.toEqual([]);
  expect(nodeSpans(facts)).toMatchObject(repairs.flat().map(({ node, fromNs }) => ({ node, fromNs, state: 'repair' })));
});

test('data that a repair loses is a violation, whose story has the repair', async () => {
  const { verdict } = await run({ start: { command: [...command, 'forgets'], nodes: 1 } });
  expect(verdict.verdict).toBe('violation');
  expect(verdict.diagnosis?.story.map(({ text }) => text)).toContain('the repair step runs on n1');
});

test.each([
  ['the node stays expelled', { repair: [{ path: '/wrong' }] }],
  ['there is a bound', { repair: [{ path: '/wrong' }], progress: { within: '1s' } }],
  ['no recovery is needed', { repair: [{ path: '/wrong' }], allowDoubts: ['no-recovery', 'outage'] }],
  ['the node serves', { repair: [rejoin, { path: '/wrong', succeeds: 'status = 201' }] }],
])('a repair that keeps failing is suspect if %s', async (_, fields) => {
  const { verdict } = await run(fields);
  expect(verdict.verdict).toBe('undecided');
  expect(verdict.doubts[0]).toMatchObject({ class: 'suspect', kind: 'failed-repair' });
  expect(verdict.why).toMatch(/^the repair of n1 never succeeded: repair\.\d on n1: expected .*, got HTTP \d+/);
});
