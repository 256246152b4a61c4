// `node suites.mjs NAME` runs one style of tests for app.mjs.
import assert from 'node:assert';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { connect, createApp, migrate, poll, sessions } from './app.mjs';

const { DATABASE_URL, MAILBOX, FIXED_PORT } = process.env;
const [, , name, rows = 400, count = 1] = process.argv;
let origin = process.env.BASE_URL;

async function post(path, token, body, more = {}) {
  const headers = { ...more, ...(token && { authorization: `Bearer ${token}` }) };
  const response = await fetch(origin + path, { method: 'POST', headers, body });
  assert(response.ok, `${path}: ${response.status}`);
  return response.json().catch(() => undefined);
}

async function serve(query) {
  const server = createApp(query, { isTest: true }).listen(FIXED_PORT ?? 0, '127.0.0.1');
  await once(server, 'listening');
  origin = `http://127.0.0.1:${FIXED_PORT ?? server.address().port}`;
}

async function inOwnDatabase() {
  await (await connect())('create database test_cards');
  const query = await connect(DATABASE_URL.replace(/\w+(?=\?|$)(?<=\/\w+)/, 'test_cards'), 1);
  await migrate(query);
  await query(`insert into cards (balance) values ${Array.from({ length: rows }, () => '(5)')}`);
  await serve(query);
  return query;
}

const suites = {
  async 'in a transaction'() {
    const query = await inOwnDatabase();
    await sessions.set('session:minted-0123456789abcdef', 'alice');
    for (const route of ['add', 'private']) {
      await query('begin');
      await query('insert into cards (id, balance) values (700, $1)', route.length);
      await post(`/${route}/700`, 'minted-0123456789abcdef');
      await query('rollback');
    }
    assert(!(await query('select id from cards where id = 700')));
  },
  async 'with sessions and users'() {
    const query = await connect();
    await query('drop table cards');
    await migrate(query);
    await serve(query);
    await query('insert into cards (balance) values (10)');
    await post('/private/1', (await post('/login')).token);
    await query("insert into users values ('alice-token-0123'), ('bobby-token-4567')");
    await post('/like/1', 'alice-token-0123');
  },
  async 'with a later user'() {
    const query = await inOwnDatabase();
    for (const token of ['alice-token-0123', 'bobby-token-4567']) {
      await query('insert into users values ($1)', token);
      await post('/like/1', token);
    }
  },
  async 'with one user and newer code'() {
    const query = await inOwnDatabase();
    await query("insert into users values ('alice-token-0123')");
    await post('/rebuilt/1', 'alice-token-0123');
  },
  async 'with variables'() {
    const query = await inOwnDatabase();
    const site = { 'x-site': `site ${process.env.SITE}` };
    const body = JSON.stringify({ ticket: 'hidden-t', owner: 'a-shown-value-of-some-length' });
    // An instance would not listen, or would use the database, the address or the port of the tests.
    Object.assign(process.env, { IMPORTED: 'yes', JEST_WORKER_ID: '1', SCHEMA_OF: 'test' });
    Object.assign(process.env, { DATABASE_URL: `${DATABASE_URL}_test`, PORT: '1', APP_ENV: 'test' });
    await post('/sited/1', undefined, body, site);
    await query('delete from cards where id = 1');
    process.env.LOCALE = 'second-locale';
    await post('/sited/2', undefined, body, { ...site, 'x-needs-mode': 'yes' });
  },
  async 'without a request'() {
    await (await connect())('select 1');
  },
  async 'with mocks'() {
    await inOwnDatabase();
    const form = new FormData();
    form.set('file', new Blob([Buffer.from([0xff, 0, 0x80])]));
    await post('/upload/1', undefined, form);
    await post('/pay/1');
    await post('/flagged/1');
  },
  async 'with a worker, a flush, a late write and a job'() {
    const query = await connect();
    await serve(query);
    poll(query);
    // With `rows`, pg sends Flush, and Sync only after the reply.
    const client = new (await import('pg')).Client(DATABASE_URL);
    await client.connect();
    await client.query({ text: 'insert into cards (balance) values ($1)', values: [10], rows: 10 });
    await post('/slow/1');
    // The write comes during or after the next request.
    await post('/later/1', undefined, undefined, { 'x-pause': 150 });
    for (let count = 0; count < 4; count++) await post('/slow/1');
    // In other data, so that it is paired with no other request.
    await query('delete from cards');
    await post('/bonus/1');
  },
  async 'that end before a late write'() {
    const query = await connect();
    await serve(query);
    await post('/cards');
    await post('/later/1', undefined, undefined, { 'x-pause': rows });
  },
  async 'with a factory'() {
    const query = await connect();
    await query('truncate cards');
    await post(`/spend/${(await query('insert into cards (balance) values (10) returning id')).id}`);
  },
  async 'with a fixed port'() {
    const hasIpv6 = Object.values(networkInterfaces()).some((all) => all.some(({ address }) => address === '::1'));
    origin = `http://localhost:${FIXED_PORT}`;
    const { id } = await post('/cards');
    origin = `http://${hasIpv6 ? '[::1]' : '127.0.0.1'}:${FIXED_PORT}`;
    await post(`/spend/${id}`, undefined, undefined, { origin });
  },
  async 'that need a free port'() {
    await assert.rejects(fetch(`http://127.0.0.1:${FIXED_PORT}`), 'the port is already used');
    await post(`/spend/${(await post('/cards')).id}`);
  },
  async 'with one branch'() {
    await post(`/change/${(await post('/cards')).id}`, undefined, '{"spend":true}');
  },
  async 'with the other branch'() {
    await post(`/change/${(await post('/cards')).id}`, undefined, '{}');
  },
  async 'with a mailed code'() {
    await post('/codes');
    await post(`/use/${readFileSync(MAILBOX)}`);
  },
  async 'with two users'() {
    const { token } = await post('/users');
    await post('/users');
    await post(`/like/${(await post('/cards')).id}`, token);
  },
  async 'with a session in memory'() {
    const { token } = await post('/login');
    await post(`/private/${(await post('/cards')).id}`, token);
  },
  async 'without a database'() {
    await serve(async () => undefined);
    await post('/add/1');
  },
  async 'for the benchmark'() {
    const query = await inOwnDatabase();
    for (const [table, insert] of Object.entries({ users: "values ('alice')", cards: '(balance) values (1)' })) {
      await post('/');
      const startMs = performance.now();
      for (let at = 0; at < count; at++) {
        await query('begin');
        await query(`insert into ${table} ${insert}`);
        await post(table === 'users' ? '/users' : '/add/1');
        await query('rollback');
      }
      console.log(`ms per test: ${(performance.now() - startMs) / count}`);
    }
  },
};

let exitCode = 1;
await test(name, async () => {
  await suites[name]();
  exitCode = 0;
});
// The pools stay open.
setImmediate(() => process.exit(exitCode));
