name: outbox
summary: orders that are charged through a transactional outbox
options:
  bug: { summary: the bug to enable, default: none, values: [none, no-idempotency-key, delete-first] }
roles:
  db: { service: postgres }
  migrate: { once: true, dependsOn: [db], command: [node, migrate.js], environment: { DATABASE_URL: '{{urls.db}}' } }
  payments:
    mock:
      charge: { method: POST, path: /charges, body: { id: 'ch_{{call}}' }, idempotencyKey: Idempotency-Key, delay: 100ms }
  api:
    dependsOn: [db, migrate]
    command: [node, api.js]
    environment: { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}' }
  relay:
    count: 2
    ports: 0
    dependsOn: [db, migrate, payments]
    command: [node, relay.js]
    environment: { DATABASE_URL: '{{urls.db}}', PAYMENTS_URL: '{{urls.payments}}', BUG: '{{options.bug}}' }
clientsUse: api
requests:
  order: { method: POST, path: /orders, body: { amount: '{{$randomInt(1, 100)}}' } }
invariants:
  no order is charged twice: { unique: calls.payments.body.order }
  every order is charged: { sql: 'select id from orders where charge is null', within: 20s }
