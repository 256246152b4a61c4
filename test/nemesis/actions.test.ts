import { describe, expect, test } from 'vitest';
import type { Action } from '../../nemesis/actions/action.ts';
import { record } from '../../nemesis/actions/recording.ts';
import { replayActions } from '../../nemesis/actions/replay.ts';
import type { Cluster } from '../../nemesis/cluster.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { possibleFaults } from './possible-faults.ts';
import { VirtualTime } from './virtual-time.ts';

const limitMs = 20_000;
const signal = new AbortController().signal;

interface Watched {
  readonly actions: readonly Action[];
  /** The cluster's active faults, sampled every 10 ms. */
  readonly harm: readonly string[];
}

/** Runs `work` on a new cluster, and returns both the recorded actions and the observed states. */
async function watched(work: (cluster: Cluster, time: VirtualTime) => Promise<unknown>): Promise<Watched> {
  const time = new VirtualTime();
  const fake = new FakeCluster(time);
  const recording = record(fake, () => time.nowMs());
  const harm: string[] = [];
  const watching = async (): Promise<void> => {
    // Sample between two milliseconds, so that no event coincides with a sample.
    for (await time.sleep(0.123_456_7); time.nowMs() < limitMs; await time.sleep(10))
      harm.push(fake.harm.sort().join());
  };
  await time.run(Promise.all([work(recording.cluster, time), watching()]));
  return { actions: recording.actions(), harm };
}

const recorded = (names: string, seed: number): Promise<Watched> =>
  watched((cluster, time) => {
    // The fake restarts a node in no time, so the actions of a rolling restart would coincide, and have no order.
    const faults = possibleFaults(names).filter(({ name }) => !['graceful-restart', 'upgrade'].includes(name));
    const random = stream(seed, 'nemesis');
    const plan = schedule(faults, limitMs, seed);
    return runFaults({ cluster, faults, schedule: plan, time, random, note: () => undefined, signal });
  });

function replayed(actions: readonly Action[]): Promise<Watched> {
  // A slow heal can delay the last actions beyond the limit.
  const untilMs = Math.max(limitMs, ...actions.map(({ atMs }) => atMs + 1000));
  return watched((cluster, time) => replayActions({ cluster, actions, untilMs, time, note: () => undefined, signal }));
}

describe('actions', () => {
  test.each([...Array(20).keys()])('reproduce the effect of the original faults, seed %i', async (seed) => {
    const faults = await recorded('all', seed);
    const again = await replayed(faults.actions);
    expect(faults.harm.filter((harm) => harm !== '').length).toBeGreaterThan(100);
    expect(again).toEqual(faults);
  });

  test("on a node's process end when the node is killed", async () => {
    const { actions } = await watched(async ({ processes, clocks, disks }, time) => {
      await clocks!.jump('n1', 500);
      await disks!.slowSync('n1', 100);
      await time.sleep(10);
      await processes!.kill('n1');
      await time.sleep(10);
      await processes!.start('n1');
    });
    expect(actions).toEqual([
      { kind: 'step-clock', node: 'n1', byMs: 500, atMs: 0, untilMs: 10, fault: 'clock' },
      { kind: 'slow-syncs', node: 'n1', delayMs: 100, atMs: 0, untilMs: 10, fault: 'slow-disk' },
      { kind: 'kill', node: 'n1', atMs: 10, untilMs: 20, fault: 'kill' },
    ]);
  });

  test('merge links that are cut and healed together, but not links that are healed later', async () => {
    const { actions } = await watched(async ({ partitioning }, time) => {
      const link = (from: string, to: string) => ({ from, to });
      await partitioning!.cut([link('n1', 'n2'), link('n2', 'n1'), link('n3', 'n1')]);
      await time.sleep(10);
      await partitioning!.cut([link('n3', 'n1')]);
      await time.sleep(10);
      await partitioning!.cut([]);
    });
    expect(actions).toEqual([
      { kind: 'cut', links: [['n1', 'n2'], ['n2', 'n1']], atMs: 0, untilMs: 10, fault: 'partition' }, // biome-ignore format: links are pairs
      { kind: 'cut', links: [['n3', 'n1']], atMs: 0, untilMs: 20, fault: 'partition' },
    ]);
  });

  test('are no longer applied once a replay is aborted', async () => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time);
    const abort = new AbortController();
    const { actions } = await recorded('all', 3);
    const work = replayActions({
      cluster,
      actions,
      untilMs: limitMs,
      time,
      note: () => undefined,
      signal: abort.signal,
    });
    await time.run(Promise.race([work, time.sleep(actions[3]!.atMs + 1)]));
    const done = cluster.log.length;
    expect(done).toBeGreaterThan(3);
    abort.abort();
    await time.run(work);
    expect(cluster.log).toHaveLength(done);
  });
});

test('the links of one partition are one action, although the clock advances while they are recorded', async () => {
  let nowMs = 0;
  const recording = record(new FakeCluster(new VirtualTime()), () => nowMs++);
  await recording.cluster.partitioning!.cut(['n2', 'n3'].map((to) => ({ from: 'n1', to })));
  expect(recording.actions()).toMatchObject([{ links: [['n1', 'n2'], ['n1', 'n3']] }]); // biome-ignore format: pairs
});
