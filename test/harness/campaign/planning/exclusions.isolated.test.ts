import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { planCampaign } from '../../../../harness/campaign/plan.ts';
import { describeOmission, leftOutOf } from '../../../../harness/campaign/summary/left-out.ts';
import { unreachedIn } from '../../../../harness/campaign/summary/reached.ts';
import { checkSystems } from '../../../../harness/cli/system-check.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { swarmRequest } from '../../../../harness/extensions/simulation/seeds/swarm.ts';
import { plan, type RunPlan, type RunRequest } from '../../../../harness/run/plan.ts';
import { stream } from '../../../../nemesis/random.ts';
import { nightlyOr } from '../../../support/nightly.ts';
import { writeProject } from '../../../support/project.ts';
import { simulate } from '../../environments/simulation.ts';

const server = readFileSync(new URL('../../../testdata/exclusions/store.mjs', import.meta.url), 'utf8');

const post = (path: string, ...names: string[]) => ({
  request: { method: 'POST', path, body: Object.fromEntries(names.map((name) => [name, `{{${name}}}`])) },
  answers: [{ when: 'status = 200', ok: path === '/write' || 'body.result' }],
});

const operations = {
  read: post('/read', 'key'),
  write: post('/write', 'key', 'value'),
  'counter-txn': post('/txn', 'ops'),
  'lease-acquire': post('/acquire', 'lock', 'ttlMs'),
  'lease-release': post('/release', 'lock', 'token'),
  'lease-read': post('/read', 'key'),
  'lease-write': post('/write', 'key', 'value'),
};

function systemWith({ start = {}, ...fields }: { start?: object; [field: string]: unknown } = {}) {
  const command = ['node', 'store.mjs', '{{clientPort}}', '{{directory}}', '{{node}}', '{{nodes[0].peer}}'];
  const status = { request: { path: '/status' }, leads: 'body.leads' };
  const description = {
    name: 'store',
    summary: 'a store',
    start: { command, ...start },
    status,
    operations,
    ...fields,
  };
  return join(writeProject({ 'store.mjs': server, 'store.yaml': JSON.stringify(description) }), 'store.yaml');
}

const planned = (more: object) => planCampaign({ file: undefined, shard: undefined, freshSeed: 1, ...more });
const requestsOf = (more: object) => planned(more).runs.map((run) => run.plan.request as RunRequest);

/** Each way in which faultline chooses runs itself. */
function drawnRuns(system: string, seed: number): RunRequest[][] {
  const common = { system, seed, environment: 'simulated' };
  const matrix = requestsOf({ ...common, matrix: true });
  const swarm = Array.from({ length: 8 }, (_, at) => swarmRequest({ system }, seed + at));
  return [requestsOf(common), matrix, swarm, matrix.filter(({ nemesis }) => nemesis === 'all')];
}

/** The oracle: the recorded actions that show each fault. It is not derived from the faults' declarations. */
const actionsOf: Record<string, string[]> = {
  partition: ['cut'],
  kill: ['kill', 'take-out', 'destroy-data'],
  pause: ['pause'],
  clock: ['step-clock', 'bend-clocks'],
  link: ['shape'],
  'slow-disk': ['slow-syncs'],
  disk: ['fill-disk', 'tear-log'],
  'lost-reply': ['lose-replies'],
  'connection-reset': ['reset-connections'],
  membership: ['add', 'take-out', 'hand-over', 'order'],
  'client-pause': ['pause-client'],
};
const excludable = [...Object.keys(actionsOf), 'power', 'stale-leader', 'skewed-leader', 'random-walk'];

async function recordedFaults(request: Partial<RunRequest>) {
  const { schedule, record } = await simulate({ ...request, rate: 10, concurrency: '4' });
  const ofActions = schedule!.actions.flatMap((action) => [
    ...Object.keys(actionsOf).filter((fault) => actionsOf[fault]!.includes(action.kind)),
    ...('power' in action ? ['power'] : []),
  ]);
  return [...new Set([...ofActions, ...record.faults.map(({ name }) => name)])];
}

/** Simulates one run of each list, and adds its faults to `seen`. */
async function expectNoneOf(excluded: string[], lists: RunRequest[][], seed: number, seen: Set<string>) {
  for (const requests of lists) {
    const request = requests[seed % requests.length]!;
    const forbidden = [...excluded, ...(request.workload.includes('unfenced-lock') ? ['clock', 'client-pause'] : [])];
    const faults = await recordedFaults(request);
    expect(
      faults.filter((fault) => forbidden.includes(fault)),
      JSON.stringify(request),
    ).toEqual([]);
    for (const fault of faults) seen.add(fault);
  }
}

const exclusions = fc.subarray(excludable, { minLength: 1, maxLength: 6 });
const seeds = fc.noBias(fc.nat(10_000));
const sweep = { numRuns: Number(process.env.FAULTLINE_SWEEP ?? nightlyOr(10, 3)), endOnFailure: true };
const usualFaults = ['partition', 'kill', 'pause', 'clock', 'link'];

