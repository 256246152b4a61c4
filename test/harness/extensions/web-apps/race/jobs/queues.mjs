// Each queue has `add(name, data, options)` and `work(run)`. Those in tables enqueue within the current transaction.
import { AsyncLocalStorage } from 'node:async_hooks';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { DATABASE_URL, REDIS_URL, PREFIX = 'bull', SCHEMA, SLOTS = '4', POLL_SECONDS = '0.5' } = process.env;
const slots = Number(SLOTS);
const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on('error', console.error).on('connect', (client) => client.on('error', console.error));
const clients = new AsyncLocalStorage();

export const redis = REDIS_URL && new (await import('ioredis')).Redis(REDIS_URL, { maxRetriesPerRequest: null });
export const query = async (text, ...values) => (await (clients.getStore() ?? pool).query(text, values)).rows;

export async function transaction(work) {
  if (clients.getStore()) return work();
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await clients.run(client, work);
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    client.release(error);
    throw error;
  }
}

async function repeat(poll) {
  for (;;) if (!(await poll().catch(console.error))) await sleep(20);
}

const inEachSlot = (start) => Array.from({ length: slots }, start);

/** One relay, which marks a row after it has handled it. */
const relayOf = (table) => () => ({
  add: (name, data) => query(`insert into ${table} (name, payload) values ($1, $2)`, name, data),
  work: (run) =>
    void repeat(async () => {
      for (const { id, name, payload } of await query(`select * from ${table} where not sent order by id`)) {
        await run(name, payload);
        await query(`update ${table} set sent = true where id = $1`, id);
      }
    }),
});

const addScript = `
  redis.call('HSET', KEYS[2], ARGV[1], ARGV[2])
  redis.call('RPUSH', KEYS[1], ARGV[1])
  redis.call('RPUSH', KEYS[3], 1)`;
const claimScript = `
  local id = redis.call('LPOP', KEYS[1])
  if not id then return nil end
  redis.call('SADD', KEYS[3], id)
  return {id, redis.call('HGET', KEYS[2], id)}`;

export const queues = {
  async bullmq() {
    const { Queue, QueueEvents, Worker } = await import('bullmq');
    const shared = { connection: redis, prefix: PREFIX };
    const queue = new Queue('work', shared);
    let events;
    const settings = { ...shared, concurrency: slots, lockDuration: 2000, stalledInterval: 300 };
    return {
      add: (name, data, options) => queue.add(name, data, options),
      wait(job) {
        events ??= new QueueEvents('work', shared);
        return job.waitUntilFinished(events);
      },
      work: (run) => new Worker('work', ({ name, data }) => run(name, data), settings),
    };
  },
  async 'pg-boss'() {
    const { PgBoss } = await import('pg-boss');
    const boss = await new PgBoss({ connectionString: DATABASE_URL, schema: SCHEMA ?? 'pgboss' })
      .on('error', console.error)
      .start();
    await boss.createQueue('work');
    const settings = { batchSize: slots, pollingIntervalSeconds: Number(POLL_SECONDS) };
    return {
      add: (name, data, { attempts = 1 } = {}) => boss.send('work', [name, data], { retryLimit: attempts - 1 }),
      work: (run) => boss.work('work', settings, (batch) => Promise.all(batch.map(({ data }) => run(...data)))),
    };
  },
  async 'graphile-worker'() {
    const { makeWorkerUtils, run: start } = await import('graphile-worker');
    const utils = await makeWorkerUtils({ connectionString: DATABASE_URL, schema: SCHEMA });
    return {
      add: (name, data, { attempts = 1 } = {}) => utils.addJob(name, data, { maxAttempts: attempts }),
      work(run, names) {
        const taskList = Object.fromEntries(names.map((name) => [name, async (data) => void (await run(name, data))]));
        return start({ connectionString: DATABASE_URL, schema: SCHEMA, concurrency: slots, taskList });
      },
    };
  },
  list: () => ({
    add: (name, data) => redis.lpush('todo', JSON.stringify({ name, data })),
    work: (run) =>
      inEachSlot(() => {
        const connection = redis.duplicate();
        void repeat(async () => {
          // Without a timeout, the reply is never empty.
          const [, job] = (await connection.brpop('todo', 0)) ?? process.exit(1);
          await run(...Object.values(JSON.parse(job)));
          return true;
        });
      }),
  }),
  /** Scripts move the jobs. The list on which the workers block only wakes them. */
  'woken list': () => ({
    add: (name, data) =>
      redis.eval(addScript, 3, 'q:ready', 'q:payloads', 'q:wake', randomUUID(), JSON.stringify({ name, data })),
    work: (run) =>
      inEachSlot(() => {
        const connection = redis.duplicate();
        void repeat(async () => {
          const claimed = await connection.eval(claimScript, 3, 'q:ready', 'q:payloads', 'q:running');
          if (claimed === null) await connection.blpop('q:wake', 5);
          else {
            const [id, job] = claimed;
            await run(...Object.values(JSON.parse(job)));
            await connection.multi().srem('q:running', id).hdel('q:payloads', id).exec();
          }
          return true;
        });
      }),
  }),
  table: () => ({
    add: (name, data) => query('insert into jobs (name, payload) values ($1, $2)', name, data),
    work: (run) =>
      inEachSlot(() =>
        repeat(() =>
          transaction(async () => {
            const [job] = await query(
              '-- name: Claim :one, from the oldest\nselect * from jobs order by id limit 1 for update skip locked',
            );
            if (job === undefined) return false;
            await run(job.name, job.payload);
            return query('delete from jobs where id = $1', job.id);
          }),
        ),
      ),
  }),
  outbox: relayOf('outbox'),
  declared: relayOf('letters'),
};
