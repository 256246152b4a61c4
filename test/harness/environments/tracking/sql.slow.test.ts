import { afterAll, describe, expect, type TestContext, test, vi } from 'vitest';
import type { ProxiedConnection } from '../../../../harness/environments/statements/exchange.ts';
import { EnvironmentError } from '../../../../harness/support/errors.ts';
import { intBetween, pick, stream } from '../../../../nemesis/random.ts';
import { realMysqlPath } from '../../../support/real-mysql.ts';
import { needs } from '../../../system-under-test/plug-in/need-program.ts';
import { schemas } from './schemas.ts';
import { connectSql, type Defer, startServer } from './start-server.ts';

type Dump = readonly { readonly label: string; readonly exact: string }[];

const rounds = process.env.FAULTLINE_ALL ? 300 : 30;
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
    const { url, track } = await startServer(kind, defer, (await sharedServer(context)).adminUrl);
    const app = await connectSql(url, defer);
    for (const migration of migrations) await app(migration);
    return { app, other: await connectSql(url, defer), database: await track() };
  }

  test('an existing server is tracked, but not configured', async (context) => {
    const { app, database } = await migrated(context, 'create table t (a int)');
    await app('insert into t values (1)');
    expect(await database.changes()).toEqual([{ role: 'db', table: 't', after: { a: 1 } }]);
    expect(await app(schema.setting[0])).toEqual([{ setting: schema.setting[1] }]);
    await app('alter table t add b int');
    await expect(database.changes()).rejects.toThrow(/t was altered/);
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
      expect(await nextId()).toBe(2);
      await database.reset();
    }
  });

  // It configures the server, so it comes last.
  test('random changes are listed and undone', async (context) => {
    await testOwnServer(kind, await sharedServer(context), context.onTestFinished);
  });
});

async function testOwnServer(
  kind: keyof typeof schemas,
  server: Awaited<ReturnType<typeof startServer>>,
  defer: Defer,
) {
  const schema = schemas[kind];
  const [app, reader] = [await connectSql(server.adminUrl, defer), await connectSql(server.adminUrl, defer)];
  for (const session of [app, reader]) await session(schema.everySession);
  await reader(schema.create);
  await app(schema.oddSession);
  const random = stream(1, kind);
  async function change(count: number, from = [...templates, swap, pick(random, schema.statements)]): Promise<void> {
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
    const [found, changes] = [await dump(), await database.changes()];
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
