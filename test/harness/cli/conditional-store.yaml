name: conditional
summary: a store with conditional writes
options:
  write-ms: { summary: duration of a write, default: '1' }
  status: { summary: path of the status request, default: up, values: [up, admin] }
start:
  command: [node, conditional-store.mjs, '{{clientPort}}', '{{options.`write-ms`}}']
  nodes: 1
requestTimeout: 2s
status: { request: { path: '/{{options.status}}' } }
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
  write:
    request: { method: PUT, path: '/{{key}}', body: '{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  cas:
    request:
      method: PUT
      path: '/{{key}}'
      headers: { If-Match: '{{from != null ? from}}', If-None-Match: '{{from = null ? "*"}}' }
      body: '{{to}}'
    answers: [{ when: 'status in [200, 412]', ok: status = 200 }]
