name: store
summary: sets in a file
options:
  mode: { summary: the defect, default: correct, values: [correct, no-fsync, crash, loop, child, unconfigured] }
start:
  command: [node, server.cjs, '{{clientPort}}', '{{directory}}', '{{options.mode}}']
  nodes: 1
operations:
  set-add:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
