import { expect, test } from 'vitest';
import { record } from '../../nemesis/actions/recording.ts';
import { RepairGate } from '../../nemesis/actions/repair-gate.ts';
import { defaultTiming, type Fault, proven } from '../../nemesis/fault.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { possibleFaults } from './possible-faults.ts';
import { VirtualTime } from './virtual-time.ts';

interface Span {
  readonly atMs: number;
  readonly untilMs: number;
}

const repairMs = 700;

function gatedCluster() {
  const time = new VirtualTime();
  const repairs: Span[] = [];
  const repairGate: RepairGate = new RepairGate({
    changeCount: () => recording.changeCount(),
    async repair() {
      const atMs = time.nowMs();
      await time.sleep(repairMs);
      repairs.push({ atMs, untilMs: time.nowMs() });
      return true;
    },
  });
  const recording = record(new FakeCluster(time, 5, {}), () => time.nowMs(), repairGate);
  return { time, repairs, repairGate, recording, processes: recording.cluster.processes! };
}

async function inject(faults: readonly Fault[], seed: number) {
  const { time, repairs, repairGate, recording } = gatedCluster();
  const notes: { f: string; atMs: number }[] = [];
  await time.run(
    runFaults({
      cluster: recording.cluster,
      faults,
      schedule: schedule(faults, 60_000, seed),
      time,
      repairGate,
      random: stream(seed, 'nemesis'),
      note: (f) => notes.push({ f, atMs: time.nowMs() }),
      signal: new AbortController().signal,
    }),
  );
  // The final heal adds each member again, which changes nothing.
  return { repairs, notes, actions: recording.actions().filter(({ kind }) => kind !== 'add') };
}

/** The times of the actions are rounded. */
const slackMs = 0.001;
const overlap = (a: Span, b: Span): boolean => a.atMs + slackMs < b.untilMs && b.atMs + slackMs < a.untilMs;

test.each(['kill', 'kill,pause,partition', 'kill,pause,partition,link,random-walk', 'figure-8'])(
  'with %s, a repair follows each heal, and no fault acts during it',
  async (nemesis) => {
    for (const seed of [1, 2, 3]) {
      const { repairs, actions } = await inject(possibleFaults(nemesis), seed);
      expect(repairs.length).toBeGreaterThan(2);
      expect(actions.filter((action) => repairs.some((repair) => overlap(action, repair)))).toEqual([]);
      for (const { untilMs } of actions) {
        if (actions.some((other) => other.atMs <= untilMs && other.untilMs > untilMs)) continue;
        const nextMs = Math.min(...actions.map(({ atMs }) => atMs).filter((atMs) => atMs > untilMs));
        const between = repairs.filter((one) => one.atMs + slackMs >= untilMs && one.untilMs <= nextMs + slackMs);
        expect(between, `seed ${seed}, after ${untilMs} ms`).not.toEqual([]);
      }
    }
  },
);

test('a heal resolves after the repair, for which an action that is due meanwhile waits', async () => {
  const { time, repairs, recording, processes } = gatedCluster();
  async function act(): Promise<void> {
    await processes.kill('n1');
    const paused = time.sleep(1).then(() => processes.pause('n2'));
    await processes.start('n1');
    expect(repairs).toHaveLength(1);
    await paused;
  }
  await time.run(act());
  expect(recording.actions().at(-1)).toMatchObject({ kind: 'pause', atMs: repairs[0]!.untilMs });
});

test('only the last of overlapping faults is repaired, and a heal without an effect is not', async () => {
  const { time, repairs, processes } = gatedCluster();
  async function act(): Promise<void> {
    await processes.kill('n1');
    await processes.pause('n2');
    await processes.start('n1');
    expect(repairs).toHaveLength(0);
    await processes.resume('n2');
    await processes.start('n1');
  }
  await time.run(act());
  expect(repairs).toHaveLength(1);
});

test('no injection begins between a heal and the repair that an overlapping fault delays', async () => {
  const { repairs, actions } = await inject(possibleFaults('kill:one,pause:one'), 1);
  const delayed = actions.filter(({ untilMs }) => actions.some((one) => one.atMs < untilMs && one.untilMs > untilMs));
  expect(delayed).not.toEqual([]);
  for (const { untilMs } of delayed) {
    const repairedMs = repairs.find((repair) => repair.untilMs > untilMs)!.untilMs;
    expect(actions.filter(({ atMs }) => atMs > untilMs + repairMs && atMs < repairedMs - slackMs)).toEqual([]);
  }
});

test('a fault that bypasses the cluster is repaired after each heal', async () => {
  const own: Fault = {
    name: 'unplug',
    summary: 'acts through its own commands',
    timing: defaultTiming,
    possible: () => true,
    aim: () => 'n1',
    inject: async () => proven('unplugged', {}),
    heal: async () => proven('plugged in', {}),
  };
  const { repairs, notes } = await inject([own], 1);
  const healsMs = new Set(notes.filter(({ f }) => f === 'unplug-stop').map(({ atMs }) => atMs));
  expect(healsMs.size).toBeGreaterThan(1);
  expect(repairs.map(({ atMs }) => atMs)).toEqual([...healsMs]);
});
