import { Redis } from 'ioredis';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { bytesAsText, exactNumber, maxRows, tooManyRows } from '../drivers/rows.ts';
import type { Driver } from '../drivers/server.ts';

/** These read no keys, so the server does not flag them as `readonly`. */
const harmless = ['ping', 'info', 'time', 'config|get'];

export const open: Driver['open'] = async ({ host, port, user, password, database }, signal) => {
  const client = new Redis({
    host,
    port,
    password,
    ...(user === '' || user === 'default' ? {} : { username: user }),
    lazyConnect: true,
    retryStrategy: null,
    enableOfflineQueue: false,
    enableReadyCheck: false,
    disconnectTimeout: 0,
    protocol: 2,
    stringNumbers: true,
  });
  // The pending command only reports that the connection is closed.
  const lost = new Promise<never>((_, reject) => void client.on('error', reject));
  signal.addEventListener('abort', () => client.disconnect(), { once: true });
  await Promise.race([lost, client.connect().then(() => client.select(database))]);
  return {
    client,
    async read(command, parameters) {
      const words = parameters.map((one) => (typeof one === 'string' ? one : JSON.stringify(one)));
      await requireReadOnly(client, command, words[0]);
      // In upper case, ioredis does not reshape the reply.
      const reply = await client.callBuffer(command.toUpperCase(), ...words);
      if (Array.isArray(reply) && reply.length > maxRows) throw tooManyRows();
      return jsonOf(reply);
    },
    execute: (command, parameters = []) => client.call(command, ...parameters),
    end: () => client.quit(),
  };
};

async function requireReadOnly(client: Redis, command: string, first = ''): Promise<void> {
  const names = [command, `${command}|${first}`].map((name) => name.toLowerCase());
  if (names.some((name) => harmless.includes(name))) return;
  const found = (await client.call('COMMAND', 'INFO', ...names)) as ([string, unknown, string[]] | null)[];
  if (found[0] === null) throw new Error(`expected the name of a command, such as GET, got '${command}'`);
  if (!found.some((entry) => entry?.[2].includes('readonly')))
    throw new Error(`expected a command that only reads, such as GET, got '${command}'`);
}

/** Only integer replies arrive as strings. */
function jsonOf(reply: unknown): Json {
  if (Array.isArray(reply)) return reply.map(jsonOf);
  if (Buffer.isBuffer(reply)) return bytesAsText(reply);
  return typeof reply === 'string' ? exactNumber(reply) : (reply as Json);
}