test('no drawn run of a described system does anything that is excluded', { timeout: 600_000 }, async () => {
  const descriptions = fc.record({
    excludeFaults: exclusions,
    isolation: fc.constantFrom('read-committed', 'read-atomic', 'snapshot-isolation'),
    start: fc.constantFrom<{ nodes?: number; sizes?: number[] }>({}, { nodes: 1 }, { nodes: 4 }, { sizes: [2, 3] }),
  });
  const seen = new Set<string>();
  const property = fc.asyncProperty(descriptions, seeds, async (description, seed) => {
    const { excludeFaults, isolation, start } = description;
    const lists = drawnRuns(systemWith(description), seed);
    const sizes = start.sizes ?? (start.nodes ? [start.nodes] : [3, 4, 5]);
    for (const request of lists.flat()) expect(sizes).toContain(plan(request).nodes.length);
    expect(lists.flat().some(({ workload }) => workload.split('+').includes('bank'))).toBe(
      isolation === 'snapshot-isolation',
    );
    await expectNoneOf(excludeFaults, lists, seed, seen);
  });
  await fc.assert(property, sweep);
  expect([...seen]).toEqual(expect.arrayContaining(usualFaults));
});

/** Only a reference system has elections, members and client processes in simulation. */
function limitRaftStore(faults: string[]) {
  const system = Object.assign(systemNamed('raft-kv'), { knownLimits: [{ faults, why: 'a limit', source: 'a test' }] });
  return { [Symbol.dispose]: () => void system.knownLimits.pop() };
}

test('no drawn run of the Raft store exceeds a limit', { timeout: 600_000 }, async () => {
  const seen = new Set<string>();
  const property = fc.asyncProperty(exclusions, seeds, async (excluded, seed) => {
    using _ = limitRaftStore(excluded);
    await expectNoneOf(excluded, drawnRuns('raft-kv', seed), seed, seen);
  });
  await fc.assert(property, sweep);
  expect([...seen]).toEqual(expect.arrayContaining([...usualFaults, 'membership']));
});

test('a walk omits an excluded scenario', async () => {
  const request = { nemesis: 'random-walk:scenarios,partition,kill,pause', nodes: 3, rate: 20, timeLimit: '60s' };
  const played = async () => Object.keys(JSON.parse(/"steps":(\{.*?\})/.exec((await simulate(request)).history)![1]!));
  const [first, ...others] = await played();
  using _ = limitRaftStore([first!]);
  const left = await played();
  expect(left).not.toContain(first);
  expect(left).toContain(others[0]);
});

test('an excluded fault is still injected by name', async () => {
  const request = { system: systemWith({ excludeFaults: ['pause'] }), nodes: 3, nemesis: 'random-walk,pause,kill' };
  expect(await recordedFaults(request)).toContain('pause');
  expect(await recordedFaults({ ...request, hasDrawnFaults: true })).not.toContain('pause');
});

test('a campaign says what it leaves out, and why', () => {
  const system = systemWith({ isolation: 'read-committed', excludeFaults: ['pause'] });
  const { scope, runs } = planned({ system });
  expect(runs.map((run) => run.plan.nemesis).join()).not.toMatch(/(^|,)(pause|stale-leader)/);
  const ended = [
    {
      workload: 'register',
      verdict: 'pass',
      nemesis: 'random-walk,partition,kill,power,link,slow-disk,disk,stuck-disk',
    },
  ];
  expect(leftOutOf({ scope, runs: ended } as never).map(describeOmission)).toEqual([
    expect.stringMatching(/^skewed-leader, kill:leader.*search longer/),
    expect.stringMatching(/^bank .*read-committed.*--workload/),
    expect.stringMatching(/^pause, stale-leader .*does not claim to survive 'pause'/),
    expect.stringMatching(/^clock with unfenced-lock.*assume correct clocks/),
    expect.stringMatching(/^client-pause with unfenced-lock .*fencing tokens/),
    'register with clock, graceful-restart, lost-reply, connection-reset; unfenced-lock; archive; keyspace (search longer, with --for 1h)',
  ]);
});

test('a longer search combines each workload with each usual fault', () => {
  for (let seed = 1; seed <= 3; seed++) {
    const runs = planned({ seed }).endless();
    const pairs = Array.from({ length: 60 }, () => runs.next().value!.plan.request).flatMap(({ workload, nemesis }) =>
      workload.split('+').map((name) => ({ name, faults: nemesis.split(',') })),
    );
    for (const [workload, own] of Map.groupBy(pairs, ({ name }) => name))
      expect(
        own.flatMap(({ faults }) => faults),
        `${workload}, seed ${seed}`,
      ).toEqual(expect.arrayContaining(['partition', 'kill', 'pause', 'clock']));
  }
});

