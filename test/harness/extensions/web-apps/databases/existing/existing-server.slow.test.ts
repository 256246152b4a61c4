/** Each test starts a server that stands for the developer's own, and several runs on it. */
import mysql from 'mysql2/promise';
import { expect, type TestContext, test, vi } from 'vitest';
import { ExistingServer } from '../../../../../../harness/extensions/web-apps/databases/existing/existing-server.ts';
import { openGuarded } from '../../../../../../harness/extensions/web-apps/databases/existing/guard.ts';
import { applyRowSecurity } from '../../../../../../harness/extensions/web-apps/load/row-security.ts';
import { connectionUrl } from '../../../../../../system-under-test/contract/service.ts';
import { realMysqlPath } from '../../../../../support/real-mysql.ts';
import { needs } from '../../../../../system-under-test/plug-in/need-program.ts';
import { startRoles } from '../../../../environments/safety/start-roles.ts';
import { connectSql, type Defer } from '../tracking/start-server.ts';

const changed = (url: string, parts: Partial<URL>): string => Object.assign(new URL(url), parts).href;

async function execute(url: string, ...statements: string[]) {
  let close: Parameters<Defer>[0] = () => undefined;
  const query = await connectSql(url, (cleanUp) => {
    close = cleanUp;
  });
  try {
    for (const statement of statements.slice(0, -1)) await query(statement);
    return await query(statements.at(-1)!);
  } finally {
    await close();
  }
}

/** Runs `work` with the URL that an application would get. */
async function guarded(account: string, work: (url: string) => Promise<unknown>) {
  const kind = account.startsWith('mysql') ? 'mysql' : 'postgres';
  const server = new ExistingServer('db', { kind, config: async () => ({}), url: async () => account });
  const guard = await openGuarded(server, () => undefined);
  const url = connectionUrl(kind, `127.0.0.1:${await guard.listenFor('app')}`, await server.target());
  await work(url).finally(() => guard.drop());
  return { error: guard.error, notes: [...guard.notes] };
}

async function expectStopped(account: string, attempts: readonly ((url: string) => Promise<unknown>)[]) {
  for (const attempt of attempts) {
    const { error } = await guarded(account, (url) => expect(attempt(url), String(attempt)).rejects.toThrow());
    expect(error, String(attempt)).toMatch(/^role 'app' tried to reach .* \(127\.0\.0\.1:\d+\)/);
  }
}

async function expectRowSecurity({ url, running, topology }: Awaited<ReturnType<typeof startRoles>>, role: string) {
  await execute(
    url,
    `create role ${role}; create table notes as select unnest(array['a', 'b']) tenant; grant all on notes to ${role};
    create policy own on notes using (tenant = 'a'); create policy every on notes to ${role} using (true);
    alter table notes enable row level security`,
  );
  expect(await applyRowSecurity(topology, running)).toEqual([]);
  await execute(url, 'alter table notes force row level security; create extension pageinspect');
  for (const _ of ['first', 'again'])
    expect(await applyRowSecurity(topology, running)).toEqual([expect.stringContaining('only during the start')]);
  expect(await execute(url, 'create extension if not exists pageinspect', 'table notes')).toHaveLength(1);
  expect(await execute(url, `create database ${role}`, `set role ${role}`, 'table notes')).toHaveLength(2);
  const [db] = topology.roles;
  const reader = await db!.connect!((await db!.endpoint?.()) ?? running.cluster.addressOf!('db1')!);
  expect(await reader.query('select * from notes').finally(() => reader.close())).toHaveLength(2);
}

