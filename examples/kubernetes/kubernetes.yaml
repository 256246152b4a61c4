name: kubernetes
summary: ConfigMaps on two Kubernetes API servers and three etcd members

tls: { generate: true }
headers: { authorization: 'Bearer {{secrets.run}}' }
readyWithin: 90s

# Without a resourceVersion, a get or list returns the most recent state,
# and a continue token keeps the version of the first page.
reads: linearizable
listings: { snapshot: scan }
logErrors: [Cache consistency check failed]

# Without this, no availability is measured while an etcd member is down.
progress: { needs: majority }

roles:
  etcd:
    count: 3
    ports: 2
    peers: true
    files:
      # etcd 3.6 turned this check into a feature gate, and 3.7 removed the flag.
      check.sh: |
        case $("$1" --version) in
          'etcd Version: 3.'[45].*) exec "$@" --experimental-initial-corrupt-check=true ;;
          *) exec "$@" --feature-gates=InitialCorruptCheck=true ;;
        esac
    command:
      - sh
      - '{{configDirectory}}/check.sh'
      - etcd
      - --name={{node}}
      - --data-dir={{directory}}
      - --listen-client-urls=https://{{host}}:{{clientPort}}
      - --advertise-client-urls=https://{{host}}:{{clientPort}}
      - --listen-peer-urls=http://{{host}}:{{peerPort}}
      - --initial-advertise-peer-urls=http://{{nodes[name = $$.node].peer}}
      - --initial-cluster={{$join(nodes.(name & "=http://" & peer), ",")}}
      - --cert-file={{tls.certificate}}
      - --key-file={{tls.key}}
      - --trusted-ca-file={{tls.ca}}
      - --client-cert-auth
    ready: { request: { path: /health } }
    status:
      request: { method: POST, path: /v3/maintenance/status, body: {} }
      leads: body.leader = body.header.member_id
      term: $number(body.raftTerm)
      applied: $number(body.raftAppliedIndex)
  api:
    count: 2
    dependsOn: [etcd]
    files:
      tokens.csv: '{{secrets.run}},admin,admin,system:masters'
    command:
      - kube-apiserver
      - --etcd-servers={{$join(addresses.etcd.("https://" & $), ",")}}
      - --etcd-cafile={{tls.ca}}
      - --etcd-certfile={{tls.certificate}}
      - --etcd-keyfile={{tls.key}}
      - --bind-address={{host}}
      - --secure-port={{clientPort}}
      - --advertise-address={{host}}
      # The endpoints of a service cannot be loopback addresses.
      - --endpoint-reconciler-type=none
      - --service-cluster-ip-range=10.0.0.0/24
      - --tls-cert-file={{tls.certificate}}
      - --tls-private-key-file={{tls.key}}
      - --token-auth-file={{configDirectory}}/tokens.csv
      - --authorization-mode=RBAC
      # These are required, although no client uses a service account.
      - --service-account-issuer=https://kubernetes.default.svc
      - --service-account-key-file={{tls.certificate}}
      - --service-account-signing-key-file={{tls.key}}
    bootstrap:
      - method: POST
        path: /api/v1/namespaces
        body: { metadata: { name: test } }
        succeeds: status in [201, 409]
clientsUse: api

status:
  request: { path: /readyz }

admin:
  # The API servers compact only every five minutes, which is longer than a run.
  compact:
    role: etcd
    run:
      - { method: POST, path: /v3/maintenance/status, body: {} }
      - { method: POST, path: /v3/kv/compaction, body: { revision: '{{body.header.revision}}' } }

