import { expect, test } from 'vitest';
import { topologies } from '../../../../../harness/extensions/maelstrom/settings.ts';
import { topologyOf } from '../../../../../harness/extensions/maelstrom/workloads/topology.ts';

test.each([
  ['grid', 'db eca b ae bd'],
  ['line', 'b ac bd ce d'],
  ['total', 'bcde acde abde abce abcd'],
  ['tree', 'bc ade a b b'],
  ['tree2', 'bc ade a b b'],
  ['tree3', 'bcd ae a a b'],
  ['tree4', 'bcde a a a a'],
] as const)('%s of five nodes', (name, neighbors) => {
  expect(Object.values(topologyOf(name, [...'abcde']))).toEqual(neighbors.split(' ').map((names) => [...names]));
});

test.each(topologies)('%s is symmetric and connected at every size', (name) => {
  for (let size = 1; size <= 26; size++) {
    const nodes = Array.from({ length: size }, (_, i) => `n${i}`);
    const topology = topologyOf(name, nodes);
    const reached = new Set(['n0']);
    for (const node of reached) for (const other of topology[node]!) reached.add(other);
    expect(reached.size).toBe(size);
    expect(nodes.filter((a) => topology[a]!.some((b) => b === a || !topology[b]!.includes(a)))).toEqual([]);
  }
});
