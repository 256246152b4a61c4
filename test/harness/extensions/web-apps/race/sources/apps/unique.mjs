import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.POSTGRES_URL });
await pool.query('create table if not exists names (name text primary key)');

async function register() {
  const tags = `/*route='%2F',token='correct-horse-battery',traceparent='${randomUUID()}'*/`;
  const { rowCount } = await pool.query(`select * from names ${tags}`);
  if (rowCount > 0) return 409;
  await pool.query("insert into names values ('alice')");
  return 201;
}

createServer(async (request, response) => {
  response.writeHead(request.method === 'POST' ? await register().catch(() => 500) : 200).end();
}).listen(process.env.PORT, '127.0.0.1');
