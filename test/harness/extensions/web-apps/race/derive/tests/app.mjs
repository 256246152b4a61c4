// `node app.mjs` serves. /spend, /use and /like each read a row and then write it without a lock.
import { randomUUID } from 'node:crypto';
import { on } from 'node:events';
import { writeFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';

// An import would also load Node's WebSocket client, which takes a third of the start.
const { createServer } = process.getBuiltinModule('node:http');

const { DATABASE_URL, REDIS_URL, PORT = 3000, PAYMENTS_URL, MAILBOX, POLLS, IMPORTED, SCHEMA_OF } = process.env;

export async function connect(url = DATABASE_URL, connections = 5) {
  if (url.startsWith('mysql')) {
    const pool = (await import('mysql2/promise')).createPool({ uri: url, connectionLimit: connections });
    return async (sql, ...values) => (await pool.query(sql.replaceAll(/\$\d/g, '?'), values))[0][0];
  }
  const pool = new (await import('pg')).Pool({ connectionString: url, max: connections });
  return async (sql, ...values) => (await pool.query(sql, values)).rows[0];
}

export async function migrate(query) {
  await query('create table if not exists cards (id serial primary key, balance int, likes int default 0)');
  await query('create table if not exists codes (code varchar(40) primary key, used boolean)');
  await query('create table if not exists users (token varchar(40) primary key)');
  await query('create table if not exists likes (token varchar(40) primary key)');
}

export const sessions = REDIS_URL ? new (await import('ioredis')).Redis(REDIS_URL) : new Map();

const bullmq = POLLS && (await import('bullmq'));
const queue = bullmq && new bullmq.Queue('bonuses', { connection: sessions });

/** A route resolves to its status, or to a body for the status 200. */
function routesOf(query, { isTest }) {
  async function spend({ id }) {
    const card = await query('select balance from cards where id = $1', id);
    if (!card) return 404;
    await query('update cards set balance = $1 where id = $2', card.balance - 3, id);
    return 204;
  }
  const add = ({ id }) => query('update cards set balance = balance + 1 where id = $1', id).then(() => 204);
  return {
    '': () => `<meta name="csrf-token" content="page-token-1234">`,
    spend,
    async change(request) {
      if (JSON.parse(request.body).spend) return spend(request);
      const { balance } = await query('select id, balance from cards where id = $1', request.id);
      await query('update cards set balance = $1 + 1 where id = $2', balance, request.id);
      return 204;
    },
    add,
    cards: () => query('insert into cards (balance) values (10) returning id'),
    async login() {
      const token = randomUUID();
      await sessions.set(`session:${token}`, 'alice');
      return { token };
    },
    private: async (request) => ((await sessions.get(`session:${request.token}`)) ? spend(request) : 401),
    upload(request) {
      if (!isTest && request.headers['x-csrf-token'] !== 'page-token-1234') return 403;
      return request.body.includes(0xff) ? add(request) : 415;
    },
    async pay(request) {
      if (!isTest) await fetch(PAYMENTS_URL);
      return add(request);
    },
    later(request) {
      setTimeout(() => spend(request).catch(() => undefined), request.headers['x-pause']);
      return 202;
    },
    bonus: ({ id }) => queue.add('bonus', { id }).then(() => 202),
    // The statements of the worker arrive while it runs.
    slow: (request) => query('select pg_sleep(0.06)').then(() => add(request)),
    async sited(request) {
      const { SITE, APP_ENV } = process.env;
      console.log(`serving ${SITE}`);
      if (request.headers['x-site'] !== `site ${SITE}`) return 400;
      if (request.headers['x-needs-mode'] && APP_ENV !== 'test') return 403;
      const { ticket, owner } = JSON.parse(request.body);
      await query('select code from codes where code in ($1, $2)', SITE, ticket);
      await query('select token from users where token = $1 or ctid::text = $2', ticket, owner);
      return (await (request.headers['x-needs-mode'] ? add : spend)(request)) && { site: SITE, ticket };
    },
    rebuilt: isTest ? spend : add,
    flagged: (request) => (isTest ? add(request) : 204),
    async codes() {
      const code = randomUUID();
      await query('insert into codes values ($1, false)', code);
      writeFileSync(MAILBOX, code);
      return 201;
    },
    async use({ id }) {
      if (!(await query('select code from codes where code = $1 and not used', id))) return 404;
      await query('update codes set used = true where code = $1', id);
      return { admitted: true };
    },
    users: () => query('insert into users values ($1) returning token', randomUUID()),
    async like({ id, token }) {
      if (!(await query('select token from users where token = $1', token))) return 401;
      const { likes } = await query('select likes from cards where id = $1', id);
      if (!(await query('insert into likes values ($1) on conflict do nothing returning token', token))) return 409;
      await query('update cards set likes = $1 where id = $2', likes + 1, id);
      return 204;
    },
  };
}

/** A worker that has nothing to do with the requests. */
export const poll = (query) => setInterval(() => query('update codes set used = true where code is null'), 25);

export function createApp(query, options = {}) {
  const routes = routesOf(query, options);
  return createServer(async (request, response) => {
    const { headers, url } = request;
    const [, name, id] = url.split('/');
    // As a check against request forgery does.
    if (headers.origin && headers.origin !== `http://${headers.host}`) return response.writeHead(403).end();
    const token = headers.authorization?.slice('Bearer '.length);
    const result = await buffer(request)
      .then((body) => routes[name]({ id, token, headers, body }))
      .catch(() => 500);
    if (typeof result === 'number') response.writeHead(result).end();
    else response.end(typeof result === 'string' ? result : JSON.stringify(result));
  });
}

if (process.argv[1] === import.meta.filename && !IMPORTED && !process.env.JEST_WORKER_ID) {
  const query = await connect(SCHEMA_OF && DATABASE_URL.replace(/\w+(?=\?|$)(?<=\/\w+)/, `${SCHEMA_OF}_cards`));
  const server = createApp(query).listen(PORT, '127.0.0.1');
  // As an ORM that synchronizes its schema in the background.
  await wait(300);
  // Two instances can collide despite `if not exists`.
  while (!process.env.NO_SCHEMA && (await migrate(query).catch(() => true))) await wait(20);
  if (POLLS) {
    poll(query);
    const addBonus = ({ data }) => query('update cards set likes = likes + 1 where id = $1', data.id);
    new bullmq.Worker('bonuses', addBonus, { connection: sessions.duplicate({ maxRetriesPerRequest: null }) });
  }
  // As if that came late after each restart: during a request, but outside its context.
  if (process.env.LATE_SCHEMA) for await (const _ of on(server, 'request')) await migrate(query).catch(() => undefined);
}
