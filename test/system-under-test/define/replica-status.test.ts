import { expect, test } from 'vitest';
import { defineSystem } from '../../../harness/config/define-system.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { storeFile, systemOf } from '../../harness/run/system-check/scripted-cluster.ts';

async function statusOf(reported: object) {
  const definition = { name: 'it', start: () => ['it'], connect: () => ({}), status: () => reported, operations: {} };
  const system = defineSystem(definition as never) as unknown as System;
  const slot = await system.connections!.open({ node: 'n1', host: '127.0.0.1', port: 1 }, new AbortController().signal);
  return system.health.status({ node: 'n1', connection: async () => slot } as never);
}

test('a status in TypeScript may have an index and a digest, with or without a leader', async () => {
  expect(await statusOf({ applied: '7', digest: 'ab' })).toEqual({ id: 'n1', applied: 7, digest: 'ab' });
  expect(await statusOf({ leads: true, applied: 0 })).toEqual({ id: 'n1', role: 'leader', applied: 0 });
});

test('a status with an unusable index, or a leader with an unusable term, is no response', async () => {
  await expect(statusOf({ leads: false, applied: 'soon' })).rejects.toThrow('status.applied: expected a whole number');
  await expect(statusOf({ leads: true, term: 'one' })).rejects.toThrow('status.term: expected a number, got one');
  expect(await statusOf({ leads: true, term: '7' })).toEqual({ id: 'n1', role: 'leader', term: 7 });
});

test('the other expressions of a status are evaluated only for a node that is ready', async () => {
  const status = ['  ready: body.leader != null', '  leads: $lookup(body.names, body.leader) = node'];
  const { health } = systemOf(storeFile({ status }));
  const statusWith = (leader: string | null) =>
    health.status({ node: 'n1', http: async () => ({ status: 200, body: { leader, names: { a: 'n1' } } }) } as never);
  expect(await statusWith('a')).toEqual({ id: 'n1', role: 'leader' });
  expect(await statusWith(null)).toBeUndefined();
});
