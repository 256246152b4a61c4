import { afterAll, describe, expect, type TestContext, test, vi } from 'vitest';
import type { ProxiedConnection } from '../../../../../../harness/extensions/web-apps/databases/statements/exchange.ts';
import { EnvironmentError } from '../../../../../../harness/support/errors.ts';
import { intBetween, pick, stream } from '../../../../../../nemesis/random.ts';
import { sweep } from '../../../../../checkers/sweep.ts';
import { realMysqlPath } from '../../../../../support/real-mysql.ts';
import { needs } from '../../../../../system-under-test/plug-in/need-program.ts';
import { schemas } from './schemas.ts';
import { connectSql, type Defer, startServer } from './start-server.ts';

type Dump = readonly { readonly label: string; readonly exact: string }[];

const rounds = sweep(30);
const slowly = { timeout: 30_000 };
const insert = 'insert into TABLE (a, b) values (#, #)';
const templates = [
  ...[insert, insert, 'delete from TABLE where a = #'],
  ...['update TABLE set a = # where a = #', 'update TABLE set b = # where a = #'],
];
const swap = 'update parent set b = b + 100; update parent set b = 104 - b';

function without(dump: Dump, other: Dump): string[] {
  const left = Map.groupBy(other, ({ exact }) => exact);
  return dump.flatMap(({ label, exact }) => (left.get(exact)?.pop() ? [] : [label])).sort();
}

