name: image-store
summary: a store in an empty image
options:
  bug: { summary: the planted bug, default: none, values: [none, wall-clock, no-sync, slow-shutdown, late-crash] }
start:
  build: .
  clientPort: 4000
  directory: /var/lib/store
  environment:
    BUG: '{{options.bug}}'
    PRIMARY: '{{node = "n1" ? "" : nodes[0].peer}}'
compose:
  file: compose.yaml
  port: { n1: 4000, n2: 4001 }
status:
  request: { path: /ready }
  ready: status = 200
operations:
  write:
    request: { method: PUT, path: '/{{key}}?{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
