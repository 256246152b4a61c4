import { describe, expect, test } from 'vitest';
import { record } from '../../nemesis/actions/recording.ts';
import type { ActivityCounter, Cluster, Group } from '../../nemesis/cluster.ts';
import type { Stage } from '../../nemesis/fault.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { hasQuorum } from '../../nemesis/quorum.ts';
import { stream } from '../../nemesis/random.ts';
import type { RecordedStep } from '../../nemesis/step.ts';
import { faultInside } from '../../nemesis/walk/aimed-fault.ts';
import { needDamagedNode } from '../../nemesis/walk/node-steps.ts';
import { Walker } from '../../nemesis/walk/walker.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

const seeds = (count: number) => Array.from({ length: count }, (_, at) => at + 1);
const never = new AbortController().signal;

/** Lets the walk act for a while, and returns what it did. */
async function walk(
  nemesis: string,
  seed: number,
  more: (time: VirtualTime) => Partial<Cluster>,
  forMs = 20_000,
  watchLoad?: Stage['watchLoad'],
) {
  const time = new VirtualTime();
  const fake = Object.assign(new FakeCluster(time, 6), more(time));
  const { cluster, actions, clusterOf } = record(fake, () => time.nowMs());
  const parsed = parseNemesis(nemesis.startsWith('random-walk') ? nemesis : `random-walk,${nemesis}`, {
    leaseMs: 1000,
    pluggedIn: true,
  });
  if (parsed.kind === 'unknown') throw new Error(parsed.why);
  const fault = parsed.faults[0]!;
  const over = new AbortController();
  const stage = {
    cluster,
    time,
    signal: never,
    hadLeader: true,
    watchLoad,
    steps: { inStep: (stepNow: () => RecordedStep | undefined) => clusterOf({ stepNow }), elected: () => undefined },
  };
  const holding = fault.hold!({ ...stage, signal: over.signal }, { seed }).catch(() => undefined);
  await time.run(Promise.all([holding, time.sleep(forMs).then(() => over.abort())]));
  const { measured } = await time.run(fault.heal(stage, { seed }));
  return { actions: actions(), log: measured, harm: fake.harm };
}

describe('a fault inside an operation', () => {
  /** n1 and n2 always exchange data. For 100 ms, the operation is visible in the given way. */
  async function aim(seed: number, sign: 'traffic' | 'burst' | 'syncs' | 'log line') {
    const time = new VirtualTime();
    let startMs = Number.POSITIVE_INFINITY;
    const steps = () => Math.max(0, Math.min(5, Math.floor((time.nowMs() - startMs) / 20)));
    const countOf = (own: typeof sign, size = 1) => (sign === own ? size * steps() : 0);
    const activity = async (): Promise<ActivityCounter[]> => [
      { kind: 'traffic', from: 'n1', to: 'n2', count: 10 * time.nowMs() },
      { kind: 'traffic', from: 'n3', to: 'n4', count: countOf('traffic') },
      { kind: 'traffic', from: 'n4', to: 'n3', count: time.nowMs() + countOf('burst', 1000) },
      { kind: 'syncs', from: 'n4', to: 'n4', count: countOf('syncs') },
    ];
    const logs: Stage['logs'] = {
      nextMatch: async () => undefined,
      async follow(onLine, signal) {
        for (; !signal.aborted; await time.sleep(20, signal)) {
          onLine('n1', `${time.nowMs()} served request 0x${time.nowMs().toString(16)}`);
          if (countOf('log line') > 0) onLine('n3', `${time.nowMs()} moving a range`);
        }
      },
    };
    const { cluster, actions } = record(Object.assign(new FakeCluster(time), { activity }), () => time.nowMs());
    const faults = ['partition', 'kill', 'pause'];
    const walker = new Walker(
      { cluster, time, signal: never, logs },
      { random: stream(seed, 'walk'), faults, unitMs: 500 },
    );
    const wasInside = await time.run(
      faultInside(walker, 'move', () => {
        startMs = time.nowMs();
        return time.sleep(130);
      }),
    );
    return { wasInside, actions: actions(), startMs };
  }

  test.each(['traffic', 'burst', 'syncs', 'log line'] as const)(
    'follows its %s, and ignores steady work',
    async (sign) => {
      const times = new Set<number>();
      for (const seed of seeds(20)) {
        const { wasInside, actions, startMs } = await aim(seed, sign);
        expect([wasInside, actions.length]).toEqual([true, 1]);
        const action = actions[0]!;
        const ends = 'links' in action ? action.links : 'node' in action ? [[action.node]] : [];
        expect(ends.filter((some) => some.includes('n3') || some.includes('n4'))).toEqual(ends);
        times.add(Math.floor((action.atMs - startMs) / 20));
      }
      expect(times.size).toBeGreaterThanOrEqual(4);
    },
  );
});

