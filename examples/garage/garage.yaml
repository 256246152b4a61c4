name: garage
summary: the object store Garage, with three copies of each object
# Garage promises that a read sees every acknowledged write, but not that reads are linearizable.
reads: eventual
# Even with metadata_fsync, no database engine of Garage syncs each commit.
excludeFaults: [power]
start:
  command: [garage, '--config={{configDirectory}}/garage.toml', server]
  ports: [admin]
  sizes: [3, 5]
  direct: true
  readyWithin: 90s # a node waits 30 s or more before it reconnects to a peer
  environment:
    GARAGE_RPC_SECRET: &secret '{{$substring(secrets.run, 6) & $substring(secrets.run, 6)}}' # 64 hexadecimal digits
    GARAGE_ADMIN_TOKEN: '{{secrets.run}}'
    RUST_LOG: garage=info,garage_api_common=warn
  files:
    garage.toml: |
      metadata_dir = "{{directory}}/meta"
      data_dir = "{{directory}}/data"
      replication_factor = 3
      db_engine = "sqlite"
      metadata_fsync = true
      data_fsync = true
      rpc_bind_addr = "{{host}}:{{peerPort}}"
      rpc_public_addr = "{{peer}}"
      s3_api = { api_bind_addr = "{{host}}:{{clientPort}}", s3_region = "us-east-1" }
      admin = { api_bind_addr = "{{host}}:{{ports.admin}}" }
bootstrap:
  - command: [node, form-cluster.mjs, '{{$json(nodes)}}']
    environment: { TOKEN: '{{secrets.run}}', SECRET: *secret }
# Garage saves its list of peers only once a minute. In production, `bootstrap_peers` would list them.
afterStart:
  - command: [node, form-cluster.mjs, '{{$json(nodes)}}', '{{node}}']
    environment: { TOKEN: '{{secrets.run}}' }
sign: { accessKey: GK000000000000000000000001, secretKey: *secret }
# A listing needs a quorum.
status: { request: { path: '/bucket?list-type=2&max-keys=1' } }
logErrors: ['panicked at']
operations:
  read:
    request: { path: '/bucket/{{key}}' }
    answers:
      - { when: status = 200, ok: body }
      - { when: 'status = 404 and $contains(body, "NoSuchKey")', ok: null }
  write:
    request: { method: PUT, path: '/bucket/{{key}}', text: '{{$json(value)}}' }
    answers: [{ when: status = 200, ok: true }]
  delete:
    request: { method: DELETE, path: '/bucket/{{key}}' }
    answers: [{ when: status = 204, ok: true }]
  set-add:
    request: { method: PUT, path: '/bucket/sets/{{key}}/{{value}}', text: '{{$json(value)}}' }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { path: '/bucket?list-type=2&prefix=sets%2F{{key}}%2F' }
    answers:
      - when: 'status = 200 and $contains(body, "<IsTruncated>false")'
        ok: '[$match(body, /\/(\d+)<\/Key>/).$number(groups[0])]'