test.each([
  [{ nodes: 6 }, undefined, [6]],
  [{ nodes: 5 }, 3, [3]],
  [{ nodes: 50 }, undefined, [3, 4, 5]],
  [{ sizes: [3, 7] }, undefined, [3, 7]],
  [{ sizes: [3, 7] }, 5, [3]],
  [{ sizes: [6] }, 5, [6]],
])('with %j and --nodes %s, a search has the sizes %j', (start, nodes, expected) => {
  const runs = planned({ system: systemWith({ start }), settings: nodes && { nodes } }).endless();
  const sizes = Array.from({ length: 24 }, () => runs.next().value!.plan.nodes.length);
  expect(new Set(sizes)).toEqual(new Set(expected));
});

test('system check rejects a misspelt exclusion', async () => {
  const check = checkSystems(systemWith({ excludeFaults: ['powr'] }), { json: true } as never);
  await expect(check).rejects.toThrow(/store.yaml:\d+.*did you mean 'power'/);
});

test.each([1, 3])('missing leader changes are reported only for a cluster: %d nodes', (nodes) => {
  const reached = { restarts: 1, overlapMs: 1, situations: {}, logEvents: {} };
  const missed = unreachedIn({ runs: [{ nodes, reached }] } as never).map(({ what }) => what);
  expect(missed).toEqual(nodes === 1 ? [] : [expect.stringContaining('leader changes')]);
});

test('a write that a partition delays beyond its lease does not count against an unfenced lock', async () => {
  const system = systemWith({ progress: { needs: 'all' } });
  const load = { nodes: 3, concurrency: '6', rate: 100, timeLimit: '40s' };
  const { verdict } = await simulate({ system, workload: 'unfenced-lock', nemesis: 'partition=3s..4s', ...load });
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(JSON.stringify(verdict)).toContain('undid later updates');
});

function slowClockRuns(fields: object, settings = {}) {
  const sets = { 'set-add': post('/write', 'key', 'value'), 'set-read': post('/read', 'key') };
  const runs = planned({
    system: systemWith({ operations: { ...operations, ...sets }, ...fields }),
    settings,
  }).endless();
  return Array.from({ length: 50 }, () => runs.next().value!.plan as RunPlan).filter(
    ({ nemesis }) => nemesis === 'lingering-leader',
  );
}

test("a search slows a leader's clock only while no client reads", () => {
  const { workload, request } = slowClockRuns({})[0]!;
  expect(request).toMatchObject({ network: 'proxies', nodes: 3, hasDrawnFaults: true });
  const invoked = new Set<string>();
  const random = stream(1, 'load');
  let load = workload.load();
  for (let count = 0; count < 1000; count++) {
    const next = load.next({ free: [0, 1, 2], workers: 3, nowNs: count, random } as never);
    if (next.kind !== 'operation') throw new Error('a free client gets an operation');
    invoked.add(next.operation.f);
    load = next.rest;
  }
  expect([...invoked]).toEqual(['add']);
});

test.each([
  [{ excludeFaults: ['clock'] }, {}],
  [{ excludeFaults: ['link'] }, {}],
  [{ start: { direct: true } }, {}],
  [{ start: { sizes: [5] } }, {}],
  [{}, { network: 'namespaces' }],
])('it does not with %j and the flags %j', (fields, settings) => {
  expect(slowClockRuns(fields, settings)).toEqual([]);
});

test.each([{}, { reads: 'sequential' }, { writes: 'convergent' }])('with %j, a search has deletes', (fields) => {
  const more = {
    'set-add': post('/write', 'key', 'value'),
    'set-read': post('/read', 'key'),
    delete: post('/write', 'key'),
  };
  const { scope } = planned({ system: systemWith({ operations: { ...operations, ...more }, ...fields }) });
  expect(['sessions', 'deletes'].map((name) => name in scope!.allowed)).toEqual([false, true]);
});

test.each([
  ['convergent', ['set']],
  ['siblings', ['register', 'set', 'archive', 'deletes', 'keyspace']],
])('with writes: %s, a search assumes no linearizable writes, and has wrong clocks with %j', (writes, withClock) => {
  const more = {
    'set-add': post('/write', 'key', 'value'),
    'set-read': post('/read', 'key'),
    'counter-add': post('/write', 'key', 'delta'),
    'counter-read': post('/read', 'key'),
    delete: post('/write', 'key'),
  };
  const { allowed, excluded } = planned({ system: systemWith({ operations: { ...operations, ...more }, writes }) })
    .scope!;
  expect(Object.keys(allowed)).toEqual(['register', 'set', 'archive', 'deletes', 'keyspace']);
  expect(Object.keys(allowed).filter((name) => allowed[name]!.includes('clock'))).toEqual(withClock);
  expect(excluded.find(({ name }) => name === 'counter')?.reason).toContain('needs stronger writes');
});
