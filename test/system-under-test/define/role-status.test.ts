import { expect, test } from 'vitest';
import { defineSystem } from '../../../harness/config/define-system.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { RoleDefinition, Status } from '../../../system-under-test/define/definition.ts';

const start = () => ['./server'];

const systemWith = (roles: Readonly<Record<string, RoleDefinition>>) =>
  defineSystem({
    name: 'layers',
    roles: { front: { start }, ...roles },
    clientsUse: 'front',
    connect: () => undefined,
    operations: { read: async () => null },
  }) as unknown as System;

async function healthOf(reported: Readonly<Record<string, Status>>) {
  const role: RoleDefinition = { start, count: 2, status: ({ node }) => reported[node] ?? { leads: false } };
  const { health, topology } = systemWith({ meta: role, store: role });
  const statuses = new Map<string, NodeStatus | undefined>();
  for (const { nodes, status } of topology?.roles ?? [])
    for (const node of nodes)
      statuses.set(node, status ? await status(node, { host: '', port: 0 }, async () => undefined) : { id: node });
  return { leader: health.roles?.leader?.(statuses), problem: health.unrecovered?.(statuses, statuses) };
}

test('terms and indexes are compared only within a role', async () => {
  const leaders = { meta2: { leads: true, term: 1, applied: 3 }, store1: { leads: true, term: 7, applied: 50 } };
  expect(await healthOf(leaders)).toEqual({ leader: ['meta2'], problem: undefined });
  const { problem } = await healthOf({ ...leaders, store2: { leads: false, applied: 3 } });
  expect(problem).toBe("in the role 'store', store2 had applied 3 of 50");
});

test('the leader of another role does not stand in during an election', async () => {
  expect(await healthOf({ store1: { leads: true } })).toEqual({
    leader: [],
    problem: "in the role 'meta', there was no leader",
  });
});

const status = () => true;

test.each([
  [{ front: { start, status } }, "move its 'status' to the top level"],
  [{ db: { address: '127.0.0.1:1', status } }, "does not watch a role with an 'address'"],
  [{ seed: { start, once: true, status } }, "cannot be combined with 'once'"],
])('a status that would never be requested is refused: %#', (roles, message) => {
  expect(() => systemWith(roles)).toThrow(message);
});
