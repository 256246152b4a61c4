# Leases of Azure Blob Storage, on its emulator. The account and its key exist only in this file.
name: azurite
summary: leases on blobs
options:
  release: { summary: a break also ends the lease of another client, default: release, values: [release, break] }
  sas:
    summary: a shared access signature for the account
    default: &sas sv=2019-12-12&ss=b&srt=co&sp=rwdc&se=2100-01-01&sig=qJBurRlsZby%2Fz%2FAZrjgxR7DA6AWtm1b7odS%2FIQaVEj8%3D
    values: [*sas]
start:
  command: [azurite-blob, --blobHost, '{{host}}', --blobPort, '{{clientPort}}', --location, '{{directory}}', --silent, --disableTelemetry]
  environment: { AZURITE_ACCOUNTS: 'faultline:ZmF1bHRsaW5lLWV4YW1wbGU=' }
  nodes: 1
  readyWithin: 60s
leases: { min: 15s, max: 60s }
setup: [{ method: PUT, path: '/faultline/locks?restype=container&{{options.sas}}' }]
operations:
  lease-acquire:
    - request:
        method: PUT
        path: /faultline/locks/{{lock}}?{{options.sas}}
        headers: { x-ms-blob-type: BlockBlob, if-none-match: '*' }
      harmless: true
      answers: [{ when: 'status in [201, 409, 412]', next: {} }]
    - request:
        method: PUT
        path: &lease /faultline/locks/{{lock}}?comp=lease&{{options.sas}}
        headers: { x-ms-lease-action: acquire, x-ms-lease-duration: '{{$string(ttlMs / 1000)}}' }
      answers:
        - { when: status = 201, ok: '{"token": headers.`x-ms-lease-id`, "validMs": ttlMs - 100}' }
        - { when: status = 409, ok: '{"held": true}' }
  lease-renew:
    request: { method: PUT, path: *lease, headers: { x-ms-lease-action: renew, x-ms-lease-id: '{{token}}' } }
    answers:
      - { when: status = 200, ok: '{"validMs": ttlMs - 100}' }
      - { when: status = 409, ok: false }
  lease-release:
    request:
      method: PUT
      path: *lease
      headers: { x-ms-lease-action: '{{options.release}}', x-ms-lease-id: '{{token}}', x-ms-lease-break-period: '0' }
    answers: [{ when: 'status in [200, 202, 409]', ok: status != 409 }]
