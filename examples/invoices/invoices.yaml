name: invoices
summary: invoices that a background job sends
options:
  bug: { summary: the bug to enable, default: none, values: [none, before-commit] }
roles:
  db: { service: postgres }
  redis: { service: redis }
  app:
    dependsOn: [db, redis]
    command: [node, server.js]
    environment: { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}', REDIS_URL: '{{urls.redis}}', BUG: '{{options.bug}}' }
  worker:
    ports: 0
    dependsOn: [db, redis]
    command: [node, worker.js]
    environment: { DATABASE_URL: '{{urls.db}}', REDIS_URL: '{{urls.redis}}' }
clientsUse: app
races:
  new-invoice:
    concurrent:
      - { method: POST, path: /invoices }
