name: vault
summary: the key-value engine of Vault, on its Raft storage
start:
  command: [vault, server, '-config={{configDirectory}}/vault.hcl']
  ports: [cluster]
  readyWithin: 90s
  files:
    vault.hcl: |
      disable_mlock = true
      api_addr = "https://{{peer}}"
      cluster_addr = "https://{{nodes[name = $$.node].addresses.cluster}}"
      storage "raft" {
        path = "{{directory}}"
        node_id = "{{node}}"
        performance_multiplier = 1
        retry_join { leader_api_addr = "https://{{nodes[0].peer}}", leader_ca_cert_file = "{{tls.ca}}" }
      }
      listener "tcp" {
        address = "{{host}}:{{clientPort}}", cluster_address = "{{host}}:{{ports.cluster}}"
        tls_cert_file = "{{tls.certificate}}", tls_key_file = "{{tls.key}}"
      }
tls: { generate: true }
bootstrap:
  - method: PUT
    path: /v1/sys/init
    body: { secret_shares: 1, secret_threshold: 1 }
    secrets: { token: body.root_token, unsealKey: 'body.keys[0]' }
afterStart:
  - { method: PUT, path: /v1/sys/unseal, body: { key: '{{secrets.unsealKey}}' }, succeeds: body.sealed = false }
  - { path: /v1/sys/storage/raft/configuration, on: first, succeeds: 'status = 200 and $not(false in body.**.voter)' }
headers: { x-vault-token: '{{secrets.token}}' }
status:
  request: { path: '/v1/sys/health?standbyok=true' }
  leads: body.standby = false
setup:
  - { method: POST, path: /v1/sys/mounts/kv, body: { type: kv } }
operations:
  write:
    request: { method: PUT, path: '/v1/kv/{{key}}', body: { value: '{{value}}' } }
    answers: [{ when: status = 204, ok: true }]
  read:
    request: { path: '/v1/kv/{{key}}' }
    answers:
      - { when: status = 200, ok: body.data.value }
      - { when: status = 404 and $count(body.errors) = 0, ok: null }
