name: convergent
summary: a store that resolves conflicts, with planted defects
writes: convergent
progress: { within: 3s }
options:
  defect:
    summary: the planted defect
    default: none
    values: [none, never-resends, ignores-ancestry, purges-tombstones, drops-siblings, last-writer-wins]
start:
  command: [node, server.mjs, '{{host}}', '{{clientPort}}', '{{options.defect}}', '{{nodes[name != $$.node].peer[]}}']
status: { request: { path: /status } }
operations:
  read:
    request: { path: '/{{key}}' }
    answers:
      - { when: status = 200 and $count(body.values) = 0, ok: null }
      - { when: status = 200, ok: 'body.values[0]', version: body.revision }
  write:
    request: { method: PUT, path: '/{{key}}', body: { value: '{{value}}' } }
    answers: [{ when: status = 200, ok: true, version: body.revision }]
  cas:
    request: { method: POST, path: '/{{key}}', body: { value: '{{to}}', revision: '{{version}}' } }
    answers:
      - { when: status = 200, ok: true, version: body.revision }
      - { when: status = 409, ok: false }
  delete:
    request: { method: DELETE, path: '/{{key}}' }
    answers: [{ when: status = 200, ok: true }]
