name: forgetful
summary: one server that may load only its newest keys after a restart
options:
  mode: { summary: the defect, default: none, values: [none, keeps-12, keeps-200, slow] }
start:
  command: [node, server.mjs, '{{host}}', '{{clientPort}}', '{{directory}}', '{{options.mode}}']
  nodes: 1
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
  write:
    request: { method: PUT, path: '/{{key}}', text: '{{$json(value)}}' }
    answers: [{ when: status = 200, ok: true }]
