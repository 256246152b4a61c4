name: hashicorp-raft
summary: a key-value store around hashicorp/raft
options:
  trailing-logs: { summary: entries to keep after a snapshot, default: '10240', worthTrying: [4] }
start:
  command:
    - raft-store
    - --name={{node}}
    - --directory={{directory}}
    - --clients={{host}}:{{clientPort}}
    - --listen={{host}}:{{peerPort}}
    - --advertise={{peer}}
    - --trailing-logs={{options.`trailing-logs`}}
    - '--members={{joins ? "" : $join(nodes.(name & "=" & peer), ",")}}'
status:
  request: { path: /status }
  ready: body.leader != ""
  leads: body.leads
  applied: body.applied
  digest: body.digest
  onlyLeaderServes: true
progress: { within: 15s }
members:
  list: { path: /members }
  voters: 'body[Suffrage = 0]{ID: ID}'
  remove: { method: POST, path: '/remove?id={{node}}' }
  add: { method: POST, path: '/add?id={{node}}&peer={{peer}}' }
  transfer: { method: POST, path: '/transfer?id={{node}}&peer={{peer}}' }
admin:
  snapshot:
    run: { method: POST, path: /snapshot, succeeds: 'status = 200 or $contains(body, "nothing new")' }
operations:
  read:
    request: { method: POST, path: /apply, body: { op: read, key: '{{key}}' } }
    answers: [{ when: status = 200, ok: '$count(body) = 0 ? null : $parse(body[0])' }]
  write:
    request: { method: POST, path: /apply, body: { op: write, key: '{{key}}', value: '{{$json(value)}}' } }
    answers: [{ when: status = 200, ok: true }]
  cas:
    request: { method: POST, path: /apply, body: { op: cas, key: '{{key}}', from: '{{$json(from)}}', value: '{{$json(to)}}' } }
    answers: [{ when: status = 200, ok: body }]
  set-add:
    request: { method: POST, path: /apply, body: { op: add, key: '{{key}}', value: '{{$json(value)}}' } }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { method: POST, path: /apply, body: { op: read, key: '{{key}}' } }
    answers: [{ when: status = 200, ok: '[body.$parse($)]' }]
answers:
  - { when: 'status = 503 and $contains(body, /not the leader|transfer in progress|timed out enqueuing/)', failed: body }
