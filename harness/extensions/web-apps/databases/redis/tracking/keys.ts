/** Reads keys. Bytes are kept as Latin-1 strings, which take far less memory than buffers and can be keys of a map. */
import type { Redis } from 'ioredis';
import { bytesAsText } from '../../../../../environments/services/drivers/rows.ts';
import type { Data, Fields } from '../../../checker/outcome.ts';
import { dataOfBytes } from '../../tracking/values.ts';

export interface Stored {
  readonly database: number;
  readonly type: string;
  readonly dump: string;
  /** What was left when it was read, or 0 if it does not expire. */
  readonly ttlMs: number;
  /** On the wall clock, or 0. */
  readonly expiresAtMs: number;
  readonly value: Data;
}

/** By name, the keys of all numbered databases. */
export type Keys = Map<string, readonly Stored[]>;

export const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

const script = `
local readers = { string = {'GET'}, hash = {'HGETALL'}, list = {'LRANGE', 0, -1}, set = {'SMEMBERS'},
  zset = {'ZRANGE', 0, -1, 'WITHSCORES'}, stream = {'XRANGE', '-', '+'}, ['ReJSON-RL'] = {'JSON.GET'} }
local function nowMs()
  local time = redis.call('TIME')
  return time[1] * 1000 + math.floor(time[2] / 1000)
end
local function expiryOf(key)
  local expiry = redis.pcall('PEXPIRETIME', key)
  -- Redis 6 lacks that command.
  while type(expiry) ~= 'number' do
    local start, left = nowMs(), redis.call('PTTL', key)
    if nowMs() == start then expiry = start + left end
  end
  return expiry
end
local found = {}
for database in string.gmatch(redis.call('INFO', 'keyspace'), 'db(%d+):') do
  redis.call('SELECT', database)
  for at, key in ipairs(KEYS) do
    local dump = redis.call('DUMP', key)
    if dump then
      local kind = redis.call('TYPE', key).ok
      local reader = readers[kind] or {'DUMP'}
      local value, ttl = redis.call(reader[1], key, unpack(reader, 2)), redis.call('PTTL', key)
      found[#found + 1] = {at - 1, database, kind, dump, ttl, ttl < 0 and 0 or expiryOf(key), value}
    end
  end
end
return found`;
const batchSize = 2000;

type Found = [at: string, database: Buffer, type: Buffer, dump: Buffer, ttl: string, expiry: string, value: unknown];

export async function readKeys(client: Redis, names: readonly string[]): Promise<Keys> {
  const keys: Keys = new Map(names.map((name) => [name, []]));
  for (let start = 0; start < names.length; start += batchSize) {
    const batch = names.slice(start, start + batchSize);
    const found = await client.callBuffer('EVAL', script, batch.length, ...batch.map(bytesOf));
    for (const [at, database, type, dump, ttl, expiry, value] of found as Found[]) {
      const stored: Stored = {
        database: Number(database),
        type: String(type),
        dump: dump.toString('latin1'),
        ttlMs: Number(ttl) < 0 ? 0 : Math.max(1, Number(ttl)),
        expiresAtMs: Number(expiry),
        value: dataOf(String(type), value),
      };
      keys.set(batch[Number(at)]!, keys.get(batch[Number(at)]!)!.concat(stored));
    }
  }
  return keys;
}

export async function allNames(client: Redis): Promise<string[]> {
  const names = new Set<string>();
  for (const [, database] of (await client.info('keyspace')).matchAll(/^db(\d+):/gm)) {
    await client.select(database!);
    for await (const batch of client.scanBufferStream({ count: batchSize }))
      for (const name of batch as Buffer[]) names.add(name.toString('latin1'));
  }
  return [...names];
}

function dataOf(type: string, reply: unknown): Data {
  if (!Array.isArray(reply)) return dataOfBytes(reply as Buffer);
  if (type === 'stream') return reply.map(([, fields]) => objectOf(fields));
  if (type === 'hash') return objectOf(reply);
  if (type === 'zset') return objectOf(reply, (score) => (score.endsWith('inf') ? score : Number(score)));
  return type === 'set' ? reply.map(dataOfBytes).sort() : reply.map(dataOfBytes);
}

function objectOf(flat: readonly Buffer[], parse: (text: string) => Data = String): Fields {
  const texts = flat.map(dataOfBytes);
  const pairs = texts.flatMap((name, at) => (at % 2 === 0 ? [[name, parse(texts[at + 1]!)] as const] : []));
  return Object.fromEntries(pairs.sort(([a], [b]) => (a < b ? -1 : 1)));
}

export const fieldsOf = (name: string, { database, type, value, ttlMs }: Stored): Fields => ({
  key: bytesAsText(bytesOf(name)),
  type,
  value,
  expires: ttlMs > 0,
  ...(database !== 0 && { database }),
});
