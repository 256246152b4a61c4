# etcd with its default settings, through its JSON gateway. Keys and values are base64-encoded.
name: default-etcd
summary: etcd with its default settings
start:
  command:
    - etcd
    - --name={{node}}
    - --data-dir={{directory}}
    - --listen-client-urls=http://{{host}}:{{clientPort}}
    - --advertise-client-urls=http://{{address}}:{{clientPort}}
    - --listen-peer-urls=http://{{host}}:{{peerPort}}
    - --initial-advertise-peer-urls=http://{{peer}}
    - --initial-cluster={{$join(nodes.(name & "=http://" & peer), ",")}}
    - '--initial-cluster-state={{joins ? "existing" : "new"}}'
status:
  request: { method: POST, path: /v3/maintenance/status, body: {} }
  ready: status = 200 and $exists(body.leader)
  leads: body.leader = body.header.member_id
  term: $number(body.raftTerm)
# A removed member may exit, so only its log shows that it panicked.
logErrors: ['panic: ']
members:
  request: { method: POST, path: /v3/cluster/member/list, body: { linearizable: true } }
  voters: 'body.members{$substringAfter(peerURLs[0], "//"): ID}'
  remove: { method: POST, path: /v3/cluster/member/remove, body: { ID: '{{member}}' } }
  add: { method: POST, path: /v3/cluster/member/add, body: { peerURLs: ['http://{{peer}}'] } }
operations:
  set-add:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key & "/" & $json(value))}}', value: '{{$base64encode($json(value))}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    # Like a client that checks the health of a member before it uses it.
    - request: { method: POST, path: /v3/maintenance/status, body: {} }
      harmless: true
      answers: [{ when: status = 200, next: { isHealthy: true } }]
    # All keys from "key/" up to "key0", the next character.
    - request:
        method: POST
        path: /v3/kv/range
        body: { key: '{{$base64encode(key & "/")}}', range_end: '{{$base64encode(key & "0")}}' }
      answers: [{ when: status = 200, ok: '[body.kvs.$parse($base64decode(value))]' }]
