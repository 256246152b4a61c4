/** A clustered database of Open vSwitch, which replicates with Raft. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { defineConfig, defineSystem } from 'faultline';
import { type Connection, connect } from './json-rpc.ts';

interface Client extends Connection {
  id: string;
  requests: number;
}

interface Result {
  error?: string;
  count?: number;
  rows?: { v: string; leader: boolean; connected: boolean; index: number }[];
}

/** This file's code does not see what the nodes write, except in `allowWrites`. */
const sockets = `${tmpdir()}/ovsdb-control-${process.getuid?.()}`;
const controlSocket = (port: number) => `${sockets}/${port}.ctl`;

async function control(port: number, ...command: string[]): Promise<string> {
  const { stdout } = await promisify(execFile)('ovs-appctl', ['--timeout=3', '-t', controlSocket(port), ...command]);
  return stdout;
}

/**
 * The manual allows a read-only transaction to be stale, and a transaction to be applied twice. So each one also
 * counts its client's requests, and is aborted if that count is not the expected one.
 */
async function transact(client: Client, ...operations: object[]): Promise<Result[]> {
  if (client.requests++ === 0) client.id = randomUUID();
  const { id, requests } = client;
  const own = { table: 'clients', where: [['id', '==', id]] };
  const guard =
    requests === 1
      ? [{ op: 'insert', table: 'clients', row: { id, requests } }]
      : [
          { op: 'wait', ...own, columns: ['requests'], until: '==', rows: [{ requests: requests - 1 }], timeout: 0 },
          { op: 'update', ...own, row: { requests } },
        ];
  try {
    const results = await client.call<(Result | null)[]>('transact', ['test', ...guard, ...operations]);
    const failure = results.find((result) => result?.error);
    if (failure) throw new Error(JSON.stringify(failure));
    return results.slice(guard.length) as Result[];
  } catch (error) {
    client.requests = 0;
    throw error;
  }
}

const items = (key: string) => ({ table: 'items', where: [['k', '==', key]] });
const insert = (k: string, value: unknown) => ({ op: 'insert', table: 'items', row: { k, v: JSON.stringify(value) } });

async function select(client: Client, key: string) {
  const [result] = await transact(client, { op: 'select', ...items(key), columns: ['v'] });
  return result!.rows!.map(({ v }) => JSON.parse(v));
}

const ovsdb = defineSystem({
  name: 'ovsdb',
  summary: 'a clustered database of Open vSwitch',
  directory: import.meta.dirname,
  ports: 2,
  sizes: [3, 5],
  direct: true,
  hasLeader: true,
  readyWithinMs: 30_000,
  allowWrites: [sockets],
  start({ node, host, port, address, peers, nodes, joins, directory }) {
    const toJoin = node === nodes[0].name && !joins ? [] : peers;
    const addresses = [address, ...toJoin].map((one) => `tcp:${one}`);
    return ['sh', 'node.sh', `${directory}/test.db`, `ptcp:${port}:${host}`, controlSocket(port), ...addresses];
  },
  connect: async ({ host, port }): Promise<Client> => ({ ...(await connect(host, port)), id: '', requests: 0 }),
  close: (client) => client.close(),
  async status(client) {
    const query = {
      op: 'select',
      table: 'Database',
      where: [['name', '==', 'test']],
      columns: ['leader', 'connected'],
    };
    const [result] = await client.call<Result[]>('transact', ['_Server', query]);
    const [database] = result!.rows!;
    return database?.connected ? { leads: database.leader } : false;
  },
  members: {
    async list({ port }) {
      const servers = (await control(port, 'cluster/status', 'test')).matchAll(/^ +(\w+) \(\w+ at tcp:(\S+)\)/gm);
      return Object.fromEntries([...servers].map(([, id, address]) => [address, id]));
    },
    remove: ({ port }, { peer }) => control(port, 'cluster/kick', 'test', `tcp:${peer}`),
    // A new server asks to join.
    startsFirst: true,
    add: () => true,
  },
  admin: { compact: { run: ({ port }) => control(port, 'ovsdb-server/compact', 'test') } },
  operations: {
    read: async (client, { key }) => (await select(client, key))[0] ?? null,
    write: (client, { key, value }) => transact(client, { op: 'delete', ...items(key) }, insert(key, value)),
    'set-add': (client, { key, value }) => transact(client, insert(key, value)),
    'set-read': (client, { key }) => select(client, key),
  },
});

export default defineConfig({ systems: [ovsdb] });
