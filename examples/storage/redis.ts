import { setTimeout as wait } from 'node:timers/promises';
import { defineSystem } from 'faultline';
import { createClient } from 'redis';

export default defineSystem({
  name: 'redis-aof',
  summary: 'one Redis or Valkey server that syncs every write',
  options: { server: { summary: 'the program', default: 'redis', values: ['redis', 'valkey'] } },
  nodes: 1,
  start: ({ host, port, directory, options }) => [
    ...[`${options.server}-server`, '--bind', host, '--port', port, '--dir', directory],
    ...['--save', '', '--appendonly', 'yes', '--appendfsync', 'always'],
  ],
  connect: ({ host, port }) => createClient({ socket: { host, port, reconnectStrategy: false } }).connect(),
  close: (client) => client.destroy(),
  status: async (client) => (await client.ping()) === 'PONG',
  operations: {
    // Unlike a set, a list shows a command that recovery has replayed twice.
    'set-add': (client, { key, value }) => client.rPush(key, JSON.stringify(value)),
    'set-read': async (client, { key }) => (await client.lRange(key, 0, -1)).map((text) => JSON.parse(text)),
  },
  admin: {
    rewrite: {
      async run({ client, signal }) {
        const redis = await client();
        await redis.bgRewriteAof();
        for (;;) {
          const info = await redis.info('persistence');
          if (!/aof_rewrite_(in_progress|scheduled):1/.test(info)) return info.includes('aof_last_bgrewrite_status:ok');
          await wait(20, undefined, { signal });
        }
      },
    },
  },
});
