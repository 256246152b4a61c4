# yaml-language-server: $schema=binding.schema.json
# RabbitMQ 3.10 and later through its management API. Publishing waits for the queue's publisher confirm. There are no
# acknowledgements: a quorum queue removes a message before it returns it, and a classic queue never confirms a removal.
name: rabbitmq
summary: RabbitMQ 3.10 and later, through its management API
options:
  queues:
    summary: queue type; quorum queues are replicated, classic queues are on a single node
    default: quorum
    values: [quorum, classic]
  messages:
    summary: delivery mode; most clients send transient messages, which a classic queue keeps only in memory
    default: persistent
    values: [persistent, transient]

start:
  command:
    - rabbitmq/node.sh
    - '{{host}}'
    - '{{$string(clientPort)}}'
    - '{{$string(peerPort)}}'
    - '{{directory}}'
    - '{{node}}-of-{{$string($count(nodes))}}'
    - '{{nodes.(name & "-of-" & $string($count($$.nodes)) & "=" & peer)}}'
  environment: { FAULTLINE_SECRET: '{{secrets.run}}' }
  readyWithin: 5m
  install: apt-get install -y --no-install-recommends rabbitmq-server

headers: { authorization: 'Basic {{$base64encode("faultline:" & secrets.run)}}' }

# The log writer of quorum queues crashes with this error, and its supervisor restarts it.
logErrors: [cannot_extend]

# Node names include the cluster size.
status:
  request: { path: /api/nodes }
  ready: status = 200 and $count(body) = $number($substringBefore($substringAfter(body[0].name, "-of-"), "@"))

# The start of the handshake between Erlang nodes ("Distribution Protocol" in its documentation), and the "s" of a status.
probe:
  send: "\x00\x2aN\x00\x00\x00\x04\x03\x07\u03d4\x00\x00\x00\x01\x00\x1bprobe@localhost.localdomain"
  expect: s

ownOperations:
  enqueue:
    - request: &publish
        method: POST
        path: /api/exchanges/%2f/amq.default/publish
        body:
          properties: { delivery_mode: '{{options.messages = "persistent" ? 2 : 1}}' }
          routing_key: '{{key}}'
          payload: '{{$json(value)}}'
          payload_encoding: string
      answers:
        - when: status = 200 and body.routed = true
          ok: true
        - when: status = 200 and body.routed = false # there is no such queue yet
          next: {}
    - request:
        method: PUT
        path: '/api/queues/%2f/{{$encodeUrlComponent(key)}}'
        body: { durable: true, arguments: { x-queue-type: '{{options.queues}}' } }
      harmless: true
      answers:
        - when: status in [201, 204]
          next: {}
    - request: *publish
      answers:
        - when: status = 200 and body.routed = true
          ok: true
        - when: status = 200 and body.routed = false
          unknown: '"the new queue is not ready"'
  dequeue:
    request:
      method: POST
      path: '/api/queues/%2f/{{$encodeUrlComponent(key)}}/get'
      # RabbitMQ retries an interrupted call to a classic queue. With ack_requeue_false, that would drop the first call's message;
      # reject_requeue_false discards only the message that is returned.
      body:
        count: 1
        ackmode: '{{options.queues = "classic" ? "reject_requeue_false" : "ack_requeue_false"}}'
        encoding: auto
    answers:
      - when: status = 200 and $count(body) = 0
        ok: 'null'
      # An element without a receipt may be delivered again, as it is when the node crashes before the removal is on disk.
      - when: status = 200 and options.queues = "classic"
        ok: '{"element": $parse(body[0].payload)}'
      - when: status = 200
        ok: $parse(body[0].payload)
      # Other 404s, such as for a queue whose node is down, can follow a call that took a message.
      - when: status = 404 and $contains(body.reason, "no queue '")
        failed: '"there is no such queue yet"'
