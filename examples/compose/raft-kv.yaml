# yaml-language-server: $schema=../../system-under-test/plug-in/binding.schema.json
name: raft-kv-in-compose
summary: raft-kv as a Compose project

compose:
  file: compose.yaml

options:
  bug:
    summary: a planted bug, which compose.yaml reads as FAULTLINE_OPTION_BUG
    default: none
    values: [none, stale-follower-read, leader-local-read]

status:
  request: { path: /v1/status }
  ready: status = 200 and body.leader != null
  leads: body.role = "leader"
  term: body.term

operations:
  read:
    request: { method: POST, path: /v1/read, body: { key: '{{key}}' } }
    answers:
      - when: status = 200 and body.ok
        ok: body.value

  write:
    request: { method: POST, path: /v1/write, body: { key: '{{key}}', value: '{{value}}' } }
    answers:
      - when: status = 200 and body.ok
        ok: true

  cas:
    request: { method: POST, path: /v1/cas, body: { key: '{{key}}', from: '{{from}}', to: '{{to}}' } }
    answers:
      - when: status = 200 and body.ok
        ok: body.value

  set-add:
    request: { method: POST, path: /v1/append, body: { key: '{{key}}', value: '{{value}}' } }
    answers:
      - when: status = 200 and body.ok
        ok: true

  set-read:
    request: { method: POST, path: /v1/read, body: { key: '{{key}}' } }
    answers:
      - when: status = 200 and body.ok
        ok: body.value

answers:
  - when: body.error.definite = true
    failed: body.error.code & ":" & body.error.text
