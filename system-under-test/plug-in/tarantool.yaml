# yaml-language-server: $schema=binding.schema.json
# Tarantool 2.5 and later. Each node has a gateway with a client from npm: tarantool/node.mjs. The first node always leads,
# since Debian's version, the pre-release 2.6.0, has no elections.
name: tarantool
summary: Tarantool 2.5 and later with one fixed leader, through an npm client
options:
  replication:
    summary: whether writes wait for a majority; they can stall in the pre-release 2.6.0, and faultline sets their timeout to 24 h
    default: asynchronous
    values: [asynchronous, synchronous]
  wal:
    summary: whether the log is synced before a response (wal_mode); Tarantool's default is write
    default: fsync
    values: [fsync, write]
  reads:
    summary: whether a read waits until the writes before it are complete; they are visible earlier
    default: confirmed
    values: [confirmed, local]

progress: { needs: leader }

start:
  npm: tarantool-driver@3.1.0
  command:
    - node
    - tarantool/node.mjs
    - >-
      {{$json({
        "package": package, "node": node, "nodes": [nodes], "host": host, "clientPort": clientPort, "peerPort": peerPort,
        "directory": directory, "cluster": cluster, "options": options
      })}}
  environment: { FAULTLINE_SECRET: '{{secrets.run}}' }
  readyWithin: 60s
  install: apt-get install -y --no-install-recommends tarantool

headers: { authorization: 'Bearer {{secrets.run}}' }

status:
  request: { path: /v1/status }
  leads: body.value.leads
  onlyLeaderServes: true

# The instance sends a greeting on every connection.
probe: { send: "\n", expect: Tarantool }

serves: [read, write, cas, set-add, txn, list-txn, counter-txn]
operations:
  set-read:
    request: { method: POST, path: /v1/elements, body: { key: '{{key}}' } }
    harmless: true
    answers:
      - { when: status = 200, ok: body.value }
      - { when: status = 409, failed: body.error.text }
