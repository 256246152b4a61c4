# 5 acknowledged writes were lost
#   0.572 s  one node is ready
#   0.848 s  client 0 adds 2 to s0 at n1: ok
#   0.905 s  n1 is killed
#   1.077 s  n1 is restarted
#   1.448 s  client 1 reads s0 at n1: 0 elements, 2 is missing
# To test it: npx faultline test

version: 1
system: tags
kinds: [lost write, causal reverse]
needs: [kill]
replay:
  rate: {failed: 10, replays: 10}
  checked:
    successes: {load: {add: 14, read: 8}, final: {read: 3}}
    checkers: [set-full, causal-reverse]
    absentFaults: []
    guarantees: {operations: [add, read]}
    status: {fields: [], groups: 0}
  schedule:
    version: 1
    request:
      system: tags.yaml
      workload: set
      nemesis: kill
      environment: local
      nodes: 5
      concurrency: '1'
      rate: 30
      timeLimit: 1500.440509ms
      seed: 1
      bugs: []
      options: {}
    leaders: []
    majority: false
    final: true
    endedMs: 1505.64682
    deeds:
      - {kind: kill, node: n1, atMs: 333.028464, untilMs: 505.039582}
    operations:
      - {atMs: 10.209046, client: 0, f: add, key: sx0, value: 1, node: n1}
      - {atMs: 39.185269, client: 0, f: add, key: s1, value: 1, node: n1}
      - {atMs: 77.72041, client: 0, f: read, key: s1, node: n1}
      - {atMs: 166.920818, client: 0, f: add, key: s1, value: 2, node: n1}
      - {atMs: 190.957088, client: 0, f: read, key: s0, node: n1}
      - {atMs: 218.947712, client: 0, f: add, key: s0, value: 1, node: n1}
      - {atMs: 274.031833, client: 0, f: add, key: s0, value: 2, node: n1}
      - {atMs: 336.874288, client: 0, f: add, key: s0, value: 3, node: n1}
      - {atMs: 346.469866, client: 0, f: read, key: s0, node: n1}
      - {atMs: 349.681396, client: 0, f: add, key: s1, value: 3, node: n1}
      - {atMs: 352.371512, client: 0, f: read, key: sx0, node: n1}
      - {atMs: 414.35572, client: 0, f: add, key: s1, value: 4, node: n1}
      - {atMs: 439.121123, client: 0, f: add, key: s1, value: 5, node: n1}
      - {atMs: 528.245351, client: 0, f: read, key: s1, node: n1}
      - {atMs: 544.553921, client: 0, f: add, key: s0, value: 4, node: n1}
      - {atMs: 568.012494, client: 0, f: add, key: s1, value: 6, node: n1}
      - {atMs: 619.592914, client: 0, f: read, key: s0, node: n1}
      - {atMs: 656.795773, client: 0, f: add, key: s0, value: 5, node: n1}
      - {atMs: 662.356708, client: 0, f: add, key: s1, value: 7, node: n1}
      - {atMs: 672.93881, client: 0, f: read, key: s0, node: n1}
      - {atMs: 707.701496, client: 0, f: add, key: sx0, value: 7, node: n1}
      - {atMs: 765.692364, client: 0, f: add, key: s0, value: 6, node: n1}
      - {atMs: 794.469042, client: 0, f: read, key: s0, node: n1}
      - {atMs: 801.218891, client: 0, f: add, key: s0, value: 7, node: n1}
      - {atMs: 864.426925, client: 0, f: read, key: s0, node: n1}
      - {atMs: 963.540167, client: 0, f: read, key: s1, node: n1}
      - {atMs: 988.061796, client: 0, f: add, key: s0, value: 8, node: n1}
      - {atMs: 1004.83113, client: 0, f: add, key: s1, value: 8, node: n1}
      - {atMs: 1031.389779, client: 0, f: read, key: s1, node: n1}
      - {atMs: 1065.716734, client: 0, f: add, key: s0, value: 9, node: n1}
      - {atMs: 1083.974853, client: 0, f: read, key: sx0, node: n1}
      - {atMs: 1120.26765, client: 0, f: read, key: s1, node: n1}
      - {atMs: 1193.395718, client: 0, f: read, key: s1, node: n1}
      - {atMs: 1201.072716, client: 0, f: add, key: s0, value: 10, node: n1}
      - {atMs: 1204.130436, client: 0, f: add, key: s0, value: 11, node: n1}
      - {atMs: 1216.406152, client: 0, f: add, key: s1, value: 9, node: n1}
      - {atMs: 1317.609737, client: 0, f: add, key: s0, value: 12, node: n1}
      - {atMs: 1336.396611, client: 0, f: add, key: s1, value: 10, node: n1}
      - {atMs: 1376.646415, client: 0, f: add, key: s1, value: 11, node: n1}
