name: embedded
summary: an embedded store behind a small HTTP server
options:
  store:
    summary: the store, from stores.js
    default: sqlite-wal
    values: [sqlite-wal, sqlite-journal, turso, duckdb, leveldb, lmdb, nedb]

start:
  command: [node, server.js, '{{options.store}}', '{{directory}}', '{{host}}', '{{clientPort}}']
  nodes: 1

status: { request: { path: /status }, ready: status = 200 }

operations:
  set-add:
    request: { method: POST, path: /add, body: { key: '{{key}}', value: '{{value}}' } }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { method: POST, path: /read, body: { key: '{{key}}' } }
    harmless: true
    answers: [{ when: status = 200, ok: body }]

admin:
  compact:
    run: { method: POST, path: /compact, body: {} }
