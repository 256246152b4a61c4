# yaml-language-server: $schema=binding.schema.json
# NATS 2.9 and later with JetStream. It has no HTTP API, so each node has a gateway with the client from npm: nats/node.mjs.
name: nats
summary: NATS JetStream 2.9 and later, through its npm client
options:
  storage:
    summary: where the stream keeps its messages
    default: file
    values: [file, memory]
  replicas:
    summary: number of stream replicas, capped at the number of nodes; the NATS default is 1
    default: '3'
    values: ['1', '3', '5']

# JetStream syncs only every two minutes, and 2.9 has no setting for that: https://github.com/nats-io/nats.docs/pull/896
# On a full disk, a server disables JetStream and keeps running, so nothing restarts it.
excludeFaults: [power, disk]

start:
  npm: '@nats-io/transport-node@3.5.0'
  command:
    - node
    - nats/node.mjs
    - >-
      {{$json({
        "package": package, "node": node, "nodes": [nodes], "host": host, "clientPort": clientPort, "peerPort": peerPort,
        "directory": directory, "cluster": cluster, "options": options
      })}}
  environment: { FAULTLINE_SECRET: '{{secrets.run}}' }
  readyWithin: 60s
  install: apt-get install -y --no-install-recommends nats-server

headers: { authorization: 'Bearer {{secrets.run}}' }

status:
  request: { path: /v1/status }
  ready: status = 200
  leads: body.value.leads

# The server sends a greeting on every connection to its route port. It then logs an authentication error for the probe.
probe: { send: "\r\n", expect: INFO }

# The gateway returns 502 with the server's or client's error. All of these count as indeterminate.
ownOperations:
  produce:
    request: { method: POST, path: /v1/publish, body: { key: '{{key}}', value: '{{value}}' } }
    answers: [{ when: status = 200, ok: body.value }]
  fetch:
    request: { method: POST, path: /v1/fetch, body: { key: '{{key}}', value: '{{value}}' } }
    harmless: true
    answers: [{ when: status = 200, ok: body.value }]
  enqueue:
    request: { method: POST, path: /v1/publish, body: { key: '{{key}}', value: '{{value}}' } }
    answers: [{ when: status = 200, ok: true }]
  dequeue:
    request: { method: POST, path: /v1/next, body: { key: '{{key}}' } }
    answers: [{ when: status = 200, ok: body.value }]
  acknowledge:
    request: { method: POST, path: /v1/acknowledge, body: { key: '{{key}}', value: '{{value.receipt}}' } }
    answers: [{ when: status = 200, ok: true }]
