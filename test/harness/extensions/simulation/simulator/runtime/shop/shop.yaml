name: shop
summary: charges each order at an outside API
options:
  via: { summary: how it calls the API, default: fetch, values: [fetch, module] }
  scheme: { summary: of the API, default: http, values: [http, https] }
  bug: { summary: a mistake, default: none, values: [none, no-key, other-host, failed-seed] }
roles:
  payments:
    hosts: [api.example.test]
    mock:
      account: { method: POST, path: /accounts/:id }
      charge:
        method: POST
        path: /charges/:id
        idempotencyKey: Idempotency-Key
        webhook: { to: app, path: '/paid/{{params.id}}' }
  seed: { once: true, dependsOn: [payments], command: [node, seed.mjs, '{{urls.payments}}', '{{options.bug}}'] }
  app:
    dependsOn: [payments, seed]
    command: [node, app.mjs, '{{clientPort}}', '{{options.via}}', '{{options.scheme}}', '{{options.bug}}']
clientsUse: app
requests:
  order: { method: POST, path: '/orders/{{$uuid()}}' }
invariants:
  the seed ran once: { holds: '$count(calls.payments[route = "account"]) = 1' }
  no order is charged twice: { unique: 'calls.payments[route = "charge"].params.id' }
  every order is charged: { none: '$missing(responses.order.body.order, calls.payments.params.id)' }
  every webhook arrives: { request: { path: /paid }, none: '$missing(responses.order.body.order, body)', within: 10s }
