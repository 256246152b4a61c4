name: evasive
summary: registers that faults can miss
options:
  route:
    summary: how the other nodes reach n1
    default: given
    values:
      [given, given-short, advertised, client-port-short, second-port, fallback, udp, udp-connected, udp-idle, unix, unix-short, none]
  storage: { summary: where the log is, default: directory, values: [directory, elsewhere, memory] }
  start: { summary: whether the server leaves its process tree, default: foreground, values: [foreground, daemon] }
  unused: { summary: an option that no node gets, default: '1' }
start:
  command:
    - node
    - server.mjs
    - >-
      {{$json({
        "node": node, "host": host, "clientPort": clientPort, "peerPort": peerPort, "directory": directory,
        "owner": nodes[0].peer, "route": options.route, "storage": options.storage, "start": options.start
      })}}
status: { request: { path: / }, ready: status = 200 }
operations:
  read:
    request: { path: '/{{key}}' }
    answers: [{ when: status = 200, ok: body }]
  write:
    request: { path: '/{{key}}/{{value}}' }
    answers: [{ when: status = 200, ok: true }]
