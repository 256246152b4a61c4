# Conditions on etcd's revisions. A missing key has the revision 0.
name: etcd-revisions
summary: etcd with conditions on the revision of a key
options:
  version:
    summary: what a condition compares; unlike mod_revision, version starts at 1 again when a key is recreated
    default: mod_revision
    values: [mod_revision, version]
start:
  command:
    - etcd
    - --name={{node}}
    - --data-dir={{directory}}
    - --listen-client-urls=http://{{host}}:{{clientPort}}
    - --advertise-client-urls=http://{{address}}:{{clientPort}}
    - --listen-peer-urls=http://{{host}}:{{peerPort}}
    - --initial-advertise-peer-urls=http://{{nodes[name = $$.node].peer}}
    - --initial-cluster={{$join(nodes.(name & "=http://" & peer), ",")}}
status:
  request: { method: POST, path: /v3/maintenance/status, body: {} }
  ready: status = 200 and $exists(body.leader)
  leads: body.leader = body.header.member_id
operations:
  read:
    request: { method: POST, path: /v3/kv/range, body: &key { key: '{{$base64encode(key)}}' } }
    answers:
      - when: status = 200
        ok: $parse($base64decode(body.kvs[0].value))
        version: $lookup(body.kvs[0], options.version)
  write:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(value))}}' }
    answers: [{ when: status = 200, ok: true }]
  cas:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        compare: &unchanged
          - >-
            {{ {
              "key": $base64encode(key),
              "target": options.version = "version" ? "VERSION" : "MOD",
              options.version: version = null ? "0" : version
            } }}
        success: [{ requestPut: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(to))}}' } }]
    answers: [{ when: status = 200, ok: body.succeeded = true }]
  compare-and-delete:
    request: { method: POST, path: /v3/kv/txn, body: { compare: *unchanged, success: [{ requestDeleteRange: *key }] } }
    answers: [{ when: status = 200, ok: body.succeeded = true }]
