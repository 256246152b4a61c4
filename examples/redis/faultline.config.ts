/** Redis with replicas, tested through its npm client. Reads from a replica may be stale. */
import { defineConfig, defineSystem, didNotHappen } from 'faultline';
import { createClient } from 'redis';

const primary = 'n1';

const swap = `if (redis.call('GET', KEYS[1]) or 'null') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1`;

// Each operation connects before it sends anything.
const notSent = (error: Error): never => {
  throw didNotHappen(error);
};

const redis = defineSystem({
  name: 'redis-replicas',
  summary: 'Redis, one primary and its replicas',
  options: { reads: { summary: 'which node serves reads', default: 'primary', values: ['primary', 'replica'] } },
  start({ node, nodes, host, port, directory }) {
    return [
      ...['redis-server', '--bind', host, '--port', port, '--dir', directory, '--save', ''],
      ...['--appendonly', 'yes', '--appendfsync', 'always', '--repl-diskless-sync-delay', 0],
      ...(node === primary ? [] : ['--replicaof', ...nodes[0].address.split(':')]),
    ];
  },
  connect: ({ host, port }) => createClient({ url: `redis://${host}:${port}`, disableOfflineQueue: true }).connect(),
  close: (client) => client.destroy(),
  // Optional: verifies partitions with a request to Redis itself.
  probe: { send: 'PING\r\n', expect: '+PONG' },
  async status(client) {
    const info = await client.info('replication');
    return info.includes('role:master') || info.includes('master_link_status:up');
  },
  operations: {
    async read(nearest, { key }, { options, connect }) {
      const client = options.reads === 'replica' ? nearest : await connect(primary).catch(notSent);
      return JSON.parse((await client.get(key)) ?? 'null');
    },
    async write(_, { key, value }, { connect }) {
      const client = await connect(primary).catch(notSent);
      await client.set(key, JSON.stringify(value));
    },
    async cas(_, { key, from, to }, { connect }) {
      const before = JSON.stringify(from);
      const after = JSON.stringify(to);
      const client = await connect(primary).catch(notSent);
      return (await client.eval(swap, { keys: [key], arguments: [before, after] })) === 1;
    },
  },
});

export default defineConfig({ systems: [redis], campaign: { workloads: 'register', nemeses: ['partition', 'kill'] } });
