import { describe, expect, test } from 'vitest';
import type { RunPlan } from '../../../../harness/config/request.ts';
import { withActionLeaders } from '../../../../harness/store/schedule/action-leaders.ts';
import { endingWithRun } from '../../../../harness/store/schedule/early-stop.ts';
import { asRecorded, playActions, playbackGenerator } from '../../../../harness/store/schedule/playback.ts';
import { ScheduleRecording } from '../../../../harness/store/schedule/recording.ts';
import { RoleTracker } from '../../../../harness/store/schedule/role-tracker.ts';
import { type Schedule, serialiseSchedule } from '../../../../harness/store/schedule/schedule.ts';
import { parseSchedule } from '../../../../harness/store/schedule-file.ts';
import { nsPerMs, type Time } from '../../../../harness/support/time.ts';
import type { Context } from '../../../../harness/workloads/generator/generator.ts';
import type { Action } from '../../../../nemesis/actions/action.ts';
import type { Cluster } from '../../../../nemesis/cluster.ts';
import { between, pick, stream } from '../../../../nemesis/random.ts';
import { Walker } from '../../../../nemesis/walk/walker.ts';
import { sweep } from '../../../checkers/sweep.ts';
import { VirtualTime } from '../../../nemesis/virtual-time.ts';

const signal = new AbortController().signal;
const request: Schedule['request'] = {
  system: 'raft-kv',
  workload: 'register',
  nemesis: 'none',
  environment: 'local',
  nodes: 5,
  concurrency: '1',
  rate: 1,
  timeLimit: '60s',
  seed: 1,
  bugs: [],
  options: {},
};

interface Hit {
  readonly kind: 'kill' | 'pause' | 'cut';
  readonly node: string;
  readonly wasLeader: boolean;
  readonly atMs: number;
}

/** Elects a random healthy node some time after its leader is stopped or isolated. It is the oracle for the roles. */
class ElectingCluster {
  readonly nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  readonly time = new VirtualTime();
  readonly hits: Hit[] = [];
  readonly victims = new Map<string, Hit['kind']>();
  readonly electedMs: number[] = [];
  readonly healedMs: number[] = [];
  leader: string | undefined;
  /** The next leaders; random ones follow. */
  successors: string[] = [];
  electionMs: readonly [number, number] = [100, 1500];
  readonly #random;

