/** dqlite in an image. Clients use its wire protocol, because the demo's HTTP API retries requests. */
import { defineConfig, defineSystem, didNotHappen } from 'faultline';
import { type Connection, connect, DqliteError } from './wire.ts';

const quote = (text: string) => `'${text.replaceAll("'", "''")}'`;

/** Another write is in progress, or the node is not the leader. */
const refusals = [5, 10250];

async function replace(client: Connection, table: string, key: string, value: unknown): Promise<void> {
  try {
    await client.execute(`REPLACE INTO ${table} VALUES (${quote(key)}, ${quote(JSON.stringify(value))})`);
  } catch (error) {
    throw error instanceof DqliteError && refusals.includes(error.code) ? didNotHappen(error) : error;
  }
}

/** The manual allows a deposed leader to serve stale reads. After a write of its own, it has every earlier one. */
async function select(client: Connection, table: string, key: string) {
  await replace(client, 'registers', 'confirmation', Math.random());
  const rows = await client.query(`SELECT v FROM ${table} WHERE k = ${quote(key)}`);
  return rows.map((row) => JSON.parse(row));
}

const dqlite = defineSystem({
  name: 'dqlite',
  summary: 'SQLite, replicated with Raft',
  directory: import.meta.dirname,
  start: {
    build: '.',
    command: [
      '--dir={{directory}}',
      '--db={{peer}}',
      '--api=127.0.0.1:8080',
      '--verbose',
      '{{node != nodes[0].name or joins ? "--join=" & $join(nodes[name != $$.node].peer, ",")}}',
    ],
    nodes: 3,
    readyWithin: '90s',
  },
  async bootstrap({ nodes }) {
    const client = await connect(nodes[0].host, nodes[0].port);
    const voters = Object.keys(await client.voters().finally(() => client.close())).length;
    if (voters < nodes.length) throw new Error(`only ${voters} nodes vote so far`);
  },
  connect: ({ host, port }) => connect(host, port),
  close: (client) => client.close(),
  async status(client, { host, node }) {
    const [leader] = (await client.leader()).split(':');
    return leader ? { leads: leader === host || leader === node } : false;
  },
  onlyLeaderServes: true,
  members: {
    list: async ({ client }) => (await client()).voters(),
    remove: async ({ client }, { member }) => (await client()).remove(String(member)),
    transfer: async ({ client }, { member }) => (await client()).transfer(String(member)),
    // A new node asks to join.
    startsFirst: true,
    add: () => true,
    timeout: '10s',
  },
  async setUp(client) {
    await client.execute('CREATE TABLE IF NOT EXISTS registers (k TEXT PRIMARY KEY, v TEXT)');
    await client.execute('CREATE TABLE IF NOT EXISTS sets (k TEXT, v TEXT, PRIMARY KEY (k, v))');
  },
  operations: {
    read: async (client, { key }) => (await select(client, 'registers', key))[0] ?? null,
    write: (client, { key, value }) => replace(client, 'registers', key, value),
    'set-add': (client, { key, value }) => replace(client, 'sets', key, value),
    'set-read': (client, { key }) => select(client, 'sets', key),
  },
});

export default defineConfig({ systems: [dqlite] });
