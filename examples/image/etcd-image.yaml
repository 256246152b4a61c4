name: etcd-image
summary: etcd in an image without an operating system
start:
  build: . # or image: NAME
  command: # follows the image's ENTRYPOINT
    - --name={{node}}
    - --data-dir={{directory}}
    - --listen-client-urls=http://{{host}}:{{clientPort}}
    - --advertise-client-urls=http://{{address}}:{{clientPort}}
    - --listen-peer-urls=http://{{host}}:{{peerPort}}
    - --initial-advertise-peer-urls=http://{{peer}}
    - --initial-cluster={{$join(nodes.(name & "=http://" & peer), ",")}}
status:
  request: { method: POST, path: /v3/maintenance/status, body: {} }
  ready: status = 200 and $exists(body.leader)
  leads: body.leader = body.header.member_id
  term: $number(body.raftTerm)
operations:
  read:
    request: { method: POST, path: /v3/kv/range, body: { key: '{{$base64encode(key)}}' } }
    answers: [{ when: status = 200, ok: '$parse($base64decode(body.kvs[0].value))' }]
  write:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(value))}}' }
    answers: [{ when: status = 200, ok: true }]
