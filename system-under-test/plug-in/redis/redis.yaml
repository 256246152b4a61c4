# yaml-language-server: $schema=../binding.schema.json
# Redis with replicas, each behind Webdis for HTTP. Replication is asynchronous: replicas serve reads with stale
# values, so the register is not linearizable, and faultline reports it.
name: redis
summary: Redis with asynchronous replicas, through Webdis; reads may be stale

start:
  command:
    - ./node.sh
    - '{{host}}'
    - '{{clientPort}}'
    - '{{peerPort}}'
    - '{{directory}}'
    - '{{node = nodes[0].name ? null : $split(nodes[0].peer, ":")}}'
  environment: { FAULTLINE_SECRET: '{{secrets.run}}' }
  install: apt-get install -y --no-install-recommends redis-server webdis

headers: { authorization: 'Basic {{$base64encode("faultline:" & secrets.run)}}' }

status:
  request: { path: /INFO }
  ready: $contains($json(body), /role":"master|master_link_status":"up/)
  leads: $contains($json(body), 'role":"master')

# Only the primary accepts writes, and no replica takes over.
progress: { needs: leader }

# Links between nodes are probed with Redis's reply to an unauthenticated client.
probe: { send: "PING\r\n", expect: NOAUTH }

operations:
  read:
    request: { path: '/GET/{{$encodeUrlComponent(key)}}' }
    answers:
      - when: status = 200 and $type(body.GET) != "array"
        ok: $parse(body.GET)

  write:
    request: { method: PUT, path: '/SET/{{$encodeUrlComponent(key)}}', text: '{{$json(value)}}' }
    answers:
      - when: body.SET[0] = true
        ok: true
      - when: $contains(body.SET[1], "READONLY")
        failed: body.SET[1]

  # A script runs atomically. A missing key is false in it (redis.io, Lua API, RESP2 to
  # Lua), which never equals a stored JSON string.
  cas:
    request:
      method: POST
      path: /
      text: >-
        EVAL/{{$encodeUrlComponent("local held = redis.call('GET', KEYS[1]) or 'null'
          if held ~= ARGV[1] then return 0 end
          redis.call('SET', KEYS[1], ARGV[2])
          return 1")}}/1/{{$encodeUrlComponent(key)}}/{{$encodeUrlComponent($json(from))}}/{{$encodeUrlComponent($json(to))}}
    answers:
      - when: body.EVAL in [0, 1]
        ok: body.EVAL = 1
      - when: $contains(body.EVAL[1], "READONLY")
        failed: body.EVAL[1]

# Webdis reports an error of Redis, such as LOADING, with status 200.
answers:
  - when: status = 200 and (body.*)[0] = false
    unknown: body
