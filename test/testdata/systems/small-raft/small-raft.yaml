name: small-raft
summary: a Raft store with planted liveness bugs
options:
  bug:
    summary: the planted bug
    default: none
    values: [none, no-failover, no-catch-up, snapshot-stall, endless-elections, diverges, logs-panic, stuck-after-pause]
  followers:
    summary: what followers do with the requests of clients
    default: forward
    values: [forward, refuse, read-locally, redirect]
start:
  command:
    - node
    - server.mjs
    - '{{node}}'
    - '{{clientPort}}'
    - '{{directory}}'
    - '{{options.bug}}'
    - '{{options.followers}}'
    - '{{nodes.(name & "=" & peer)[]}}'
status:
  request: { method: POST, path: /status, body: {} }
  leads: body.leads
  term: body.term
  applied: body.applied
  digest: body.digest
operations:
  write:
    request: { method: POST, path: /command, body: { key: '{{key}}', value: '{{value}}' } }
    answers: [{ when: '"value" in $keys(body)', ok: true }]
  read:
    request: { method: POST, path: /command, body: { key: '{{key}}' } }
    answers: [{ when: '"value" in $keys(body)', ok: body.value }]
answers:
  - { when: body.refused, failed: '"not the leader"' }
  - { when: status = 504, unknown: '"the leader did not respond"' }
