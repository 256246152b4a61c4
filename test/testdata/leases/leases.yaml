name: leases
summary: a lock service that does not declare its leases
options:
  design: { summary: how leases end, default: exact, values: [exact, capped, swept, fixed, refusing] }
  restart: { summary: what a restart does to long leases, default: keeps, values: [keeps, counts, forgets] }
start:
  command: [node, server.mjs, '{{clientPort}}', '{{directory}}', '{{options.design}}', '{{options.restart}}']
  nodes: 1
answers: [{ when: status = 200, ok: body.result }]
operations:
  acquire:
    request: &acquire { method: POST, path: /acquire, body: { lock: '{{lock}}', ttlMs: '{{ttlMs}}' } }
  release: &release
    request: { method: POST, path: /release, body: { lock: '{{lock}}', token: '{{token}}' } }
  lease-acquire:
    request: *acquire
    answers: [{ when: status = 200, ok: '$merge([body.result, {"validMs": ttlMs}])' }]
  lease-release: *release
