name: designs
summary: versions, and reentrant locks with 64-bit tokens, a quiet release and no renewal
options:
  mode:
    summary: a design or a defect
    default: plain
    values: [plain, tags-restart, tags-by-time, long-leases, tokens-fall, anyone-releases, busy]
start:
  command: [node, server.mjs, '{{host}}', '{{clientPort}}', '{{options.mode}}']
  nodes: 1
answers: [{ when: $exists(body.ok), ok: body.ok }]
operations:
  read:
    request: { method: POST, path: /read, body: { key: '{{key}}' } }
    answers: [{ when: status = 200, ok: body.value, version: body.tag }]
  write:
    request: { method: POST, path: /put, body: { key: '{{key}}', value: '{{value}}' } }
  cas:
    request: { method: POST, path: /put, body: { key: '{{key}}', value: '{{to}}', tag: '{{version}}' } }
  compare-and-delete:
    request: { method: POST, path: /put, body: { key: '{{key}}', tag: '{{version}}' } }
  acquire:
    request: &acquire { method: LOCK, path: /acquire, body: { lock: '{{lock}}', owner: '{{owner}}', ttlMs: '{{ttlMs}}' } }
    answers: [{ when: status = 200, ok: body }]
  release: &release
    request: { method: UNLOCK, path: /release, body: { lock: '{{lock}}', token: '{{token}}' } }
    answers: [{ when: body.busy, failed: body }, { when: status = 200, ok: true }]
  lease-acquire:
    request: *acquire
    answers: [{ when: status = 200, ok: '$merge([body, {"validMs": ttlMs}])' }]
  lease-release: *release
