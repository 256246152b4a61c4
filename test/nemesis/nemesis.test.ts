import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Cluster, Link, LinkProbe } from '../../nemesis/cluster.ts';
import type { Evidence, Fault, Json, Stage } from '../../nemesis/fault.ts';
import { kill, killKind } from '../../nemesis/faults/kill.ts';
import { link } from '../../nemesis/faults/link.ts';
import { streamDefects } from '../../nemesis/faults/link-target.ts';
import { membership } from '../../nemesis/faults/membership.ts';
import { partition } from '../../nemesis/faults/partition.ts';
import { pause } from '../../nemesis/faults/pause.ts';
import { healAll } from '../../nemesis/heal-all.ts';
import { type NemesisReport, runFaults } from '../../nemesis/nemesis.ts';
import { choose, parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { randomWalk } from '../../nemesis/walk/random-walk.ts';
import { FakeCluster, type Lies } from './fake-cluster.ts';
import { possibleFaults } from './possible-faults.ts';
import { targetingContext } from './targeting-context.ts';
import { VirtualTime } from './virtual-time.ts';

interface Note {
  readonly atMs: number;
  readonly f: string;
  readonly value: { readonly target: Json; readonly evidence?: Evidence };
}

interface Trial {
  readonly faults: readonly Fault[];
  readonly limitMs?: number;
  readonly seed?: number;
  readonly lies?: Lies;
  readonly size?: number;
  readonly prepare?: (cluster: FakeCluster, abort: AbortController, time: VirtualTime) => void;
}

async function trial({ faults, limitMs = 20_000, seed = 1, lies = {}, size = 5, prepare }: Trial) {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time, size, lies);
  const abort = new AbortController();
  const notes: Note[] = [];
  prepare?.(cluster, abort, time);
  const work = runFaults({
    cluster,
    faults,
    schedule: schedule(faults, limitMs, seed),
    time,
    random: stream(seed, 'nemesis'),
    note: (f, value) => notes.push({ atMs: time.nowMs(), f, value: value as unknown as Note['value'] }),
    signal: abort.signal,
  });
  return { report: await time.run(work), notes, cluster, endedAtMs: time.nowMs() };
}

const everything = (): readonly Fault[] => possibleFaults('all');
const named = (report: NemesisReport, name: string) => report.faults.find((fault) => fault.name === name)!;

