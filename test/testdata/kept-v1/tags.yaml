name: tags
summary: sets of numbers
start:
  command: [node, tags.mjs, '{{clientPort}}', '{{directory}}']
  nodes: 1
status: { request: { path: /status } }
operations:
  set-add:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
