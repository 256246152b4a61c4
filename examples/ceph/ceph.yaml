name: ceph
summary: the key-value store of Ceph's monitors
start:
  command: [python3, monitor.py, '{{node}}', '{{directory}}', '{{configDirectory}}', '{{host}}', '{{clientPort}}']
  sizes: [3, 5]
  direct: true
  readyWithin: 60s
  files:
    members.json: '{{$json(nodes{name: peer})}}'
    ceph.conf: |
      [global]
      fsid = 00000000-0000-4000-8000-000000000001
      mon_host = {{$join(nodes.("v2:" & peer), ",")}}
      public_bind_addr = v2:{{host}}:{{peerPort}}
      auth_cluster_required = none
      auth_service_required = none
      auth_client_required = none
      run_dir = {{configDirectory}}
      crash_dir = {{directory}}/crashes
      mon_data = {{directory}}/store
      mon_cluster_log_to_file = false
      # The nodes share a disk that may be nearly full.
      mon_data_avail_crit = 0
status:
  request: { path: /status }
  ready: 'body.state in ["leader", "peon"]'
  leads: body.state = "leader"
  term: body.election_epoch
logErrors: ['FAILED ceph_assert', 'Caught signal']
# Monitors still execute requests whose clients have given up, so a backlog can last as long as the load.
allowDoubts: [outage]
# librados sends a command again after it reconnects, so only operations that can be repeated are listed.
operations:
  set-add:
    request: { method: POST, path: /command, body: { prefix: config-key set, key: '{{key}}/{{value}}', val: '{{$json(value)}}' } }
    answers: [{ when: status = 200, ok: true }]
  set-read:
    request: { method: POST, path: /command, body: { prefix: config-key dump, key: '{{key}}/' } }
    answers: [{ when: status = 200, ok: '[body.*.$parse($)]' }]
