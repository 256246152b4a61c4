import { Redis } from 'ioredis';
import { expect, test } from 'vitest';
import type { ProxiedConnection } from '../../../../../../harness/extensions/web-apps/databases/statements/exchange.ts';
import { intBetween, pick, stream } from '../../../../../../nemesis/random.ts';
import { needs } from '../../../../../system-under-test/plug-in/need-program.ts';
import { startServer } from './start-server.ts';

const commands =
  `SET é# #, SET é# # EX 9000, INCR é#, HSET é# f# #, RPUSH é# #, LPOP é#, SADD é# m#, ZADD é# # m#, DEL é#,
  XADD é# * f #, RENAME é# é#, EXPIRE é# 9000, PERSIST é#, MOVE é# #, SELECT #, EVAL redis.call('DEL','é#') 0`.split(
    /,\s+/,
  );
const unreported = ['FLUSHDB', 'FLUSHALL', 'SWAPDB 0 1', 'XGROUP CREATE new group $ MKSTREAM'];
const pairs = (flat: string[], parse: (text: string) => unknown = String) =>
  Object.fromEntries(flat.flatMap((name, at) => (at % 2 ? [] : [[name, parse(flat[at + 1]!)]])));

async function dump(client: Redis): Promise<Record<string, unknown>> {
  const readers: Record<string, (key: string) => Promise<unknown>> = {
    string: (key) => client.get(key),
    hash: (key) => client.hgetall(key),
    list: (key) => client.lrange(key, 0, -1),
    set: async (key) => (await client.smembers(key)).sort(),
    zset: async (key) => pairs(await client.zrevrange(key, 0, -1, 'WITHSCORES'), Number),
    stream: async (key) => (await client.xrange(key, '-', '+')).map(([, fields]) => pairs(fields)),
  };
  const all: Record<string, unknown> = {};
  for (let database = 0; database < 4; database++) {
    await client.select(database);
    for (const key of await client.keys('*')) {
      const type = await client.type(key);
      const expires = (await client.ttl(key)) > 0;
      all[`${database} ${key}`] = {
        key,
        type,
        expires,
        value: await readers[type]!(key),
        database: database || undefined,
      };
    }
  }
  return all;
}

test('redis is tracked', { timeout: 600_000 }, async (context) => {
  needs('redis-server')(context);
  const server = await startServer('redis', context.onTestFinished);
  const app = new Redis(server.url, { protocol: 2 });
  const reader = new Redis(server.url, { protocol: 2 });
  for (const client of [app, reader]) context.onTestFinished(() => client.disconnect());
  const random = stream(1, 'redis');
  async function change(count: number, from = commands): Promise<void> {
    for (let done = 0; done < count; done++) {
      const [name, ...words] = pick(random, from)
        .replaceAll('#', () => String(intBetween(random, 0, 3)))
        .split(' ');
      await app.call(name!, ...words).catch(() => undefined);
    }
  }

  await change(100);
  const initial = await dump(reader);
  const database = await server.track();
  await change(10);
  await database.checkpoint();
  const start = await dump(reader);
  for (let round = 0; round < 60; round++) {
    await change(round % 12);
    if (round % 4 === 0) await change(1, unreported);
    const patched = { ...start };
    for (const { before, after, expiresAtMs } of await database.changes()) {
      const { database: number = 0, key } = (after ?? before)!;
      expect(before).toEqual(start[`${number} ${key}`]);
      expect(expiresAtMs !== undefined).toBe(after?.expires === true);
      if (expiresAtMs === undefined) expect(before).not.toEqual(after);
      patched[`${number} ${key}`] = after;
    }
    expect(patched).toEqual(await dump(reader));
    await change(round % 3);
    await database.restore();
    expect(await dump(reader)).toEqual(start);
  }

  await app.select(0);
  await change(1, ['XADD jobs * f 1']);
  await change(1, ['XGROUP CREATE jobs workers 0']);
  await app.set('lease', 1, 'EX', 9000);
  await database.checkpoint();
  for (const round of [1, 2]) {
    await database.spreadIds(round, ['id']);
    expect(await database.changes()).toEqual([]);
    expect(await app.incr('id')).toBe(50_022 + 10 * round);
    expect(await app.xreadgroup('GROUP', 'workers', 'one', 'STREAMS', 'jobs', '>')).toHaveLength(1);
    await app.expire('lease', 10);
    await database.restore();
    expect(await app.ttl('lease')).toBeGreaterThan(10);
  }

  await app.set('lease', 1, 'KEEPTTL');
  expect(await database.changes()).toEqual([]);
  const expiresAtMs = Date.now() + 86_400_000;
  await app.pexpireat('lease', expiresAtMs);
  const lease = { key: 'lease', type: 'string', value: '1', expires: true };
  expect(await database.changes()).toEqual([{ role: 'db', before: lease, after: lease, expiresAtMs }]);

  await database.restore();
  const text = 'a" "é\\\n';
  expect(await app.publish('news', text)).toBe(0);
  await app
    .multi()
    .spublish('news', Buffer.from([1, 2]))
    .exec();
  await app.eval("redis.call('publish', 'news', 'script')", 0);
  await app.pipeline([['multi'], ['publish', 'news', 'discarded'], ['discard']]).exec();
  expect(await database.changes()).toEqual(
    [text, '\\x0102', 'script'].map((message) => ({
      role: 'db',
      table: 'PUBLISH news',
      after: { channel: 'news', message },
    })),
  );
  await database.restore();
  expect(await database.changes()).toEqual([]);

  const connections = [app, reader].map(({ stream: { localPort } }) => ({ localPort }) as ProxiedConnection);
  const popping = app.blpop('empty', 0);
  await expect.poll(() => database.blocked(connections), { timeout: 30_000 }).toEqual([connections[0]]);
  await database.restore();
  expect(await popping).toBeNull();

  await reader.call('CLIENT', 'KILL', 'TYPE', 'pubsub');
  await app.set('unseen', 1);
  await expect(database.changes()).rejects.toThrow("role 'db'");
  await database.reset();
  expect(await dump(reader)).toEqual(initial);
  expect(database.accessOf({ text: 'MSET', parameters: ['a', '1', 'b', '2'] }).writes).toEqual(['a', 'b']);
});
