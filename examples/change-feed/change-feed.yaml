name: change-feed
summary: a Node.js server that streams changes as server-sent events
options:
  bug:
    summary: with replay-then-subscribe, a stream misses the changes made while its backlog is read
    default: none
    values: [none, replay-then-subscribe]
start:
  command: [node, server.mjs, '{{host}}', '{{clientPort}}', '{{directory}}', '{{options.bug}}']
  nodes: 1
status:
  request: { method: GET, path: /health }
  ready: status = 200

operations:
  feed-put:
    request: { method: PUT, path: '/items?key={{$encodeUrlComponent(key)}}', body: { value: '{{value}}' } }
    answers:
      - { when: status = 200, ok: body.position }
  feed-delete:
    request: { method: DELETE, path: '/items?key={{$encodeUrlComponent(key)}}' }
    answers:
      - { when: status = 200, ok: body.position }
  feed-watch:
    request:
      method: GET
      path: '/events?prefix={{$encodeUrlComponent(prefix)}}'
      # A header without a value is omitted.
      headers: { last-event-id: '{{after != null ? after}}' }
    format: sse
    answers:
      # The server fixes the start of the stream before it sends the headers.
      - { when: status = 200, created: true }
    messages:
      - when: event = "message"
        events: '{"position": id, "key": body.key, "value": body.value}'
