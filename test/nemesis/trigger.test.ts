import { describe, expect, test } from 'vitest';
import type { Action } from '../../nemesis/actions/action.ts';
import { type FaultRecorder, record } from '../../nemesis/actions/recording.ts';
import { replayActions } from '../../nemesis/actions/replay.ts';
import type { Fault, Json } from '../../nemesis/fault.ts';
import { withoutDurations } from '../../nemesis/fault-length.ts';
import { splitFaults } from '../../nemesis/fault-list.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { defaultFaultSettings, parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import type { Logs, MissedTrigger } from '../../nemesis/trigger.ts';
import { FakeCluster } from './fake-cluster.ts';
import { VirtualTime } from './virtual-time.ts';

const limitMs = 20_000;
const settings = { ...defaultFaultSettings, nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] };

function faultsOf(text: string): readonly Fault[] {
  const nemesis = parseNemesis(text, settings);
  if (nemesis.kind === 'unknown') throw new Error(nemesis.why);
  return nemesis.faults;
}

/** The matching lines, in order. */
type Lines = readonly (readonly [atMs: number, node: string])[];

function stageFor(lines: Lines) {
  const time = new VirtualTime();
  const fake = new FakeCluster(time);
  const { nodes, clients, processes, partitioning, linkQualities, clocks, disks, processors, membership } = fake;
  const capabilities = { processes, partitioning, linkQualities, clocks, disks, processors, membership };
  const recording = record({ nodes, clients, leader: () => fake.leader(), ...capabilities }, () => time.nowMs());
  const logs: Logs = {
    async nextMatch(_, signal) {
      const [atMs, node] = lines.find(([ms]) => ms > time.nowMs()) ?? [Number.POSITIVE_INFINITY, ''];
      await time.sleep(atMs - time.nowMs(), signal);
      return signal.aborted ? undefined : { node, line: 'sending a snapshot' };
    },
  };
  const recorderOf = (fault: string): FaultRecorder => ({
    cluster: recording.clusterOf({ fault }),
    triggeredBy: (firing) => recording.clusterOf({ fault, firing }),
    steps: { inStep: (stepNow) => recording.clusterOf({ fault, stepNow }), elected: () => undefined },
  });
  return { ...recording, recorderOf, time, logs, signal: new AbortController().signal };
}

async function run(nemesis: string, lines: Lines) {
  const stage = stageFor(lines);
  const faults = faultsOf(nemesis);
  const notes: [string, Json][] = [];
  const note = (f: string, value: Json): void => void notes.push([f, value]);
  const turns = schedule(faults, limitMs, 1);
  const report = await stage.time.run(runFaults({ ...stage, faults, schedule: turns, random: stream(1, ''), note }));
  return { report, notes, actions: stage.actions().filter(({ kind }) => kind !== 'add') };
}

async function replay(actions: readonly Action[], lines: Lines) {
  const stage = stageFor(lines);
  const missed: MissedTrigger[] = [];
  const onMissedTrigger = (one: MissedTrigger): void => void missed.push(one);
  await stage.time.run(
    replayActions({ ...stage, actions, untilMs: limitMs, earlyMs: 1000, onMissedTrigger, note: () => undefined }),
  );
  return { missed, actions: stage.actions() };
}

describe('the syntax', () => {
  test.each([String.raw`/term \d{1,3}: a=b, c @ "d"/`, String.raw`/GET \/a,b/i`, '/[/,]x/', String.raw`/\\/`])(
    'keeps the pattern %s whole',
    (pattern) => {
      const text = `partition,kill:leader=3s@${pattern},pause@${pattern}=1s`;
      expect(splitFaults(text).join()).toBe(text);
      expect(withoutDurations(text)).toBe(`partition,kill:leader@${pattern},pause@${pattern}`);
      expect(faultsOf(text)).toMatchObject([
        { name: 'partition' },
        { name: 'kill', trigger: { pattern, aim: 'leader' }, timing: { holdMs: [3000, 3000] } },
        { name: 'pause', trigger: { pattern, aim: 'logger' }, timing: { holdMs: [1000, 1000] } },
      ]);
    },
  );

  test.each([
    ['kill@snapshot', 'between slashes'],
    ['kill@/a,b', 'between slashes'],
    ['kill@/a/b/', 'for a slash'],
    ['kill@/a/g', 'between slashes'],
    ['kill@//', 'the pattern is empty'],
    ['kill@/(a/', 'unterminated group'],
    ['all@/a/', 'belongs to one fault'],
    ['none@/a/', 'belongs to one fault'],
    ['kill,stale-leader@/a/', 'list it alone'],
  ])('refuses %s', (text, why) => {
    expect(() => faultsOf(text)).toThrow(why);
  });
});

