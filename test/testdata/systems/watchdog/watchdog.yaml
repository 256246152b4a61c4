name: watchdog
summary: a server that fails on fast clocks, or at any speed
options:
  defect: { summary: how it fails, default: none, values: [none, watchdog, crash, loss, slow-start, real-lease] }
start:
  command: [node, server.mjs, '{{clientPort}}', '{{directory}}', '{{options.defect}}']
  nodes: 1
operations:
  set-add:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { method: GET, path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
