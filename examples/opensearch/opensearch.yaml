name: opensearch
summary: an index of OpenSearch with three shards, each with one replica
# A read may be served by an isolated copy, or see a write that is later undone.
reads: eventual
start:
  command: [opensearch]
  user: nobody
  nodes: 3
  direct: true
  readyWithin: 3m
  environment: { OPENSEARCH_PATH_CONF: '{{configDirectory}}', OPENSEARCH_TMPDIR: '{{configDirectory}}' }
  files:
    opensearch.yml:
      cluster.name: '{{cluster}}'
      node.name: '{{node}}'
      path.data: '{{directory}}'
      path.logs: '{{configDirectory}}'
      network.host: '{{host}}'
      http.port: '{{clientPort}}'
      transport.port: '{{peerPort}}'
      discovery.seed_hosts: '{{[nodes.peer]}}'
      cluster.initial_cluster_manager_nodes: '{{[nodes.name]}}'
      cluster.routing.allocation.disk.threshold_enabled: false # the nodes share a disk that may be nearly full
    # A small heap and only the quick compiler, so that three nodes fit on two cores.
    jvm.options: |
      -Xms400m
      -Xmx400m
      -XX:+UseSerialGC
      -XX:TieredStopAtLevel=1
      -XX:-UsePerfData
      -Djava.io.tmpdir={{directory}}
      -javaagent:agent/opensearch-agent.jar
    log4j2.properties: |
      appender.console.type = Console
      appender.console.name = console
      appender.console.layout.type = PatternLayout
      appender.console.layout.pattern = [%d{ISO8601}][%p][%c{1}] %m%n
      rootLogger.level = info
      rootLogger.appenderRef.console.ref = console
bootstrap:
  - { path: '/_cluster/health?wait_for_nodes={{$count(nodes)}}&timeout=1s' }
  - method: PUT
    path: /test
    body: { settings: { number_of_shards: 3, number_of_replicas: 1 }, mappings: { dynamic: false, properties: { set: { type: keyword } } } }
    succeeds: status = 200 or body.error.type = "resource_already_exists_exception"
  - { path: '/_cluster/health?wait_for_status=green&timeout=1s' }
status:
  request: { path: '/_cluster/state/cluster_manager_node,nodes?local=true' }
  ready: status = 200 and body.cluster_manager_node != null
  leads: $lookup(body.nodes, body.cluster_manager_node).name = node
admin:
  flush: { run: { method: POST, path: /test/_flush } }
  merge: { run: { method: POST, path: '/test/_forcemerge?max_num_segments=1' } }
operations:
  read:
    request: { path: '/test/_doc/{{key}}' }
    answers:
      - { when: status = 200, ok: body._source.value }
      - { when: status = 404 and body.found = false, ok: null }
  write:
    request: { method: PUT, path: '/test/_doc/{{key}}', body: { value: '{{value}}' } }
    answers: [{ when: 'status in [200, 201]', ok: true }]
  delete:
    request: { method: DELETE, path: '/test/_doc/{{key}}' }
    answers: [{ when: 'body.result in ["deleted", "not_found"]', ok: true }]
  set-add:
    request: { method: PUT, path: '/test/_doc/{{key}}-{{value}}', body: { set: '{{key}}', value: '{{value}}' } }
    answers: [{ when: 'status in [200, 201]', ok: true }]
  set-read:
    - request: { method: POST, path: /test/_refresh }
      harmless: true
      answers:
        - { when: status = 200 and body._shards.failed = 0, next: { isRefreshed: true } }
        - { when: status = 200, failed: body._shards }
    - request:
        method: POST
        path: '/test/_search?allow_partial_search_results=false'
        body: { size: 10000, query: { term: { set: '{{key}}' } } }
      answers: [{ when: status = 200, ok: '[body.hits.hits._source.value]' }]
