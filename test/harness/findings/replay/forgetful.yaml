name: forgetful
summary: a set of numbers that may forget them
options:
  storage: { summary: where the numbers are kept, default: memory, values: [memory, disk] }
start:
  command: [node, forgetful.mjs, '{{clientPort}}', '{{directory}}', '{{options.storage}}']
  nodes: 1
status: { request: { path: /status } }
operations:
  set-add:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