test('a walk with power first cuts that of all nodes at once', async () => {
  for (const seed of seeds(5)) {
    const { actions } = await walk('partition,kill,power', seed, () => ({}), 1000);
    const first = actions.slice(0, 6);
    expect(first).toMatchObject(seeds(6).map((at) => ({ kind: 'kill', node: `n${at}`, power: true })));
    expect(new Set(first.map(({ atMs }) => atMs)).size).toBe(1);
  }
});

const stepNamesIn = (actions: readonly { readonly step?: RecordedStep }[]) =>
  [...new Map(actions.flatMap(({ step }) => (step ? [[step.number, step.name] as const] : []))).values()].filter(
    (name) => name !== 'slow down',
  );

test.each(seeds(5))('each fault meets its step among the first eight (seed %i)', async (seed) => {
  const { actions } = await walk('partition,kill,pause,graceful-restart,admin,membership', seed, (time) => ({
    administration: { orders: () => ['move'], carryOut: () => time.sleep(150).then(() => 'done') },
  }));
  expect(stepNamesIn(actions).slice(0, 8)).toEqual(
    expect.arrayContaining([
      'restart all nodes',
      'admin action move, with a fault',
      expect.stringMatching(/(member|leadership), with a fault/),
      'rolling restart',
      'pause the leader',
    ]),
  );
});

test.each(seeds(5))('a walk begins with its preferred steps, and soon takes all others (seed %i)', async (seed) => {
  const nemesis = 'random-walk:prefer:hold-messages:favor-a-follower:rolling-restart,partition';
  const { actions, log } = await walk(nemesis, seed, () => ({}), 120_000);
  const names = stepNamesIn(actions);
  const possible = Object.keys(log.tally!);
  expect(names.slice(0, 2).sort()).toEqual(['favor a follower', 'hold messages']);
  expect(new Set(names.slice(0, 3 * possible.length))).toEqual(new Set(possible));
});

test.each([
  ['random-walk:prefer:restrat,kill', 'unknown step "restrat"'],
  ['random-walk:prefer:figure-8,kill', 'unknown step "figure-8"'],
  ['random-walk:scenarios:restart,kill', 'unknown step "restart"'],
  ['random-walk:prefer,kill', 'no variant'],
])('%s is refused', (nemesis, why) => {
  expect(parseNemesis(nemesis, { leaseMs: 1000 })).toMatchObject({ why: expect.stringContaining(why) });
});

test('faults begin while admin actions run, and those never overlap', async () => {
  const runs: { fromMs: number; toMs: number }[] = [];
  const { actions, log, harm } = await walk(
    'partition,kill,pause,admin',
    1,
    (time) => ({
      administration: {
        orders: () => ['move'],
        async carryOut() {
          const fromMs = time.nowMs();
          await time.sleep(150);
          runs.push({ fromMs, toMs: time.nowMs() });
          return 'moved';
        },
      },
    }),
    60_000,
  );
  const disturbed = runs.filter(({ fromMs, toMs }) =>
    actions.some(({ kind, atMs }) => kind !== 'administer' && atMs > fromMs && atMs < toMs),
  );
  expect(disturbed.length).toBeGreaterThan(5);
  expect(runs.filter(({ fromMs }, at) => fromMs < (runs[at - 1]?.toMs ?? 0))).toEqual([]);
  expect(log.operations).toEqual({ 'admin action move': runs.length });
  expect(harm).toEqual([]);
});

test.each([
  ['admin-action-move-with-a-fault', ['admin action move']],
  ['run-admin-actions-back-to-back', ['admin action compact', 'admin action move']],
  ['keep-operating:restart', ['admin action compact', 'admin action move']],
  ['admin-action-typo-with-a-fault', []],
])('a recipe of %s completes %j', async (steps, completed) => {
  const { log, harm } = await walk(`random-walk:steps:${steps},partition,kill,admin`, 1, (time) => ({
    administration: { orders: () => ['compact', 'move'], carryOut: () => time.sleep(150).then(() => 'done') },
  }));
  expect(Object.keys(log.operations ?? {}).sort()).toEqual(completed);
  expect(harm).toEqual([]);
});

