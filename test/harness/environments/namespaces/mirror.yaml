name: mirror
summary: a primary that waits for its backups
options:
  detector: { summary: how n1 notices a lost backup, default: keepalive, values: [keepalive, connect, none] }
start:
  command: [python3, -BS, mirror.py, '{{clientPort}}', '{{node}}', '{{options.detector}}', '{{nodes.peer}}']
  nodes: 3
status: { request: { path: / }, leads: body.leads }
progress: { needs: leader, within: 3s }
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body.value }]
  write:
    request: { path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
