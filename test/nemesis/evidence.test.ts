import { describe, expect, test } from 'vitest';
import type { Fault, Json } from '../../nemesis/fault.ts';
import { type AdminTarget, admin } from '../../nemesis/faults/admin.ts';
import { clientPause } from '../../nemesis/faults/client-pause.ts';
import { clock } from '../../nemesis/faults/clock.ts';
import { dataLoss } from '../../nemesis/faults/data-loss.ts';
import { disk, diskFaultKinds } from '../../nemesis/faults/disk.ts';
import { gracefulRestart } from '../../nemesis/faults/graceful-restart.ts';
import { kill } from '../../nemesis/faults/kill.ts';
import { link } from '../../nemesis/faults/link.ts';
import { linkDefects } from '../../nemesis/faults/link-target.ts';
import { membership } from '../../nemesis/faults/membership.ts';
import { partition } from '../../nemesis/faults/partition.ts';
import { shapeNames } from '../../nemesis/faults/partition-shapes.ts';
import { pause } from '../../nemesis/faults/pause.ts';
import { power } from '../../nemesis/faults/power.ts';
import { skewedLeader } from '../../nemesis/faults/skewed-leader.ts';
import { slowCpu } from '../../nemesis/faults/slow-cpu.ts';
import { slowDisk } from '../../nemesis/faults/slow-disk.ts';
import { staleLeader } from '../../nemesis/faults/stale-leader.ts';
import { stuckDisk } from '../../nemesis/faults/stuck-disk.ts';
import { upgrade } from '../../nemesis/faults/upgrade.ts';
import { stream } from '../../nemesis/random.ts';
import { FakeCluster, type Lies } from './fake-cluster.ts';
import { targetingContext } from './targeting-context.ts';
import { VirtualTime } from './virtual-time.ts';

/** Runs a fault against a cluster that may lie. `between` runs just before the injection. */
async function injectAndHeal(
  fault: Fault,
  lies: Lies = {},
  meddle: (cluster: FakeCluster) => Promise<unknown> = async () => undefined,
) {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time, 5, lies);
  return time.run(
    (async () => {
      const target = fault.aim(targetingContext(cluster, stream(7, fault.name))) as Json;
      const stage = { cluster, time, signal: new AbortController().signal };
      await meddle(cluster);
      const inject = await fault.inject(stage, target);
      const harm = cluster.harm;
      const heal = await fault.heal(stage, target);
      const again = await fault.heal(stage, target);
      return { target, inject, harm, heal, again, left: cluster.harm };
    })(),
  );
}

const honest: readonly (readonly [string, Fault])[] = [
  ...shapeNames.map((shape) => [`partition:${shape}`, partition(shape)] as const),
  ['kill', kill()],
  ['kill:all', kill('all')],
  ['graceful-restart', gracefulRestart()],
  ['graceful-restart:all', gracefulRestart('all')],
  ['pause', pause()],
  ['pause:all', pause('all')],
  ['clock:jump', clock('jump')],
  ['clock:drift', clock('drift')],
  ['clock:strobe', clock('strobe')],
  ...linkDefects.map((kind) => [`link:${kind}`, link(kind)] as const),
  ['slow-disk', slowDisk()],
  ['slow-cpu', slowCpu()],
  ['stuck-disk', stuckDisk()],
  ['stale-leader', staleLeader()],
  ['skewed-leader', skewedLeader()],
  ['power', power()],
  ['membership:remove', membership('remove')],
  ['membership:replace', membership('replace')],
  ...diskFaultKinds.map((kind) => [`disk:${kind}`, disk(kind)] as const),
  ['data-loss', dataLoss()],
  ['client-pause', clientPause({ leaseMs: 1000 })],
];

describe('a fault that takes effect', () => {
  test.each(honest)('%s is proven, and heals completely and idempotently', async (_, fault) => {
    const { inject, harm, heal, again, left } = await injectAndHeal(fault);
    expect(inject).toMatchObject({ proven: true });
    expect(harm).not.toEqual([]);
    expect(heal).toMatchObject({ proven: true });
    expect(again).toMatchObject({ proven: true });
    expect(left).toEqual([]);
  });

  test.each(honest)('%s reports only JSON values', async (_, fault) => {
    const { target, inject, heal } = await injectAndHeal(fault);
    for (const value of [target, inject, heal]) expect(JSON.parse(JSON.stringify(value))).toEqual(value);
  });
});

test('a disk error that no call meets counts neither way', async () => {
  const { inject } = await injectAndHeal(disk('error'), { failsNoCalls: true });
  expect(inject).toMatchObject({ proven: false, unmeasurable: true });
});

