name: leaky
summary: a store with wrong reads that repeats its secrets
secrets: [LEAKY_SECRET]
start:
  command: [node, leaky.mjs, '{{configDirectory}}/leaky.json', '--with={{secrets.LEAKY_SECRET}}']
  environment: { LICENSE: '{{secrets.LEAKY_SECRET}}', GREETING: "it's me" }
  nodes: 1
  files:
    leaky.json: { port: '{{clientPort}}', directory: '{{directory}}', key: '{{configDirectory}}/key.pem', with: '{{secrets.LEAKY_SECRET}}' }
    key.pem: |
      -----BEGIN PRIVATE KEY-----
      planted
      -----END PRIVATE KEY-----
bootstrap:
  - { method: POST, path: /init, secrets: { issued: body.issued } }
headers: { x-one: '{{secrets.issued}}', x-two: '{{secrets.LEAKY_SECRET}}', authorization: Bearer planted-in-a-header }
setup:
  - { method: POST, path: /tables, body: { name: kv } }
operations:
  write:
    request: { method: PUT, path: '/kv/{{key}}', body: { value: '{{value}}' } }
    answers: [{ when: status = 200, ok: true }]
  read:
    request: { path: '/kv/{{key}}' }
    answers: [{ when: status = 200, ok: body.value }]
