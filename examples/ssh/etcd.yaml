# etcd on three hosts, for --environment ssh. Replace the hosts with your own; see docs/guide/ssh.md.
name: etcd-hosts
summary: etcd 3.4 and later on Linux hosts, through its JSON gateway
ssh:
  hosts: [etcd1, etcd2, etcd3]
  port: 2379
  process: etcd # if systemd runs it, use `unit: etcd` instead

status:
  request: { method: POST, path: /v3/maintenance/status, body: {} }
  ready: status = 200 and $exists(body.leader)
  leads: body.leader = body.header.member_id
  term: $number(body.raftTerm)

operations:
  read:
    request:
      method: POST
      path: /v3/kv/range
      body: { key: '{{$base64encode(key)}}' }
    answers:
      - when: status = 200
        ok: $parse($base64decode(body.kvs[0].value))

  write:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(value))}}' }
    answers:
      - when: status = 200
        ok: true

  cas:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        compare:
          - >-
            {{from = null
              ? {"key": $base64encode(key), "target": "CREATE", "createRevision": "0"}
              : {"key": $base64encode(key), "target": "VALUE", "value": $base64encode($json(from))}}}
        success:
          - requestPut: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(to))}}' }
    answers:
      - when: status = 200
        ok: body.succeeded = true

answers:
  - when: status in [400, 404, 412]
    failed: body.message
