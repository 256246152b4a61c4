/**
 * A workload with a custom model: customers reserve units of an article and must never get more than are in stock. With
 * `--option reserve=in-two-steps`, clients read the stock and then decrement it, so two of them can get the same unit.
 */
import { defineConfig, defineSystem, defineWorkload, finalReads, generators } from 'faultline';
import { linearizable } from 'faultline/checkers';
import { createClient } from 'redis';
import stock from './model.ts';

const takeIfThere = `if tonumber(redis.call('GET', KEYS[1]) or 0) < tonumber(ARGV[1]) then return 0 end
redis.call('DECRBY', KEYS[1], ARGV[1])
return 1`;

const shop = defineSystem({
  name: 'shop',
  summary: 'a shop that keeps its stock in Redis',
  options: { reserve: { summary: 'how units are taken', default: 'at-once', values: ['at-once', 'in-two-steps'] } },
  nodes: 1,
  start: ({ host, port, directory }) => [
    ...['redis-server', '--bind', host, '--port', port, '--dir', directory],
    ...['--save', '', '--appendonly', 'yes', '--appendfsync', 'always'],
  ],
  connect: ({ host, port }) => createClient({ url: `redis://${host}:${port}`, disableOfflineQueue: true }).connect(),
  close: (client) => client.destroy(),
  operations: {},
  ownOperations: {
    count: async (client, { key }) => Number(await client.get(String(key))),
    async restock(client, { key, value }) {
      await client.incrBy(String(key), Number(value));
    },
    async reserve(client, { key, value }, { options }) {
      const article = String(key);
      const units = Number(value);
      if (options.reserve === 'at-once')
        return (await client.eval(takeIfThere, { keys: [article], arguments: [String(units)] })) === 1;
      if (Number(await client.get(article)) < units) return false;
      await client.decrBy(article, units);
      return true;
    },
  },
});

const reservations = defineWorkload({
  name: 'reservations',
  summary: 'reserve, restock and count units of an article; reservations must not exceed the stock',
  operations: ['reserve', 'restock', 'count'],
  // Short histories are faster to check, so switch to a new article every 100 operations.
  load: (series = '') =>
    generators.perKey({
      active: 3,
      operationsPerKey: 100,
      start: (number) =>
        generators.each((_, { random }) => {
          const key = `article-${series}${number}`;
          const dice = random();
          const value = 1 + Math.floor(random() * 3);
          if (dice < 0.2) return { f: 'count', key };
          return { f: dice < 0.5 ? 'restock' : 'reserve', key, value };
        }),
    }),
  final: (nodes, keys) => finalReads(nodes, keys, (key) => ({ f: 'count', key })),
  checkers: () => [linearizable(stock)],
});

export default defineConfig({ systems: [shop], workloads: [reservations] });
