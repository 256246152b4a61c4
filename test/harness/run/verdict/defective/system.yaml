name: defective
summary: a store with a defect that strikes at a given time
options:
  defect: { summary: what happens, default: log, values: [log, abort, segfault] }
  victim: { summary: the node on which it happens, default: none, values: [none, n1, n2, n3] }
  at: { summary: the time in milliseconds since 1970, default: '1' }
start:
  command: [node, server.mjs, '{{node}}', '{{clientPort}}', '{{directory}}', '{{nodes[0].peer}}']
  environment: { DEFECT: '{{options.defect}}', VICTIM: '{{options.victim}}', AT_MS: '{{options.at}}' }
status: { request: { path: /status }, leads: body.leads }
progress: { needs: leader }
logErrors: [assertion failed, ENOSPC]
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
  write:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
answers: [{ when: status = 503, unknown: status }]