test('a walk takes at most one member out at a time, and brings it back', async () => {
  for (const seed of seeds(3)) {
    const { actions, harm } = await walk('partition,kill,membership', seed, () => ({}), 40_000);
    const removals = actions.filter(({ kind }) => kind === 'take-out');
    expect(removals.length).toBeGreaterThan(0);
    for (const [at, { atMs }] of removals.entries())
      expect(atMs).toBeGreaterThanOrEqual(removals[at - 1]?.untilMs ?? 0);
    expect(harm).toEqual([]);
  }
});

test('a walk does not restart a cluster that has stopped serving, even if failures would count as load', async () => {
  let watches = 0;
  const watchLoad: Stage['watchLoad'] = (needs) => {
    const isServed = watches++ === 0 || needs !== 'successes';
    return () => isServed;
  };
  const { log } = await walk('partition,kill', 1, () => ({}), 60_000, watchLoad);
  expect(log.steps).toEqual({ 'restart all nodes': 1 });
});

test.each(seeds(5))('seed %i takes the same steps, however long a query of the leader takes', async (seed) => {
  const stepsAt = async (latencyMs: number) => {
    const leaderAt = (time: VirtualTime) => ({ leader: () => time.sleep(latencyMs).then(() => 'n2') });
    const { actions } = await walk('partition,kill,pause,link', seed, leaderAt, 90_000);
    const early = actions.filter(({ step }) => step!.number <= 16);
    expect(early.length).toBeLessThan(actions.length);
    return early.map(({ atMs: _, untilMs: __, ...action }) => action);
  };
  const fast = await stepsAt(1);
  const slow = await stepsAt(130);
  expect(new Set(fast.map(({ step }) => step!.seed)).size).toBeGreaterThan(8);
  const stepsOf = (actions: typeof fast) => [...new Set(actions.map(({ step }) => JSON.stringify(step)))];
  expect(stepsOf(slow)).toEqual(stepsOf(fast));
  // An aimed fault follows the activity that it has seen.
  const unaimed = (actions: typeof fast) =>
    actions.filter(({ kind, step }) => kind !== 'cut' && !step!.name.startsWith('disturb'));
  expect(unaimed(slow)).toEqual(unaimed(fast));
});

test('a rolling restart stops one node at a time', async () => {
  const { actions } = await walk('graceful-restart', 1, () => ({}));
  expect(
    new Set(actions.map((action) => action.kind === 'kill' && action.graceMs !== undefined && action.node)).size,
  ).toBe(6);
  for (const [at, { atMs }] of actions.entries()) expect(atMs).toBeGreaterThanOrEqual(actions[at - 1]?.untilMs ?? 0);
});

test('a walk pauses the leader of each group', async () => {
  const group = (nodes: string[], leader: string): Group => ({
    name: leader,
    nodes,
    leader,
    term: 1,
    hasHadLeader: true,
  });
  const groups = () => [group(['n1', 'n2', 'n3'], 'n1'), group(['n4', 'n5', 'n6'], 'n5')];
  const { actions } = await walk('pause', 1, () => ({ groups }), 60_000);
  expect(new Set(actions.map((action) => 'node' in action && action.node))).toEqual(new Set(['n1', 'n5']));
});

test.each([3, 4, 5])('among %i nodes, no majority remains without the damaged one', async (size) => {
  for (const seed of seeds(10)) {
    const time = new VirtualTime();
    const fileDamage = {
      candidates: () => ['n1', 'n2', 'n3'],
      findLiveData: async () => true,
      damage: async () => ({ files: [], reaction: 'serves' as const }),
      repair: async () => undefined,
    };
    const { cluster, actions } = record(Object.assign(new FakeCluster(time, size), { fileDamage }), () => time.nowMs());
    const settings = { random: stream(seed, 'walk'), faults: ['partition'], damages: ['flip' as const], unitMs: 500 };
    await time.run(needDamagedNode(new Walker({ cluster, time, signal: never }, settings)));
    const victims = actions().flatMap((action) => (action.kind === 'damage-files' ? action.node : []));
    const cut = actions().flatMap((action) =>
      action.kind === 'cut' && action.untilMs > time.nowMs() - 1 ? action.links : [],
    );
    expect(victims).toHaveLength(1);
    expect(hasQuorum(cluster.nodes, { gone: [], cut })).toBe(true);
    expect(hasQuorum(cluster.nodes, { gone: victims, cut })).toBe(false);
  }
});
