name: mutants
summary: plain servers, each with at most one defect
options:
  server: { summary: the kind of object, default: register, values: [register, set, counter, queue, lock] }
  mutant: { summary: a rule and a site, default: none, values: [none] }
start:
  command: [node, '{{options.server}}.mjs', '{{host}}', '{{clientPort}}', '{{directory}}', '{{options.mutant}}']
  nodes: 1
answers: [{ when: $exists(body.value), ok: body.value }]
operations:
  read:
    request: { method: POST, path: /read, body: { key: '{{key}}' } }
  write:
    request: { method: POST, path: /write, body: { key: '{{key}}', value: '{{value}}' } }
  cas:
    request: { method: POST, path: /cas, body: { key: '{{key}}', from: '{{from}}', to: '{{to}}' } }
  delete:
    request: { method: POST, path: /delete, body: { key: '{{key}}' } }
  compare-and-delete:
    request: { method: POST, path: /compareAndDelete, body: { key: '{{key}}', from: '{{from}}' } }
  set-add:
    request: { method: POST, path: /add, body: { key: '{{key}}', value: '{{value}}' } }
  set-read:
    request: { method: POST, path: /read, body: { key: '{{key}}' } }
  counter-add:
    request: { method: POST, path: /add, body: { key: '{{key}}', delta: '{{delta}}' } }
  counter-read:
    request: { method: POST, path: /read, body: { key: '{{key}}' } }
  acquire:
    request: { method: POST, path: /acquire, body: { lock: '{{lock}}', ttlMs: '{{ttlMs}}' } }
  renew:
    request: { method: POST, path: /renew, body: { lock: '{{lock}}', token: '{{token}}' } }
  release:
    request: { method: POST, path: /release, body: { lock: '{{lock}}', token: '{{token}}' } }
ownOperations:
  enqueue:
    request: { method: POST, path: /enqueue, body: { key: '{{key}}', value: '{{value}}' } }
  dequeue:
    request: { method: POST, path: /dequeue, body: { key: '{{key}}' } }
