name: light
summary: a very light Raft store
start:
  command: [./light, '{{clientPort}}', '{{directory}}', '{{peer}}', '{{nodes.peer}}']
status: { request: { path: /status }, leads: body.leads, term: body.term }
operations:
  read:
    request: { method: POST, path: '/register?key={{key}}' }
    answers:
      - { when: status = 200 and $exists(body.values), ok: 'body.values[0]' }
      - { when: status = 503, failed: '"no leader"' }
  write:
    request: { method: POST, path: '/register?key={{key}}&value={{value}}' }
    answers:
      - { when: status = 200, ok: true }
      - { when: status = 503, failed: '"no leader"' }
