import { createServer } from 'node:http';
import pg from 'pg';

/** Each POST runs `statements`, and then loses an update. */
export async function serve(statements) {
  const pool = new pg.Pool({ connectionString: process.env.POSTGRES_URL });
  await pool.query('create table if not exists notes (id text primary key, body text)');
  await pool.query('create table if not exists counter as select 1 as id, 0 as n');
  createServer(async (request, response) => {
    if (request.method === 'POST') {
      await statements();
      const { rows } = await pool.query('select n from counter');
      await pool.query('update counter set n = $1', [rows[0].n + 1]);
    }
    response.end();
  }).listen(process.env.PORT, '127.0.0.1');
}
