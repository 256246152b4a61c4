import { expect, test } from 'vitest';
import { stayedDown } from '../../../../harness/run/phases/stayed-down.ts';
import type { Topology } from '../../../../system-under-test/contract/topology.ts';

const topology = {
  roles: [
    { name: 'monitor', nodes: ['monitor1'], dependsOn: [] },
    { name: 'db', nodes: ['db1', 'db2'], dependsOn: ['monitor'] },
  ],
  clientsUse: 'db',
} as unknown as Topology;
const attempts = new Map([
  ['db1', { tried: 9, ok: 9 }],
  ['db2', { tried: 3, ok: 0 }],
]);
const statusesWith = (db2: { id: string } | undefined) =>
  new Map([
    ['monitor1', { id: 'monitor1' }],
    ['db1', { id: 'db1' }],
    ['db2', db2],
  ]);

test('a ready node that fails every final operation has stayed down, unless only the leader serves', () => {
  const statuses = statusesWith({ id: 'db2' });
  expect(stayedDown(topology, {}, statuses, attempts)).toContain('none of 3 operations on db2 succeeded');
  expect(stayedDown(topology, { servedBy: 'leader' }, statuses, attempts)).toBeUndefined();
});

test('a follower that is not ready has stayed down', () => {
  expect(stayedDown(topology, { servedBy: 'leader' }, statusesWith(undefined), attempts)).toMatch(
    /^db2 stayed down .*: it did not become ready$/,
  );
});
