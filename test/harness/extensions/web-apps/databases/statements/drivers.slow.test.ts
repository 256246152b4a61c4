import { once } from 'node:events';
import net from 'node:net';
import { execa } from 'execa';
import { Redis } from 'ioredis';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { createClient } from 'redis';
import { expect, type TestContext, test } from 'vitest';
import { StatementProxy } from '../../../../../../harness/extensions/web-apps/databases/proxy/statement-proxy.ts';
import { needs } from '../../../../../system-under-test/plug-in/need-program.ts';
import { startServer } from '../tracking/start-server.ts';
import { lineOf, link } from './lines.ts';

const programs = { postgres: 'pg_ctlcluster', mysql: 'mariadbd', redis: 'redis-server' } as const;

/** Every exchange and reply is held briefly, so a driver hangs if the proxy misjudges where one ends. */
async function start(protocol: keyof typeof programs, context: TestContext) {
  needs(programs[protocol])(context);
  const url = new URL((await startServer(protocol, context.onTestFinished)).url);
  const server = { host: url.hostname, port: Number(url.port) };
  const lines: string[] = [];
  const proxy = new StatementProxy({
    onExchange: ({ send }) => setTimeout(send, 1),
    onReply(exchange) {
      lines.push(lineOf(exchange));
      setTimeout(exchange.deliver, 1);
    },
    onChange: () => undefined,
    onUnreadable: (_, why) => lines.push(why),
  });
  const listener = net.createServer({ allowHalfOpen: true }, (client) => proxy.accept(link, protocol, client, server));
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  context.onTestFinished(() => {
    listener.close();
    proxy.close();
  });
  url.port = String((listener.address() as net.AddressInfo).port);
  async function python(modules: string, code: string): Promise<void> {
    const run = (text: string) => execa('/usr/bin/python3', ['-c', `import ${modules}\nurl = '${url}'\n${text}`]);
    await run('').catch(() => context.skip(`needs Python with ${modules}`));
    await run(code);
  }
  return { url: url.href, lines, python };
}

test('PostgreSQL drivers', { timeout: 120_000 }, async (context) => {
  const { url, lines, python } = await start('postgres', context);
  await expect(new pg.Client({ connectionString: url, ssl: true }).connect()).rejects.toThrow();
  await expect.poll(() => lines.pop(), { timeout: 30_000 }).toContain('requires TLS');
  const client = new pg.Client(url);
  await client.connect();
  await client.query('create table t (a int); listen c; notify c');
  for (const a of [1, 2]) await client.query({ name: 'n', text: 'insert into t values ($1)', values: [a] });
  await client.query({ text: 'table t', rows: 1 } as pg.QueryConfig);
  await client.end();
  await python(
    'psycopg, psycopg2, decimal, datetime',
    `
c = psycopg.connect(url, autocommit=True)
c.execute('select %b a, %b b, %b c', [decimal.Decimal('-10000.05'), datetime.date(2020, 1, 2), [1, None]], binary=True)
with c.cursor().copy('copy t from stdin') as copy: copy.write_row([3])
with c.pipeline():
  c.execute('select 1 a').fetchall()
  try: c.execute('select 1/0').fetchall()
  except psycopg.Error: pass
psycopg2.connect(url).cursor().execute('table t')`,
  );
  expect(lines).toMatchInlineSnapshot(`
    [
      "create table t (a int); listen c; notify c → NOTIFY",
      "insert into t values ($1) "1" → INSERT 1",
      "insert into t values ($1) "2" → INSERT 1",
      "table t → 1 row: a=1 (open)",
      "table t → 1 row: a=2 (open)",
      "table t → 0 rows (open)",
      "select $1 a, $2 b, $3 c "-10000.05" "2020-01-02" [1,null] → 1 row: a=-10000.05, b=2020-01-02, c=[1,null]",
      "copy t from stdin → COPY 1",
      "select 1 a → 1 row: a=1 (open)",
      "select 1/0 → division by zero (22012) (open)",
      "BEGIN → BEGIN (open)",
      "table t → 3 rows, first: a=1 (open)",
    ]
  `);
});

test('MySQL drivers', { timeout: 120_000 }, async (context) => {
  const { url, lines, python } = await start('mysql', context);
  const client = await mysql.createConnection({ uri: url, multipleStatements: true, timezone: 'Z' });
  await client.query('create table t (a int, b text, c datetime); select 1 a; begin');
  await client.execute('insert into t values (?, ?, ?)', [-1, null, new Date(1e12)]);
  await client.execute('select * from t');
  await client.ping();
  await expect(client.query('select d')).rejects.toThrow();
  await client.query("commit; select repeat('a', 9e6) a, repeat('b', 9e6) b");
  await client.end();
  const { port, username, password, pathname } = new URL(url);
  await python(
    'MySQLdb',
    `MySQLdb.connect('127.0.0.1', '${username}', '${password}', '${pathname.slice(1)}', ${port}).cursor().execute('select a from t')`,
  );
  expect(lines.map((line) => line.replace(/ in '.*'/, ''))).toMatchInlineSnapshot(`
    [
      "create table t (a int, b text, c datetime); select 1 a; begin → OK (open)",
      "insert into t values (?, ?, ?) -1 null "2001-09-09 01:46:40" → 1 row affected (open)",
      "select * from t → 1 row: a=-1, b=null, c=2001-09-09 01:46:40 (open)",
      "select d → Unknown column 'd' (1054) (open)",
      "commit; select repeat('a', 9e6) a, repeat('b', 9e6) b → 1 row: a=aaaaaa…, b=bbbbbb…",
      "SET autocommit=0 → OK",
      "select a from t → 1 row: a=-1 (open)",
    ]
  `);
});

test('Redis drivers', { timeout: 120_000 }, async (context) => {
  const { url, lines, python } = await start('redis', context);
  const subscriber = new Redis(url, { protocol: 2 });
  const client = await createClient({ url, RESP: 3 }).connect();
  await subscriber.multi().hset('h', 'f', 'v').hgetall('h').exec();
  await subscriber.subscribe('a', 'b');
  await client.subscribe('a', () => undefined);
  await Promise.all([once(subscriber, 'message'), client.publish('a', 'm'), client.hGetAll('h')]);
  await subscriber.unsubscribe();
  await subscriber.eval('return 7', 0);
  await Promise.all([subscriber.quit(), client.close()]);
  await python('redis', "redis.from_url(url).pipeline().incr('n').get('x').execute()");
  expect(lines).toMatchInlineSnapshot(`
    [
      "MULTI + HSET "h" "f" "v" + HGETALL "h" + EXEC → 1, [f=v]",
      "PUBLISH "a" "m" → 2",
      "HGETALL "h" → f=v",
      "EVAL "return 7" "0" → 7",
      "MULTI + INCRBY "n" "1" + GET "x" + EXEC → 1, null",
    ]
  `);
});
