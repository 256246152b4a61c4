name: store
summary: a storage engine in Python, with a segmented log and snapshots
options:
  bug:
    summary: a planted bug, described in bugs.py
    default: none
    values:
      - none
      - snapshot-in-place
      - early-log-deletion
      - unlink-before-rename
      - rename-before-sync
      - reply-before-sync
      - reject-torn-record
      - reject-empty-segment
      - non-atomic-first-start
      - repair-in-place
      - append-after-torn-record
      - compact-in-place
      - ignore-snapshot-error
start:
  # -B writes no bytecode files, and -S shortens the start.
  command: [python3, -BS, store.py, '{{host}}', '{{clientPort}}', '{{directory}}', '{{options.bug}}']
  nodes: 1
status:
  request: { method: POST, path: /get, body: { key: status } }
  ready: status = 200

admin:
  compact:
    run: { method: POST, path: /compact }

# A register has one field, and a set has one for each element.
operations:
  read:
    request: { method: POST, path: /get, body: { key: '{{key}}' } }
    answers:
      - { when: status = 200, ok: body.result.register }
  write:
    request: { method: POST, path: /put, body: { key: '{{key}}', field: register, value: '{{value}}' } }
    answers:
      - { when: status = 200, ok: true }
  cas:
    request:
      method: POST
      path: /cas
      body: { key: '{{key}}', field: register, expected: '{{from}}', value: '{{to}}' }
    answers:
      - { when: status = 200, ok: body.result }
  set-add:
    request: { method: POST, path: /put, body: { key: '{{key}}', field: '{{$json(value)}}', value: '{{value}}' } }
    answers:
      - { when: status = 200, ok: true }
  set-read:
    request: { method: POST, path: /get, body: { key: '{{key}}' } }
    answers:
      - { when: status = 200, ok: '[body.result.*]' }
