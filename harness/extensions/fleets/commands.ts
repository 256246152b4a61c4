/** Sends several commands at once. A pipeline resolves even if its commands fail, so each reply is checked. */
import type { Redis } from 'ioredis';
import { prefix } from './protocol.ts';

type Command = readonly [name: string, key: string, ...rest: (string | number)[]];

/** @throws the error of the first command that failed */
export async function sendAll(redis: Redis, commands: readonly Command[]): Promise<unknown[]> {
  const replies = await redis.pipeline(commands.map((command) => [...command])).exec();
  if (replies?.length !== commands.length)
    throw new Error(`expected ${commands.length} replies, got ${replies?.length ?? 0}`);
  return replies.map(([error, reply]) => {
    if (error !== null) throw error;
    return reply;
  });
}

/** A script is atomic, so the server stops checking `maxmemory` after its first write, and it never refuses `DEL`. */
const afterDelete = `
redis.call('DEL', KEYS[1])
local replies = {}
for at, command in ipairs(ARGV) do replies[at] = redis.call(unpack(cjson.decode(command))) end
return replies`;

/** Like `sendAll`, but a full server executes the commands too. They must be small, and harmless to repeat. */
export async function sendEvenIfFull(
  redis: Redis,
  commands: readonly Command[],
): Promise<{ readonly replies: unknown[]; readonly isFull: boolean }> {
  try {
    return { replies: await sendAll(redis, commands), isFull: false };
  } catch (error) {
    // The first word of an error reply is its code.
    if (!(error instanceof Error && error.message.startsWith('OOM '))) throw error;
    const keys = [`${prefix}:unused`, ...commands.map(([, key]) => key)];
    const texts = commands.map((command) => JSON.stringify(command.map(String)));
    return { replies: (await redis.eval(afterDelete, keys.length, ...keys, ...texts)) as unknown[], isFull: true };
  }
}
