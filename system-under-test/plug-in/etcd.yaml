# yaml-language-server: $schema=binding.schema.json
# etcd 3.4 and later through its JSON gateway. Keys and values are base64-encoded, and values contain JSON, so that a number
# comes back as a number. Responses omit zero, false and empty fields, hence every `??` and `= true`.
name: etcd
summary: etcd 3.4 and later, through its JSON gateway
options:
  reads:
    summary: read consistency; serializable reads may be stale, so the register is not linearizable
    default: linearizable
    values: [linearizable, serializable]
  fencing:
    summary: whether a write checks that the writer still holds the lock; with none, a paused client overwrites others
    default: revision
    values: [revision, none]
  transactions:
    summary: whether a transaction writes only if nothing it has read has changed; unguarded ones lose updates
    default: guarded
    values: [guarded, unguarded]
  election-ms:
    summary: election timeout, in milliseconds; leases last at least 1.5 times as long, in whole seconds
    default: '1000'
  compaction-batch:
    summary: revisions per commit of a compaction, or unset for etcd's default
    default: unset
  snapshot-count:
    summary: log entries between snapshots and, where etcd can set that, kept for lagging followers; or unset for etcd's default
    default: unset
    worthTrying: [50]

start:
  command:
    - '{{options.`compaction-batch` != "unset" or options.`snapshot-count` != "unset" ? ["sh", configDirectory & "/tune.sh"]}}'
    - etcd
    - --name={{node}}
    - --data-dir={{directory}}
    - --listen-client-urls=http://{{host}}:{{clientPort}}
    - --advertise-client-urls=http://{{address}}:{{clientPort}}
    - --listen-peer-urls=http://{{host}}:{{peerPort}}
    - --initial-advertise-peer-urls=http://{{nodes[name = $$.node].peer}}
    - --initial-cluster={{$join(nodes.(name & "=http://" & peer), ",")}}
    - '--initial-cluster-state={{joins ? "existing" : "new"}}'
    - --initial-cluster-token={{cluster}}
    - --strict-reconfig-check=false # otherwise adding a member requires all members to be healthy for five seconds
    - --heartbeat-interval={{$round($number(options.`election-ms`) / 10)}}
    - --election-timeout={{options.`election-ms`}}
    - '{{options.`snapshot-count` != "unset" ? "--snapshot-count=" & options.`snapshot-count`}}'
  files:
    # 3.6 renamed these settings, and refuses both names together. etcd ignores a variable that it does not know.
    tune.sh: |
      batch='{{options.`compaction-batch`}}' entries='{{options.`snapshot-count`}}'
      case $("$1" --version) in
        'etcd Version: 3.'[45].*) prefix=ETCD_EXPERIMENTAL ;;
        *) prefix=ETCD ;;
      esac
      [ "$batch" = unset ] || export "$prefix"_COMPACTION_BATCH_LIMIT="$batch"
      [ "$entries" = unset ] || export "$prefix"_SNAPSHOT_CATCHUP_ENTRIES="$entries"
      exec "$@"
  install: apt-get install -y --no-install-recommends etcd-server

# etcd grants far longer ones, but these already outlast a failover. `acquire` creates the lease before it asks for the lock.
leases: { max: 10s, startsAt: request }

# A removed member may panic at a status request, a known bug that loses no data. Any other exit is still a crash.
logErrors: []

listings: { snapshot: scan }

status:
  request: { method: POST, path: /v3/maintenance/status, body: {} }
  ready: status = 200 and $exists(body.leader)
  leads: body.leader = body.header.member_id
  term: $number(body.raftTerm)

# A new member has no name before it has started. 3.4 ignores `linearizable`.
members:
  request: { method: POST, path: /v3/cluster/member/list, body: { linearizable: true } }
  voters: 'body.members{$substringAfter(peerURLs[0], "//"): ID}'
  remove: { method: POST, path: /v3/cluster/member/remove, body: { ID: '{{member}}' } }
  add: { method: POST, path: /v3/cluster/member/add, body: { peerURLs: ['http://{{peer}}'] } }
  transfer: { method: POST, path: /v3/maintenance/transfer-leadership, body: { targetID: '{{member}}' } }

admin:
  # Any read returns the current revision. With `physical`, the response waits until the old revisions are removed.
  compact:
    run:
      - { method: POST, path: /v3/kv/range, body: { key: AA== } }
      - { method: POST, path: /v3/kv/compaction, body: { revision: '{{body.header.revision}}', physical: true } }
  defragment:
    run: { method: POST, path: /v3/maintenance/defragment, body: {} }

