# Clients use the volume server directly, since the filer's durability depends on the database behind it.
name: seaweedfs
summary: a SeaweedFS master and volume server in one process

start:
  command:
    - sh
    - -c
    # Only the master creates and compacts volumes, and admin actions do not know its port.
    - |
      master=http://{{host}}:{{ports.master}}
      while sleep 0.5; do
        curl -s -m 2 "$master/vol/grow?count=1" "$master/vol/vacuum?garbageThreshold=0.01"
      done > /dev/null &
      exec weed -logtostderr server "$@"
    - sh
    - -dir={{directory}}
    - -ip={{host}}
    - -master.port={{ports.master}}
    - -master.port.grpc={{ports.masterGrpc}}
    - -master.electionTimeout=100ms
    - -master.heartbeatInterval=20ms
    - -master.telemetry=false
    - -volume.port={{clientPort}}
    - -volume.port.grpc={{ports.volumeGrpc}}
    - -volume.max=1
    - -volume.preStopSeconds=0
  environment: { WEED_MASTER_VOLUME_GROWTH_COPY_1: '1' }
  ports: [master, masterGrpc, volumeGrpc]
  nodes: 1
  readyWithin: 30s

status: { request: { path: /status }, ready: status = 200 and $exists(body.Volumes.Id) }

# A file id is the volume's number, a hexadecimal key and a cookie of eight digits.
operations:
  write:
    - &volume
      request: { path: /status }
      harmless: true
      answers:
        - when: status = 200 and $exists(body.Volumes.Id)
          next: { file: 'body.Volumes[0].Id & ",1" & $replace(key, /\D/, "a") & "00000001"' }
        - { when: status = 200, failed: '"there is no volume yet"' }
    - request: { method: PUT, path: '/{{file}}?fsync=true', text: '{{$json(value)}}' }
      answers: [{ when: 'status in [201, 204]', ok: true }]
  read:
    - *volume
    - request: { path: '/{{file}}' }
      answers:
        - { when: status = 200, ok: body }
        - { when: status = 404, ok: null }
