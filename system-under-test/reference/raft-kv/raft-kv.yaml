# yaml-language-server: $schema=../../plug-in/binding.schema.json
# The reference system plugged in like a third-party system, to show that a system file is enough. The TypeScript
# client (system.ts) is faster and supports sessions; a test checks that the two are equivalent.
name: raft-kv-by-file
summary: raft-kv, plugged in through a system file like a third-party system

start:
  command:
    - ../../../node_modules/.bin/node
    - main.ts
    - --id={{node}}
    - --members={{$join(nodes.name, ",")}}
    - '{{nodes[name != $$.node].("--peer=" & name & "=" & peer)}}'
    - --host={{host}}
    - --client-port={{clientPort}}
    - --peer-port={{peerPort}}
    - --data={{directory}}
    - --cluster={{cluster}}

status:
  request: { path: /v1/status }
  ready: status = 200 and body.leader != null
  leads: body.role = "leader"
  term: body.term

probe: { send: "{\"probe\":\"a link\"}\n", expect: '{"probe":"a link"}' }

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

  txn: &transaction
    request: { method: POST, path: /v1/txn, body: { ops: '{{ops}}' } }
    answers:
      - when: status = 200 and body.ok
        ok: body.value

  list-txn: *transaction
  counter-txn: *transaction

answers:
  - when: body.error.definite = true
    failed: body.error.code & ":" & body.error.text
