name: late-exit
summary: nodes that stop some time after they have lost their data
start:
  command: [node, late-exit.mjs, '{{host}}', '{{clientPort}}', '{{directory}}']
  nodes: 3
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
  write:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
