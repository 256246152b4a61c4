name: tickets
summary: counters in shared files
options:
  locking: { summary: the lock around a change, default: socket, values: [socket, none] }
start:
  command: [python3, -BS, tickets.py, '{{clientPort}}', '{{directory}}', '{{options.locking}}']
  nodes: 3
operations:
  counter-add:
    request: { path: '/{{key}}/{{delta}}' }
    answers: [{ when: status = 200, ok: body }]
  counter-read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
