import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const schema = `
  CREATE TABLE IF NOT EXISTS requests (key text PRIMARY KEY, owner uuid);
  CREATE TABLE IF NOT EXISTS charges (id serial PRIMARY KEY, key text NOT NULL, amount integer NOT NULL);
  CREATE INDEX IF NOT EXISTS charges_by_key ON charges (key)`;

/** Returns a function that runs a statement and returns its rows. Like many data layers, it retries after an error. */
export async function openDatabase(url) {
  const pool = new pg.Pool({
    connectionString: url,
    connectionTimeoutMillis: 500,
    query_timeout: 500,
  });
  // Without listeners, a broken connection would end the process. The pool replaces it.
  pool.on('error', (error) => console.error(`idle connection: ${error.message}`));
  pool.on('connect', (client) => client.on('error', () => {}));

  await retry(300, () => pool.query(schema));
  return async (sql, ...values) => (await retry(3, () => pool.query(sql, values))).rows;
}

async function retry(attempts, work) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work();
    } catch (error) {
      console.error(`attempt ${attempt} of ${attempts}: ${error.message}`);
      if (attempt === attempts) throw error;
      await sleep(50);
    }
  }
}
