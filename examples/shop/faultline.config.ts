/** Two Express servers on one PostgreSQL database. Each idempotency key must be charged once. */
import { defineConfig, defineSystem } from 'faultline';

const shop = defineSystem({
  name: 'shop',
  directory: import.meta.dirname,
  options: { bug: { summary: 'the bug to enable', default: 'none', values: ['none', 'retry', 'check-then-act'] } },
  roles: {
    db: { service: 'postgres' },
    app: {
      count: 2,
      dependsOn: ['db'],
      start: ({ host, port, urls, options }) => ({
        command: ['node', 'server.js'],
        environment: { HOST: host, PORT: port, DATABASE_URL: urls.db, BUG: options.bug },
      }),
    },
  },
  clientsUse: 'app',
  compose: { file: 'compose.yaml' }, // for --environment compose; its services match the roles
  connect: ({ host, port }) => `http://${host}:${port}/charges`,
  operations: {
    async 'idempotent-request'(url, { key, value }, { signal }) {
      const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': key };
      const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify({ amount: value }), signal });
      return response.status === 409 ? { inProgress: true } : { reply: await bodyOf(response) };
    },
    async 'idempotent-effects'(url, { key }, { signal }) {
      return bodyOf(await fetch(`${url}?key=${encodeURIComponent(key)}`, { signal }));
    },
  },
});

async function bodyOf(response: Response) {
  const text = await response.text();
  if (!response.ok) throw new Error(`status ${response.status}: ${text}`);
  return JSON.parse(text);
}

export default defineConfig({ systems: [shop] });
