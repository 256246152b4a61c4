import { defineConfig, defineSystem, didNotHappen, type Json } from 'faultline';
import { type Connection, createConnection, type RowDataPacket } from 'mysql2/promise';
import { alert, memberState, rejoin } from './operator.ts';
import { start } from './server.ts';

type Step = readonly [kind: 'r' | 'w' | 'append' | 'add', key: string, value: Json];

const serverOfflineMode = 3032;

// Each statement takes the key and the value.
const upsert = 'INSERT INTO items VALUES (?, CAST(? AS JSON)) AS new ON DUPLICATE KEY UPDATE value =';
const writes = {
  w: `${upsert} new.value`,
  add: `${upsert} CAST(CAST(items.value AS SIGNED) + CAST(new.value AS SIGNED) AS JSON)`,
  append: `${upsert} JSON_MERGE_PRESERVE(items.value, new.value)`,
};

async function read(client: Connection, key: string): Promise<Json> {
  const [rows] = await client.query<RowDataPacket[]>('SELECT value FROM items WHERE name = ?', [key]);
  return rows[0]?.value ?? null;
}

async function write(client: Connection, kind: keyof typeof writes, key: string, value: Json): Promise<void> {
  await client.query(writes[kind], [key, JSON.stringify(kind === 'append' ? [value] : value)]);
}

// The group receives a transaction only at COMMIT, so an earlier error is definite.
// An error of COMMIT is not: the group may deliver a transaction that its member has rolled back.
async function transaction<Result>(client: Connection, body: () => Promise<Result>, end = 'COMMIT'): Promise<Result> {
  let result: Result;
  try {
    await client.query('START TRANSACTION');
    result = await body();
  } catch (error) {
    await client.query('ROLLBACK');
    throw didNotHappen(error as Error);
  }
  await client.query(end);
  return result;
}

async function execute(client: Connection, steps: readonly Step[]): Promise<Json[][]> {
  const results: Json[][] = [];
  for (const [kind, key, value] of steps) {
    if (kind !== 'r') await write(client, kind, key, value);
    results.push([kind, key, kind === 'r' ? await read(client, key) : value]);
  }
  return results;
}

function commit(client: Connection, { ops }: { ops: readonly Step[] }): Promise<Json[][]> {
  return transaction(client, () => execute(client, ops));
}

async function abort(client: Connection, { ops }: { ops: readonly Step[] }): Promise<boolean> {
  await transaction(client, () => execute(client, ops), 'ROLLBACK');
  return true;
}

const groupReplication = defineSystem({
  name: 'group-replication',
  summary: 'MySQL Group Replication with a single primary',
  nodes: 3,
  direct: true,
  hasLeader: true,
  // Secondaries reject writes. They serve reads, which `onlyLeaderServes` would leave untested.
  allowDoubts: ['outage'],
  user: 'nobody',
  readyWithinMs: 120_000,
  // SERIALIZABLE orders transactions, and BEFORE_AND_AFTER makes each wait for all earlier ones, on any member.
  isolation: 'strict-serializable',
  options: {
    'flush-method': { summary: 'innodb_flush_method', default: 'O_DIRECT', values: ['O_DIRECT', 'fsync'] },
  },
  // A server with such a page retries for minutes before it aborts.
  logErrors: ['Database page corruption on disk'],
  start,
  afterStart: (_, { nodes }) => rejoin(nodes),
  // Stops and starts the replication of each member that the group has expelled.
  repair: (_, { nodes }) => rejoin(nodes),
  async connect({ host, port }) {
    const client = await createConnection({ host, port, user: 'app', database: 'test' }).catch((error) => {
      if (error.errno === serverOfflineMode) alert({ host, port });
      throw error;
    });
    await client.query("SET SESSION group_replication_consistency = 'BEFORE_AND_AFTER'");
    return client;
  },
  close: (client) => client.destroy(),
  async status(client) {
    const { state, primary, quorum } = await memberState(client);
    return state === 'ONLINE' && quorum && { leads: primary };
  },
  operations: {
    txn: commit,
    'list-txn': commit,
    'counter-txn': commit,
    'list-txn-abort': abort,
    'counter-txn-abort': abort,
    read: (client, { key }) => transaction(client, () => read(client, key)),
    write: (client, { key, value }) => transaction(client, () => write(client, 'w', key, value)),
    cas: (client, { key, from, to }) =>
      transaction(client, async () => {
        const matches = (await read(client, key)) === from;
        if (matches) await write(client, 'w', key, to);
        return matches;
      }),
    'set-add': (client, { key, value }) => transaction(client, () => write(client, 'append', key, value)),
    'set-read': (client, { key }) => transaction(client, async () => ((await read(client, key)) ?? []) as Json[]),
  },
});

export default defineConfig({ systems: [groupReplication] });
