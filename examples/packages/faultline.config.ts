/** One system per npm package: the same HTTP server, with another adapter. */
import { defineConfig, defineSystem } from 'faultline';

async function request(server: string, list: string, item?: unknown): Promise<number[]> {
  const post = { method: 'POST', body: JSON.stringify(item) };
  const response = await fetch(`${server}/${list}`, item === undefined ? {} : post);
  const text = await response.text();
  if (!response.ok) throw new Error(`status ${response.status}: ${text}`);
  return JSON.parse(text);
}

const sum = (items: number[]): number => items.reduce((total, item) => total + item, 0);

const stores = ['lowdb', 'nedb', 'node-persist', 'conf', 'write-file-atomic'].map((name) =>
  defineSystem({
    name,
    directory: import.meta.dirname,
    nodes: 1,
    start: ({ host, port, directory }) => ['node', 'server.js', name, host, port, directory],
    connect: ({ host, port }) => `http://${host}:${port}`,
    operations: {
      'set-add': async (server, { key, value }) => void (await request(server, key, value)),
      'set-read': (server, { key }) => request(server, key),
    },
  }),
);

/** These are eventually consistent, as the `pn-counter` workload allows. A counter is a list of increments. */
const replicas = ['yjs', 'scuttlebutt'].map((name) =>
  defineSystem({
    name,
    directory: import.meta.dirname,
    ports: 2,
    start: ({ host, port, directory, peerPort, peers }) => [
      ...['node', 'server.js', name, host, port, directory],
      ...[peerPort, ...peers],
    ],
    connect: ({ host, port }) => `http://${host}:${port}`,
    operations: {
      'counter-add': async (server, { key, delta }) => sum(await request(server, key, delta)),
      'counter-read': async (server, { key }) => sum(await request(server, key)),
    },
  }),
);

export default defineConfig({ systems: [...stores, ...replicas] });