describe('a fault with a trigger', () => {
  test('follows each line, except those during an injection and the gap after it', async () => {
    const lines: Lines = [
      [3000, 'n4'],
      [4000, 'n1'],
      [5500, 'n1'],
      [9000, 'n2'],
    ];
    const { actions, notes, report } = await run('pause=2s+1s@/snapshot/', lines);
    expect(actions).toMatchObject([
      { kind: 'pause', node: 'n4', atMs: 3000, untilMs: 5000 },
      { kind: 'pause', node: 'n2', atMs: 9000, untilMs: 11_000 },
    ]);
    expect(notes[0]).toMatchObject(['pause-start', { trigger: { node: 'n4', line: 'sending a snapshot' } }]);
    expect(report.faultProven).toBe(true);
  });

  test.each(['kill', 'partition', 'link:delay', 'clock:jump', 'slow-disk', 'slow-cpu', 'membership:remove'])(
    '%s hits only the node that logged the line',
    async (fault) => {
      const { actions } = await run(`${fault}@/snapshot/`, [[3000, 'n4']]);
      const ends = [
        ...actions.flatMap((action) => ('links' in action ? action.links : [])),
        ...actions.flatMap((action) => ('node' in action ? [[action.node]] : [])),
      ];
      expect(ends).not.toEqual([]);
      for (const nodes of ends) expect(nodes).toContain('n4');
    },
  );

  test.each([
    ['kill:leader', ['n1']],
    ['kill:n2', ['n2']],
    ['kill:all', settings.nodes],
  ])('%s hits its usual targets', async (fault, nodes) => {
    const { actions } = await run(`${fault}@/snapshot/`, [[3000, 'n4']]);
    expect(actions).toMatchObject(nodes.map((node) => ({ node, atMs: 3000 })));
  });

  test('marks only its own actions', async () => {
    const { actions } = await run('partition,kill=5s@/snapshot/', [[3000, 'n4']]);
    const kinds = new Set(actions.map(({ kind, trigger }) => `${kind} ${trigger?.pattern}`));
    expect(kinds).toEqual(new Set(['cut undefined', 'kill /snapshot/']));
  });

  test('is unproven if its line never comes', async () => {
    const { report, notes } = await run('kill@/snapshot/', []);
    expect(report.faultProven).toBe(false);
    expect(notes).toEqual([['trigger-missed', { fault: 'kill', pattern: '/snapshot/' }]]);
  });
});

describe('its replay', () => {
  const recorded = async (fault = 'pause') => (await run(`${fault}=2s+1s@/snapshot/`, [[9000, 'n4']])).actions;

  test.each([2000, 12_000, 19_000])('follows a line at %i ms to its node, and keeps the length', async (atMs) => {
    const { actions, missed } = await replay(await recorded(), [[atMs, 'n2']]);
    expect(actions).toMatchObject([{ node: 'n2', atMs, untilMs: atMs + 2000, trigger: { node: 'n2' } }]);
    expect(missed).toEqual([]);
  });

  test('catches a line that comes before the recorded run was armed', async () => {
    const { actions } = await run('pause=2s+5s@/snapshot/', [
      [1000, 'n4'],
      [8100, 'n4'],
    ]);
    const again = await replay(actions, [
      [1000, 'n1'],
      [7500, 'n2'],
    ]);
    expect(again.actions.map(({ atMs }) => atMs)).toEqual([1000, 7500]);
  });

  test('keeps a target that did not depend on the line', async () => {
    const { actions } = await replay(await recorded('pause:n4'), [[5000, 'n2']]);
    expect(actions).toMatchObject([{ node: 'n4', atMs: 5000 }]);
  });

  test('still waits after the time before it has been cut out', async () => {
    const moved = (await recorded()).map((action) => ({ ...action, atMs: 0, untilMs: 500 }));
    expect((await replay(moved, [[700, 'n2']])).actions).toMatchObject([{ node: 'n2', atMs: 700, untilMs: 1200 }]);
  });

  test('reports a line that does not come, and injects nothing', async () => {
    expect(await replay(await recorded(), [])).toEqual({
      actions: [],
      missed: [{ fault: 'pause', pattern: '/snapshot/', replayed: true }],
    });
  });
});
