import { expect, test } from 'vitest';
import type { Group } from '../../nemesis/cluster.ts';
import { kill } from '../../nemesis/faults/kill.ts';
import { runFaults } from '../../nemesis/nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { schedule } from '../../nemesis/schedule.ts';
import { FakeCluster } from './fake-cluster.ts';
import { targetingContext } from './targeting-context.ts';
import { VirtualTime } from './virtual-time.ts';

const groups: Group[] = [
  { name: 'a', nodes: ['n1', 'n2', 'n3'], leader: 'n1', term: 9, hasHadLeader: true },
  { name: 'b', nodes: ['n4', 'n5', 'n6'], leader: 'n5', term: 1, hasHadLeader: true },
  { name: 'routers', nodes: ['n7', 'n8'], leader: undefined, term: 0, hasHadLeader: false },
];
const roles = { names: ['leader'], nodesIn: async () => ['n1', 'n5'] };
const clusterOn = (time: VirtualTime) => Object.assign(new FakeCluster(time, 8), { groups: () => groups, roles });

test.each([true, false])('a minority is one within each group (solo: %s)', (solo) => {
  const cluster = clusterOn(new VirtualTime());
  const targets = Array.from({ length: 200 }, (_, seed) => {
    const fault = kill(solo ? undefined : 'minority');
    return fault.aim(targetingContext(cluster, stream(seed, 'minority'), { solo }))!.nodes;
  });
  for (const nodes of targets)
    for (const group of groups) expect(nodes.filter((node) => group.nodes.includes(node)).length).toBeLessThan(2);
  expect(Math.max(...targets.map(({ length }) => length))).toBe(3);
  expect(targets.flat().includes('n5')).toBe(!solo);
});

test('kill:leader reaches the leader of each group', async () => {
  const time = new VirtualTime();
  const faults = [kill('leader')];
  const options = {
    cluster: clusterOn(time),
    faults,
    time,
    note: () => undefined,
    signal: new AbortController().signal,
  };
  const report = await time.run(
    runFaults({ ...options, schedule: schedule(faults, 10_000, 1), random: stream(1, 'run') }),
  );
  const victims = report.faults[0]!.evidence.flatMap(({ target }) => (target as { nodes: string[] }).nodes);
  expect(new Set(victims)).toEqual(new Set(['n1', 'n5']));
});
