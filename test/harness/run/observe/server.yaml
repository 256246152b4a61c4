name: observed
summary: a register server with defects that its history does not show
options:
  mode: { summary: the defect, default: none, values: [none, conflicts, invents, leaks, no-start, shared-file, slow-shutdown] }
start:
  command: [node, server.mjs, '{{node}}', '{{clientPort}}', '{{nodes[0].peer}}', '{{directory}}', '{{options.mode}}']
  environment: { PASSWORD: made-up-phrase-1234 }
status: { request: { path: /status }, leads: body.leads, term: body.term, applied: 7, digest: body.digest }
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
  write:
    request: { method: PUT, path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
answers: [{ when: status = 500, failed: body }]
