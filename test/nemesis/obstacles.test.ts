import { expect, test } from 'vitest';
import type { Cluster, Processes } from '../../nemesis/cluster.ts';
import { drawMinority } from '../../nemesis/minority.ts';
import { choose, parseNemesis } from '../../nemesis/parse-nemesis.ts';

const cluster: Cluster = {
  nodes: ['n1', 'n2', 'n3'],
  clients: [],
  leader: async () => 'n1',
  processes: {} as Processes,
};

function chosen(text: string, obstacles: Partial<Cluster>): string {
  const nemesis = parseNemesis(text);
  if (nemesis.kind === 'unknown') throw new Error(nemesis.why);
  const choice = choose(nemesis, { ...cluster, ...obstacles });
  return choice.kind === 'chosen' ? choice.faults.map(({ name }) => name).join() : choice.why;
}

test.each([
  ['kill', { killObstacle: 'not restorable' }, 'pause', 'stopped'],
  ['pause', { pauseObstacle: 'not restorable' }, 'kill', 'dead'],
])('a %s that cannot be undone is refused by name, and otherwise left out', (fault, obstacles, other, outage) => {
  expect(chosen(fault, obstacles)).toBe(`${fault}: not restorable`);
  expect(chosen('all', obstacles)).toBe(other);
  for (const seed of [0, 1])
    expect(drawMinority({ ...cluster, ...obstacles }, 'n1', seed, () => 0.5)?.outage).toBe(outage);
});
