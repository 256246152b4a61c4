name: store
summary: a small store whose keys have one copy each
options:
  behavior:
    summary: a limit or a bug
    default: correct
    values:
      - correct
      - small-values
      - only-integers
      - crashes-on-strings
      - crashes-on-large-values
      - truncates
      - truncates-at-start
      - forgets-at-shutdown
      - saves-at-shutdown
      - never-shuts-down
      - fails-at-shutdown
      - segfaults-at-shutdown
      - read-only-after-restart
      - turns-read-only
      - read-only-for-a-while
      - never-syncs
  start: { summary: how the shell starts the server, default: exec, values: [exec, command] }
start:
  command: [sh, -c, '{{options.start}} node store.mjs; exit']
  environment:
    PORT: '{{clientPort}}'
    DIRECTORY: '{{directory}}'
    NODE: '{{node}}'
    BEHAVIOR: '{{options.behavior}}'
    OWNERS: '{{$join(nodes.(name & "=" & peer), ",")}}'
status: { request: { path: / } }
answers: [{ when: status = 413, failed: '"too large"' }]
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body.value }]
  write:
    request: { method: PUT, path: '/{{key}}', body: { value: '{{value}}' } }
    answers: [{ when: status = 200, ok: true }]
