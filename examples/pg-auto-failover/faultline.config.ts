/** Three PostgreSQL servers under pg_auto_failover, whose monitor decides every failover. */
import { defineConfig, defineSystem, didNotHappen } from 'faultline';
import pg from 'pg';

async function connect(host: string, port: number, user: string, database: string): Promise<pg.Client> {
  const client = new pg.Client({ host, port, user, database, connectionTimeoutMillis: 2000 });
  // A broken connection fails its query as well.
  client.on('error', () => undefined);
  await client.connect();
  return client;
}

/** `create --run` also starts a node that exists. */
function pgAutoctl(directory: string, args: (string | number)[], wrapper: string[] = []) {
  const settings = ['--pgdata', `${directory}/pgdata`, '--auth', 'trust', '--no-ssl', '--run'];
  return {
    command: [...wrapper, 'pg_autoctl', 'create', ...args, ...settings],
    environment: { HOME: directory, XDG_CONFIG_HOME: `${directory}/config`, XDG_DATA_HOME: `${directory}/state` },
  };
}

async function query(client: pg.Client, text: string, values: unknown[]): Promise<pg.QueryResult> {
  try {
    return await client.query(text, values);
  } catch (error) {
    const isStandby = error instanceof pg.DatabaseError && /read-only transaction|during recovery/.test(error.message);
    throw isStandby ? didNotHappen(error) : error;
  }
}

/** A transaction that writes to the log waits for a standby, so a deposed primary cannot complete it. */
const confirm = "pg_logical_emit_message(true, 'faultline', '')";

const system = defineSystem({
  name: 'pg-auto-failover',
  summary: 'PostgreSQL under pg_auto_failover',
  directory: import.meta.dirname,
  readyWithinMs: 120_000,
  roles: {
    monitor: {
      user: 'postgres',
      start: ({ host, port, directory }) => pgAutoctl(directory, ['monitor', '--hostname', host, '--pgport', port]),
      async ready({ host, port }) {
        const client = await connect(host, port, 'autoctl_node', 'pg_auto_failover');
        await client.query('SELECT FROM pgautofailover.node').finally(() => client.end());
        return true;
      },
    },
    // With two standbys, a commit always waits for one of them.
    db: {
      count: 3,
      peers: true,
      user: 'postgres',
      dependsOn: ['monitor'],
      start: ({ node, host, port, directory, addresses }) =>
        pgAutoctl(
          directory,
          [
            ...['postgres', '--name', node, '--hostname', host, '--listen', host, '--pgport', port],
            ...['--monitor', `postgres://autoctl_node@${addresses.monitor[0]}/pg_auto_failover`],
          ],
          ['sh', 'restart-always.sh'],
        ),
      async bootstrap({ nodes }) {
        for (const { host, port } of nodes) {
          const client = await connect(host, port, 'postgres', 'postgres');
          const standbys = "SELECT FROM pg_stat_replication WHERE sync_state = 'quorum'";
          const { rowCount } = await client.query(standbys).finally(() => client.end());
          if (rowCount === 2) return;
        }
        throw new Error('no primary has two synchronous standbys yet');
      },
    },
  },
  clientsUse: 'db',
  connect: ({ host, port }) => connect(host, port, 'postgres', 'postgres'),
  close: (client) => client.end(),
  async status(client) {
    const { rows } = await client.query('SELECT NOT pg_is_in_recovery() AS leads');
    return { leads: rows[0].leads };
  },
  onlyLeaderServes: true,
  setUp: (client) =>
    client.query(`CREATE TABLE IF NOT EXISTS registers (k text PRIMARY KEY, v text);
      CREATE TABLE IF NOT EXISTS sets (k text, v text, PRIMARY KEY (k, v))`),
  operations: {
    async read(client, { key }) {
      const { rows } = await query(client, `SELECT ${confirm}, (SELECT v FROM registers WHERE k = $1)`, [key]);
      return JSON.parse(rows[0].v ?? 'null');
    },
    async write(client, { key, value }) {
      const upsert = 'INSERT INTO registers VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET v = $2';
      await query(client, upsert, [key, JSON.stringify(value)]);
    },
    async 'set-add'(client, { key, value }) {
      await query(client, 'INSERT INTO sets VALUES ($1, $2)', [key, JSON.stringify(value)]);
    },
    async 'set-read'(client, { key }) {
      const { rows } = await query(client, `SELECT ${confirm}, ARRAY(SELECT v FROM sets WHERE k = $1) AS v`, [key]);
      return rows[0].v.map((element: string) => JSON.parse(element));
    },
  },
});

export default defineConfig({ systems: [system] });
