# yaml-language-server: $schema=binding.schema.json
# liferaft, a Raft library from npm, in the fork that needs no compiler. liferaft/node.mjs builds a store on it.
# The store is not rebuilt from the log, so do not kill its nodes.
name: liferaft
summary: liferaft 1.4.0, a Raft library from npm (the @markwylde fork); with registers and sets on its log

excludeFaults: [kill]

start:
  npm: '@markwylde/liferaft@1.4.0'
  command:
    - node
    - liferaft/node.mjs
    - >-
      {{$json({
        "package": package, "node": node, "nodes": [nodes], "host": host, "clientPort": clientPort, "peerPort": peerPort,
        "directory": directory
      })}}
  environment: { FAULTLINE_SECRET: '{{secrets.run}}' }

headers: { authorization: 'Bearer {{secrets.run}}' }

status:
  request: { path: /v1/status }
  leads: body.value.leads
  onlyLeaderServes: true

probe: { send: "\n", expect: here }

serves: [read, write, cas, set-add]
operations:
  set-read:
    request: { method: POST, path: /v1/elements, body: { key: '{{key}}' } }
    harmless: true
    answers:
      - { when: status = 200, ok: body.value }
      - { when: status = 409, failed: body.error.text }
