// PostgreSQL, the Patroni that runs it, a member of the etcd in which Patroni keeps its state, and the gateway.
import { once } from 'node:events';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { launch, loadClient, notAsRoot, secret, self, serve, start } from '../gateway/gateway.mjs';
import { sqlRoutes, tables } from '../gateway/sql.mjs';

/**
 * @typedef {import('node:events').EventEmitter} EventEmitter
 * @typedef {{ query(text: string, values?: readonly string[]): Promise<{ rows: { v: string }[] }> }} Queryable
 * @typedef {Queryable & EventEmitter & { release(isBroken: boolean): void }} Connection
 * @typedef {Queryable & EventEmitter & { connect(): Promise<Connection> }} Pool
 */

const { directory, node, nodes, host, ports, options } = launch;
const { Pool } = /** @type {{ Pool: new (options: object) => Pool }} */ (loadClient());
/** serialization_failure and deadlock_detected (PostgreSQL, appendix A). */
const rollbacks = ['40001', '40P01'];

startEtcd().on('exit', (code) => process.exit(code ?? 1));
void runPatroni();

/** Commits that wait for a standby keep their connections, so status checks have their own pool. */
const pool = poolOf(20);
const forStatus = poolOf(1);
let isSetUp = false;
let hasServed = false;

serve({
  async status() {
    const [role] = (await forStatus.query('SELECT pg_is_in_recovery()::text AS v')).rows;
    hasServed = true;
    const leads = role?.v === 'false';
    if (leads && !isSetUp) for (const table of tables) await forStatus.query(table);
    isSetUp ||= leads;
    return { leads };
  },
  ...sqlRoutes({
    async session() {
      const connection = await pool.connect();
      return {
        async query(statement, values) {
          let number = 0;
          const numbered = statement.replaceAll('?', () => `$${++number}`);
          return (await connection.query(numbered, values)).rows;
        },
        release: (isBroken) => connection.release(isBroken),
      };
    },
    // A standby refuses READ WRITE. A transaction that has written to the log waits for the standby, even if it only reads.
    begin: [
      `BEGIN ISOLATION LEVEL ${options.isolation?.replace('-', ' ')} READ WRITE`,
      ...(options.reads === 'confirmed' ? ["SELECT pg_logical_emit_message(true, 'faultline', '')"] : []),
    ],
    onConflict: 'ON CONFLICT (k) DO UPDATE SET v',
    isRollback: (error) => rollbacks.includes(/** @type {{ code: string }} */ (error).code),
  }),
});

/** @param {number} max */
function poolOf(max) {
  const where = { host: '127.0.0.1', port: ports.postgres, user: 'postgres', database: 'postgres', password: secret };
  const created = new Pool({ ...where, ssl: false, max, connectionTimeoutMillis: 1000 });
  // A broken connection fails its query as well.
  const ignore = () => undefined;
  return created.on('error', ignore).on('connect', (/** @type {Connection} */ one) => one.on('error', ignore));
}

function startEtcd() {
  const local = `http://127.0.0.1:${ports.etcd}`;
  const members = nodes.map(({ name, peer }) => `${name}=http://${peer}`).join();
  const args = [
    ...[`--name=${node}`, `--data-dir=${join(directory, 'etcd')}`, '--logger=zap', '--log-level=error'],
    ...[`--listen-client-urls=${local}`, `--advertise-client-urls=${local}`],
    ...[`--listen-peer-urls=http://${host}:${launch.peerPort}`, `--initial-advertise-peer-urls=http://${self.peer}`],
    ...[`--initial-cluster=${members}`, `--initial-cluster-token=${launch.cluster}`],
  ];
  return start(['etcd', ...args], 'etcd-server');
}

/** Patroni exits if etcd has no quorum at startup, and relies on the service manager to restart it. */
async function runPatroni() {
  await untilEtcdHasVersion();
  for (;;) {
    const patroni = startPatroni();
    let lacksEtcd = false;
    patroni.stderr?.on('data', (/** @type {Buffer} */ text) => {
      lacksEtcd ||= text.includes('EtcdConnectionFailed');
      process.stderr.write(text);
    });
    process.removeAllListeners('SIGTERM').on('SIGTERM', () => patroni.kill('SIGTERM'));
    const [code] = await once(patroni, 'exit');
    await wait(200);
    if (hasServed || !lacksEtcd || patroni.killed) process.exit(code ?? 1);
    console.error('gateway: Patroni could not reach etcd; restarting it');
  }
}

/** A new cluster reports 3.0.0 at first. Patroni checks once, and would use that version's paths indefinitely. */
async function untilEtcdHasVersion() {
  const version = async () => (await fetch(`http://127.0.0.1:${ports.etcd}/version`)).text();
  while (!/"etcdcluster":"3\.[1-9]/.test(await version().catch(() => ''))) await wait(100);
}

function startPatroni() {
  const data = join(directory, 'postgres');
  // The previous incarnation's processes are gone, but another process may have reused the pid.
  rmSync(join(data, 'postmaster.pid'), { force: true });
  const isSynchronous = options.replication === 'synchronous';
  const parameters = {
    unix_socket_directories: '',
    shared_buffers: '16MB',
    dynamic_shared_memory_type: 'mmap',
    deadlock_timeout: '50ms',
  };
  const user = { username: 'postgres', password: secret };
  const settings = {
    scope: 'faultline',
    name: node,
    restapi: {
      listen: `${host}:${ports.patroni}`,
      connect_address: advertised(self.addresses.patroni),
      authentication: user,
    },
    etcd3: { hosts: `127.0.0.1:${ports.etcd}`, use_proxies: true },
    watchdog: { mode: 'off' },
    bootstrap: {
      // Patroni 3.2 and later raise ttl to 20 s, and retry_timeout to 3 s.
      dcs: {
        ttl: 5,
        loop_wait: 1,
        retry_timeout: 2,
        synchronous_mode: isSynchronous,
        synchronous_mode_strict: isSynchronous && nodes.length > 1,
        postgresql: { use_pg_rewind: true, remove_data_directory_on_rewind_failure: true },
      },
      initdb: ['no-locale', { encoding: 'UTF8' }],
    },
    postgresql: {
      listen: `${host}:${ports.postgres}`,
      connect_address: advertised(self.addresses.postgres),
      data_dir: data,
      ...binDirectory(),
      pgpass: join(directory, 'pgpass'),
      parameters,
      authentication: { superuser: user, replication: { ...user, username: 'replicator' } },
      pg_hba: ['host all all all scram-sha-256', 'host replication all all scram-sha-256'],
      basebackup: { checkpoint: 'fast' },
    },
  };
  const file = join(directory, 'patroni.yaml');
  writeFileSync(file, JSON.stringify(settings), { mode: 0o600 });
  return start([...notAsRoot, 'patroni', file], 'patroni postgresql python3-etcd', ['ignore', 'inherit', 'pipe']);
}

/**
 * Patroni refuses to advertise 127.0.0.1, but accepts the short form of the same address.
 *
 * @param {string | undefined} address
 */
function advertised(address) {
  return address?.replace('127.0.0.1', '127.1');
}

/** Debian keeps the PostgreSQL binaries off the PATH. */
function binDirectory() {
  const home = '/usr/lib/postgresql';
  const versions = existsSync(home)
    ? readdirSync(home).filter((one) => existsSync(join(home, one, 'bin/postgres')))
    : [];
  return versions.length === 0 ? {} : { bin_dir: join(home, String(Math.max(...versions.map(Number))), 'bin') };
}