operations:
  read:
    request: { path: '/api/v1/namespaces/test/configmaps/{{key}}' }
    answers:
      - { when: status = 200, ok: $parse(body.data.value), version: body.metadata.resourceVersion }
      - { when: status = 404 and body.details.kind = "configmaps", ok: null }

  # PUT cannot create a ConfigMap, but server-side apply can.
  write:
    request: &apply
      method: PATCH
      path: /api/v1/namespaces/test/configmaps/{{$replace(key, "/", ".")}}?fieldManager=faultline&force=true
      headers: { content-type: application/apply-patch+yaml }
      body:
        apiVersion: v1
        kind: ConfigMap
        metadata:
          # A name cannot contain the slash of a watched key.
          name: '{{$replace(key, "/", ".")}}'
          # Selectors cannot match the prefix of a name, so each prefix is a label.
          labels: >-
            {{(
              $name := $replace(key, "/", ".");
              $merge([0..$length($name)].{"has-" & $substring($name, 0, $) & "-prefix": ""})
            )}}
        data: { value: '{{$json(value)}}' }
    answers:
      - { when: 'status in [200, 201]', ok: true, version: body.metadata.resourceVersion }

  # An update needs PUT and a create needs POST. No object has version 1,
  # so for a create, the PUT changes nothing.
  cas:
    - request:
        method: PUT
        path: /api/v1/namespaces/test/configmaps/{{key}}
        body:
          metadata: { name: '{{key}}', resourceVersion: '{{version = null ? "1" : version}}' }
          data: { value: '{{$json(to)}}' }
      answers:
        - { when: status = 200, ok: true, version: body.metadata.resourceVersion }
        - { when: status = 404 and version = null, next: {} }
        - { when: 'status in [404, 409] and body.details.kind = "configmaps"', ok: false }
    - request:
        method: POST
        path: /api/v1/namespaces/test/configmaps
        body:
          metadata: { name: '{{key}}' }
          data: { value: '{{$json(to)}}' }
      answers:
        - { when: status = 201, ok: true, version: body.metadata.resourceVersion }
        - { when: body.reason = "AlreadyExists", ok: false }

  delete: &delete
    request:
      method: DELETE
      path: /api/v1/namespaces/test/configmaps/{{$replace(key, "/", ".")}}
    answers:
      - { when: status = 200, ok: true }
      - { when: status = 404 and body.details.kind = "configmaps", ok: false }

  compare-and-delete:
    request:
      method: DELETE
      path: /api/v1/namespaces/test/configmaps/{{key}}
      body: { preconditions: { resourceVersion: '{{version}}' } }
    answers:
      - { when: status = 200, ok: true }
      - { when: 'status in [404, 409] and body.details.name = key', ok: false }

  scan-prefix:
    request:
      path: /api/v1/namespaces/test/configmaps?limit={{limit}}&labelSelector=has-{{prefix}}-prefix&continue={{cursor != null ? $encodeUrlComponent(cursor)}}
    answers:
      - when: status = 200
        ok: >-
          {
            "entries": [body.items.{"key": metadata.name, "value": $parse(data.value)}],
            "cursor": body.metadata.continue ? body.metadata.continue : null
          }
      # The watch cache refuses lists while it initializes.
      - { when: status = 429, failed: body.message }

  feed-put:
    request: *apply
    answers:
      - { when: 'status in [200, 201]', ok: body.metadata.resourceVersion }

  feed-delete: *delete

  feed-watch:
    request:
      # Version 0 means "any version", so the oldest exact start is 1.
      path: "/api/v1/namespaces/test/configmaps?watch=true\
        &labelSelector=has-{{$replace(prefix, '/', '.')}}-prefix\
        &resourceVersion={{after != null ? $max([after, 1])}}\
        &resourceVersionMatch=NotOlderThan\
        &sendInitialEvents=false\
        &allowWatchBookmarks={{progress}}"
    format: json-lines
    answers:
      - { when: status = 200, created: true }
    messages:
      - when: body.type in ["ADDED", "MODIFIED", "DELETED"]
        events: >-
          {
            "position": body.object.metadata.resourceVersion,
            "key": $replace(body.object.metadata.name, ".", "/"),
            "value": body.type = "DELETED" ? null : $parse(body.object.data.value)
          }
      - { when: body.type = "BOOKMARK", progress: body.object.metadata.resourceVersion }
      - { when: body.type = "ERROR" and body.object.code = 410, cancelled: body.object.message }
      - { when: body.type = "ERROR", ignore: true } # the stream ends after this
