import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Fault } from '../../nemesis/fault.ts';
import { targetSets } from '../../nemesis/faults/targets.ts';
import { stream } from '../../nemesis/random.ts';
import { shuffledChoices } from '../../nemesis/shuffled-choices.ts';
import { FakeCluster } from './fake-cluster.ts';
import { possibleFaults } from './possible-faults.ts';
import { targetingContext } from './targeting-context.ts';
import { VirtualTime } from './virtual-time.ts';

const onNodes = possibleFaults('all').filter(({ name }) => name !== 'client-pause' && name !== 'admin');

describe('a solo fault', () => {
  test.each(onNodes.map((fault) => [fault.name, fault] as const))(
    '%s spares the leader and a majority',
    (_name, fault: Fault) => {
      fc.assert(
        fc.property(fc.integer(), fc.integer({ min: 3, max: 7 }), (seed, size) => {
          const cluster = new FakeCluster(new VirtualTime(), size);
          const target = fault.aim(targetingContext(cluster, stream(seed, 'x'), { solo: true }));
          const { nodes, cut, links } = target as { nodes?: string[]; cut?: string[][]; links?: string[][] };
          if (nodes !== undefined) {
            expect(nodes.length).toBeGreaterThan(0);
            expect(nodes.length).toBeLessThanOrEqual((size - 1) / 2);
            expect(nodes).not.toContain('n1');
            return;
          }
          const pairs = cut ?? links ?? [];
          const apart = pairs.filter(([from]) => from === 'n1').map(([, to]) => to);
          const whole = cluster.nodes.filter((node) => !apart.includes(node));
          expect(apart.length).toBeGreaterThan(0);
          expect(whole.length).toBeGreaterThan(size / 2);
          expect(pairs.filter((pair) => pair.every((node) => whole.includes(node)))).toEqual([]);
        }),
        { seed: 20261120, numRuns: 200 },
      );
    },
  );
});

describe('shuffled choices', () => {
  test('are each drawn once before any repeats, in varying order', () => {
    const orders = new Set<string>();
    for (let seed = 0; seed < 50; seed++) {
      const draw = shuffledChoices(stream(seed, 'x'));
      for (let round = 0; round < 3; round++) {
        const drawn = targetSets.map(() => draw(targetSets));
        expect([...drawn].sort()).toEqual([...targetSets].sort());
        orders.add(drawn.join());
      }
    }
    expect(orders.size).toBeGreaterThan(30);
  });

  test('are private to each fault: five kills cover all five target sets', () => {
    const kill = onNodes.find(({ name }) => name === 'kill')!;
    const cluster = new FakeCluster(new VirtualTime(), 5);
    const random = stream(4, 'x');
    const context = targetingContext(cluster, random, { draw: shuffledChoices(random) });
    const drawn = targetSets.map(() => (kill.aim(context) as { targetSet: string }).targetSet);
    expect(drawn.sort()).toEqual([...targetSets].sort());
  });
});