describe('a nemesis', () => {
  test('records the start and end of each injection and of its heal', async () => {
    const { notes, report } = await trial({ faults: [partition()] });
    const injections = report.faults[0]!.injections;
    expect(injections).toBeGreaterThanOrEqual(2);
    expect(notes).toHaveLength(4 * injections);
    for (let turn = 0; turn < injections; turn++) {
      const four = notes.slice(4 * turn, 4 * turn + 4);
      expect(four.map(({ f }) => f)).toEqual([
        'partition-start',
        'partition-start',
        'partition-stop',
        'partition-stop',
      ]);
      expect(four.map(({ value }) => value.evidence?.proven)).toEqual([undefined, true, undefined, true]);
      expect(new Set(four.map(({ value }) => JSON.stringify(value.target))).size).toBe(1);
    }
  });

  test('proves everything it does to an honest cluster, and leaves nothing behind', async () => {
    for (const fault of everything()) {
      const { report, cluster } = await trial({ faults: [fault] });
      expect(report.faultProven, fault.name).toBe(true);
      expect(report.healing).toEqual({ healed: true, errors: [] });
      expect(cluster.harm).toEqual([]);
    }
  });

  test('leaves nothing behind, whatever faults overlap', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.nat(),
        fc.subarray([...everything()]),
        fc.integer({ min: 2, max: 7 }),
        async (seed, faults, size) => {
          const { report, cluster } = await trial({ faults, seed, size });
          expect(cluster.harm).toEqual([]);
          expect(report.healing.healed).toBe(true);
        },
      ),
      { seed: 20261120, numRuns: 60 },
    );
  });

  test('heals immediately when aborted at any moment, and injects nothing more', async () => {
    await fc.assert(
      fc.asyncProperty(fc.nat(), fc.integer({ min: 0, max: 20_000 }), async (seed, atMs) => {
        let abortedAtMs = Number.POSITIVE_INFINITY;
        const { cluster, notes, endedAtMs } = await trial({
          faults: everything(),
          seed,
          prepare: (_, abort, time) =>
            void time.sleep(atMs).then(() => {
              abortedAtMs = time.nowMs();
              abort.abort();
            }),
        });
        expect(cluster.harm).toEqual([]);
        const begun = notes.filter(({ f, value }) => f.endsWith('-start') && value.evidence === undefined);
        for (const note of begun) expect(note.atMs).toBeLessThanOrEqual(abortedAtMs);
        if (abortedAtMs < Number.POSITIVE_INFINITY) expect(endedAtMs).toBeLessThanOrEqual(abortedAtMs + 1000);
      }),
      { seed: 4, numRuns: 60 },
    );
  });

  test('records an inject that throws as not proven, heals its partial effects, and continues', async () => {
    const { report, cluster } = await trial({
      faults: [kill('majority')],
      prepare: (fake) => {
        let kills = 0;
        fake.before = (what) => {
          if (what.startsWith('kill') && ++kills % 3 === 0) throw new Error('no such luck');
        };
      },
    });
    const { injections, proven, evidence, faultProven } = named(report, 'kill');
    expect(injections).toBeGreaterThanOrEqual(2);
    expect({ proven, faultProven }).toEqual({ proven: 0, faultProven: false });
    expect(evidence[0]!.inject).toMatchObject({ proven: false, measured: { error: 'no such luck' } });
    expect(evidence[0]!.heal).toMatchObject({ proven: true });
    expect(cluster.harm).toEqual([]);
  });

  test('cleans up after a heal that throws', async () => {
    const { report, cluster } = await trial({
      faults: [pause('one')],
      limitMs: 6000,
      prepare: (fake) => {
        let lastResort = false;
        fake.before = (what) => {
          // The fault's own heals fail. The final heal, which starts with the clients, succeeds.
          lastResort ||= what.startsWith('resume c');
          if (what.startsWith('resume n') && !lastResort) throw new Error('not yet');
        };
      },
    });
    expect(named(report, 'pause').evidence[0]!.heal.proven).toBe(false);
    expect(cluster.harm).toEqual([]);
  });

  test('does not trust a cluster that only pretends', async () => {
    const { report } = await trial({ faults: [partition(), kill()], lies: { cutsNothing: true } });
    expect(named(report, 'partition').faultProven).toBe(false);
    expect(named(report, 'kill').faultProven).toBe(true);
    expect(report.faultProven).toBe(false);
  });

  test('reports what it could not heal', async () => {
    const { report } = await trial({ faults: [partition()], lies: { healsNothing: true } });
    expect(report.healing.healed).toBe(false);
    expect(report.healing.errors.join()).toContain('is still down');
  });

  test('targets the only node of a cluster, even in a solo turn', () => {
    const cluster = new FakeCluster(new VirtualTime(), 1);
    for (const solo of [true, false])
      expect(kill().aim(targetingContext(cluster, stream(1, 'kill'), { solo }))?.nodes).toEqual(['n1']);
  });

  test('waits for a target, and skips the turn if none appears', async () => {
    const { report, notes } = await trial({
      faults: [pause()],
      size: 1,
      prepare: (cluster) => void cluster.processes.kill('n1'),
    });
    expect(notes).toEqual([]);
    expect(named(report, 'pause')).toMatchObject({ injections: 0, faultProven: false });
    expect(named(report, 'pause').skipped).toBeGreaterThanOrEqual(2);
  });

  test('first runs every fault alone, however slow its heal, and holds it until the workload has overlapped with it', async () => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time);
    const faults = everything().map((fault) => ({
      ...fault,
      heal: async (stage: Stage, target: Json) => {
        await time.sleep(700);
        return fault.heal(stage, target);
      },
    }));
    const loadNeedsMs = 2500;
    const notes: Note[] = [];
    const work = runFaults({
      cluster,
      faults,
      schedule: schedule(faults, 60_000, 3),
      time,
      random: stream(3, 'nemesis'),
      note: (f, value) => notes.push({ atMs: time.nowMs(), f, value: value as unknown as Note['value'] }),
      watchLoad: () => {
        const metAtMs = time.nowMs() + loadNeedsMs;
        return () => time.nowMs() >= metAtMs;
      },
      signal: new AbortController().signal,
    });
    await time.run(work);
    for (let turn = 0; turn < faults.length; turn++) {
      const four = notes.slice(4 * turn, 4 * turn + 4);
      const { name } = faults.find(({ name }) => four[0]!.f === `${name}-start`)!;
      expect(four.map(({ f }) => f)).toEqual([`${name}-start`, `${name}-start`, `${name}-stop`, `${name}-stop`]);
      expect(four[2]!.atMs - four[1]!.atMs).toBeGreaterThanOrEqual(loadNeedsMs);
    }
  });

  test('repeats a solo fault that no operation overlapped with', async () => {
    const time = new VirtualTime();
    let watched = 0;
    const work = runFaults({
      cluster: new FakeCluster(time),
      faults: [partition()],
      schedule: schedule([partition()], 60_000, 3).filter(({ solo }) => solo),
      time,
      random: stream(3, 'nemesis'),
      note: () => undefined,
      watchLoad: () => {
        const isServed = ++watched === 2; // no operation succeeds the first time
        return () => isServed;
      },
      maxExtensionMs: 60_000,
      signal: new AbortController().signal,
    });
    expect((await time.run(work)).faults[0]).toMatchObject({ injections: 2, proven: 2 });
  });

  test.each([
    ['holds each fault until a slow system serves', 12_000, [1, 1, 1, 1]],
    ['repeats only one fault on a system that never serves', Infinity, [1, 1, 1, 3]],
  ])('before a walk, %s', async (_, outageMs, injections) => {
    const time = new VirtualTime();
    const driven = [partition(), kill(), pause()];
    const faults = [randomWalk(undefined, driven), ...driven];
    const work = runFaults({
      cluster: new FakeCluster(time),
      faults,
      schedule: schedule(faults, 30_000, 3),
      time,
      random: stream(3, 'nemesis'),
      note: () => undefined,
      watchLoad: () => {
        const servedMs = time.nowMs() + outageMs;
        return () => time.nowMs() >= servedMs;
      },
      maxExtensionMs: 120_000,
      signal: new AbortController().signal,
    });
    expect((await time.run(work)).faults.map((fault) => fault.injections).sort()).toEqual(injections);
  });

  test.each([
    [15_000, 500],
    [60_000, 12_000],
  ])('a walk of %i ms on a system with a failover of 12 s has a unit of %i ms', async (turnMs, unitMs) => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time);
    cluster.leader = async () => (time.nowMs() < 12_000 ? 'n1' : 'n2');
    const stage = { cluster, time, turnMs, signal: new AbortController().signal };
    const { measured } = await time.run(randomWalk(undefined, [partition()]).inject(stage, { seed: 1 }));
    expect(measured.unitMs).toBeCloseTo(unitMs, -2);
  });

  test('extends the schedule, if allowed, until every fault has run alone, however slow the host is', async () => {
    const slow = (time: VirtualTime, faults: readonly Fault[]): Fault[] =>
      faults.map((fault) => ({
        ...fault,
        inject: async (stage: Stage, target: Json) => {
          await time.sleep(3000);
          return fault.inject(stage, target);
        },
      }));
    const missing = async (maxExtensionMs: number) => {
      const time = new VirtualTime();
      const faults = slow(time, everything());
      const late: number[] = [];
      const work = runFaults({
        cluster: new FakeCluster(time),
        faults,
        schedule: schedule(faults, 30_000, 3),
        time,
        random: stream(3, 'nemesis'),
        note: () => undefined,
        maxExtensionMs,
        onExtension: (lateMs) => late.push(lateMs),
        signal: new AbortController().signal,
      });
      const report = await time.run(work);
      return {
        missing: report.faults.filter(({ injections }) => injections === 0).length,
        late,
        endedAtMs: time.nowMs(),
      };
    };
    const hurried = await missing(0);
    expect(hurried.missing).toBeGreaterThan(0);
    expect(hurried.late).toEqual([0]);
    const patient = await missing(60_000);
    expect(patient.missing).toBe(0);
    expect(patient.late[0]).toBeGreaterThan(10_000);
    expect(patient.endedAtMs).toBeLessThan(30_000 + patient.late[0]! + 15_000);
  });

  test('ends and heals everything when the history cannot be written', async () => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time);
    const faults = everything();
    let notes = 0;
    const work = runFaults({
      cluster,
      faults,
      schedule: schedule(faults, 20_000, 1),
      time,
      random: stream(1, 'nemesis'),
      note: () => {
        if (++notes > 10) throw new Error('disk full');
      },
      signal: new AbortController().signal,
    });
    await expect(time.run(work)).rejects.toThrow('disk full');
    expect(cluster.harm).toEqual([]);
  });

  test('is deterministic for a seed', async () => {
    const targets = async (faults: readonly Fault[], seed: number) =>
      (await trial({ faults, seed })).notes
        .filter(({ f }) => f.startsWith('partition'))
        .map(({ value }) => value.target);
    expect(await targets([partition()], 5)).toEqual(await targets([partition()], 5));
    expect(await targets([partition()], 5)).not.toEqual(await targets([partition()], 6));
  });

  test('without faults touches nothing', async () => {
    const { report, cluster } = await trial({ faults: [] });
    expect(cluster.log).toEqual([]);
    expect(report).toMatchObject({ faults: [], faultProven: true, healing: { healed: true } });
  });
});

