/** Handlers whose responses hide what they did. With paths as arguments, it is their client. */
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

// An import would also load Node's WebSocket client, which takes a third of the start.
const { createServer } = process.getBuiltinModule('node:http');

const { BASE_URL, DATABASE_URL, PORT, TRIGGER } = process.env;
const sign = (challenge) => [...challenge].reverse().join('');

async function request(paths) {
  const headers = { proof: sign(await (await fetch(`${BASE_URL}/challenge`)).text()) };
  for (const path of paths)
    await fetch(BASE_URL + path, { method: path === '/pixel' ? 'GET' : 'POST', headers, redirect: 'manual' });
}

async function serve() {
  const pool = new pg.Pool({ connectionString: DATABASE_URL });
  await pool.query(`create table if not exists counter (id int primary key, n int, views int, signed int);
    insert into counter values (1, 0, 0, 0) on conflict do nothing`);
  let challenge = '';
  let isClaimed = false;
  async function add(lock) {
    const client = await pool.connect();
    await client.query('begin');
    const { rows } = await client.query(`select n from counter ${lock}`);
    await client.query('update counter set n = $1', [rows[0].n + 1]);
    await client.query('commit');
    client.release();
  }
  const handlers = {
    '/challenge'(response) {
      challenge = randomUUID();
      response.write(challenge);
    },
    '/add/1-locked': () => add('for update'),
    '/add/2': () => add(''),
    async '/once'() {
      if (!isClaimed) await pool.query('update counter set signed = signed + 1');
      isClaimed = true;
      await pool.query('update counter set views = views + 1');
    },
    async '/late'() {
      await pool.query('update counter set views = views + 1');
      setTimeout(() => add(''), 300);
    },
    '/pixel'(response) {
      response.setHeader('content-type', 'image/gif');
      return pool.query('update counter set views = views + 1');
    },
    '/signed': (_, isSigned) => isSigned && pool.query('update counter set signed = signed + 1'),
    '/form': (response, isSigned) => response.writeHead(303, { location: isSigned ? '/done' : '/login' }),
  };
  createServer(async ({ url, headers }, response) => {
    await handlers[url]?.(response, headers.proof === sign(challenge));
    response.end();
  }).listen(PORT, '127.0.0.1');
}

/** Writes once when the file appears, and then deletes it. */
async function work() {
  const pool = new pg.Pool({ connectionString: DATABASE_URL });
  await pool.query('select 1');
  for (;;) {
    await sleep(50);
    if (!existsSync(TRIGGER)) continue;
    await pool.query('update counter set signed = signed + 1');
    rmSync(TRIGGER);
  }
}

if (TRIGGER !== undefined) await work();
else await (process.argv.length > 2 ? request(process.argv.slice(2)) : serve());
