# One server in three languages. `POST /KEY/VALUE` appends the line `KEY VALUE CRC` to a log and syncs it. `GET /KEY`
# reads the log and returns all values of the key. The server exits after any disk error or bad checksum.
#
# On start, it copies the complete records to a new log. This drops a torn tail, and persists records that are only in the
# page cache, which a second sync would not do after a failed one. It cannot detect a log that was truncated later.
name: log-server
summary: a key-value server with a log, and planted bugs that only clock and disk faults reveal
options:
  language:
    summary: the implementation
    default: python
    values: [go, java, python]
  bug:
    summary: the planted bug
    default: none
    values: [none, wall-clock, ack-before-sync, ignored-sync-error, no-checksum]
  data:
    summary: whether the log is in the node's directory
    default: inside
    values: [inside, outside]
start:
  command:
    - sh
    - start.sh
    - '{{options.language}}'
    - '{{host}}'
    - '{{clientPort}}'
    - '{{directory}}{{options.data = "outside" ? "/.." : ""}}'
    - '{{options.bug}}'
  nodes: 1
status:
  request: { method: GET, path: /health }
  ready: status = 200

operations:
  read:
    request: &get { method: GET, path: '/{{key}}' }
    answers:
      - { when: status = 200, ok: 'body[-1]' }
  write: &append
    request: { method: POST, path: '/{{key}}/{{value}}' }
    answers:
      - { when: status = 200, ok: true }
  set-add: *append
  set-read:
    request: *get
    answers:
      - { when: status = 200, ok: body }
