// One MariaDB server of a Galera cluster with its gateway.
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { launch, loadClient, notAsRoot, secret, self, serve, start } from '../gateway/gateway.mjs';
import { sqlRoutes, tables } from '../gateway/sql.mjs';

/**
 * @typedef {{ query(text: string, values?: readonly string[]): Promise<{ v: string }[]> }} Queryable
 * @typedef {Queryable & import('node:events').EventEmitter & { destroy(): void, isValid(): boolean }} Connection
 */

const { directory, node, nodes, host, options } = launch;
const { createConnection } = /** @type {{ createConnection(options: object): Promise<Connection> }} */ (loadClient());
const packages = 'mariadb-server galera-4 rsync';
const data = join(directory, 'mysql');
const config = join(directory, 'my.cnf');
/** ER_LOCK_DEADLOCK: Galera uses it to report a conflict with a transaction on another node. */
const conflict = 1213;
const user = 'faultline';

/** @type {Connection[]} */
const idle = [];
let isSetUp = false;
let isStopping = false;
/** @type {import('node:child_process').ChildProcess | undefined} */
let server;

serve({
  async status() {
    const { query, release } = await session();
    try {
      const name = 'wsrep_local_state_comment';
      const [state] = await query(
        'SELECT variable_value AS v FROM information_schema.global_status WHERE variable_name = ?',
        [name],
      );
      if (state?.v !== 'Synced') throw new Error(`the node is ${state?.v}`);
      // DDL blocks transactions on all nodes, even if it changes nothing.
      isSetUp ||= (await query("SHOW TABLES LIKE 'elements'")).length > 0;
      if (!isSetUp && self === nodes[0]) for (const table of tables) await query(table);
      if (!isSetUp) throw new Error('the node has no tables yet');
      return {};
    } finally {
      release(false);
    }
  },
  ...sqlRoutes({
    session,
    begin: ['START TRANSACTION'],
    onConflict: 'ON DUPLICATE KEY UPDATE v',
    isRollback: (error) => /** @type {{ errno: number }} */ (error).errno === conflict,
  }),
});

process.on('SIGTERM', () => {
  isStopping = true;
  server?.kill('SIGTERM');
});
await runServer();

/** @returns {Promise<import('../gateway/sql.mjs').Session>} */
async function session() {
  let connection = idle.pop();
  while (connection?.isValid() === false) connection = idle.pop();
  const where = { host: '127.0.0.1', port: launch.peerPort, database: 'test', connectTimeout: 1000 };
  // A broken connection fails its query as well.
  const open =
    connection ?? (await createConnection({ ...where, user, password: secret })).on('error', () => undefined);
  return {
    query: (statement, values) => open.query(statement, values),
    release: (isBroken) => void (isBroken ? open.destroy() : idle.push(open)),
  };
}

/**
 * A server that cannot join the cluster, or get the state of the others, exits and relies on the service manager to try
 * again. This function restarts it in the same way; any other exit ends the node.
 */
async function runServer() {
  writeConfig();
  const bootstraps = self === nodes[0] && !existsSync(join(data, 'grastate.dat'));
  mkdirSync(data, { recursive: true });
  if (bootstraps) await install();
  for (let args = bootstraps ? ['--wsrep-new-cluster'] : await recovered(); ; args = await recovered()) {
    let hasGivenUp = false;
    server = start([...notAsRoot, 'mariadbd', `--defaults-file=${config}`, ...args], packages, [
      'ignore',
      'inherit',
      'pipe',
    ]);
    server.stderr?.on('data', (/** @type {Buffer} */ text) => {
      hasGivenUp ||=
        /Will never receive state|restart required|SST failed|Failed to open channel|State transfer.*failed/.test(
          String(text),
        );
      process.stderr.write(text);
    });
    const [code] = await once(server, 'exit');
    await wait(500);
    if (isStopping || !hasGivenUp) process.exit(code ?? 1);
    console.error('gateway: the server could not join the cluster; restarting it');
  }
}

/** The other nodes receive the account with their state transfer. The test database of MariaDB would admit anonymous users. */
async function install() {
  const standalone = [`--defaults-file=${config}`, '--wsrep-on=OFF'];
  await once(start([...notAsRoot, 'mariadb-install-db', ...standalone, '--skip-test-db'], packages), 'exit');
  const statements = [
    'FLUSH PRIVILEGES', // --bootstrap starts without the grant tables
    'CREATE DATABASE test',
    `CREATE USER ${user} IDENTIFIED BY '${secret}'`,
    `GRANT ALL ON test.* TO ${user}`,
  ];
  const bootstrap = start([...notAsRoot, 'mariadbd', ...standalone, '--bootstrap'], packages, [
    'pipe',
    'inherit',
    'inherit',
  ]);
  bootstrap.stdin?.on('error', () => undefined).end(statements.map((statement) => `${statement};\n`).join(''));
  const [code] = await once(bootstrap, 'exit');
  if (code !== 0) throw new Error(`could not create the account ${user}: mariadbd --bootstrap exited with ${code}`);
}

/** As galera_recovery does: after a crash, only InnoDB knows the last transaction that the node has. */
async function recovered() {
  if (!existsSync(join(data, 'ibdata1'))) return [];
  const log = join(directory, 'recovery.log');
  rmSync(log, { force: true });
  await once(
    start([...notAsRoot, 'mariadbd', `--defaults-file=${config}`, '--wsrep-recover', `--log-error=${log}`], packages),
    'exit',
  );
  const [, position] = /Recovered position: (\S+)/.exec(readFileSync(log, 'utf8')) ?? [];
  return position === undefined ? [] : [`--wsrep-start-position=${position}`];
}

function writeConfig() {
  const provider = [
    ...[`gmcast.listen_addr=tcp://${self.addresses.group}`, `ist.recv_addr=${self.addresses.ist}`, 'gcache.size=16M'],
    // The defaults are 5 s and 15 s.
    ...[
      'evs.suspect_timeout=PT2S',
      'evs.inactive_timeout=PT5S',
      'evs.install_timeout=PT3S',
      'evs.keepalive_period=PT0.5S',
    ],
  ];
  const settings = {
    datadir: data,
    tmpdir: directory,
    socket: join(directory, 'mysql.sock'),
    bind_address: host,
    port: launch.peerPort,
    skip_name_resolve: 1,
    innodb_buffer_pool_size: '32M',
    innodb_log_file_size: '8M',
    innodb_use_native_aio: 0,
    innodb_flush_log_at_trx_commit: options.flush === 'commit' ? 1 : 0,
    innodb_autoinc_lock_mode: 2,
    transaction_isolation: 'REPEATABLE-READ',
    binlog_format: 'ROW',
    loose_innodb_snapshot_isolation: options['snapshot-isolation'],
    wsrep_on: 'ON',
    wsrep_provider: '/usr/lib/galera/libgalera_smm.so',
    wsrep_provider_options: `"${provider.join(';')}"`,
    wsrep_cluster_name: launch.cluster.slice(0, 30),
    wsrep_cluster_address: `gcomm://${nodes.map(({ addresses }) => addresses.group).join()}`,
    wsrep_node_name: node,
    wsrep_node_address: self.addresses.group,
    wsrep_sst_method: 'rsync',
    wsrep_sst_receive_address: self.addresses.sst,
    wsrep_sync_wait: options.reads === 'wait' ? 7 : 0,
  };
  writeFileSync(config, ['[mysqld]', ...Object.entries(settings).map((pair) => pair.join('=')), ''].join('\n'));
}
