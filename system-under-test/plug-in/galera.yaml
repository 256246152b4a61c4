# yaml-language-server: $schema=binding.schema.json
# MariaDB 10.4 and later with Galera 4. Each node has a gateway with the client from npm: galera/node.mjs.
name: galera
summary: MariaDB with Galera, where every node accepts writes; through its npm client
options:
  reads:
    summary: whether a statement waits until its node has caught up (wsrep_sync_wait); MariaDB's default is local
    default: wait
    values: [wait, local]
  flush:
    summary: when InnoDB syncs its log (innodb_flush_log_at_trx_commit 1 or 0); many clusters do it every second
    default: commit
    values: [commit, every-second]
  snapshot-isolation:
    summary: whether a write fails if its row has changed since the snapshot (innodb_snapshot_isolation); off before MariaDB 11.6
    default: 'on'
    values: ['on', 'off']

# Certification detects only conflicts between writes, so write skew is possible.
isolation: snapshot-isolation

# A server that cannot join the cluster aborts, and relies on the service manager to start it again.
allowDoubts: [unexplained-exit]

start:
  npm: mariadb@3.5.5
  command:
    - node
    - galera/node.mjs
    - >-
      {{$json({
        "package": package, "node": node, "nodes": [nodes], "host": host, "clientPort": clientPort, "peerPort": peerPort,
        "ports": ports, "directory": directory, "cluster": cluster, "options": options
      })}}
  environment: { FAULTLINE_SECRET: '{{secrets.run}}' }
  ports: [group, ist, sst]
  direct: true
  readyWithin: 2m
  install: apt-get install -y --no-install-recommends mariadb-server galera-4 rsync

headers: { authorization: 'Bearer {{secrets.run}}' }

status:
  request: { path: /v1/status }

# The server sends a greeting on every connection.
probe: { send: "\n", expect: MariaDB }

serves: [read, write, cas, set-add, txn, list-txn, counter-txn]
operations:
  set-read:
    request: { method: POST, path: /v1/elements, body: { key: '{{key}}' } }
    harmless: true
    answers:
      - { when: status = 200, ok: body.value }
      - { when: status = 409, failed: body.error.text }
