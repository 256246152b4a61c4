name: log-store
summary: a log-structured store whose compaction can lose tombstones
options:
  compaction:
    summary: what a compaction does with tombstones
    default: keep-tombstones
    values: [keep-tombstones, drop-tombstones]
start:
  command: [node, store.mjs, '{{host}}', '{{clientPort}}', '{{directory}}', '{{options.compaction}}']
  nodes: 1
serves: [read, write, delete]
admin:
  compact:
    run: { method: POST, path: /compact, body: {} }