test('a restart is not proven by nodes that had to be killed', async () => {
  const { inject, left } = await injectAndHeal(gracefulRestart('all'), { ignoresSigterm: true });
  expect(inject).toMatchObject({ proven: false, miss: { kind: 'inapplicable' } });
  expect(left).toEqual([]);
});

describe('a skewed leader', () => {
  test.each([{ cutsNothing: true }, { skewsNothing: true }])('is refuted with %j', async (lies) => {
    const { inject } = await injectAndHeal(skewedLeader(), lies);
    expect(inject.proven).toBe(false);
    expect(inject.unmeasurable).toBeUndefined();
  });
});

describe('an upgrade', () => {
  test('is proven when the nodes are ready, and is undone', async () => {
    const { inject, harm, heal, left } = await injectAndHeal(upgrade('all'));
    expect(inject).toMatchObject({ proven: true, measured: { serving: ['n1', 'n2', 'n3', 'n4', 'n5'] } });
    expect(harm).toHaveLength(5);
    expect(heal).toMatchObject({ proven: true });
    expect(left).toEqual([]);
  });

  test('stops at the first node that does not come back', async () => {
    const { harm, left } = await injectAndHeal(upgrade('all'), { upgradesFail: true });
    expect(harm).toEqual(['n1 upgraded']);
    expect(left).toEqual([]);
  });
});

describe('admin actions', () => {
  test("are drawn in turn, and are proven by the system's response", async () => {
    const { inject, target } = await injectAndHeal(admin());
    expect(inject).toMatchObject({ proven: true, what: `${(target as AdminTarget).order} done` });
  });

  test('count neither way when they are refused', async () => {
    const { inject } = await injectAndHeal(admin(), {}, async (cluster) => {
      cluster.before = (what) => {
        if (what.startsWith('carry-out')) throw new Error('a range is moving');
      };
    });
    expect(inject).toMatchObject({ unmeasurable: true, what: expect.stringContaining('a range is moving') });
  });
});

describe('a fault that has no effect is not proven', () => {
  test.each([
    ['cutsNothing', partition('halves')],
    ['cutsNothing', partition('one-way')],
    ['cutsEverything', partition('one-way')],
    ['cutsEverything', partition('halves')],
    ['cutsBothWays', partition('one-way')],
    ['killsNothing', kill('one')],
    ['pausesNothing', pause('majority')],
    ['pausesNothing', clientPause({ leaseMs: 1000 })],
    ['pausesNothing', staleLeader()],
    ['upgradesFail', upgrade('all')],
    ['forgetsNothing', power('one')],
    ['skewsNothing', clock('jump')],
    ['skewsNothing', clock('drift')],
    ['skewsNothing', clock('strobe')],
    ['shapesNothing', link('delay')],
    ['shapesNothing', link('jitter')],
    ['shapesNothing', link('loss')],
    ['shapesNothing', link('bandwidth')],
    ['shapesNothing', link('duplicate')],
    ['shapesNothing', link('reorder')],
    ['removesNothing', membership('remove')],
    ['removesNothing', membership('replace')],
    ['keepsItsLeader', membership('transfer')],
    ['fillsNothing', disk('full')],
    ['startsOnAnything', disk('flip')],
    ['destroysNothing', dataLoss('one')],
  ] as const)('%s: %o', async (lie, fault: Fault) => {
    const { inject } = await injectAndHeal(fault, { [lie]: true });
    expect(inject.proven).toBe(false);
    expect(inject.unmeasurable).toBeUndefined();
  });

  test('membership, if the member list is misread as empty', async () => {
    const misread = async (cluster: FakeCluster) => Object.assign(cluster.membership, { voters: async () => [] });
    expect((await injectAndHeal(membership('remove'), {}, misread)).inject.proven).toBe(false);
  });

  test('the heal of a lossy link, if most probes are fast but the loss remains', async () => {
    const stayLossy = async ({ linkQualities }: FakeCluster) =>
      Object.assign(linkQualities, { unshape: async () => {} });
    const { inject, heal } = await injectAndHeal(link('loss'), {}, stayLossy);
    expect([inject.proven, heal.proven, heal.unmeasurable]).toEqual([true, false, undefined]);
  });

  test('slow-disk, if syncs are no slower', async () => {
    const { inject } = await injectAndHeal(slowDisk('one'), { slowsNothing: true });
    expect(inject.proven).toBe(false);
  });

  test('stuck-disk, if no sync blocks', async () => {
    const { inject } = await injectAndHeal(stuckDisk('one'), { stallsNothing: true });
    expect(inject).toMatchObject({ proven: false, unmeasurable: true });
  });

  test('slow-cpu, if no node is throttled', async () => {
    const { inject } = await injectAndHeal(slowCpu('one'), { starvesNothing: true });
    expect(inject).toMatchObject({ proven: false, unmeasurable: true });
  });

  test('the heal of data-loss, if no node recovers its data', async () => {
    const { inject, heal } = await injectAndHeal(dataLoss('minority'), { recoversNothing: true });
    expect(inject.proven).toBe(true);
    expect(heal).toMatchObject({ proven: false, unmeasurable: true });
  });

  test('a heal that has no effect is not proven either', async () => {
    const { heal } = await injectAndHeal(partition('halves'), { healsNothing: true });
    expect(heal.proven).toBe(false);
  });
});