describe('a nemesis spec', () => {
  test('none is no fault', () => expect(parseNemesis('none')).toEqual({ kind: 'faults', faults: [] }));

  test('a list names each fault, variants included', () => {
    const nemesis = parseNemesis('partition:bridge, kill:all,clock');
    expect(nemesis.kind === 'faults' && nemesis.faults.map(({ name }) => name)).toEqual(['partition', 'kill', 'clock']);
  });

  test('a variant is the only one drawn', () => {
    const nemesis = parseNemesis('partition:bridge');
    const time = new VirtualTime();
    const cluster = new FakeCluster(time);
    const fault = nemesis.kind === 'faults' ? nemesis.faults[0]! : undefined;
    for (let seed = 0; seed < 20; seed++) {
      for (const solo of [true, false]) {
        expect(fault!.aim(targetingContext(cluster, stream(seed, 'x'), { solo }))).toMatchObject({ shape: 'bridge' });
      }
    }
  });

  test.each([
    ['', 'no fault given'],
    ['partitoin', '"partitoin"'],
    ['partition:brigde', 'bridge'],
    ['client-pause:all', 'no variant'],
    ['kill,kill:all', 'twice'],
    ['none,kill', '"none"'],
    ['toString', '"toString"'],
  ])('%j is rejected with a reason', (text, why) => {
    const nemesis = parseNemesis(text);
    expect(nemesis.kind === 'unknown' && nemesis.why).toContain(why);
  });

  test('all selects every possible fault, and reports the omitted ones', () => {
    const time = new VirtualTime();
    const { nodes, clients, leader, processes } = new FakeCluster(time);
    const nemesis = parseNemesis('all');
    const choice = nemesis.kind === 'unknown' ? undefined : choose(nemesis, { nodes, clients, leader, processes });
    expect(choice?.kind === 'chosen' && choice.faults.map(({ name }) => name)).toEqual([
      'kill',
      'pause',
      'graceful-restart',
    ]);
    expect(choice?.kind === 'chosen' && choice.leftOut.map(({ name }) => name)).toEqual([
      'partition',
      'clock',
      'link',
      'slow-disk',
      'power',
      'slow-cpu',
      'membership',
      'disk',
      'data-loss',
      'admin',
      'client-pause',
      'lost-reply',
      'connection-reset',
      'stuck-disk',
      'upgrade',
    ]);
  });

  test('a fault requested by name must be possible', () => {
    const time = new VirtualTime();
    const nemesis = parseNemesis('partition:bridge');
    const choice = nemesis.kind === 'unknown' ? undefined : choose(nemesis, new FakeCluster(time, 2));
    expect(choice).toMatchObject({ kind: 'impossible' });
  });

  test('only membership changes that the system supports are drawn', () => {
    const { nodes, clients, leader, membership: all } = new FakeCluster(new VirtualTime());
    const { voters, add, replace } = all;
    const some: Cluster = { nodes, clients, leader, membership: { voters, add, replace } };
    expect(membership('transfer').possible(some)).toContain("does not support 'transfer'");
    expect(membership().possible(some)).toBe(true);
    const drawn = Array.from({ length: 9 }, (_, seed) =>
      membership().aim(targetingContext(some, stream(seed, 'members'), { solo: seed % 2 === 0 })),
    );
    expect(new Set(drawn.map((target) => target?.change))).toEqual(new Set(['replace']));
    const scenario = parseNemesis('concurrent-config-changes');
    expect(
      scenario.kind === 'faults' && scenario.faults[0]!.possible({ ...some, partitioning: {} as never }),
    ).toContain('commands to specific nodes');
  });

  test('byte-stream links get no duplication or reordering', () => {
    const { nodes, clients, leader, linkQualities } = new FakeCluster(new VirtualTime());
    const { shape, unshape, probe } = linkQualities;
    const streams: Cluster = { nodes, clients, leader, linkQualities: { shape, unshape, probe } };
    expect(link('duplicate').possible(streams)).toContain("byte streams, which cannot 'duplicate'");
    expect(link('loss').possible(streams)).toBe(true);
    const drawn = Array.from(
      { length: 40 },
      (_, seed) => link().aim(targetingContext(streams, stream(seed, 'link')))?.defect,
    );
    expect(new Set(drawn)).toEqual(new Set(streamDefects));
  });
});

