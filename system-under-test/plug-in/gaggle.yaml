# yaml-language-server: $schema=binding.schema.json
# gaggle, a Raft library from npm. gaggle/node.mjs builds a store on it.
# It keeps nothing on disk, so it guarantees nothing once a node is killed.
name: gaggle
summary: gaggle 2.1.4, a Raft library from npm, with registers and sets on its log

excludeFaults: [kill]

start:
  npm: 'gaggle@2.1.4'
  command:
    - node
    - gaggle/node.mjs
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

probe: { send: "\n", expect: here }

serves: [read, write, cas, set-add]
operations:
  set-read:
    request: { method: POST, path: /v1/elements, body: { key: '{{key}}' } }
    harmless: true
    answers:
      - { when: status = 200, ok: body.value }
      - { when: status = 409, failed: body.error.text }