describe('evidence', () => {
  test.each([
    [1000, { proven: true }],
    [60_000, { proven: false, unmeasurable: true }],
  ])('of jitter, on links that are already erratic for %d ms', async (ms, expected) => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time, 3);
    const stage = { cluster, time, signal: new AbortController().signal };
    const { probe } = cluster.linkQualities;
    cluster.linkQualities.probe = async (links) =>
      (await probe(links)).map((one, at) => (time.nowMs() < ms ? { ...one, roundTripMs: 50 + 20 * at } : one));
    const target = { defect: 'jitter', delayMs: 10, jitterMs: 40, links: [['n1', 'n2']] } as const;
    expect(await time.run(link().inject(stage, target))).toMatchObject(expected);
  });

  test.each([
    [1, true],
    [Number.POSITIVE_INFINITY, false],
  ])('of a healed link whose next %d probes are slow', async (slowProbes, isProven) => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time, 3);
    const stage = { cluster, time, signal: new AbortController().signal };
    const { probe } = cluster.linkQualities;
    let probes = 0;
    cluster.linkQualities.probe = async (links) =>
      (await probe(links)).map((one) => (probes++ < slowProbes ? { ...one, roundTripMs: 300 } : one));
    const target = { defect: 'delay', delayMs: 250, links: [['n1', 'n2']] } as const;
    expect(await time.run(link().heal(stage, target))).toMatchObject({ proven: isProven });
  });

  test('of a partition: silence proves nothing if no other link replies and none did before', async () => {
    const { inject } = await injectAndHeal(
      partition('isolate-one'),
      { cutsEverything: true, healsNothing: true },
      async (cluster) => {
        await cluster.partitioning.cut([{ from: 'n1', to: 'n2' }]);
      },
    );
    expect(inject).toMatchObject({ proven: false, unmeasurable: true });
  });

  test('of a partition whose nodes are dead counts neither way', async () => {
    const { inject, heal } = await injectAndHeal(partition('leader-alone'), {}, (cluster) =>
      cluster.processes.kill('n1'),
    );
    expect(inject).toMatchObject({ proven: false, unmeasurable: true });
    expect(heal).toMatchObject({ unmeasurable: true });
  });

  test.each([true, false])('of a drift uses the wall clock if no other is readable: %s', async (done) => {
    const { inject, heal } = await injectAndHeal(clock('drift'), { skewsNothing: !done }, async ({ clocks }) => {
      const { read } = clocks;
      const readWall = async (node: string) => ({ ...(await read(node)), monotonicMs: undefined });
      Object.assign(clocks, { read: readWall });
    });
    expect(inject).toMatchObject({ proven: done, what: expect.stringContaining('wall clock runs at') });
    expect(heal).toMatchObject({ proven: true });
  });

  test('of a pause: a node that was already killed is inconclusive, and the heal does not start it', async () => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time, 3);
    const stage = { cluster, time, signal: new AbortController().signal };
    const target = { targetSet: 'one', nodes: ['n2'] } as const;
    await cluster.processes.kill('n2');
    expect(await pause().inject(stage, target)).toMatchObject({ unmeasurable: true });
    await pause().heal(stage, target);
    expect(cluster.harm).toEqual(['n2 gone']);
  });

  test.each([
    ['kill', kill('all')],
    ['disk:full', disk('full')],
  ])('of %s: a node that was already dead does not count', async (_, fault: Fault) => {
    const { inject } = await injectAndHeal(fault, {}, ({ nodes, processes }) => Promise.all(nodes.map(processes.kill)));
    expect(inject).toMatchObject({ proven: false, unmeasurable: true });
  });

  test.each([
    [0, true],
    [4096, false],
  ])('of a full disk whose node keeps running with %i bytes left', async (left, isProven) => {
    const { inject } = await injectAndHeal(disk('full'), {}, async ({ space }) => {
      Object.assign(space, { fill: async () => undefined, leftBytes: async () => left });
    });
    expect(inject).toMatchObject({ proven: isProven });
    expect(inject.unmeasurable).toBeUndefined();
  });

  test('of a kill: a paused node dies too', async () => {
    const { inject, left } = await injectAndHeal(kill('all'), {}, (cluster) => cluster.processes.pause('n3'));
    expect(inject).toMatchObject({ proven: true });
    expect(left).toEqual([]);
  });

  test('of a clock: a paused node cannot be healed, and the heal reports that', async () => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time, 3);
    const stage = { cluster, time, signal: new AbortController().signal };
    const target = { targetSet: 'one', nodes: ['n2'], change: { kind: 'jump', byMs: 5000 } } as const;
    expect(await time.run(clock().inject(stage, target))).toMatchObject({ proven: true });
    await cluster.processes.pause('n2');
    expect(await time.run(clock().heal(stage, target))).toMatchObject({ proven: false });
    await cluster.processes.resume('n2');
    expect(await time.run(clock().heal(stage, target))).toMatchObject({ proven: true });
    expect(cluster.harm).toEqual([]);
  });

  test('of a slow disk: a node killed in the meantime is inconclusive, since its delay ended with it', async () => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time, 3, { slowsNothing: true });
    const stage = { cluster, time, signal: new AbortController().signal };
    const target = { targetSet: 'one', nodes: ['n2'], syncMs: 50 } as const;
    void time.sleep(300).then(() => cluster.processes.kill('n2'));
    expect(await time.run(slowDisk().inject(stage, target))).toMatchObject({ proven: false, unmeasurable: true });
  });

  test('of a clock: a node killed in the meantime is inconclusive, and a running but silent one is not proven', async () => {
    for (const [taken, expected] of [
      [true, true],
      [false, undefined],
    ] as const) {
      const time = new VirtualTime();
      const cluster = new FakeCluster(time, 3);
      const stage = { cluster, time, signal: new AbortController().signal };
      cluster.before = (what) => {
        if (what !== 'jump n2') return;
        if (taken) void cluster.processes.pause('n2');
        throw new Error('no answer');
      };
      const target = { targetSet: 'one', nodes: ['n2'], change: { kind: 'jump', byMs: 5000 } } as const;
      const evidence = await time.run(clock().inject(stage, target));
      expect([evidence.proven, evidence.unmeasurable]).toEqual([false, expected]);
    }
  });

  test('of a clock that cannot be read is inconclusive', async () => {
    const time = new VirtualTime();
    const { nodes, clients, clocks, processes } = new FakeCluster(time, 3);
    const read = () => Promise.reject(new Error('no answer'));
    const cluster = { nodes, clients, processes, clocks: { ...clocks, read }, leader: async () => undefined };
    const target = { targetSet: 'one', nodes: ['n2'], change: { kind: 'jump', byMs: 5000 } } as const;
    const evidence = clock().inject({ cluster, time, signal: new AbortController().signal }, target);
    expect(await time.run(evidence)).toMatchObject({ proven: false, unmeasurable: true });
  });

  test('of a partition: probing continues until a dead node is back', async () => {
    const time = new VirtualTime();
    const cluster = new FakeCluster(time, 3);
    const stage = { cluster, time, signal: new AbortController().signal };
    const target = partition('leader-alone').aim(
      targetingContext(cluster, stream(1, ''), { leader: 'n2', running: [] }),
    )!;
    await cluster.processes.kill('n2');
    void time.sleep(700).then(() => cluster.processes.start('n2'));
    expect(await time.run(partition().inject(stage, target))).toMatchObject({ proven: true });
    expect(time.nowMs()).toBeGreaterThanOrEqual(700);
  });

  test('of a degraded link: a link that was already as slow proves nothing', async () => {
    const { inject } = await injectAndHeal(link('delay'), {}, async (cluster) => {
      const all = cluster.nodes.flatMap((from) =>
        cluster.nodes.filter((to) => to !== from).map((to) => ({ from, to })),
      );
      await cluster.linkQualities.shape(all, { delayMs: 280 });
    });
    expect(inject).toMatchObject({ proven: false, unmeasurable: true });
  });
});

test('drift stays within eight per cent, and jumps within three minutes', () => {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time);
  const random = stream(3, 'clock');
  const kinds = new Set<string>();
  for (let draw = 0; draw < 500; draw++) {
    const target = clock().aim(targetingContext(cluster, random));
    const change = target!.change;
    kinds.add(change.kind);
    if (change.kind === 'drift') expect(Math.abs(change.rate - 1)).toBeLessThanOrEqual(0.08 + 1e-9);
    else expect(Math.abs(change.byMs)).toBeLessThanOrEqual(180_000);
  }
  expect([...kinds].sort()).toEqual(['drift', 'jump', 'rewind', 'strobe']);
});