test('healing reports failed repairs and completes the others', async () => {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time, 3);
  await cluster.processes.kill('n2');
  await cluster.processes.pause('n3');
  await cluster.partitioning.cut([{ from: 'n1', to: 'n3' }]);
  cluster.before = (what) => {
    if (what === 'start n2') throw new Error('its disk is broken');
  };
  const { healed, errors } = await healAll(cluster);
  expect(healed).toBe(false);
  expect(errors[0]).toBe('start n2: its disk is broken');
  expect(cluster.harm).toEqual(['n2 gone']);
});

test('a link with one late reply is not mistaken for a cut one', async () => {
  const asked: (readonly Link[])[] = [];
  const probe = async (links: readonly Link[]): Promise<LinkProbe[]> => {
    asked.push(links);
    const isLate = ({ from }: Link) => from === 'n2' && asked.length === 1;
    return links.map((link) => ({ link, state: isLate(link) ? 'cut' : 'through', how: 'scripted' }));
  };
  const partitioning = { cut: async () => undefined, probe };
  const healing = await healAll({ nodes: ['n1', 'n2'], clients: [], leader: async () => 'n1', partitioning });
  expect(healing).toEqual({ healed: true, errors: [] });
  expect(asked[1]).toEqual([{ from: 'n2', to: 'n1' }]);
});

