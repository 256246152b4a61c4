name: slow-shutdown
summary: a store that exits late after a full disk
start:
  command: [node, server.mjs, '{{host}}', '{{clientPort}}', '{{directory}}']
  nodes: 1
progress: { within: 15s }
operations:
  set-add:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
