# yaml-language-server: $schema=binding.schema.json
# antietcd, an etcd clone in Node.js, through its REST API, which matches etcd's JSON gateway. It is installed from npm.
name: antietcd
summary: antietcd, a small etcd clone in Node.js; installed from npm on the first run
options:
  version:
    summary: antietcd release
    default: '1.3.1'
    values: ['1.1.4', '1.2.4', '1.3.1']
  reads:
    summary: read consistency; strict reads go to the leader
    default: strict
    values: [strict, stale]
  election-ms:
    summary: election timeout, in milliseconds
    default: '1000'
  snapshot-keys:
    summary: which keys of a resumed watch's snapshot are recorded; antietcd also sends those outside the watched range
    default: all
    values: [all, watched]
# A resumed watch starts with a snapshot: the last change of each key, in the order of the keys.
watch: { latestOnly: true, order: per-key }
start:
  npm: antietcd@{{options.version}}
  command:
    - node
    - '{{package}}/antietcd-app.js'
    - --ip
    - '{{host}}'
    - --port
    - '{{$string(clientPort)}}'
    - --data
    - '{{directory}}/data.gz'
    - --node_id
    - '{{node}}'
    - --cluster_key
    - '{{cluster}}'
    - --cluster
    - '{{$join(nodes.(name & "=http://" & peer), ",")}}'
    - --use_locks
    - '1'
    - --stale_read
    - '{{options.reads = "stale" ? "1" : "0"}}'
    - --election_timeout
    - '{{options.`election-ms`}}'
    - --heartbeat_timeout
    - '{{$string($round($number(options.`election-ms`) / 5))}}'
    - --wait_quorum_timeout
    - '3000'
    - --reconnect_interval
    - '200'
    - --logs
    - cluster
status:
  request: { method: POST, path: /v3/maintenance/status, body: {} }
  ready: status = 200 and $exists(body.leader)
  leads: body.raftState = "leader"
  term: $number(body.raftTerm)
operations:
  read:
    request: { method: POST, path: /v3/kv/range, body: { key: '{{$base64encode(key)}}' } }
    answers:
      - when: status = 200 and $exists(body.header)
        ok: $parse($base64decode(body.kvs[0].value))
  write:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(value))}}' }
    answers:
      - when: status = 200 and $exists(body.header)
        ok: true
  cas:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        # The compared value is not in base64. antietcd's README says that all values are, but the versions offered above do
        # not decode this one (etctree.js). For a version that does, encode it, or no comparison succeeds.
        compare:
          - >-
            {{from = null
              ? {"key": $base64encode(key), "target": "CREATE", "create_revision": 0}
              : {"key": $base64encode(key), "target": "VALUE", "value": $json(from)}}}
        success:
          - request_put: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(to))}}' }
    answers:
      - when: $exists(body.succeeded)
        ok: body.succeeded
  set-add:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key & "/" & $json(value))}}', value: '{{$base64encode($json(value))}}' }
    answers:
      - when: status = 200 and $exists(body.header)
        ok: true
  set-read:
    request:
      method: POST
      path: /v3/kv/range
      body: { key: '{{$base64encode(key & "/")}}', range_end: '{{$base64encode(key & "0")}}' }
    answers:
      - when: status = 200 and $exists(body.header)
        ok: '[body.kvs.$parse($base64decode(value))]'
  txn: &transaction
    - request:
        method: POST
        path: /v3/kv/txn
        body:
          success: >-
            {{$distinct(ops.$[1]).{"request_range": {"key": $base64encode($)}}[]}}
      harmless: true
      answers:
        - when: status = 200 and $exists(body.responses) and $distinct(ops.$[0]) = "r"
          ok: >-
            $transact(ops, body.responses.response_range.kvs{$base64decode(key): $parse($base64decode(value))}).ops
        - when: status = 200 and $exists(body.responses)
          next:
            found: body.responses.response_range.kvs
            done: >-
              $transact(ops, body.responses.response_range.kvs{$base64decode(key): $parse($base64decode(value))})
    - request:
        method: POST
        path: /v3/kv/txn
        body:
          compare: >-
            {{$distinct(ops.$[1]).(
              $key := $base64encode($);
              {"key": $key, "target": "MOD", "mod_revision": $$.found[key = $key].mod_revision ?? 0}
            )[]}}
          success: >-
            {{$each(done.written, function($value, $key) {
              {"request_put": {"key": $base64encode($key), "value": $base64encode($json($value))}}
            })[]}}
      answers:
        - when: body.succeeded = true
          ok: done.ops
        - when: body.succeeded = false
          again: true
  list-txn: *transaction
  # Only directories can be watched, so each character of a key is a directory: w/a is stored as w/%2F/a.
  feed-put:
    request:
      method: POST
      path: /v3/kv/put
      body:
        key: &path '{{$base64encode($join($split(key, "").$encodeUrlComponent($), "/"))}}'
        value: '{{$base64encode($json(value))}}'
    answers:
      - when: status = 200 and $exists(body.header)
        ok: body.header.revision
  feed-delete:
    request: { method: POST, path: /v3/kv/deleterange, body: { key: *path } }
    answers:
      - when: status = 200 and $exists(body.header)
        ok: 'body.deleted > 0 ? body.header.revision : false'
  feed-batch:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        success: >-
          {{changes.(
            $key := $base64encode($join($split(key, "").$encodeUrlComponent($), "/"));
            value = null
              ? {"request_delete_range": {"key": $key} }
              : {"request_put": {"key": $key, "value": $base64encode($json(value))} }
          )[]}}
    answers:
      - when: status = 200 and $exists(body.responses)
        ok: >-
          $exists(body.responses.response_put) or $sum(body.responses.response_delete_range.deleted) > 0
            ? body.header.revision : true
  feed-watch:
    request: { path: /v3/watch }
    format: websocket
    send:
      - create_request:
          key: '{{$base64encode($join($split(prefix, "").$encodeUrlComponent($), "/") & "/")}}'
          range_end: '{{$base64encode($join($split(prefix, "").$encodeUrlComponent($), "/") & "0")}}'
          start_revision: '{{after != null ? after + 1}}'
    messages:
      - when: body.result.canceled = true
        cancelled: body.result.cancel_reason
      # Without its position, an event cannot be recorded. The watcher starts again, as after a compaction.
      - when: $exists(body.result.events[$not($exists(kv.mod_revision))])
        cancelled: '"a delete has no revision"'
      - when: $count(body.result.events) > 0
        events: >-
          [body.result.events.{
            "position": kv.mod_revision,
            "key": $decodeUrlComponent($replace($base64decode(kv.key), "/", "")),
            "value": type = "DELETE" ? null : $parse($base64decode(kv.value))
          }[$$.options.`snapshot-keys` = "all" or $not($$.body.result.created = true) or $substring(key, 0, $length($$.prefix)) = $$.prefix]]
      - when: body.result.created = true
        created: true
      - when: $exists(body.error)
        ignore: true
answers:
  - when: status in [400, 404, 405]
    failed: body
  - when: $exists(body.error)
    unknown: body.error
