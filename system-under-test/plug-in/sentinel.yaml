# yaml-language-server: $schema=binding.schema.json
# Redis 7 with Sentinel, through Webdis. A replica rejects writes, and also reads, since each read starts with a write.
name: sentinel
summary: Redis 7 with Sentinel for automatic failover; through Webdis

# Replication is asynchronous, so any failover can lose acknowledged writes. These faults can delay a ping beyond the
# second after which Sentinel starts one.
excludeFaults: [kill, pause, partition, link, lost-reply, connection-reset, stuck-disk, slow-cpu, upgrade]

start:
  command:
    - sentinel/node.sh
    - '{{host}}'
    - '{{$string(clientPort)}}'
    - '{{$string(peerPort)}}'
    - '{{$string(ports.sentinel)}}'
    - '{{directory}}'
    - '{{nodes[name = $$.node].peer}}'
    - '{{nodes[name = $$.node].addresses.sentinel}}'
    - '{{nodes[0].peer}}'
    - '{{$string($floor($count(nodes) / 2) + 1)}}'
  environment: { FAULTLINE_SECRET: '{{secrets.run}}' }
  ports: [sentinel]
  install: apt-get install -y --no-install-recommends redis-server webdis

headers: { authorization: 'Basic {{$base64encode("faultline:" & secrets.run)}}' }

status:
  request: { path: /INFO }
  ready: $contains($json(body), /role":"master|master_link_status":"up/)
  leads: $contains($json(body), 'role":"master')
  onlyLeaderServes: true

probe: { send: "PING\r\n", expect: NOAUTH }

operations:
  set-add:
    request: { method: PUT, path: '/SADD/{{$encodeUrlComponent(key)}}', text: '{{$json(value)}}' }
    answers:
      - when: body.SADD in [0, 1]
        ok: true
      - when: $contains(body.SADD[1], "READONLY")
        failed: body.SADD[1]
  set-read:
    request:
      method: POST
      path: /
      text: >-
        EVAL/{{$encodeUrlComponent("redis.call('SET', 'barrier', 1) return redis.call('SMEMBERS', KEYS[1])")}}/1/{{$encodeUrlComponent(key)}}
    answers:
      - when: $contains(body.EVAL[1], "READONLY")
        failed: body.EVAL[1]
      - when: status = 200 and $type(body.EVAL) = "array" and $not(body.EVAL[0] = false)
        ok: '[body.EVAL.$parse($)]'

# Webdis reports an error of Redis, such as LOADING, with status 200.
answers:
  - when: status = 200 and (body.*)[0] = false
    unknown: body
