name: stateless-locks
summary: two lock servers on one store
options:
  release: { summary: how a release checks its token, default: atomic, values: [atomic, read-then-delete] }
roles:
  store:
    command: [node, store.mjs, '{{clientPort}}']
  app:
    count: 2
    dependsOn: [store]
    command: [node, server.mjs, '{{clientPort}}', '{{urls.store}}', '{{options.release}}']
clientsUse: app
leases: { max: 10s }
answers: [{ when: status = 200, ok: body.result }]
operations:
  lease-acquire:
    request: { method: POST, path: /acquire, body: { lock: '{{lock}}', ttlMs: '{{ttlMs}}' } }
  lease-release:
    request: { method: POST, path: /release, body: { lock: '{{lock}}', token: '{{token}}' } }