test('PostgreSQL keeps a run in its databases, and applies forced policies', async (context) => {
  needs('pg_ctlcluster')(context);
  const host = await startRoles(context.onTestFinished, { db: { service: 'postgres', config: { fsync: 'off' } } });
  const { port } = new URL(host.url);
  const inShop = (url: string) => changed(url, { pathname: '/shop' });
  const inPostgres = (url: string) => changed(url, { pathname: '/postgres' });
  await execute(host.url, "create user plain createdb password 'plain'", 'create database shop owner plain');
  for (const url of [inShop(host.url), inPostgres(host.url)])
    await execute(url, 'create table kept as select 1; grant all on kept to public');
  const plain = changed(host.url, { username: 'plain', password: 'plain' });
  const inventory =
    "select datname from pg_database union select rolname from pg_roles where rolname ~ '^f' order by 1";
  const before = await execute(host.url, inventory);

  for (const account of [host.url, plain]) {
    await expectStopped(account, [
      (url) => execute(inShop(url), 'delete from kept'),
      (url) => execute(inPostgres(url), 'delete from kept'),
      (url) => execute(url, 'drop database shop'),
    ]);
    const result = await guarded(account, async (url) => {
      await execute(inPostgres(url), 'drop database if exists "Tenant"', 'create database "Tenant"');
      await execute(changed(url, { pathname: '/Tenant' }), 'create schema shop; create table shop.kept ()');
    });
    expect(result).toEqual({ notes: account === plain ? [expect.stringContaining("the account in 'url'")] : [] });
  }
  const overLink = (url: string, database: string) => {
    const { username, password } = new URL(url);
    const login = `host=127.0.0.1 port=${port} user=${username} password=${password}`;
    return execute(url, 'create extension dblink', `select dblink_exec('${login} ${database}', 'delete from kept')`);
  };
  await expectStopped(host.url, [(url) => overLink(url, 'dbname=shop'), (url) => overLink(url, "dbname=sh' || 'op")]);

  const guest = await startRoles(context.onTestFinished, { db: { service: 'postgres', url: host.url } });
  await expectRowSecurity(guest, 'auditor');
  await expect(execute(inShop(changed(guest.url, { port })), 'delete from kept')).rejects.toThrow('forbids');
  expect(guest.running.infrastructureError()).toBeUndefined();
  await expect(execute(inShop(guest.url), 'delete from kept')).rejects.toThrow();
  expect(guest.running.infrastructureError()).toContain("role 'app' tried to reach the database 'shop'");
  await guest.running.stop();

  expect(await execute(host.url, inventory)).toEqual(before);
  for (const url of [inShop(host.url), inPostgres(host.url)]) expect(await execute(url, 'table kept')).toHaveLength(1);
  await expectRowSecurity(host, 'manager');
});

async function withClient(uri: string, work: (client: mysql.Connection) => Promise<unknown>): Promise<void> {
  const client = await mysql.createConnection({ uri, allowPublicKeyRetrieval: true });
  await work(client.on('error', () => undefined)).finally(() => client.destroy());
}

const paths = {
  MySQL: realMysqlPath,
  MariaDB(context: TestContext) {
    needs('mariadbd')(context);
    return process.env.PATH;
  },
};

test.for(['MariaDB', 'MySQL'] as const)(
  '%s keeps a run in its databases, with its collation',
  async (name, context) => {
    vi.stubEnv('PATH', paths[name](context));
    context.onTestFinished(() => void vi.unstubAllEnvs());
    const config = { 'collation-server': 'utf8mb4_bin', 'innodb-flush-log-at-trx-commit': 0, 'sync-binlog': 0 };
    const host = await startRoles(context.onTestFinished, { db: { service: 'mysql', config } });
    const collation = 'select @@collation_database name';
    expect(await execute(host.url, collation)).toEqual([{ name: 'utf8mb4_bin' }]);
    await execute(
      host.url,
      'create database shop; create table shop.kept as select 1 id',
      "create user plain identified by 'plain'; grant all on *.* to plain",
    );
    const plain = changed(host.url, { username: 'plain', password: 'plain' });
    const inventory = "show databases; select user from mysql.user where user like 'f%'";
    const before = await execute(host.url, inventory);

    await expectStopped(plain, [
      (url) => execute(url, 'create database if not exists shop; use shop; drop table kept'),
      (url) => execute(changed(url, { pathname: '/shop' }), 'delete from kept'),
      (url) => withClient(url, (client) => client.changeUser({ database: 'shop' })),
    ]);
    await expectStopped(host.url, [
      (url) => withClient(url, (client) => client.execute('delete from shop.kept where id = ?', [1])),
      (url) => execute(url, "set @q = concat('delete from sh', 'op.kept'); prepare q from @q; execute q"),
    ]);
    for (const account of [host.url, plain]) {
      const result = await guarded(account, async (url) => {
        expect(await execute(url, collation)).toEqual([{ name: 'utf8mb4_bin' }]);
        await expect(execute(changed(url, { pathname: '/later' }), 'do 0')).rejects.toThrow('Unknown database');
        await execute(
          url,
          'create database Tenant_1; use Tenant_1; create table shop (id int); select shop.id from shop',
          'create trigger t before insert on shop for each row set new.id = 1; create role r',
          account === plain ? 'do 0' : `grant select on ${new URL(url).pathname.slice(1)}.* to r`,
          'drop role r',
        );
      });
      expect(result).toEqual({ notes: account === plain ? [expect.stringContaining("the account in 'url'")] : [] });
    }
    expect(await execute(host.url, inventory)).toEqual(before);
    expect(await execute(host.url, 'select * from shop.kept')).toHaveLength(1);
  },
);
