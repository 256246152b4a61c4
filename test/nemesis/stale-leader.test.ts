import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type StaleLeaderTarget, staleLeader } from '../../nemesis/faults/stale-leader.ts';
import { defaultFaultSettings, parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster, type Lies } from './fake-cluster.ts';
import { targetingContext } from './targeting-context.ts';
import { VirtualTime } from './virtual-time.ts';

const fault = staleLeader();
const steps = (...nodes: string[]) => nodes.map((node) => ({ node, thenMs: 10 }));
const gradual: StaleLeaderTarget = { nodes: ['n1'], lost: steps('n3', 'n2'), found: steps('n2', 'n3') };

/** The cluster's active faults just before each step. */
async function statesOf(target: StaleLeaderTarget, lies: Lies = {}, size = 3) {
  const time = new VirtualTime();
  const cluster = new FakeCluster(time, size, lies);
  const states: string[] = [];
  cluster.before = () => {
    const state = cluster.harm.toSorted().join(', ');
    if (state !== states.at(-1)) states.push(state);
  };
  const stage = { cluster, time, signal: new AbortController().signal };
  const work = async () => {
    const inject = await fault.inject(stage, target);
    cluster.leaderIs = 'n2';
    return { inject, heal: await fault.heal(stage, target), states, left: cluster.harm };
  };
  return time.run(work());
}

describe('a stale leader', () => {
  test('loses its followers one by one, is paused, and reconnects to its successor last', async () => {
    const { inject, heal, states, left } = await statesOf(gradual);
    expect(states).toEqual([
      '',
      'n3>n1 cut',
      'n1>n2 cut, n3>n1 cut',
      'n1>n2 cut, n1>n3 cut, n2>n1 cut, n3>n1 cut',
      'n1 stopped, n1>n2 cut, n1>n3 cut, n2>n1 cut, n3>n1 cut',
      'n1>n2 cut, n1>n3 cut, n2>n1 cut, n3>n1 cut',
      'n1>n2 cut, n1>n3 cut, n2>n1 cut',
      'n1>n2 cut, n1>n3 cut',
      '',
    ]);
    expect(inject.proven).toBe(true);
    expect(heal).toMatchObject({ proven: true, measured: { successor: 'n2' } });
    expect(left).toEqual([]);
  });

  test('keeps a minority on its side, partitioned from the successor until the end', async () => {
    const others = steps('n3', 'n4', 'n2');
    const { states, left } = await statesOf({ nodes: ['n1', 'n5'], lost: others, found: others }, {}, 5);
    const fromThePause = states.slice(
      states.findIndex((state) => state.includes('stopped')),
      -1,
    );
    expect(fromThePause).toContainEqual(expect.stringMatching(/n1 stopped.*n5 stopped/));
    expect(fromThePause.at(-1)).not.toMatch(/stopped|>n1/);
    for (const state of fromThePause) {
      expect(state).toMatch(/n2>n5 cut.*n3>n5 cut.*n4>n5 cut/);
      expect(state).not.toMatch(/n1>n5|n5>n1/);
    }
    expect(left).toEqual([]);
  });

  test('is not proven where links cannot really be cut', async () => {
    const { inject } = await statesOf(gradual, { cutsNothing: true });
    expect(inject).toMatchObject({ proven: false, what: 'n3>n1 still carries data after the cut' });
  });

  test('is gradual every other time', () => {
    const context = targetingContext(new FakeCluster(new VirtualTime()), stream(1, 'victims'));
    const lengths = Array.from({ length: 10 }, () => fault.aim(context)!.lost.length);
    expect(lengths.toSorted()).toEqual([0, 0, 0, 0, 0, 3, 3, 3, 3, 3]);
  });

  test('is part of all for user-defined systems, and overlaps no other fault there', () => {
    const [builtIn, pluggedIn] = [false, true].map((pluggedIn) => {
      const all = parseNemesis('all', { ...defaultFaultSettings, pluggedIn });
      return all.kind === 'all' ? all.faults : [];
    });
    expect(builtIn!.map(({ name }) => name)).not.toContain(fault.name);
    const property = fc.property(fc.integer({ min: 20_000, max: 300_000 }), fc.integer(), (limitMs, seed) => {
      const turns = schedule(pluggedIn!, limitMs, seed);
      const own = turns.filter((turn) => turn.fault === fault.name);
      expect(own.length).toBeGreaterThan(0);
      for (const one of own) {
        const meanwhile = turns.filter(({ atMs, forMs }) => atMs < one.atMs + one.forMs && one.atMs < atMs + forMs);
        expect(meanwhile).toEqual([one]);
      }
      expect(turns.at(-1)!.fault).not.toBe(fault.name);
    });
    fc.assert(property, { seed: 20261225, numRuns: 200 });
  });
});