operations:
  read:
    request:
      method: POST
      path: /v3/kv/range
      body: { key: '{{$base64encode(key)}}', serializable: '{{options.reads = "serializable"}}' }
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

  delete:
    request: { method: POST, path: /v3/kv/deleterange, body: { key: '{{$base64encode(key)}}' } }
    answers:
      - when: status = 200
        ok: $exists(body.deleted)

  # The cursor is the last key, and the revision of the first page, at which the later ones are read too.
  scan-prefix:
    request:
      method: POST
      path: /v3/kv/range
      body:
        key: '{{$base64encode(cursor = null ? prefix : cursor.key & "\u0000")}}'
        range_end: '{{$base64encode(prefix & "\uffff")}}'
        limit: '{{limit}}'
        revision: '{{cursor.revision ?? "0"}}'
        serializable: '{{options.reads = "serializable"}}'
    answers: &page
      - when: status = 200
        ok: >-
          {
            "entries": [body.kvs.{"key": $base64decode(key), "value": $parse($base64decode(value))}],
            "cursor": body.more = true
              ? {"key": $base64decode(body.kvs[-1].key), "revision": cursor.revision ?? body.header.revision}
          }

  scan-range:
    request:
      method: POST
      path: /v3/kv/range
      body:
        key: '{{$base64encode(cursor = null ? from : cursor.key & "\u0000")}}'
        range_end: '{{$base64encode(to)}}'
        limit: '{{limit}}'
        revision: '{{cursor.revision ?? "0"}}'
        serializable: '{{options.reads = "serializable"}}'
    answers: *page

  # One key for each element.
  set-add:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key & "/" & $json(value))}}', value: '{{$base64encode($json(value))}}' }
    answers:
      - when: status = 200
        ok: true

  # All keys from "key/" up to "key0", the next character.
  set-read:
    request:
      method: POST
      path: /v3/kv/range
      body:
        key: '{{$base64encode(key & "/")}}'
        range_end: '{{$base64encode(key & "0")}}'
        serializable: '{{options.reads = "serializable"}}'
    answers:
      - when: status = 200
        ok: '[body.kvs.$parse($base64decode(value))]'

  # Read the total, then replace it if it has not changed since.
  counter-add:
    - request:
        method: POST
        path: /v3/kv/range
        body: { key: '{{$base64encode(key)}}' }
      harmless: true
      answers:
        - when: status = 200
          next:
            total: ($parse($base64decode(body.kvs[0].value)) ?? 0) + delta
            revision: body.kvs[0].mod_revision ?? "0"
    - request:
        method: POST
        path: /v3/kv/txn
        body:
          compare: [{ key: '{{$base64encode(key)}}', target: MOD, modRevision: '{{revision}}' }]
          success:
            - requestPut: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(total))}}' }
      answers:
        - when: body.succeeded = true
          ok: total
        - when: status = 200
          again: true

  counter-read:
    request:
      method: POST
      path: /v3/kv/range
      body: { key: '{{$base64encode(key)}}', serializable: '{{options.reads = "serializable"}}' }
    answers:
      - when: status = 200
        ok: $parse($base64decode(body.kvs[0].value)) ?? 0

  # Reads all keys at once, then writes if none of them has changed since. A read-only transaction needs one request.
  txn: &transaction
    - request:
        method: POST
        path: /v3/kv/txn
        body:
          success: >-
            {{$distinct(ops.$[1]).{
              "requestRange": {"key": $base64encode($), "serializable": $$.options.reads = "serializable"}
            }[]}}
      harmless: true
      answers:
        - when: status = 200 and $distinct(ops.$[0]) = "r"
          ok: >-
            $transact(ops, body.responses.response_range.kvs{$base64decode(key): $parse($base64decode(value))}).ops
        - when: status = 200
          next:
            found: body.responses.response_range.kvs
            done: >-
              $transact(ops, body.responses.response_range.kvs{$base64decode(key): $parse($base64decode(value))})
    - request:
        method: POST
        path: /v3/kv/txn
        body:
          compare: >-
            {{options.transactions = "unguarded" ? [] : $distinct(ops.$[1]).(
              $key := $base64encode($);
              {"key": $key, "target": "MOD", "modRevision": $$.found[key = $key].mod_revision ?? "0"}
            )[]}}
          success: >-
            {{$each(done.written, function($value, $key) {
              {"requestPut": {"key": $base64encode($key), "value": $base64encode($json($value))}}
            })[]}}
      answers:
        - when: body.succeeded = true
          ok: done.ops
        - when: status = 200
          again: true

  list-txn: *transaction
  counter-txn: *transaction

  # A lock is a key that lives as long as its lease; its creation revision is the fencing token.
  acquire:
    - request:
        method: POST
        path: /v3/lease/grant
        body: { TTL: '{{$string($ceil(ttlMs / 1000))}}' }
      harmless: true
      answers:
        - when: status = 200
          next: { lease: body.ID }
    - request:
        method: POST
        path: /v3/kv/txn
        body:
          compare: [{ key: '{{$base64encode(lock)}}', target: CREATE, createRevision: '0' }]
          success:
            - requestPut: { key: '{{$base64encode(lock)}}', value: '{{$base64encode(owner)}}', lease: '{{lease}}' }
      answers:
        - when: body.succeeded = true
          ok: '{"token": body.header.revision}'
        - when: status = 200
          ok: '{"held": true}'

  renew:
    - request:
        method: POST
        path: /v3/kv/range
        body: { key: '{{$base64encode(lock)}}' }
      harmless: true
      answers:
        - when: status = 200 and body.kvs[0].create_revision = $string(token)
          next: { lease: "body.kvs[0].lease" }
        - when: status = 200
          ok: false
    - request:
        method: POST
        path: /v3/lease/keepalive
        body: { ID: '{{lease}}' }
      answers:
        - when: status = 200 and $exists(body.result) # this is a stream, in which an error may follow the status
          ok: $exists(body.result.TTL)
        - when: status = 200
          unknown: body

  release:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        compare: [{ key: '{{$base64encode(lock)}}', target: CREATE, createRevision: '{{$string(token)}}' }]
        success: [{ requestDeleteRange: { key: '{{$base64encode(lock)}}' } }]
    answers:
      - when: status = 200
        ok: body.succeeded = true

  # A token is valid as long as it equals the creation revision of the lock's key.
  fenced-read:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        compare: >-
          {{options.fencing = "none" ? [] : [{
            "key": $base64encode($substringAfter(resource, "resource-")),
            "target": "CREATE",
            "createRevision": $string(token)
          }]}}
        success: [{ requestRange: { key: '{{$base64encode(resource)}}' } }]
    answers:
      - when: body.succeeded = true
        ok: '{"value": $parse($base64decode(body.responses[0].response_range.kvs[0].value)) ?? null}'
      - when: status = 200
        ok: '{"stale": true}'

  fenced-write:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        compare: >-
          {{options.fencing = "none" ? [] : [{
            "key": $base64encode($substringAfter(resource, "resource-")),
            "target": "CREATE",
            "createRevision": $string(token)
          }]}}
        success:
          - requestPut: { key: '{{$base64encode(resource)}}', value: '{{$base64encode($json(value))}}' }
    answers:
      - when: status = 200
        ok: body.succeeded = true

  feed-put:
    request:
      method: POST
      path: /v3/kv/put
      body: { key: '{{$base64encode(key)}}', value: '{{$base64encode($json(value))}}' }
    answers:
      - when: status = 200
        ok: body.header.revision

  feed-delete:
    request: { method: POST, path: /v3/kv/deleterange, body: { key: '{{$base64encode(key)}}' } }
    answers:
      - when: status = 200
        ok: '$exists(body.deleted) ? body.header.revision : false'

  # A transaction that only deletes missing keys has no revision of its own.
  feed-batch:
    request:
      method: POST
      path: /v3/kv/txn
      body:
        success: >-
          {{changes.(value = null
            ? {"requestDeleteRange": {"key": $base64encode(key)}}
            : {"requestPut": {"key": $base64encode(key), "value": $base64encode($json(value))}}
          )[]}}
    answers:
      - when: status = 200
        ok: >-
          $exists(body.responses.response_put) or $exists(body.responses.response_delete_range.deleted)
            ? body.header.revision : true

  feed-compact:
    request: { method: POST, path: /v3/kv/compaction, body: { revision: '{{$string(position)}}' } }
    answers:
      - when: status = 200
        ok: true

  # The gateway reads several requests from one body. The range ends after every ASCII key with the prefix.
  feed-watch:
    request: { method: POST, path: /v3/watch }
    format: json-lines
    send:
      - create_request:
          key: '{{$base64encode(prefix)}}'
          range_end: '{{$base64encode(prefix & "\uffff")}}'
          start_revision: '{{after != null ? $string(after + 1)}}'
      - '{{progress ? {"progress_request": {} } }}'
    messages:
      - when: body.result.canceled = true
        cancelled: body.result.cancel_reason ?? "compacted at " & body.result.compact_revision
      - when: body.result.created = true
        created: true
      - when: $exists(body.result.events)
        events: >-
          body.result.events.{
            "position": kv.mod_revision,
            "key": $base64decode(kv.key),
            "value": type = "DELETE" ? null : $parse($base64decode(kv.value))
          }
      - when: $exists(body.result)
        progress: body.result.header.revision
      - when: $exists(body.error) # the stream ends after this
        ignore: true

# Definite failures: InvalidArgument, OutOfRange, FailedPrecondition and NotFound (api/v3rpc/rpctypes/error.go), as
# grpc-gateway maps them (runtime/errors.go; 412 in old releases). A timeout or a lost leader is Unavailable, which is 503.
answers:
  - when: status in [400, 404, 412]
    failed: body.message
