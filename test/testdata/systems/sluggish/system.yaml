name: sluggish
summary: a replicated set whose nodes are slow to return after a restart, or never do
reads: eventual
options:
  defect:
    summary: what goes wrong
    default: none
    values: [none, unready, refusing, read-only, apart, data-outside, unsynced-outside, log-outside, shared-file]
  delay: { summary: how many milliseconds the defect lasts after a restart, default: '999999999' }
start:
  command:
    - node
    - server.mjs
    - '{{clientPort}}'
    - '{{peerPort}}'
    - '{{directory}}'
    - '{{$join(nodes[name != $$.node].peer, ",")}}'
    - '{{options.defect}}'
    - '{{options.delay}}'
  sizes: [3]
status: { request: { path: /status }, ready: status = 200 }
operations:
  set-add:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers:
      - { when: status = 200, ok: true }
      - { when: status = 503, failed: '"unavailable"' }
  set-read:
    request: { path: '/{{key}}' }
    answers:
      - { when: status = 200, ok: body }
      - { when: status = 503, failed: '"unavailable"' }