  constructor(seed: number, leader?: string) {
    this.#random = stream(seed, 'elections');
    this.leader = leader ?? pick(this.#random, this.nodes);
  }

  #hit(kind: Hit['kind'], node: string): void {
    this.hits.push({ kind, node, wasLeader: node === this.leader, atMs: this.time.nowMs() });
    this.victims.set(node, kind);
    if (node !== this.leader) return;
    // An isolated leader claims its role until the election.
    if (kind !== 'cut') this.leader = undefined;
    void this.time.sleep(between(this.#random, ...this.electionMs)).then(() => {
      const healthy = this.nodes.filter((one) => !this.victims.has(one));
      this.electedMs.push(this.time.nowMs());
      this.leader = this.successors.shift() ?? pick(this.#random, healthy);
    });
  }

  get cluster(): Cluster {
    const heal = async (node: string) => {
      if (this.victims.delete(node)) this.healedMs.push(this.time.nowMs());
    };
    return {
      nodes: this.nodes,
      clients: [],
      leader: async () => {
        const { leader } = this;
        await this.time.sleep([...this.victims.values()].includes('pause') ? 400 : 2);
        return leader;
      },
      processes: {
        kill: async (node) => this.#hit('kill', node),
        pause: async (node) => this.#hit('pause', node),
        start: heal,
        resume: heal,
        state: async () => 'running',
      },
      partitioning: {
        cut: async (links) => {
          for (const node of this.nodes) {
            const isIsolated = links.filter(({ from }) => from === node).length === this.nodes.length - 1;
            if (isIsolated && !this.victims.has(node)) this.#hit('cut', node);
            if (!isIsolated && this.victims.get(node) === 'cut') this.victims.delete(node);
          }
        },
        probe: async () => [],
      },
    };
  }

  record(): ScheduleRecording {
    const time = { nowNs: () => this.time.nowMs() * nsPerMs } as Time;
    const { cluster, leader } = this;
    return new ScheduleRecording({ plan: { request } as RunPlan, cluster, leader, time, recordsActionLeaders: true });
  }
}

/** Hits leaders and followers as faults do: after a query, and with up to two active at once. */
async function recordedRun(seed: number): Promise<{ schedule: Schedule; hits: readonly Hit[] }> {
  const world = new ElectingCluster(seed);
  const { time, nodes, victims } = world;
  const recording = world.record();
  const { cluster } = recording;
  const random = stream(seed, 'faults');
  const cutOff = (node: string) =>
    nodes.filter((to) => to !== node).flatMap((to) => [{ from: node, to }, { from: to, to: node }]); // biome-ignore format: pairs
  const inject = async (kind: Hit['kind']): Promise<() => Promise<void>> => {
    let leader = await cluster.leader();
    while (leader === undefined || victims.has(leader)) leader = await cluster.leader();
    const followers = nodes.filter((node) => node !== leader && !victims.has(node));
    const node = random() < 0.6 ? leader : pick(random, followers);
    await (kind === 'cut' ? cluster.partitioning!.cut(cutOff(node)) : cluster.processes![kind](node));
    if (kind === 'cut') return () => cluster.partitioning!.cut([]);
    return () => cluster.processes![kind === 'kill' ? 'start' : 'resume'](node);
  };
  const faults = async (): Promise<void> => {
    for (let round = 0; round < 3; round++) {
      await time.sleep(between(random, 1600, 2500));
      const heals = [await inject(pick(random, ['kill', 'pause', 'cut'] as const))];
      await time.sleep(between(random, 50, 1000));
      if (random() < 0.7) heals.push(await inject(pick(random, ['kill', 'pause'] as const)));
      await time.sleep(between(random, 1600, 2500));
      for (const heal of heals) await heal();
    }
    await time.sleep(1);
  };
  await time.run(faults());
  return { schedule: recording.schedule, hits: world.hits };
}

async function replay(schedule: Schedule, world: ElectingCluster, peersOf = (_: string) => world.nodes) {
  const { time, leader } = world;
  const recording = world.record();
  const { cluster } = recording;
  const recorderOf = (fault: string) => recording.recorderOf(fault);
  const roles = new RoleTracker({ schedule, cluster, steps: recording, leader, peersOf, time });
  await time.run(playActions(schedule, { cluster, recorderOf, time, signal, note: () => undefined }, roles));
  return { roles, hits: world.hits, victims: world.victims, schedule: recording.schedule };
}

describe('a step that restarts the leader 300 ms after the election of its successor', () => {
  const step = { number: 1, name: 'depose', seed: 7 };
  const electingIn = (ms: number) => Object.assign(new ElectingCluster(ms), { electionMs: [ms, ms] as const });
  async function recordStep() {
    const world = electingIn(600);
    const { time } = world;
    const recording = world.record();
    const { steps } = recording.recorderOf('random-walk');
    const stage = { cluster: steps.inStep(() => step), time, signal, steps };
    const walker = new Walker(stage, { random: stream(1, 'step'), faults: ['kill'], unitMs: 500 });
    const take = async () => {
      await walker.findLeader();
      const { leader } = walker;
      await walker.context().kill(leader);
      await walker.untilNewLeader();
      await time.sleep(300);
      await walker.context().start(leader);
      await time.sleep(100);
    };
    await time.run(take());
    return recording.schedule;
  }

  test.each([50, 600, 1900])('keeps that distance, and its name, if the election takes %i ms', async (ms) => {
    let schedule = await recordStep();
    for (const electionMs of [ms, 1000]) {
      expect(parseSchedule(serialiseSchedule(schedule))).toEqual({ schedule });
      const world = electingIn(electionMs);
      ({ schedule } = await replay(schedule, world));
      expect(Math.abs(world.healedMs[0]! - world.electedMs[0]! - 300)).toBeLessThan(50);
      expect(schedule.actions).toMatchObject([{ kind: 'kill', step }]);
    }
  });

  test('is not waited for once its fault is removed', async () => {
    const schedule = await recordStep();
    const later = { kind: 'pause', node: schedule.elections![0]!.leader, atMs: 900, untilMs: 950 } as const;
    const { roles } = await replay({ ...schedule, actions: [later] }, electingIn(600));
    expect(roles.clock.delayMs).toBe(0);
  });
});

test("a step on one group follows that group's leader", async () => {
  const world = new ElectingCluster(1, 'n1');
  const groupsLedBy = (second: string) => () =>
    [
      { name: 'first', nodes: ['n1', 'n2'], leader: 'n1' },
      { name: 'second', nodes: ['n3', 'n4', 'n5'], leader: second },
    ].map((group) => ({ ...group, term: 1, hasHadLeader: true }));
  const withGroups = (one: ElectingCluster, second: string) =>
    Object.defineProperty(one, 'cluster', { value: { ...one.cluster, groups: groupsLedBy(second) } });
  const recording = withGroups(world, 'n4').record();
  const cluster = recording
    .recorderOf('random-walk')
    .steps.inStep(() => ({ number: 1, name: 'pause the leader', seed: 1, group: 'second' }));
  await world.time.run(cluster.leader().then(() => cluster.processes!.pause('n4')));
  await world.time.run(world.time.sleep(100));
  const { hits } = await replay(recording.schedule, withGroups(new ElectingCluster(2, 'n1'), 'n5'));
  expect(hits).toMatchObject([{ kind: 'pause', node: 'n5' }]);
});

const rolesOf = (hits: readonly Hit[]) => hits.map(({ kind, wasLeader }) => [kind, wasLeader]);

describe.each([...Array(sweep(8)).keys()])('with other elections than in the run of seed %i', (seed) => {
  test('a replay, and a replay of that replay, hit the same roles and heal their victims', async () => {
    const first = await recordedRun(seed);
    let { schedule } = first;
    for (const elections of [seed + 1e6, seed + 2e6]) {
      expect(parseSchedule(serialiseSchedule(schedule))).toEqual({ schedule });
      const again = await replay(schedule, new ElectingCluster(elections));
      expect(rolesOf(again.hits)).toEqual(rolesOf(first.hits));
      expect([...again.victims]).toEqual([]);
      expect(again.roles.notes).toEqual([]);
      schedule = again.schedule;
    }
  });

  test('a schedule with only `leaders` hits the same roles', async () => {
    const { schedule, hits } = await recordedRun(seed);
    const actions = schedule.actions.map(({ leader: _, ...action }) => action);
    const again = await replay({ ...schedule, actions }, new ElectingCluster(seed + 1e6));
    expect(rolesOf(again.hits)).toEqual(rolesOf(hits));
  });

  test('actions keep their roles when earlier ones are removed', async () => {
    const { schedule, hits } = await recordedRun(seed);
    const rest = { ...schedule, leaders: schedule.leaders.slice(0, 1), actions: schedule.actions.slice(-2) };
    const again = await replay(rest, new ElectingCluster(seed + 1e6));
    expect(rolesOf(again.hits)).toEqual(rolesOf(hits.slice(-2)));
  });
});

const scheduleOf = (...actions: Action[]): Schedule => ({
  version: 2,
  request,
  progressTest: false,
  final: true,
  endedMs: 20_000,
  operations: [],
  leaders: [{ node: 'n1', atMs: 0, untilMs: 0 }],
  actions,
});
const stop = (kind: 'kill' | 'pause', node: string, atMs: number, leader: string): Action => ({
  kind,
  node,
  leader,
  atMs,
  untilMs: atMs + 3000,
});

function electing(leader: string, successors: string[], electionMs: number): ElectingCluster {
  const world = new ElectingCluster(1, leader);
  world.successors = successors;
  world.electionMs = [electionMs, electionMs];
  return world;
}

describe('a replay', () => {
  const twoLeaders = scheduleOf(stop('pause', 'n1', 1000, 'n1'), stop('kill', 'n2', 3000, 'n2'));

  test('starts an action on time although queries are slow', async () => {
    const { hits } = await replay(twoLeaders, electing('n3', ['n5'], 500));
    expect(hits.map(({ node, atMs }) => [node, atMs])).toEqual([['n3', 1000], ['n5', 3000]]); // biome-ignore format: pairs
  });

  test('waits for an election, and postpones and maps the operations likewise', async () => {
    const { roles, hits, schedule } = await replay(twoLeaders, electing('n3', ['n5'], 2500));
    const { delayMs } = roles.clock;
    expect(delayMs).toBeGreaterThanOrEqual(500);
    expect(hits[1]).toEqual({ kind: 'kill', node: 'n5', wasLeader: true, atMs: 3000 + delayMs });
    expect(schedule.actions.map(({ untilMs }) => untilMs - delayMs)).toEqual([4000, 6000]);

    const operations = [{ atMs: 3500, client: 0, f: 'read', node: 'n1' }];
    const generator = playbackGenerator({ operations, adapt: asRecorded, beganNs: 0, endNs: 1e12, roles });
    const next = (nowNs: number) => generator.next({ nowNs, free: [0], processOf: () => 0 } as unknown as Context);
    const dueNs = (3500 + delayMs) * nsPerMs;
    expect(next(3500 * nsPerMs)).toMatchObject({ kind: 'wait', untilNs: dueNs });
    expect(next(dueNs)).toMatchObject({ operation: { node: 'n3' } }); // the deposed leader
  });

  test('holds the operations back while it starts to observe the links', async () => {
    const world = electing('n1', [], 1);
    const { time, leader, nodes } = world;
    const links = () => time.sleep(300).then(() => async () => undefined);
    const cluster = { ...world.cluster, hits: { links } };
    const cut: Action = { kind: 'cut', links: [['n1', 'n2']], atMs: 10, untilMs: 20 };
    const schedule = scheduleOf(cut, stop('kill', 'n2', 1000, 'n1'));
    const roles = new RoleTracker({ schedule, cluster, leader, peersOf: () => nodes, time });
    await time.run(playActions(schedule, { cluster, time, signal, note: () => undefined }, roles));
    expect(roles.clock.delayMs).toBeGreaterThanOrEqual(300);
    expect(world.hits[0]!.atMs).toBe(1000 + roles.clock.delayMs);
  });

  test('gives up waiting once, with a note', async () => {
    const schedule = scheduleOf(...twoLeaders.actions, stop('kill', 'n4', 9000, 'n4'));
    const { roles } = await replay(schedule, electing('n1', [], 1e6));
    expect(roles.clock.delayMs).toBeCloseTo(5000);
    expect(roles.notes).toEqual([expect.stringMatching(/kill at 3.* \(no leader was elected\), kill at 9/)]);
  });

  test('does not wait for a leader that it has just killed', async () => {
    const schedule = scheduleOf(stop('kill', 'n1', 1000, 'n1'), stop('kill', 'n2', 1100, 'n1'));
    const { roles, hits } = await replay(schedule, electing('n2', [], 2000));
    expect(hits.map(({ node }) => node)).toEqual(['n2', 'n1']);
    expect([roles.clock.delayMs, roles.notes]).toEqual([0, []]);
  });

  test('keeps an action within its declared role, with a note', async () => {
    const peersOf = (node: string) => (node < 'n3' ? ['n1', 'n2'] : ['n3', 'n4', 'n5']);
    const { roles, hits } = await replay(scheduleOf(stop('kill', 'n1', 1000, 'n1')), electing('n4', [], 1), peersOf);
    expect(hits.map(({ node }) => node)).toEqual(['n1']);
    expect(roles.notes).toEqual([expect.stringContaining('(n4 led instead of n1)')]);
  });

  test('damages no more nodes than the recorded run', async () => {
    const destroy = (atMs: number): Action => ({ kind: 'destroy-data', node: 'n1', leader: 'n1', atMs, untilMs: atMs });
    const schedule = scheduleOf(stop('kill', 'n1', 1000, 'n1'), destroy(1000), destroy(8000));
    const { roles } = await replay(schedule, electing('n3', ['n5'], 100));
    expect(roles.actualOf('n1')).toBe('n3');
    expect(roles.notes).toEqual([expect.stringMatching(/destroy-data at 8.* \(n5 led instead of n3\)/)]);
  });
});

test('a leader that was seen before an earlier fault says nothing about a later action', () => {
  const kill = (node: string, atMs: number): Action => ({ kind: 'kill', node, atMs, untilMs: atMs + 100 });
  const { actions } = withActionLeaders(scheduleOf(kill('n1', 100), kill('n2', 101), kill('n3', 900)));
  expect(actions.map(({ leader }) => leader)).toEqual(['n1', 'n1', undefined]);
});

describe('a stored schedule with the requested time limit', () => {
  const operations = [{ atMs: 4200, client: 0, f: 'read', node: 'n1' }];
  const schedule = { ...scheduleOf(), endedMs: 4000, operations };
  const limitAfter = (next: string, given = schedule) => {
    const phases = [{ name: 'load', startNs: 1e9, endNs: 7e9 }, { name: next, startNs: 7e9 }]; // biome-ignore format: short
    return endingWithRun(given, { phases }).request.timeLimit;
  };

  test('ends where its run stopped', () => {
    expect(limitAfter('stop')).toBe('4201ms');
    expect(limitAfter('stop', { ...schedule, operations: [] })).toBe('6001ms');
  });

  test('keeps it if the load was complete', () => expect(limitAfter('recover')).toBe('60s'));
});

describe('an admin action at the recorded leader', () => {
  const outcome = { node: 'n1', succeeded: true };
  const schedule = scheduleOf({
    kind: 'administer',
    order: 'snapshot',
    choice: 0.07,
    outcome,
    atMs: 1000,
    untilMs: 1000,
    leader: 'n1',
  });

  async function replayed(leader: string, isUserDefined: boolean, peers?: string[]) {
    const world = new ElectingCluster(1, leader);
    const { time, nodes } = world;
    const choices: number[] = [];
    const administration = {
      isUserDefined: () => isUserDefined,
      orders: () => ['snapshot'],
      carryOut: async (_: string, choice: number) => String(choices.push(choice)),
    };
    const cluster = { ...world.cluster, administration };
    const roles = new RoleTracker({ schedule, cluster, leader, peersOf: () => peers ?? nodes, time });
    await time.run(playActions(schedule, { cluster, time, signal, note: () => undefined }, roles));
    return { choices, notes: roles.notes };
  }

  test.each(['n1', 'n2', 'n5'])('runs at %s if that leads the replay', async (leader) => {
    const { choices, notes } = await replayed(leader, true);
    expect(notes).toEqual([]);
    expect(choices.map((choice) => `n${1 + Math.floor(5 * choice)}`)).toEqual([leader]);
  });

  test('keeps its choice in a reference system, where that selects a variant', async () => {
    expect(await replayed('n4', false)).toEqual({ choices: [0.07], notes: [] });
  });

  test('is reported if it cannot follow the leader', async () => {
    const { notes } = await replayed('n4', true, ['n1', 'n2']);
    expect(notes).toEqual([expect.stringMatching(/administer at 1.* \(n4 led instead of n1\)/)]);
  });
});
