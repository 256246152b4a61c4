import Redis from 'ioredis';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { createClient } from 'redis';
import { handle } from './lib/node_modules/framework/index.mjs';
import { serve } from './serve.mjs';

const { POSTGRES_URL, MYSQL_URL, REDIS_URL } = process.env;
const pool = new pg.Pool({ connectionString: POSTGRES_URL, max: 1 });
const my = mysql.createPool({ uri: MYSQL_URL, connectionLimit: 1 });
await my.query('create table if not exists notes (id int primary key)');
const ioredis = new Redis(REDIS_URL);
const redis = await createClient({ url: REDIS_URL }).connect();
const sql = 'select * from notes where id = $1';
const query = (text, ...values) => pool.query(text, values);

await serve(async () => {
  await pool.query(sql, ['@same']);
  await pool.query(sql, ['@same']);
  const client = await pool.connect();
  const waiting = pool.query(sql, ['@here']);
  const queued = client.query({ text: sql, name: 'prepared', values: ['@here'] });
  await client.query(sql, ['@here']);
  client.release();
  await Promise.all([waiting, queued]);
  await query(sql, '@here');
  await query(`${sql} limit 1`, '@here');
  await handle(pool, sql, ['@none']);

  const first = my.query('select ? from notes', ['@here']);
  await my.execute('select ? from notes', ['@here']);
  await first;

  await ioredis.get('@here');
  const pipeline = ioredis.multi().get('@here');
  pipeline.get('@here');
  await pipeline.exec();
  await redis.get('@here');
});
