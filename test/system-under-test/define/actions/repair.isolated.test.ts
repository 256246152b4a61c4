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
const prepare = (ms: number) => ({ method: 'POST', path: `/prepare/${ms}` });
const repairedNote = expect.stringContaining('the system was repaired');

function run(fields: object = {}, nemesis = 'kill', options: SimulationOptions = {}, timeLimit = '10s') {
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
  const load = { workload: 'set', nemesis, rate: 20, timeLimit, seed: 1 };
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

type Outcome = Awaited<ReturnType<typeof run>>;

/** From the start of the load. */
function repairsOf({ record, observations: { repairs = [] } }: Outcome) {
  const loadNs = record.phases.find(({ name }) => name === 'load')!.startNs;
  return repairs.flat().map(({ fromNs, toNs, succeeded }) => ({
    fromMs: (fromNs - loadNs) / 1e6,
    toMs: (toNs - loadNs) / 1e6,
    succeeded,
  }));
}

test.each(['kill', 'kill,pause', 'kill,pause,random-walk'])(
  '%s waits for a slow repair, also in a replay',
  async (nemesis) => {
    const fields = { repair: [prepare(3000), rejoin] };
    const original = await run(fields, nemesis, {}, '30s');
    const replay = await run(fields, nemesis, { schedule: original.schedule! }, '30s');
    for (const outcome of [original, replay]) {
      const { actions } = outcome.schedule!;
      const repairs = repairsOf(outcome);
      expect(actions.some(({ atMs }) => atMs > repairs[0]!.toMs)).toBe(true);
      for (const { fromMs, toMs } of repairs)
        expect(actions.filter(({ atMs, untilMs }) => atMs < toMs && untilMs > fromMs)).toEqual([]);
    }
  },
);

test('a fault during a step stops the repair, and a violation is then no proof', async () => {
  const start = { command: [...command, 'forgets'], nodes: 1 };
  const { schedule, verdict } = await run({ start }, 'kill,pause');
  expect(verdict.verdict).toBe('violation');
  const [kill, pause] = ['kill', 'pause'].map((name) => schedule!.actions.find(({ kind }) => kind === name)!);
  const actions = [
    { ...kill!, atMs: 1000, untilMs: 2000 },
    { ...pause!, atMs: 3000, untilMs: 3100 },
  ];
  const replay = await run({ start, repair: [prepare(2000), rejoin] }, 'kill,pause', {
    schedule: { ...schedule!, actions },
  });
  expect(repairsOf(replay).map(({ succeeded }) => succeeded)).toEqual([false, true, true]);
  expect(replay.verdict.verdict).toBe('undecided');
  expect(replay.verdict.doubts[0]).toMatchObject({ kind: 'unproven-violation' });
  expect(replay.verdict.why).toContain('during the repair of n1');
});

/** The node is killed until the end of the load, so only the last repair brings it back. */
async function withLastRepair(fields: object) {
  const { schedule } = await run();
  const actions = [{ ...schedule!.actions[0]!, atMs: 9000, untilMs: 9900 }];
  return run(fields, 'kill', { schedule: { ...schedule!, actions, endedMs: 10_000, progressTest: false } });
}

test('the recovery time includes the last repair', async () => {
  const { verdict } = await withLastRepair({ repair: [prepare(12_000), rejoin], progress: { within: '20s' } });
  expect(verdict.findings.filter((finding) => finding.verdict !== 'pass')).toEqual([]);
  expect(verdict.availability?.recoveryMs).toBeGreaterThanOrEqual(12_000);
});

test('a node that the last repair brings back after the bound is a violation', async () => {
  const { verdict } = await withLastRepair({ repair: [prepare(12_000), rejoin], progress: { within: '3s' } });
  expect(verdict.verdict).toBe('violation');
  expect(verdict.why).toContain('n1 did not become ready within 3 s');
});

test('a last repair that exceeds the bound is only suspect if the node was ready in time', async () => {
  const { verdict } = await withLastRepair({ repair: [rejoin, prepare(12_000)], progress: { within: '3s' } });
  expect(verdict.verdict).toBe('undecided');
  expect(verdict.doubts[0]).toMatchObject({ class: 'suspect', what: expect.stringContaining('with its repair') });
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
