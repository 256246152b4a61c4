/** An HTTP API and two BullMQ workers on Redis. Every accepted payout must be paid exactly once. */
import { defineConfig, defineSystem } from 'faultline';

async function request(url: string, method: string, signal: AbortSignal) {
  const response = await fetch(url, { method, signal });
  if (!response.ok) throw new Error(`HTTP ${response.status}: ${await response.text()}`);
  return response.json();
}

const payouts = defineSystem({
  name: 'payouts',
  summary: 'BullMQ workers on Redis',
  directory: import.meta.dirname,
  options: { bug: { summary: 'the bug to enable', default: 'none', values: ['none', 'not-idempotent'] } },
  roles: {
    redis: { service: 'redis', config: { appendonly: 'yes', appendfsync: 'always' } },
    api: {
      dependsOn: ['redis'],
      start: ({ host, port, urls }) => ({
        command: ['node', 'api.js'],
        environment: { HOST: host, PORT: port, REDIS_URL: urls.redis },
      }),
    },
    worker: {
      count: 2,
      ports: 0,
      dependsOn: ['redis'],
      start: ({ node, urls, options }) => ({
        command: ['node', 'worker.js'],
        environment: { WORKER_NAME: node, BUG: options.bug, REDIS_URL: urls.redis },
      }),
    },
  },
  clientsUse: 'api',
  jobs: { effects: 'exactly-once' },
  connect: ({ host, port }) => `http://${host}:${port}/payouts`,
  operations: {
    async 'job-submit'(url, { key }, { signal }) {
      await request(`${url}/${key}`, 'PUT', signal);
    },
    'job-status': (url, { key }, { signal }) => request(`${url}/${key}`, 'GET', signal),
  },
});

export default defineConfig({ systems: [payouts] });
