/** Roles with a `service`, on real servers. */

import { existsSync, globSync, mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { execa } from 'execa';
import { Redis } from 'ioredis';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { describe, expect, type TestContext, test, vi } from 'vitest';
import { defineSystem } from '../../../../harness/config/define-system.ts';
import { LogCapture } from '../../../../harness/environments/cluster/log-capture.ts';
import { localEnvironment } from '../../../../harness/environments/local/local.ts';
import { serviceProvider } from '../../../../harness/environments/services/provide.ts';
import { encodeCommand } from '../../../../harness/environments/services/redis/proxy-login.ts';
import { Redactor } from '../../../../harness/run/recording/redactor.ts';
import { allPids, textOf } from '../../../../harness/support/process-scan.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { managedNodes } from '../../../../system-under-test/contract/topology.ts';
import type { RoleDefinition } from '../../../../system-under-test/define/definition.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { needs } from '../../../system-under-test/plug-in/need-program.ts';
import { engineFor } from '../engine/need-engine.ts';

const logsItsUrl = 'console.log(process.env.URL); net.createServer().listen(process.env.PORT, "127.0.0.1")';

/** Starts `db` and an application. `url` is the one that the application gets. */
async function start({ onTestFinished, expect }: TestContext, db: RoleDefinition<never>, program = logsItsUrl) {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  let url = '';
  const defined = defineSystem({
    name: 'shop',
    connect: () => 1,
    operations: {},
    clientsUse: 'app',
    roles: {
      db,
      app: {
        dependsOn: ['db'],
        start({ urls, port }) {
          url = urls.db;
          return { command: [process.execPath, '-e', program], environment: { URL: url, PORT: port } };
        },
      },
    },
  } as Parameters<typeof defineSystem<number, 'app' | 'db'>>[0]);
  const system = serviceProvider({ nodes: 'processes' })(defined as unknown as System);
  const plan = { system, nodes: managedNodes(system.topology!), options: {}, bugs: [], seed: 1, clientProcesses: 0 };
  const where = { runDirectory: directory, storeDirectory: directory };
  const logs = new LogCapture(directory, new Redactor(system));
  onTestFinished(() => logs[Symbol.dispose]());
  const running = await localEnvironment().start({ ...plan, ...where }, new AbortController().signal);
  onTestFinished(() => running.stop());
  const role = system.topology!.roles[0]!;
  const connect = async () => role.connect!((await role.endpoint?.()) ?? running.cluster.addressOf!('db1')!);
  async function query(statement: string, parameters?: Json[]): Promise<Json> {
    const database = await connect();
    return database.query(statement, parameters).finally(() => database.close());
  }
  const processes = running.cluster.processes!;
  async function restart(): Promise<void> {
    await processes.kill('db1');
    await expect(async () => query('')).rejects.toThrow();
    await processes.start('db1');
    await expect.poll(() => running.status('db1', 2000), { timeout: 60_000 }).toBeDefined();
  }
  async function expectPauseToTimeOut(statement: string): Promise<void> {
    const database = await connect();
    await processes.pause('db1');
    const outcomes = await Promise.allSettled([database.query(statement), connect()]);
    expect(outcomes).toMatchObject(outcomes.map(() => ({ reason: { message: 'no response within 5 s' } })));
    await database.close();
    await processes.resume('db1');
  }
  async function expectPasswordHidden(): Promise<void> {
    const { password } = new URL(url);
    expect(allPids().filter((pid) => textOf(`/proc/${pid}/cmdline`).includes(password))).toEqual([]);
    await running.stop();
    expect(running.crashes()).toEqual([]);
    logs[Symbol.dispose]();
    expect(readFileSync(join(directory, 'app1.log'), 'utf8')).toBe(`${url.replace(password, '***')}\n`);
  }
  return { url, running, query, restart, expectPauseToTimeOut, expectPasswordHidden };
}

const withWrongPassword = (url: string): string => Object.assign(new URL(url), { password: 'wrong' }).href;

/** Sends Redis commands and QUIT at once. */
function replies(host: string, port: string | number, ...commands: string[][]): Promise<string> {
  const socket = connectTcp(Number(port), host);
  socket.write([...commands, ['QUIT']].map(encodeCommand).join(''));
  return readText(socket);
}

const dialects = {
  postgres: {
    program: 'pg_ctlcluster',
    async execute(url: string, text: string) {
      const client = new pg.Client(url);
      await client.connect();
      return (await client.query(text).finally(() => client.end())).rows;
    },
    setting: 'show max_connections',
    privileged: 'create extension pg_stat_statements',
    values: `'a'::bytea bytes, timestamp '2024-01-02 03:04:05' at, date '2024-01-02' on_day, $1::text given`,
    hiddenWrite: 'with gone as (delete from t returning *) select * from gone',
    databases: "select datname from pg_database where datname like 'faultline\\_%'",
  },
  mysql: {
    program: 'mariadbd',
    async execute(url: string, text: string) {
      const connection = await mysql.createConnection({ uri: url, allowPublicKeyRetrieval: true });
      return (await connection.query(text).finally(() => connection.end()))[0];
    },
    setting: 'select cast(@@max_connections as char) max_connections',
    privileged: 'create database other',
    values: `x'61' bytes, timestamp '2024-01-02 03:04:05' at, date '2024-01-02' on_day, ? given`,
    hiddenWrite: 'select * from t for update',
    databases: "show databases like 'faultline\\_%'",
  },
} as const;

describe('a service', () => {
  test.for(['postgres', 'mysql'] as const)('%s serves, survives a kill and is only read', async (service, context) => {
    const { program, execute, setting, privileged, values, hiddenWrite, databases } = dialects[service];
    needs(program)(context);
    const db = await start(context, { service, database: 'Shop-test', config: { max_connections: '{{40 + 2}}' } });
    const { url, query } = db;
    expect(new URL(url).pathname).toBe('/Shop-test');
    await expect(execute(withWrongPassword(url), 'select 1')).rejects.toThrow(/password/);
    for (const text of [privileged, 'create table t (id bigint, price numeric(4, 2))']) await execute(url, text);
    await execute(url, 'insert into t values (1, 1.5), (9007199254740993, null)');
    await db.restart();

    expect(await query(setting)).toEqual([{ max_connections: '42' }]);
    expect(await query('select id, price, price from t order by id;')).toEqual([
      { id: 1, price: 1.5, price_2: 1.5 },
      { id: '9007199254740993', price: null, price_2: null },
    ]);
    expect(await query(`select ${values}`, ["it's"])).toEqual([
      { bytes: 'a', at: '2024-01-02T03:04:05.000Z', on_day: '2024-01-02', given: "it's" },
    ]);
    await expect(query('delete from t')).rejects.toThrow("expected a query such as SELECT, got 'delete'");
    await expect(query(hiddenWrite)).rejects.toThrow(/read.only/i);
    await expect(query('select 1; commit; delete from t')).rejects.toThrow(/multiple commands|syntax/);
    await expect(query('select nmae from t')).rejects.toThrow('nmae');
    const joined = Array.from({ length: 17 }, (_, at) => `t t${at}`).join(', ');
    await expect(query(`select 1 from ${joined}`)).rejects.toThrow('expected at most 100000 rows');
    await db.expectPauseToTimeOut('select 1');

    // The same server now stands for an existing one.
    const guest = await start(context, { service, url });
    await execute(guest.url, 'create table t (id int)');
    expect(await guest.query('select * from t')).toEqual([]);
    expect(await query(databases)).toHaveLength(1);
    await guest.expectPasswordHidden();
    const failing = start(context, { service, url }, 'console.log(process.env.URL); process.exit(1)');
    await expect(failing).rejects.toThrow(':***@');
    await expect(start(context, { service, url: withWrongPassword(url) })).rejects.toThrow('cannot log in to');
    expect(await query(databases)).toEqual([]);
    expect(await query('select count(*) n from t')).toEqual([{ n: 2 }]);
    await db.expectPasswordHidden();
  });

  test('postgres starts from cached files with its own password, and also if they are unusable', async (context) => {
    needs('pg_ctlcluster')(context);
    const cache = temporaryStore();
    context.onTestFinished(cache.remove);
    context.onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('FAULTLINE_CACHE_DIR', cache.path);
    /** `initdb` chooses this number from the time. */
    async function identifierOfNewServer() {
      const { url, running } = await start(context, { service: 'postgres' });
      const asAdmin = Object.assign(new URL(url), { username: 'faultline_admin' }).href;
      await dialects.postgres.execute(asAdmin, 'create table t (id int)');
      const [row] = await dialects.postgres.execute(url, 'select system_identifier from pg_control_system()');
      await running.stop();
      return row.system_identifier;
    }
    const first = await identifierOfNewServer();
    expect(await identifierOfNewServer()).toBe(first);

    const [archive] = globSync(join(cache.path, 'databases/*'));
    truncateSync(archive!, 1_000_000);
    expect(await identifierOfNewServer()).not.toBe(first);
  });

  async function tryRedis(context: TestContext, role: RoleDefinition<never>): Promise<void> {
    const db = await start(context, { ...role, config: { maxmemory: '8mb', 'lazyfree-lazy-expire': true } });
    const { query } = db;
    const client = new Redis(db.url);
    await client.sadd('set', 'a').finally(() => client.disconnect());
    await db.restart();
    expect(await query('smembers', ['set'])).toEqual(['a']);
    expect(await query('SCARD', ['set'])).toBe(1);
    expect(await query('MEMORY', ['USAGE', 'none'])).toBeNull();
    expect(await query('CONFIG', ['GET', 'maxmemory'])).toEqual(['maxmemory', '8388608']);
    await expect(query('DEL', ['set'])).rejects.toThrow('expected a command that only reads');
    await expect(query('')).rejects.toThrow('expected the name of a command');
    await db.expectPauseToTimeOut('PING');
    expect(await query('PING')).toBe('PONG');
    await db.expectPasswordHidden();
  }

  test('redis serves, survives a kill and is only read', async (context) => {
    needs('redis-server')(context);
    await tryRedis(context, { service: 'redis' });
  });

  test("redis needs no password from the run's own user, but from any other", async (context) => {
    needs('redis-server')(context);
    context.skip(process.platform !== 'linux', 'only Linux shows the owner of a connection');
    const { url, running } = await start(context, { service: 'redis' });
    const { port, password } = new URL(url);
    const set = ['SET', 'key', '1'];
    for (const host of ['127.0.0.1', '::ffff:127.0.0.1'].slice(0, existsSync('/proc/net/tcp6') ? 2 : 1))
      expect(await replies(host, port, set, ['GET', 'key'])).toBe('+OK\r\n$1\r\n1\r\n+OK\r\n');
    expect(await replies('127.0.0.1', port, ['HELLO', '3'])).toMatch(/^%7/);
    expect(await replies('127.0.0.1', port, ['HELLO', '3', 'AUTH', 'default', password])).toMatch(/^%7/);
    expect(await replies('127.0.0.1', port, ['PING'], ['AUTH', password])).toBe('+PONG\r\n+OK\r\n+OK\r\n');
    expect(await replies('127.0.0.1', port, ['AUTH', 'wrong'], set)).toMatch(/^-WRONGPASS.*\r\n-NOAUTH/);
    const direct = running.cluster.addressOf!('db1')!;
    expect(await replies(direct.host, direct.port, set)).toMatch(/^-NOAUTH/);

    // Only root can start a process of another user.
    if (process.getuid!() !== 0) return;
    const script = 'exec 3<> "/dev/tcp/127.0.0.1/$0"; cat >&3; cat <&3';
    const input = [set, ['AUTH', password], set, ['QUIT']].map(encodeCommand).join('');
    const { stdout } = await execa('bash', ['-c', script, port], { input, uid: 65534, cwd: '/' });
    expect(stdout).toMatch(/^-NOAUTH .*belongs to uid 65534.*\r\n\+OK\r\n\+OK\r\n\+OK$/);
  });

  test('kills and pauses reach a server in a container, which is removed', async (context) => {
    needs('redis-server')(context);
    const docker = await engineFor(context);
    const image = `faultline-test-redis:${process.pid}`;
    // An image of this machine's programs needs no registry.
    const archive = `programs="/bin/sh $(which redis-server mkdir seq sleep)"
      tar -ch --no-recursion /tmp /etc/passwd $programs $(ldd $programs | grep -o '/[^ ]* (' | tr -d '(' | sort -u)`;
    await execa('sh', ['-c', `{ ${archive}; } | docker import - ${image}`]);
    context.onTestFinished(() => docker.getImage(image).remove());
    await tryRedis(context, { service: 'redis', image });
    expect(await docker.listContainers({ all: true, filters: { ancestor: [image] } })).toEqual([]);
  });

  test.for([
    ['postgres', 'pg_ctlcluster'],
    ['mysql', 'mariadbd'],
    ['redis', 'redis-server'],
  ] as const)('%s names a wrong setting', async ([service, program], context) => {
    needs(program)(context);
    await expect(start(context, { service, config: { no_such_key: 1 } })).rejects.toThrow('no_such_key');
  });
});
