name: sealed
summary: a store with client certificates, an init and an unseal
start:
  command: [node, sealed.mjs, '{{configDirectory}}/conf/sealed.json']
  environment: { HOST: '{{host}}' }
  nodes: 1
  files:
    conf/sealed.json: { port: '{{clientPort}}', directory: '{{directory}}', tls: '{{tls}}' }
tls: { generate: true }
bootstrap:
  - { method: POST, path: /init, secrets: { token: body.token, key: body.key } }
  - { command: [openssl, verify, -x509_strict, -CAfile, '{{tls.ca}}', '{{tls.certificate}}'] }
afterStart:
  - { method: POST, path: /unseal, text: '{{secrets.key}}' }
# A tenth of the reads fail on purpose, so that the history has an error with the token.
allowDoubts: [outage]
headers: { authorization: '{{secrets.token}}' }
operations:
  write:
    request: { method: PUT, path: '/kv/{{key}}', text: '{{$json(value)}}' }
    answers: [{ when: status = 200, ok: true }]
  read:
    request: { path: '/{{$random() < 0.1 ? "refused" : "kv/" & key}}' }
    answers: [{ when: status = 200, ok: body }]
