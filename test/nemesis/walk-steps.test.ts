import { expect, test } from 'vitest';
import type { Action } from '../../nemesis/actions/action.ts';
import { record } from '../../nemesis/actions/recording.ts';
import type { ActivityCounter, Cluster } from '../../nemesis/cluster.ts';
import type { Stage } from '../../nemesis/fault.ts';
import { hasQuorum } from '../../nemesis/quorum.ts';
import { stream } from '../../nemesis/random.ts';
import { crashTwice } from '../../nemesis/walk/crash-steps.ts';
import { deliverVotesLate, restartVoters } from '../../nemesis/walk/election-steps.ts';
import { Walker } from '../../nemesis/walk/walker.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

const seeds = Array.from({ length: 12 }, (_, at) => at + 1);

function setUp(seed: number, size: number, more: Partial<Cluster> = {}, hooks: Partial<Stage> = {}) {
  const time = new VirtualTime();
  const fake = Object.assign(new FakeCluster(time, size), more);
  const { cluster, actions } = record(fake, () => time.nowMs());
  const walker = new Walker(
    { cluster, time, signal: new AbortController().signal, ...hooks },
    { random: stream(seed, 'walk'), faults: ['partition', 'kill', 'slow-disk'], unitMs: 500, maxQuietMs: 300 },
  );
  const take = (step: (walker: Walker) => Promise<void>) => time.run(walker.findLeader().then(() => step(walker)));
  return { time, fake, actions, take };
}

const killsIn = (actions: readonly Action[]) => actions.filter((action) => action.kind === 'kill');

const cutAt = (ms: number, actions: readonly Action[]) =>
  actions.flatMap((action) => (action.kind === 'cut' && action.atMs <= ms && ms < action.untilMs ? action.links : []));

test.each([
  ['n2', 'n3'],
  ['n3', 'n2'],
])('if %s wins the election, its voter %s is restarted', async (winner, voter) => {
  for (const seed of seeds) {
    const { time, fake, actions, take } = setUp(seed, 3);
    void time.sleep(700).then(() => Object.assign(fake, { leaderIs: winner }));
    await take(restartVoters);
    const kills = killsIn(actions());
    expect(kills.map(({ node }) => node)).toEqual(['n1', voter]);
    const cut = cutAt(kills[1]!.untilMs + 1, actions());
    expect(cut.filter((link) => link.includes(winner))).toHaveLength(4);
    expect(cut).toHaveLength(4);
    expect(fake.harm).toEqual([]);
  }
});

test('a quiet moment is no longer than the walk allows', async () => {
  const calls: number[][] = [];
  await setUp(1, 3, {}, { varyLoad: (...call) => void calls.push(call) }).take(deliverVotesLate);
  expect(calls).toEqual([[0, 300]]);
});

test('a node crashes after a drawn number of its syncs', async () => {
  const counts = new Set<number>();
  for (const seed of seeds) {
    let syncs = 0;
    const activity = async (): Promise<ActivityCounter[]> =>
      fake.nodes.map((node) => ({ kind: 'syncs', from: node, to: node, count: syncs }));
    const { time, fake, actions, take } = setUp(seed, 3, { activity });
    const syncTimesMs = [400, 550, 700, 850];
    for (const ms of syncTimesMs) void time.sleep(ms).then(() => syncs++);
    await take(crashTwice);
    const [{ atMs }] = killsIn(actions()) as [Action & { kind: 'kill' }];
    counts.add(syncTimesMs.filter((ms) => ms <= atMs).length);
  }
  expect([...counts].sort()).toEqual([0, 1, 2, 3]);
});

test.each([3, 4, 5])('among %i nodes, no majority remains without the one that has crashed twice', async (size) => {
  for (const seed of seeds) {
    const { fake, actions, take } = setUp(seed, size);
    await take(crashTwice);
    const kills = killsIn(actions());
    const victims = [...new Set(kills.map(({ node }) => node))];
    const cut = cutAt(kills.at(-1)!.untilMs + 1, actions());
    expect(kills.length).toBeGreaterThanOrEqual(2);
    expect(victims).toHaveLength(1);
    expect(hasQuorum(fake.nodes, { gone: [], cut })).toBe(true);
    expect(hasQuorum(fake.nodes, { gone: victims, cut })).toBe(false);
  }
});
