/** Issues gift cards, and lets their balance be spent. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pg from 'pg';

const { BUG, DATABASE_URL, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
const one = async (sql, ...values) => (await pool.query(sql, values)).rows[0];
await one('create table if not exists cards (id uuid primary key default gen_random_uuid(), balance int not null)');

async function spend(id, amount) {
  if (BUG === 'none')
    return one('update cards set balance = balance - $2 where id = $1 and balance >= $2 returning *', id, amount);
  const card = await one('select balance from cards where id = $1', id);
  if (!card || card.balance < amount) return undefined;
  return one('update cards set balance = $2 where id = $1 returning *', id, card.balance - amount);
}

async function handle(request) {
  const [path, id] = /^\/cards(?:\/([\w-]+)\/spend)?$/.exec(request.url) ?? [];
  if (!path || request.method !== 'POST') return [404, { error: 'not found' }];
  if (request.headers['x-api-key'] !== 'example-key') return [401, { error: 'wrong key' }];
  const { amount } = await json(request);
  if (!(amount > 0)) return [400, { error: 'expected a positive amount' }];
  if (!id) return [201, await one('insert into cards (balance) values ($1) returning *', amount)];
  const card = await spend(id, amount);
  return card ? [200, card] : [409, { error: 'the balance is too low' }];
}

createServer(async (request, response) => {
  const [status, body] = await handle(request).catch(({ message }) => [500, { error: message }]);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(PORT, '127.0.0.1');
