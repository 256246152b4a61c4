/** Each scenario returns what it has observed. Nothing in that depends on how fast the server is. */
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import type { Client } from 'pg';

export interface Server<Connection> {
  open(): Promise<Connection>;
  killAndRestart(): Promise<void>;
}

const sql = (client: Client, text: string): Promise<string> =>
  client.query({ text, rowMode: 'array' }).then(
    ({ rows = [] }) => rows.join(' '),
    (error) => `error ${error.code}`,
  );

async function until(holds: () => Promise<unknown>): Promise<void> {
  while (!(await holds())) await delay(5);
}

const set = (id: number, value: number) => `update t set v = ${value} where id = ${id}`;
const all = 'select * from t order by id';
/** The anomalies of Martin Kleppmann's Hermitage. Each step starts with the number of its transaction. */
const anomalies = {
  G0: [`0${set(1, 11)}`, `1${set(1, 12)}`, `0${set(2, 21)}`, '0commit', `1${set(2, 22)}`],
  G1a: [`0${set(1, 101)}`, `1${all}`, '0rollback', `1${all}`],
  G1b: [`0${set(1, 101)}`, `1${all}`, `0${set(1, 11)}`, '0commit', `1${all}`],
  G1c: [`0${set(1, 11)}`, `1${set(2, 22)}`, `0${all}`, `1${all}`],
  OTV: [
    `0${set(1, 11)}`,
    `0${set(2, 19)}`,
    `1${set(1, 12)}`,
    '0commit',
    `2${all}`,
    `1${set(2, 18)}`,
    '1commit',
    `2${all}`,
  ],
  PMP: ['0update t set v = v + 10', '1delete from t where v = 20', '0commit', `1${all}`],
  P4: [`0${all}`, `1${all}`, `0${set(1, 11)}`, `1${set(1, 12)}`],
  'G-single': [`0${all}`, `1${set(1, 12)}`, `1${set(2, 18)}`, '1commit', `0${all}`],
  'G2-item': [`0${all}`, `1${all}`, `0${set(1, 11)}`, `1${set(2, 21)}`],
  G2: [`0${all}`, `1${all}`, '0insert into t values (3, 30)', '1insert into t values (4, 40)'],
};

export async function onPostgres({ open, killAndRestart }: Server<Client>) {
  const a = await open();
  const b = await open();
  const c = await open();
  const admin = await open();
  const clients = [a, b, c];
  const seen: Record<string, unknown> = {};
  const isBlocked = async (client: Client) =>
    (await sql(admin, `select cardinality(pg_blocking_pids(${Reflect.get(client, 'processID')}))`)) !== '0';

  async function interleave(level: string, steps: readonly string[]): Promise<string> {
    await sql(admin, 'delete from t; insert into t values (1, 10), (2, 20)');
    const pending = clients.map((client) => sql(client, `begin isolation level ${level}`));
    const results: Promise<string>[] = [];
    for (const step of [...steps, '0commit', '1commit', '2commit']) {
      const at = Number(step[0]);
      await pending[at];
      let isDone = false;
      pending[at] = sql(clients[at]!, step.slice(1)).finally(() => (isDone = true));
      await until(async () => (await isBlocked(clients[at]!)) || isDone);
      results.push(pending[at]);
    }
    return [...(await Promise.all(results)), await sql(admin, all)].filter(Boolean).join('; ');
  }

  await sql(admin, 'create table t (id int primary key, v int) with (autovacuum_enabled = off)');
  for (const level of ['read committed', 'repeatable read', 'serializable'])
    for (const [name, steps] of Object.entries(anomalies)) seen[`${name}, ${level}`] = await interleave(level, steps);
  const whileLocked = (...steps: string[]) => interleave('read committed', [`0${set(1, 11)}`, ...steps]);
  seen.skipLocked = await whileLocked(`1${all} for update skip locked`);
  seen.lockTimeout = await whileLocked('1set local lock_timeout = 50', `1${set(1, 12)}`, '1rollback');
  const detection = ["0set local deadlock_timeout = '1h'", '1set local deadlock_timeout = 50'];
  seen.deadlock = await whileLocked(...detection, `1${set(2, 22)}`, `0${set(2, 21)}`, `1${set(1, 12)}`);
  seen.statementTimeout = await sql(await open(), 'set statement_timeout = 50; select pg_sleep(600)');
  const ended = once(c, 'error');
  await sql(c, 'set idle_in_transaction_session_timeout = 50; begin');
  seen.idleTimeout = (await ended)[0].code;
  await sql(a, 'listen news');
  seen.notify = (await Promise.all([once(a, 'notification'), sql(b, "notify news, 'hello'")]))[0][0].payload;
  await sql(
    b,
    'set parallel_setup_cost = 0; set min_parallel_table_scan_size = 0; create table big as select generate_series(1, 20000) n',
  );
  seen.parallel = await sql(b, 'select sum(n) from big');
  seen.large = (await sql(b, `select '${'x'.repeat(2 ** 20)}'`)).length;
  await sql(a, set(1, 7));
  await sql(b, `begin; ${set(2, 8)}`);
  await killAndRestart();
  const recovered = await open();
  seen.recovery = await sql(recovered, all);
  await sql(recovered, 'create extension "uuid-ossp"');
  seen.timeUuids = await sql(
    recovered,
    `select count(distinct id) from (select uuid_generate_v1()::text id from generate_series(1, 500)) ids,
       lateral (select ('x0' || substr(id, 16, 3) || substr(id, 10, 4) || left(id, 8))::bit(64)::bigint ticks) parsed
     where id ~ '^.{14}1.{4}[89ab]' and abs(ticks / 1e7 - 12219292800 - extract(epoch from now())) < 3600`,
  );
  const varying = await sql(
    recovered,
    'select now(), random(), gen_random_uuid(), uuid_generate_v4(), uuid_generate_v1(), uuid_generate_v1mc(), pg_backend_pid(), txid_current()',
  );
  return { seen, varying };
}

export async function onRedis({ open, killAndRestart }: Server<Redis>) {
  const a = await open();
  const b = await open();
  const seen: Record<string, unknown> = {};
  seen.lock = [await a.set('lock', 'a', 'PX', 600_000, 'NX'), await b.set('lock', 'b', 'PX', 600_000, 'NX')];
  await a.pexpire('lock', 50);
  seen.popTimeout = await a.blpop('empty', 0.2);
  seen.expired = await b.get('lock');
  seen.pop = (await Promise.all([a.bzpopmin('jobs', 0), delay(20).then(() => b.zadd('jobs', 1, 'job'))]))[0];
  seen.lua = await a.eval("return redis.call('incrby', KEYS[1], ARGV[1])", 1, 'count', 5);
  await a.watch('count');
  await b.incr('count');
  seen.watch = await a.multi().incr('count').exec();
  await a.subscribe('news');
  seen.message = (await Promise.all([once(a, 'message'), b.publish('news', 'hello')]))[0];
  seen.large = (await b.echo('x'.repeat(2 ** 20))).length;
  await b.sadd('letters', ...'abcdefghij');
  await b.bgrewriteaof();
  await until(async () => (await b.info('persistence')).includes('aof_rewrite_in_progress:0'));
  await b.incr('count');
  await killAndRestart();
  const recovered = await open();
  seen.recovery = [await recovered.get('count'), await recovered.scard('letters')];
  return {
    seen,
    varying: `${await recovered.time()} ${await recovered.spop('letters', 5)} ${(await recovered.info()).length}`,
  };
}
