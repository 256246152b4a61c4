/** Handlers whose races show outside the rows of the first database. With `safe`, each is correct. */
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import pg from 'pg';
import { serve } from '../../race/suite/serve.mjs';

const { DATABASE_URL, CACHE_URL } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
const tenant = new pg.Pool({ connectionString: new URL('tenant', DATABASE_URL).href });
const shared = new pg.Client(DATABASE_URL);
const redis = new Redis(CACHE_URL);
const valueIn = async (client, text, ...values) =>
  (await client.query({ text, values, rowMode: 'array' })).rows[0]?.[0];

await shared.connect();
if (!(await valueIn(pool, "select to_regclass('orders')"))) {
  await pool.query('create table orders (id serial, who text); create table lines (who text, value text)');
  await pool.query('create database tenant');
  await tenant.query('create table stock (id int primary key, count int); insert into stock values (1, 9)');
}

async function isFirst(safe) {
  if (safe) return redis.setnx('sent', 1);
  return !(await redis.get('sent')) && redis.set('sent', 1);
}

serve({
  async database({ safe }) {
    const count = safe ? 'count' : await valueIn(tenant, 'select count from stock');
    await tenant.query(`update stock set count = ${count} - 1`);
  },
  async setting({ safe, who }) {
    const client = safe ? await pool.connect() : shared;
    await client.query("select set_config('app.who', $1, false)", [who]);
    await client.query("insert into lines values ($1, current_setting('app.who'))", [who]);
    client.release?.();
  },
  async sequence({ safe, who }) {
    const own = await valueIn(pool, 'insert into orders (who) values ($1) returning id', who);
    const last = await valueIn(pool, 'select last_value from orders_id_seq');
    await pool.query('insert into lines values ($1, $2)', [who, safe ? own : last]);
  },
  async publish({ safe }) {
    if (await isFirst(safe)) await redis.publish(`parcel:${randomUUID()}`, 'send');
  },
  async notify({ safe }) {
    if (await isFirst(safe)) await pool.query("select pg_notify($1, 'send')", [`parcel:${randomUUID()}`]);
  },
});
