import { expect, test } from 'vitest';
import { DataLossTracker } from '../../../../harness/environments/control/data-loss.ts';

/** Nodes that recover only when the test says so. */
function cluster(size: number) {
  const nodes = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  const emptied: string[] = [];
  const recovered = new Set<string>();
  const dataLoss = new DataLossTracker({
    nodes,
    status: async (id) => ({ id, role: recovered.has(id) ? 'backup' : 'recovering' }),
    hasRecovered: ({ role }) => role !== 'recovering',
    wipe: async (node) => {
      recovered.delete(node);
      emptied.push(node);
    },
  });
  return { dataLoss, emptied, recovered };
}

test('a majority keeps its data, even when several nodes are wiped concurrently', async () => {
  const { dataLoss, emptied } = cluster(5);
  const ends = await Promise.allSettled(['n1', 'n2', 'n3'].map((node) => dataLoss.destroy(node)));
  expect(ends.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected']);
  expect(emptied).toEqual(['n1', 'n2']);
  expect(await dataLoss.missing()).toEqual(['n1', 'n2']);
});

test('a recovered node frees its slot for another, and wiping an empty node again is allowed', async () => {
  const { dataLoss, emptied, recovered } = cluster(3);
  await dataLoss.destroy('n1');
  await dataLoss.destroy('n1');
  await expect(dataLoss.destroy('n2')).rejects.toThrow('n1');
  recovered.add('n1');
  await dataLoss.destroy('n2');
  expect(emptied).toEqual(['n1', 'n1', 'n2']);
});

test.each([1, 2])('no node of a cluster of %i may lose its data', async (size) => {
  await expect(cluster(size).dataLoss.destroy('n1')).rejects.toThrow();
});

test('a removed node counts as missing until it is added back', async () => {
  const { dataLoss, emptied } = cluster(3);
  const done = async () => undefined;
  const operator = dataLoss.guard({ voters: done, remove: done, replace: done, add: done });
  await operator.remove!('n1');
  await expect(dataLoss.destroy('n2')).rejects.toThrow('n1');
  await operator.add('n1');
  await dataLoss.destroy('n2');
  await expect(operator.remove!('n1')).rejects.toThrow('n2');
  expect(emptied).toEqual(['n2']);
});
