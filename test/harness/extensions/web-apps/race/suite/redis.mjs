/** Handlers on Redis. All requests of a process share one connection. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { check, serve } from './serve.mjs';

const redis = new Redis(process.env.DATABASE_URL).on('error', () => undefined);
const deposit = async () => void (await redis.set('balance', Number(await redis.get('balance')) + 10));

serve({
  deposit,
  increment: () => redis.incrby('balance', 10),
  async book({ who }) {
    check((await redis.scard('seats')) === 0);
    await redis.sadd('seats', who);
  },
  async script({ who }) {
    const script = "return redis.call('scard', KEYS[1]) == 0 and redis.call('sadd', KEYS[1], ARGV[1])";
    check(await redis.eval(script, 1, 'seats', who));
  },
  set: async ({ to, batch }) => void (await redis[batch]().set('first', to).set('second', to).exec()),
  async locked() {
    while (!(await redis.set('lock', randomUUID(), 'PX', 60_000, 'NX'))) await sleep(5);
    await deposit();
    await redis.del('lock');
  },
  async order({ who }) {
    const id = await redis.incr('orders');
    await redis.hset(`order:${id}`, { who, made: Date.now() });
    await redis.set('newest', id);
    return { id };
  },
  async expire() {
    await redis.set('visit', 'seen');
    await redis.expire('visit', 600);
  },
});
