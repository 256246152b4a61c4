name: couchdb
summary: CouchDB, with three copies of each document
# Nodes accept conflicting updates of a document, and later agree on the one with the longest branch of revisions.
writes: convergent
start:
  # The launcher changes to CouchDB's own directory, so etc/default.ini is found there.
  command: [couchdb]
  sizes: [3]
  clientPort: 5984
  peerPort: 9100
  readyWithin: 60s
  environment:
    COUCHDB_ARGS_FILE: '{{configDirectory}}/vm.args'
    COUCHDB_INI_FILES: 'etc/default.ini {{configDirectory}}/node.ini'
    ERL_CRASH_DUMP_SECONDS: '0'
    HOME: '{{directory}}'
  files:
    # All nodes use the same port on their own address, so they need no port mapper.
    vm.args: |
      -noinput
      -name couchdb@{{host}}
      -setcookie {{secrets.run}}
      -start_epmd false
      -erl_epmd_port {{peerPort}}
      -kernel inet_dist_use_interface {{"{" & $join($split(host, "."), ",") & "}"}}
      -kernel prevent_overlapping_partitions false
      # One scheduler without busy waiting, since the nodes share a machine.
      +S 1
      +sbwt none
      +sbwtdcpu none
      +sbwtdio none
    node.ini: |
      [admins]
      faultline = {{secrets.run}}
      [chttpd]
      bind_address = {{host}}
      port = {{clientPort}}
      [couchdb]
      database_dir = {{directory}}
      view_index_dir = {{directory}}
      [smoosh]
      state_dir = {{directory}}
      [log]
      level = warning
headers:
  authorization: 'Basic {{$base64encode("faultline:" & secrets.run)}}'
bootstrap:
  - for: others
    on: first
    method: PUT
    path: '/_node/_local/_nodes/couchdb@{{$substringBefore(peer, ":")}}'
    body: {}
  - for: all
    path: /_membership
    succeeds: $count(body.all_nodes[$ in $$.body.cluster_nodes]) = $count(nodes)
  - { method: PUT, path: /_users }
  - { method: PUT, path: /data }
status: { request: { path: /_up } }
answers:
  - { when: status = 202, unknown: '"fewer than two copies were written"' }
operations:
  read:
    request: { path: '/data/{{key}}' }
    answers:
      - { when: status = 200, ok: body.value, version: body._rev }
      - { when: 'status = 404 and body.reason in ["deleted", "missing"]', ok: null }
  # An update must name the revision that it replaces.
  write:
    - &revision
      request: { path: '/data/{{key}}' }
      harmless: true
      answers: [{ when: 'status in [200, 404]', next: { revision: 'status = 200 ? body._rev : null' } }]
    - request:
        method: PUT
        path: '/data/{{key}}'
        body: { value: '{{value}}', _rev: '{{revision != null ? revision}}' }
      answers:
        - { when: status = 201, ok: true, version: body.rev }
        - { when: status = 409, unknown: '"a conflict, but a copy that did not reply may have the write"' }
  cas:
    request:
      method: PUT
      path: '/data/{{key}}'
      body: { value: '{{to}}', _rev: '{{version != null ? version}}' }
    answers:
      - { when: status = 201, ok: true, version: body.rev }
      - { when: status = 409, ok: false }
  delete:
    - *revision
    - request: { method: DELETE, path: '/data/{{key}}{{revision != null ? "?rev=" & revision : ""}}' }
      answers: [{ when: 'status in [200, 404]', ok: status = 200 }]
  # Each element is a document, so additions never conflict.
  set-add:
    request: { method: PUT, path: '/data/{{key}}-{{value}}', body: {} }
    answers: [{ when: status = 201, ok: true }]
  set-read:
    request:
      method: POST
      path: /data/_all_docs
      body: { start_key: '{{key}}-', end_key: '{{key}}.' }
    answers: [{ when: status = 200, ok: '[body.rows.$number($split(id, "-")[-1])]' }]