test.each([
  [['kill', 'pause'], true],
  [['kill', 'partition'], false],
  [['link'], false],
  [['figure-8'], false],
])('after %j, a cluster with a silent link counts as healed: %s', async (faults, expected) => {
  const cluster = new FakeCluster(new VirtualTime(), 3, { healsNothing: true });
  await cluster.partitioning.cut([{ from: 'n1', to: 'n2' }]);
  expect((await healAll(cluster, faults)).healed).toBe(expected);
});

describe('a very long run', () => {
  const brief = (): Fault => ({ ...(pause() as Fault), timing: { holdMs: [10, 10], gapMs: [10, 10] } });

  test('plans only its first turns in advance, and can be interrupted', async () => {
    const limitMs = 50 * 24 * 3_600_000;
    expect(schedule([brief()], limitMs, 1).length).toBeLessThan(10_000);
    const { report, endedAtMs } = await trial({
      faults: [brief()],
      limitMs,
      prepare: (_, abort, time) => void time.sleep(5000).then(() => abort.abort()),
    });
    expect(endedAtMs).toBeLessThan(6000);
    expect(report.healing.healed).toBe(true);
  });

  test('injects the later turns too, up to its end', async () => {
    const planned = schedule([brief()], 110_000, 1).at(-1)!;
    const { report } = await trial({ faults: [brief()], limitMs: 110_000 });
    expect(planned.atMs).toBeLessThan(105_000);
    expect(named(report, 'pause').evidence.at(-1)!.startedAtMs).toBeGreaterThan(108_000);
  });
});

test('a fault on the leader waits during an election, and does not hit a follower instead', async () => {
  const { report } = await trial({
    faults: [killKind.make('leader', { leaseMs: 0 })],
    prepare: (cluster, _, time) => {
      cluster.leader = async () => (time.nowMs() < 4000 || time.nowMs() > 12_000 ? 'n1' : undefined);
    },
  });
  const { evidence, skipped } = named(report, 'kill');
  expect(evidence.map(({ target }) => target)).toEqual(evidence.map(() => ({ targetSet: 'leader', nodes: ['n1'] })));
  expect(evidence.at(-1)!.startedAtMs).toBeGreaterThan(12_000);
  expect(skipped).toBeGreaterThan(0);
});
