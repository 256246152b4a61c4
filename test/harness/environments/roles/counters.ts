import { defineSystem } from '../../../../harness/config/define-system.ts';
import type { RoleDefinition } from '../../../../system-under-test/define/definition.ts';

async function add(url: string, key: string, delta: number, signal: AbortSignal): Promise<number> {
  const response = await fetch(`${url}/${key}/${delta}`, { method: 'POST', signal });
  if (!response.ok) throw new Error(`status ${response.status}`);
  return Number(await response.text());
}

const managedDb: RoleDefinition<never> = {
  start: ({ host, port, directory }) => ['node', 'node.mjs', 'db', host, port, directory],
};

/** Two app servers and a worker on one database. */
export const counters = (behaviour = 'correct', db = managedDb) =>
  defineSystem({
    name: 'counters',
    directory: import.meta.dirname,
    roles: {
      app: {
        count: 2,
        dependsOn: ['db'],
        start: ({ host, port, addresses }) => ['node', 'node.mjs', 'app', host, port, addresses.db[0], behaviour],
      },
      worker: {
        ports: 0,
        dependsOn: ['db'],
        start: ({ addresses }) => ['node', 'node.mjs', 'worker', '-', '-', addresses.db[0]],
      },
      db,
    },
    clientsUse: 'app',
    connect: ({ host, port }) => `http://${host}:${port}`,
    operations: {
      'counter-add': (url, { key, delta }, { signal }) => add(url, key, delta, signal),
      'counter-read': (url, { key }, { signal }) => add(url, key, 0, signal),
    },
  });
