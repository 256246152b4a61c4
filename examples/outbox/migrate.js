import { pool } from './database.js';

await pool.query(`
  CREATE TABLE orders (id serial PRIMARY KEY, amount integer NOT NULL, charge text);
  CREATE TABLE outbox (order_id integer PRIMARY KEY, amount integer NOT NULL, due timestamptz NOT NULL DEFAULT now())`);
await pool.end();
