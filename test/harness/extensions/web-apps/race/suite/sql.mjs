/** Racy and correct handlers on PostgreSQL or MySQL. */
import { pbkdf2, randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { openPool } from './database.mjs';
import { check, Refusal, serve } from './serve.mjs';

const { query, transaction } = openPool(10);
const redis = process.env.CACHE_URL && new (await import('ioredis')).Redis(process.env.CACHE_URL);
const single = openPool(1);

const read = async (q, id, lock = '') => (await q(`select balance from accounts where id = ? ${lock}`, id))[0].balance;
const write = (q, id, balance) => q('update accounts set balance = ? where id = ?', balance, id);
const add = (q, id, amount) => q('update accounts set balance = balance + ? where id = ?', amount, id);
const booked = async (q) => (await q('select id from bookings')).length;
const insert = async (q, who) => (await q('insert into bookings (who) values (?) returning id', who))[0];
const deposit = async (q, lock) => void (await write(q, 1, (await read(q, 1, lock)) + 10));
const takeAll = async (q) => (await q('update accounts set balance = 0 where id = 1 and balance > 0')).changed;

async function book(q, who) {
  check((await booked(q)) === 0);
  return insert(q, who);
}

async function charge(key) {
  const headers = { 'content-type': 'application/json', ...(key && { 'idempotency-key': key }) };
  return (
    await fetch(`${process.env.PAYMENTS_URL}/charges`, { method: 'POST', headers, body: '{"amount":100}' })
  ).json();
}

/** The handler takes the isolation level from the request. */
const isolated = (work) => (given) => transaction((q) => work(q, given), given.level);

const beat = (id) => ['update beats set count = count + 1 where id = ?', id];

let mutex = Promise.resolve();
let cached;
let calls = 0;
let isClaimed = false;
const sessions = new Set();

serve({
  set: isolated(async (q, { to }) => void [await write(q, 1, to), await write(q, 2, to)]),
  abort: isolated(async (q) => check(!(await write(q, 1, 0)))),
  twice: isolated(async (q) => void [await write(q, 1, 1), await write(q, 1, 2)]),
  crossed: isolated(async (q, { id }) => (await write(q, id, 0)) && read(q, 3 - id)),
  balances: isolated(async (q) => ({ first: await read(q, 1), second: await read(q, 2) })),
  balance: isolated((q) => read(q, 1)),
  counts: isolated(async (q) => ({ first: await booked(q), second: await booked(q) })),
  snapshot: isolated(async (q) => ({ balance: await read(q, 1), booked: await booked(q) })),
  insert: ({ who }) => insert(query, who),
  deposit: isolated((q, { lock }) => deposit(q, lock)),
  transfer: isolated(async (q, { from = 1 }) => void [await add(q, from, -10), await add(q, 3 - from, 10)]),
  book: isolated((q, { who }) => book(q, who)),
  withdraw: isolated(async (q, { id }) => {
    check((await read(q, 1)) + (await read(q, 2)) >= 150);
    await add(q, id, -150);
  }),
  async retried() {
    while (await transaction(deposit, 'serializable').catch((error) => error.code === '40001'));
  },
  advisory: isolated(async (q, { who }) => (await q('select pg_advisory_xact_lock(1)')) && book(q, who)),
  async conditional({ who }) {
    check((await read(query, 1)) > 0, 400);
    check(await takeAll(query), 403);
    return insert(query, who);
  },
  async limited({ who }) {
    check((await booked(query)) < 2);
    return insert(query, who);
  },
  async order({ who, latest }) {
    const token = randomBytes(18).toString('base64');
    const [own] = await query('insert into orders (who, token) values (?, ?) returning id', who, token);
    const [{ id }] = latest ? await query('select max(id) as id from orders') : [own];
    const note = `order-${id} ${randomUUID()} at ${new Date().toISOString()}`;
    const [item] = await query('insert into items (order_id, who, note) values (?, ?, ?) returning id', id, who, note);
    return { url: `/orders/${own.id}`, item, token, expires: Math.floor(Date.now() / 1000) + 3600 };
  },
  mutex() {
    mutex = mutex.then(() => deposit(query));
    return mutex;
  },
  pooled: ({ level }) => single.transaction(deposit, level),
  async parallel({ who, atomic }) {
    const [first, second] = await Promise.all([read(query, 1), read(query, 2), booked(query)]);
    await Promise.all([atomic ? add(query, 1, second) : write(query, 1, first + second), insert(query, who)]);
  },
  async slow({ atomic }) {
    const balance = await read(query, 1);
    await sleep(60);
    await promisify(pbkdf2)('password', 'salt', 50_000, 32, 'sha256');
    await (atomic ? add(query, 1, 10) : write(query, 1, balance + 10));
  },
  late: ({ atomic }) =>
    void sleep(20)
      .then(() => (atomic ? add(query, 1, 10) : deposit(query)))
      .catch(() => undefined),
  async postponed({ who }) {
    await insert(query, who);
    setTimeout(() => deposit(query).catch(() => undefined), 200);
  },
  login(_, __, response) {
    const cookie = `sid=${randomUUID()}`;
    sessions.add(cookie);
    response.setHeader('set-cookie', cookie);
  },
  async cached(_, request) {
    check(sessions.has(request.headers.cookie), 401);
    cached = (cached ?? 100) + 10;
    const balance = cached;
    await add(query, 1, 10);
    return { balance };
  },
  async claim({ who }) {
    check(!isClaimed);
    await insert(query, who);
    isClaimed = true;
  },
  async throttled() {
    if (++calls > 8) throw new Refusal(429);
    await deposit(query);
  },
  async pay({ key }) {
    check((await read(query, 1)) > 0);
    const { id } = await charge(key);
    check(await takeAll(query));
    return { charge: id };
  },
  once: isolated(async (q, { key }) => {
    if ((await q('select id from orders where token = ?', key)).length > 0) return { repeated: true };
    await q('insert into orders (token) values (?)', key);
    await add(q, 1, 10);
  }),
  async billed({ who }) {
    await query('update bookings set billed = 1 where id = ?', (await insert(query, who)).id);
  },
  async crash() {
    check((await query('select id from orders')).length === 0);
    await query("insert into orders (token) values ('one')").catch(() => process.exit(1));
  },
  async beat() {
    check((await booked(query)) === 0);
    await query(...beat(2));
    await query('insert into bookings (id) values (1) on conflict do nothing');
  },
  cacheAside: isolated(async (q, { lock }) => {
    if ((await redis.get('balance')) === null) await redis.setex('balance', 600, await read(q, 1, lock));
  }),
  invalidate: async () => void [await add(query, 1, 10), await redis.del('balance')],
  random: () => write(query, 1, Math.floor(Math.random() * 1000)),
  nothing: () => undefined,
  /** Ten statements: as in an ORM's checkout, or all on one row. */
  async ten({ who, hot }) {
    for (let count = 0; count < 4; count++)
      await (hot ? add(query, 1, 1) : query('select price from settings where id = ?', count));
    if (hot) for (let count = 0; count < 6; count++) await add(query, 1, 1);
    else {
      const [{ id }] = await query('insert into orders (who) values (?) returning id', who);
      await query('insert into items (order_id, who) values (?, ?)', id, who);
      await transaction(async (q) => [await deposit(q, 'for update'), await insert(q, who)]);
    }
  },
});

if (process.env.BACKGROUND) {
  const every = async (ms, ...statement) => {
    for (;;)
      await sleep(ms)
        .then(() => query(...statement))
        .catch(() => undefined);
  };
  void every(20, ...beat(1));
  void every(50, 'update bookings set billed = 1 where billed = 0');
}