describe.for(['postgres', 'mariadb', 'mysql'] as const)('%s', { timeout: 600_000 }, (product) => {
  const kind = product === 'postgres' ? 'postgres' : 'mysql';
  const schema = schemas[kind];
  const cleanUps: (() => unknown)[] = [];
  let started: ReturnType<typeof startServer> | undefined;
  afterAll(async () => {
    for (const cleanUp of cleanUps) await cleanUp();
  }, 120_000);

  function sharedServer(context: TestContext) {
    if (product === 'mysql') vi.stubEnv('PATH', realMysqlPath(context));
    else needs(schema.program)(context);
    started ??= startServer(kind, (cleanUp) => cleanUps.unshift(cleanUp));
    return started.finally(() => vi.unstubAllEnvs());
  }

  /** Tracks a new database, for which the shared server is an existing one. */
  async function migrated(context: TestContext, ...migrations: string[]) {
    const defer = context.onTestFinished;
    const { url, track, query } = await startServer(kind, defer, (await sharedServer(context)).adminUrl);
    const app = await connectSql(url, defer);
    for (const migration of migrations) await app(migration);
    return { app, query, database: await track() };
  }

  test('an existing server is tracked, but not configured', async (context) => {
    const { app, database } = await migrated(context, 'create table t (a int)');
    await app('insert into t values (1)');
    expect(await database.changes()).toEqual([{ role: 'db', table: 't', after: { a: 1 } }]);
    expect(await app(schema.setting[0])).toEqual([{ setting: schema.setting[1] }]);
    await app('alter table t add b int');
    await expect(database.changes()).rejects.toThrow(/t was altered/);
  });

  test('invariants and changes have the numbers in JSON as they have a bigint', async (context) => {
    const more = kind === 'postgres' ? ', binary_doc jsonb, docs json[], binary_docs jsonb[]' : '';
    const { app, query, database } = await migrated(context, `create table t (id bigint, doc json${more})`);
    const expected = [];
    // A double rounds the first two to one value, and prints the third with its own digits.
    for (const id of [7, '9007199254740992', '9007199254740993', '9007199254741000']) {
      const text = `'{"ids": [${id}], "price": 1.5}'`;
      await app(
        `insert into t values (${id}, ${text}${more && `, ${text}, array[${text}::json], array[${text}::jsonb]`})`,
      );
      const doc = { ids: [id], price: 1.5 };
      expected.push({ id, doc, ...(more && { binary_doc: doc, docs: [doc], binary_docs: [doc] }) });
    }
    expect.soft(await query('select * from t order by id')).toEqual(expected);
    const build = kind === 'postgres' ? 'json_build_array' : 'json_array';
    expect
      .soft(await query(`select ${build}(id) ids from t order by id`))
      .toEqual(expected.map(({ id }) => ({ ids: [id] })));
    expect((await database.changes()).map(({ after }) => after)).toEqual(expect.arrayContaining(expected));
    expect(await query(`select ${build}(0.33333333333333333333) mean`)).toEqual([{ mean: [1 / 3] }]);
  });

  test('listing changes does not wait for an open transaction', async (context) => {
    const { app, database } = await migrated(context, 'create table t (a int)');
    await app('insert into t values (1), (2), (3)');
    await database.changes();
    await app('begin; insert into t values (4)');
    expect(await database.changes()).toHaveLength(3);
    await app('commit');
    expect(await database.changes()).toHaveLength(4);
  });

  test('ids are rewound to the checkpoint, and reset to the migration', async (context) => {
    const { app, database } = await migrated(context, 'create table t (id serial primary key, a int)');
    async function nextId(): Promise<number> {
      await app('insert into t (a) values (1)');
      return Number((await app(schema.lastId))[0]!.id);
    }
    for (const spreads of [false, true, false]) {
      expect(await nextId()).toBe(1);
      if (spreads) await database.spreadIds(1);
      await database.checkpoint();
      expect((await nextId()) > 2).toBe(spreads);
      await database.restore();
      await database.rewindIds!();
      if (kind === 'postgres') expect(await app('select last_value from t_id_seq')).toEqual([{ last_value: '1' }]);
      expect(await nextId()).toBe(2);
      await database.reset();
    }
  });

  test('numbers in JSON are neither rounded nor changed by a restore', async (context) => {
    const object = kind === 'postgres' ? 'json_build_object' : 'json_object';
    const document = `${object}('price', 9.90, 'wei', 5000000000000000001, 'é"', '1.50 [', 'more', ${object}(
      'a', true, 'b', null, 'c', 1.0, 'd', 0.12345678901234567891, 'e', sqrt(2), 'f', 1e-30))`;
    const { app, database } = await migrated(
      context,
      `create table t (id int primary key, a int, j json); insert into t values (1, 0, ${document})`,
    );
    const initial = await app('select * from t');
    const j = { price: 9.9, wei: '5000000000000000001', 'é"': '1.50 [', more: { d: '0.12345678901234567891' } };
    for (const change of ['update t set a = 1', "update t set j = '1'", 'delete from t']) {
      await app(change);
      expect(await database.changes()).toMatchObject([{ before: { j } }]);
      await database.restore();
      expect(await app('select * from t')).toEqual(initial);
    }
  });

  test("values from the server's counters are generated, but an incremented one is not", async (context) => {
    const draws = { postgres: ["nextval('s')", 'txid_current()'], mariadb: ['nextval(s)'], mysql: ['uuid_short()'] };
    const { app, database } = await migrated(
      context,
      'create table t (id int primary key, drawn decimal(20), version int); insert into t values (1, 0, 0), (2, 0, 150000)',
      ...(product === 'mysql' ? [] : ['create sequence s']),
    );
    await database.spreadIds(1);
    for (const draw of draws[product]) {
      const text = `update t set drawn = ${draw}, version = version + 1`;
      database.accessOf({ text, parameters: [] });
      await app(text);
      expect((await database.changes()).map(({ generated }) => generated)).toEqual([['drawn'], ['drawn']]);
      await database.restore();
    }
  });

  test('the application gets the same results with and without tracking', async (context) => {
    const defer = context.onTestFinished;
    const { url, track } = await startServer(kind, defer, (await sharedServer(context)).adminUrl);
    const sessions = [await connectSql(url, defer), await connectSql(url, defer)];
    for (const table of ['a0', 'b0', 'a1', 'b1']) await sessions[0]!(`create table ${table} (id serial, n int)`);
    await sessions[0]!('create table parent (id int primary key)');
    await sessions[0]!(
      'create table child (id int primary key, foreign key (id) references parent (id) on delete cascade)',
    );
    async function observe(round: string): Promise<unknown[]> {
      const results = [];
      for (const [session, sql] of schema.unaffected)
        results.push(await sessions[session]!(sql.replaceAll('#', round)));
      return results;
    }
    const untracked = await observe('0');
    const database = await track();
    expect(await observe('1')).toEqual(untracked);
    expect(database.limits!()).toEqual([]);
    database.accessOf({ text: 'replace into a1 values (1, 1)', parameters: [] });
    if (kind !== 'mysql') return;
    const isAffected = JSON.stringify(await sessions[0]!('select version()')).includes('"9.6.');
    const limits = ['2 affected rows', ...(isAffected ? ['a REPLACE that cascades'] : [])];
    expect(database.limits!()).toEqual(limits.map((limit) => expect.stringContaining(limit)));
  });

  test("other databases are tracked if they are the run's, and a reset drops new tables", async (context) => {
    const defer = context.onTestFinished;
    const { adminUrl } = await sharedServer(context);
    const { url, track } = await startServer(kind, defer, adminUrl);
    const admin = await connectSql(adminUrl, defer);
    async function create(name: string) {
      await admin(`create database ${name}`);
      defer(async () => void (await admin(`drop database if exists ${name}`)));
      const session = await connectSql(new URL(name, adminUrl).href, defer);
      await session('create table t (a int)');
      return session;
    }
    const name = `${new URL(url).pathname.slice(1)}_tenant`;
    const tenant = await create(name);
    const foreign = await create('developer');
    const database = await track();
    for (const session of [tenant, foreign]) await session('insert into t values (1)');
    expect(await database.changes()).toEqual([{ role: 'db', table: `${name}.t`, after: { a: 1 } }]);
    for (const session of [tenant, foreign]) await session('create table late (a int)');
    await expect(database.changes()).rejects.toThrow('late was created');
    await database.reset();
    expect(await tenant('select * from t')).toEqual([]);
    expect(await foreign('select * from t union all select * from late')).toEqual([{ a: '1' }]);
    await create(`${name}_late`);
    await expect(database.changes()).rejects.toThrow(`the database ${name}_late was created`);
  });

  if (product === 'postgres') {
    test("a restore finds the user's operators and functions", async (context) => {
      const { app, database } = await migrated(
        context,
        `create schema tools; create extension ltree schema tools; create type pair as (a int, b int);
        create function public.base(int) returns int language sql immutable as 'select $1';
        create function public.wrapper(int) returns int language plpgsql immutable as 'begin return base($1); end';
        create table t (path tools.ltree, p pair, n int check (wrapper(n) > 0), primary key (path, p));
        create table keyless (r regclass); insert into t values ('a.b', '(1,2)', 1)`,
      );
      await app("update t set n = 2; insert into keyless values ('t')");
      await database.restore();
      expect(await app('select n from t union all select 0 from keyless')).toEqual([{ n: '1' }]);
      await app('alter table t disable trigger user; delete from t; alter table t enable trigger user');
      await expect(database.changes()).rejects.toThrow('disabled the triggers that record the changes of t');
    });

    test('committed notifications are new rows', async (context) => {
      const { app, database } = await migrated(
        context,
        `create table t (a int);
        create function announce() returns trigger language plpgsql as $$ begin
          perform pg_notify(tg_argv[0], 'a'); notify Fixed; return null; end $$;
        create trigger announce after delete on t execute function announce('passed')`,
      );
      for (const text of ['delete from t', "select pg_notify('order_17', 'b')", 'begin; notify lost; rollback']) {
        await database.accessOf({ text, parameters: [] }).ready;
        await app(text);
      }
      expect(await database.changes()).toMatchObject([
        { table: 'NOTIFY passed', after: { message: 'a' } },
        { table: 'NOTIFY fixed' },
        { table: 'NOTIFY order_*', after: { channel: 'order_17', message: 'b' } },
      ]);
      await database.restore();
      expect(await database.changes()).toEqual([]);
      expect(database.limits!()).toEqual([]);
      database.accessOf({ text: "select pg_notify('order_' || a, '') from t", parameters: [] });
      expect(database.limits!()).toEqual([expect.stringContaining('computed in SQL')]);
    });
  }

  if (product === 'mysql')
    test('an error names the missing privilege', async (context) => {
      const defer = context.onTestFinished;
      const { adminUrl } = await sharedServer(context);
      const admin = await connectSql(adminUrl, defer);
      await admin("create user dev identified by 'dev'; grant all on `faultline\\_%`.* to dev");
      async function track() {
        const account = Object.assign(new URL('/', adminUrl), { username: 'dev', password: 'dev' });
        const server = await startServer(kind, defer, account.href);
        await (await connectSql(server.url, defer))('create table t (a int)');
        return server.track();
      }
      await expect(track()).rejects.toThrow(/grant SUPER .* log_bin_trust_function_creators = 1/);
      await admin('set global log_bin_trust_function_creators = 1');
      await expect(track()).rejects.toThrow(/PROCESS.*grant that privilege/);
      await admin('grant process on *.* to dev');
      expect(await (await track()).changes()).toEqual([]);
    });

  // It configures the server, so it comes last.
  test('random changes are listed and undone', async (context) => {
    // In MySQL 9.6.0, the cascade of this statement changes unrelated rows. See docs/systems/third-party-bugs.md.
    const statements = schema.statements.filter((sql) => product !== 'mysql' || !sql.startsWith('replace into parent'));
    await testOwnServer(kind, statements, await sharedServer(context), context.onTestFinished);
  });
});

