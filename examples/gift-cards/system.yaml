name: gift-cards
summary: gift cards with a balance
options:
  bug: { summary: the bug to enable, default: lost-update, values: [none, lost-update] }
roles:
  db: { service: postgres }
  app:
    dependsOn: [db]
    command: [node, server.js]
    environment: { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}', BUG: '{{options.bug}}' }
clientsUse: app
