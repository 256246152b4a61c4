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

/** A short pause of the only node may leave the run thin. */
function expectNoAccusation({ verdict }: Outcome): void {
  expect(verdict.verdict, verdict.why).not.toBe('violation');
  expect(verdict.doubts.filter((doubt) => doubt.class === 'suspect')).toEqual([]);
}

/** Each time that no action is active any more, a repair must follow before the next one begins. */
function expectRepairsBetweenFaults(outcome: Outcome): void {
  const { actions } = outcome.schedule!;
  const repairs = repairsOf(outcome);
  const overlaps = repairs.flatMap(({ fromMs, toMs }) =>
    actions.filter(({ atMs, untilMs }) => atMs < toMs - 0.001 && untilMs > fromMs + 0.001),
  );
  expect(overlaps).toEqual([]);
  const heals = actions.flatMap(({ atMs }) => {
    const healedMs = Math.max(...actions.filter((other) => other.atMs < atMs).map(({ untilMs }) => untilMs));
    return healedMs > 0 && healedMs < atMs ? [{ healedMs, atMs }] : [];
  });
  expect(heals.length).toBeGreaterThan(1);
  const unrepaired = heals.filter(
    ({ healedMs, atMs }) => !repairs.some(({ toMs, succeeded }) => succeeded && toMs > healedMs && toMs < atMs + 0.001),
  );
  expect(unrepaired).toEqual([]);
}

test.each(['kill', 'kill,pause', 'kill,pause,random-walk'])(
  '%s waits for a slow repair after each heal, also in a replay',
  async (nemesis) => {
    const fields = { repair: [prepare(3000), rejoin], progress: { within: '2s' } };
    const original = await run(fields, nemesis, {}, '40s');
    const replay = await run(fields, nemesis, { schedule: original.schedule! }, '40s');
    for (const outcome of [original, replay]) {
      expectRepairsBetweenFaults(outcome);
      expectNoAccusation(outcome);
    }
  },
);

/** Replays a kill from 1 s to 2 s, and then a pause. */
async function withPause(fields: object, atMs: number, untilMs: number) {
  const { schedule } = await run({}, 'kill,pause');
  const [kill, pause] = ['kill', 'pause'].map((name) => schedule!.actions.find(({ kind }) => kind === name)!);
  const actions = [
    { ...kill!, atMs: 1000, untilMs: 2000 },
    { ...pause!, atMs, untilMs },
  ];
  return run(fields, 'kill,pause', { schedule: { ...schedule!, actions } });
}

test('a replayed fault that is due during a repair is postponed, and lost data remains a violation', async () => {
  const start = { command: [...command, 'forgets'], nodes: 1 };
  const replay = await withPause({ start, repair: [prepare(2000), rejoin] }, 2001, 2501);
  const pause = replay.schedule!.actions.find(({ kind }) => kind === 'pause')!;
  expect(pause.atMs).toBeCloseTo(repairsOf(replay)[0]!.toMs, 2);
  expect(pause.untilMs - pause.atMs).toBeCloseTo(500, 2);
  expect(replay.verdict.verdict).toBe('violation');
});

test('a node is healthy only after its repair, however long that takes', async () => {
  expectNoAccusation(await withPause({ repair: [prepare(6000), rejoin], progress: { within: '1s' } }, 2001, 2101));
});

test('a node that its repair does not bring back misses the bound', async () => {
  const { verdict } = await run({ repair: [prepare(10)], progress: { within: '3s' } });
  expect(verdict.verdict).toBe('violation');
});

test('no fault follows a repair that hangs', async () => {
  const { verdict, schedule } = await run({ repair: [prepare(3_600_000)] });
  expect(verdict.doubts[0]).toMatchObject({ class: 'suspect', kind: 'failed-repair' });
  expect(schedule!.actions).toHaveLength(1);
});

test.each([
  [{ command: ['rejoin'], inContainer: true }, /in the environment simulated, a step cannot run in a node's container/],
  [{ command: ['rejoin'] }, /in the environment simulated, a step cannot be a command; send a request instead/],
])('the step %j is refused before the run', async (step, message) => {
  await expect(async () => run({ repair: [step] })).rejects.toThrow(message);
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
