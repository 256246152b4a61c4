name: set-server
summary: sets in one file, whose handling depends on the mode
options:
  mode:
    summary: see server.py
    default: random-names
    values: [random-names, unsynced-after-restart, interrupted-restart]
start:
  command: [python3, -BS, server.py, '{{host}}', '{{clientPort}}', '{{directory}}', '{{options.mode}}']
  nodes: 1
status: { request: { path: /health } }
operations:
  set-add:
    request: { method: POST, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
