/** Two servers run DBOS workflows on one PostgreSQL database. Each step calls a mock, which records the call. */
import { defineConfig, defineSystem } from 'faultline';

const steps = ['reserve', 'charge', 'ship'];

const orders = defineSystem({
  name: 'orders',
  directory: import.meta.dirname,
  options: {
    bug: { summary: 'the bug to enable', default: 'none', values: ['none', 'outside-step', 'random-executor-id'] },
  },
  roles: {
    db: { service: 'postgres' },
    migrate: {
      once: true,
      dependsOn: ['db'],
      command: ['node', 'migrate.js'],
      environment: { DATABASE_URL: '{{urls.db}}' },
    },
    partner: { mock: { step: { method: 'POST', path: '/orders/:order/:step', body: {}, delay: '100ms' } } },
    app: {
      count: 2,
      dependsOn: ['db', 'migrate', 'partner'],
      command: ['node', 'server.js'],
      environment: {
        SERVER_NAME: '{{node}}',
        PORT: '{{clientPort}}',
        DATABASE_URL: '{{urls.db}}',
        PARTNER_URL: '{{urls.partner}}',
        BUG: '{{options.bug}}',
      },
    },
  },
  clientsUse: 'app',
  requests: { order: { method: 'PUT', path: '/orders/{{$uuid()}}', retries: 2 } },
  invariants: {
    'every accepted workflow ends': {
      within: '60s', // DBOS doubles its delay after each database error, so it can resume long after an outage
      async check({ sql, responses }) {
        const rows = await sql("select workflow_uuid as id from dbos.workflow_status where status = 'SUCCESS'");
        const ended = new Set(rows.map(({ id }) => id));
        return responses.order.map(({ body }) => body).filter(({ id }) => !ended.has(id));
      },
    },
    // An interrupted step may run twice. But once a later step has started, it has finished.
    async 'a finished step never runs again'({ calls }) {
      const latest = new Map<string, number>();
      return (await calls('partner'))
        .map(({ params }) => params)
        .filter(({ order, step }) => {
          latest.set(order, Math.max(latest.get(order) ?? 0, steps.indexOf(step)));
          return steps.indexOf(step) < latest.get(order)!;
        });
    },
  },
});

export default defineConfig({ systems: [orders] });
