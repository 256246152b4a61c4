import { expect, test } from 'vitest';
import { DamagedNodes } from '../../../../harness/environments/control/damaged-nodes.ts';
import type { NodeFiles } from '../../../../harness/environments/processes/data-files/data-files.ts';
import { nowMs, sleep } from '../../../../harness/support/time.ts';
import { record } from '../../../../nemesis/actions/recording.ts';
import { replayActions } from '../../../../nemesis/actions/replay.ts';
import type { Cluster, Damage } from '../../../../nemesis/cluster.ts';
import { runFaults } from '../../../../nemesis/nemesis.ts';
import { choose, parseNemesis } from '../../../../nemesis/parse-nemesis.ts';
import { stream } from '../../../../nemesis/random.ts';
import { schedule } from '../../../../nemesis/schedule.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

/** Nodes that keep their own account of the damage. */
function setUp(size: number, refuses: () => boolean, hasData = true) {
  const time = new VirtualTime();
  const nodes = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  const down = new Set<string>();
  const broken = new Set<string>();
  const hasServed = new Set<string>();
  const seen = { maxBroken: 0, rollbacks: 0, unsafeRollbacks: 0, damage: [] as [string, Damage][] };
  const filesOf = (node: string): NodeFiles => {
    let wasBroken = false;
    return {
      markBaseline: async () => undefined,
      markLiveData: async () => hasData,
      hasWrittenMore: async () => !down.has(node),
      async damageFiles(damage) {
        wasBroken = broken.has(node);
        down.add(node);
        hasServed.delete(node);
        seen.maxBroken = Math.max(seen.maxBroken, broken.add(node).size);
        seen.damage.push([node, damage]);
        return [{ path: 'data', offsets: [1], bytes: 1 }];
      },
      async rollBackFiles() {
        seen.rollbacks++;
        if (hasServed.has(node)) seen.unsafeRollbacks++;
        if (!wasBroken) broken.delete(node);
      },
      unflipFiles: async () => void down.add(node),
    };
  };
  const state = (node: string) => (down.has(node) ? 'gone' : 'running');
  const fileDamage: DamagedNodes = new DamagedNodes({
    plan: { nodes, system: {} as System },
    time,
    files: new Map(nodes.map((node) => [node, filesOf(node)])),
    state,
    isReady: async () => true,
    async start(node) {
      if (!down.has(node)) return;
      if (broken.has(node) && refuses()) return void fileDamage.recordExit(node);
      down.delete(node);
      hasServed.add(node);
    },
  });
  const cluster: Cluster = {
    nodes,
    clients: [],
    leader: async () => undefined,
    fileDamage,
    processes: {
      kill: async (node) => void down.add(node),
      start: (node) => fileDamage.start(node),
      pause: async () => undefined,
      resume: async () => undefined,
      state: async (node) => state(node),
    },
  };
  const clock = { nowMs: () => nowMs(time), sleep: (ms: number, signal?: AbortSignal) => sleep(time, ms, signal) };
  const stage = { cluster, time: clock, note: () => undefined, signal: new AbortController().signal };

  async function inject(text: string, seed = 1) {
    const nemesis = parseNemesis(text);
    const choice = nemesis.kind === 'unknown' ? nemesis : choose(nemesis, cluster);
    if (choice.kind !== 'chosen') throw new Error(choice.why);
    const { faults } = choice;
    const recording = record(cluster, clock.nowMs);
    const options = { faults, schedule: schedule(faults, 30_000, seed), random: stream(seed, 'nemesis') };
    const report = await time.run(runFaults({ ...stage, ...options, cluster: recording.cluster }));
    return { report, actions: recording.actions() };
  }
  return { inject, seen, fileDamage, time, stage };
}

test.each([3, 4, 5, 7])(
  'of %i nodes, only a minority is damaged, and none is rolled back after serving',
  async (size) => {
    const all = [];
    for (let seed = 1; seed <= 5; seed++) {
      const random = stream(seed, 'refusals');
      const { inject, seen } = setUp(size, () => random() < 0.6);
      await inject('disk:truncate,data-loss,kill', seed);
      all.push(seen);
    }
    expect(Math.max(...all.map(({ maxBroken }) => maxBroken))).toBe(Math.ceil(size / 2) - 1);
    expect(all.some(({ rollbacks }) => rollbacks > 0)).toBe(true);
    expect(all.filter(({ unsafeRollbacks }) => unsafeRollbacks > 0)).toEqual([]);
  },
);

test('the only node gets only flips, is never rolled back, and must recover', async () => {
  const { inject, seen, fileDamage } = setUp(1, () => true);
  await expect(inject('data-loss')).rejects.toThrow('the only copy');
  await expect(inject('disk:truncate')).rejects.toThrow('torn write');
  expect((await inject('disk:flip')).report.faultProven).toBe(true);
  expect(seen.rollbacks).toBe(0);
  expect(fileDamage.lost).toEqual([]);
});

test('without live data, nothing is proven and no exit is excused', async () => {
  const { inject, fileDamage } = setUp(3, () => false, false);
  const { report, actions } = await inject('data-loss');
  expect(report.faultProven).toBe(false);
  expect(actions).toEqual([]);
  expect(fileDamage.recordExit('n1')).toBe(false);
});

test('a replay repeats the damage', async () => {
  const original = setUp(3, () => true);
  const replay = setUp(3, () => true);
  const { actions } = await original.inject('disk:flip');
  await replay.time.run(replayActions({ ...replay.stage, actions, untilMs: Infinity }));
  expect(original.seen.damage.length).toBeGreaterThan(3);
  expect(replay.seen).toEqual(original.seen);
});
