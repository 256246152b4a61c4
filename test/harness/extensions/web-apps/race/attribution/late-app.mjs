/** Each handler responds, and then grants a bonus unless there is one. They differ in what happens in between. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import pg from 'pg';
import { check, serve } from '../suite/serve.mjs';

const pauseMs = 250;
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await pool.query('create table if not exists orders (cents int); create table if not exists bonuses (code int unique)');

const slowServer = createServer((_, response) => setTimeout(() => response.end(), pauseMs)).listen(0, '127.0.0.1');
await once(slowServer, 'listening');

const order = () => pool.query('insert into orders values (1)');

async function grant(code = null, beforeWrite = undefined) {
  if ((await pool.query('select 1 from bonuses')).rowCount > 0) return;
  await beforeWrite?.();
  await pool.query('insert into bonuses values ($1) on conflict do nothing', [code]);
}

let chain = Promise.resolve();

const after =
  (wait, beforeWrite) =>
  async ({ code }) => {
    await order();
    wait().then(() => grant(code, beforeWrite));
  };

serve({
  timer: after(() => sleep(pauseMs)),
  /** Whether a write follows the read depends on the read's result, and the write cannot arrive with the reply. */
  twoTimers: after(
    () => sleep(pauseMs),
    () => sleep(50),
  ),
  call: after(() => fetch(`http://127.0.0.1:${slowServer.address().port}`).then((response) => response.text())),
  child: after(() => promisify(execFile)('sleep', [`${pauseMs / 1000}`])),
  tomorrow: after(() => sleep(86_400_000)),
  callback: () =>
    new Promise((resolve) => {
      void pool.query('insert into orders values (1)', () => {
        setTimeout(grant, pauseMs);
        resolve();
      });
    }),
  /** Its timer does nothing in a serial order. */
  async contended() {
    const count = async () => (await pool.query('select 1 from orders')).rowCount;
    const before = await count();
    await order();
    const isContended = (await count()) > before + 1;
    setTimeout(() => isContended && grant(), pauseMs);
  },
  /** The work of the second request has nothing open while it waits for that of the first. */
  async chained() {
    await order();
    chain = chain.then(() => sleep(20)).then(() => grant());
  },
  async guarded(_, request) {
    check(!JSON.stringify([request.headers, request.rawHeaders]).includes('faultline-context'), 400);
    await Promise.race([order(), sleep(900)]);
  },
});