async function testOwnServer(
  kind: keyof typeof schemas,
  statements: readonly string[],
  server: Awaited<ReturnType<typeof startServer>>,
  defer: Defer,
) {
  const schema = schemas[kind];
  const app = await connectSql(server.adminUrl, defer);
  const reader = await connectSql(server.adminUrl, defer);
  for (const session of [app, reader]) await session(schema.everySession);
  await reader(schema.create);
  await app(schema.oddSession);
  const random = stream(1, kind);
  async function change(count: number, from = [...templates, swap, pick(random, statements)]): Promise<void> {
    for (let done = 0; done < count; done++) {
      const sql = pick(random, from).replace('TABLE', pick(random, schema.tables));
      await app(sql.replaceAll('#', () => String(intBetween(random, 0, 4)))).catch((error) => {
        if (!/^23/.test(error.sqlState ?? error.code)) throw error;
      });
    }
  }
  async function dump(): Promise<Dump> {
    const rows = [];
    for (const table of schema.tables)
      for (const row of await reader(`select *${table === 'typed' ? ', f + 0e0 as wide' : ''} from ${table}`))
        rows.push({
          label: `${table.replaceAll(/"(?!")/g, '')} ${row.a} ${row.b}`,
          exact: table + JSON.stringify(row),
        });
    return rows.sort((a, b) => (a.exact < b.exact ? -1 : 1));
  }
  async function nextId(table: string): Promise<number> {
    await reader(`insert into ${table} (a, b) values (7, 7)`);
    return Number((await reader(schema.lastId))[0]!.id);
  }

  await change(300, [insert]);
  const lastId = await nextId('audit');
  const initial = await dump();
  const database = await server.track();
  await change(10);
  await database.checkpoint();
  const start = await dump();
  for (let round = 0; round < rounds; round++) {
    await change(25);
    const found = await dump();
    const changes = await database.changes();
    const labels = (side: 'before' | 'after') =>
      changes.flatMap(({ table, [side]: row }) => (row ? [`${table} ${row.a} ${row.b}`] : [])).sort();
    expect([labels('before'), labels('after')]).toEqual([without(start, found), without(found, start)]);
    if (round % 3 === 0) await change(10);
    await database.restore();
    expect(await dump()).toEqual(start);
  }

  await database.spreadIds(1);
  const id = await nextId('typed');
  expect(id).toBeGreaterThan(2000);
  expect(await database.changes()).toMatchObject([
    { generated: ['id'], after: { id, twice: 14, j: { b: 1 }, bytes: '\\x00ff', big: '12345678901234567890.10' } },
  ]);
  expect(await nextId('audit')).toBeGreaterThan(100_000);
  await database.reset();
  expect(await dump()).toEqual(initial);
  expect(await nextId('audit')).toBe(lastId + 1);
  await app('insert into audited (a, b) values (9, 1)');
  expect(await app('select b from audited where a = 9')).toEqual([{ b: kind === 'mysql' ? '3' : '2' }]);

  // Copies can be loaded in any order, also as named rows, and are then the state that a restore returns to.
  const copier = database.contents.reader(undefined);
  // In MySQL, `other` is a second database, which is not copied.
  const copied = async () => (await dump()).filter(({ label }) => kind === 'postgres' || !label.startsWith('other.'));
  const copies = [];
  for (let round = 0; round < 3; round++) {
    await change(25);
    if (round > 0) await reader(`insert into audit (a, b) values ${Array.from({ length: 400 }, () => '(1, 1)')}`);
    copies.unshift({ contents: await copier.read(new Set(['*'])), expected: await copied() });
  }
  await copier.disconnect();
  const { contents: smallest, expected: ofSmallest } = copies.at(-1)!;
  const named = Array.from(smallest, ([table, buckets]) => [
    table,
    buckets.flat().map((image) => database.contents.namedRow(table, image)),
  ]);
  for (const { contents, expected } of [{ contents: Object.fromEntries(named), expected: ofSmallest }, ...copies]) {
    await database.reset(contents);
    await database.checkpoint();
    await change(25);
    await database.restore();
    expect(await copied()).toEqual(expected);
  }
  await expect(database.reset({ parnet: [] })).rejects.toThrow(/parnet.*parent/);
  await expect(database.reset({ parent: [{ bb: 1 }] })).rejects.toThrow('bb');
  await database.reset();
  expect(await dump()).toEqual(initial);
  await app('insert into audited (a, b) values (9, 1)');

  const writes = (text: string) => database.accessOf({ text, parameters: [] }).writes.toSorted();
  expect(writes('delete from parent')).toEqual(['child', 'grandchild', 'keyless', 'parent']);
  expect(writes('insert into audited values (1, 1)')).toEqual(['*']);

  const ids = [await app(schema.sessionId), await reader(schema.sessionId)].map(([row]) => row!.id);
  const connections = ids.map((one) => ({ sessionId: Number(one) }) as ProxiedConnection);
  for (const [lock, unlock] of [['begin; update audit set b = 9', 'commit'], ...schema.locks] as const) {
    await reader(lock);
    // MySQL's LOCK TABLES also locks the log, because the table's triggers write to it.
    if (!lock.startsWith('lock tables')) await database.changes();
    const waiting = app(lock);
    await expect.poll(() => database.blocked(connections), slowly).toEqual([connections[0]]);
    await reader(unlock);
    // Only the waiting thread itself reports that it has got a table lock.
    if (lock.startsWith('lock tables')) await waiting;
    expect(await database.blocked(connections)).toEqual([]);
    await waiting;
    await app(unlock);
  }

  for (const row of await reader(schema.sessions))
    if (!ids.includes(row.id))
      await reader(schema.kill(row.id)).catch(({ code }) => expect(code).toBe('ER_NO_SUCH_THREAD'));
  await expect(database.changes()).rejects.toThrow(EnvironmentError);
  await reader('create table if not exists audit (a int); create temporary table scratch (a int)');
  await database.restore();
  expect(await dump()).toEqual(initial);

  await reader('create table late (a int)');
  await expect(database.changes()).rejects.toThrow(/role 'db'.*late was created/);
  await reader(`drop table late; ${schema.unlogged[0]}`);
  await expect(database.restore()).rejects.toThrow(schema.unlogged[1]);
}
