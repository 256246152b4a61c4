name: forwarding
summary: a node that forwards its requests to another
options:
  defect: { summary: when n2 returns stale values, default: never, values: [never, always, behind-proxy] }
  password: { summary: a secret, default: change-me, values: [change-me, correct-horse-battery] }
start:
  command: [node, server.mjs, '{{clientPort}}', '{{node}}', '{{nodes[0].peer}}', '{{options.defect}}', -p, '{{options.password}}']
  nodes: 2
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
  write:
    request: { path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
