# Stale read at n2
#   24.703 s  n3 leads 3 nodes, in term 80
#   25.792 s  n3 is unable to send to n1 and n2
#   26.617 s  instead, n3 is partitioned from n1 and n2
#   27.097 s  n2 is the leader in term 84
#   27.496 s  instead, n2 is partitioned from n1 and n3
#   27.598 s  n3 is the leader in term 94
#   27.642 s  instead, n3 is partitioned from n1 and n2
#   28.190 s  n2 still claims to be the leader in term 92
#   28.408 s  instead, n2 is partitioned from n1 and n3
#   28.784 s  client 642 adds 63 to s15 at n1: ok
#   28.795 s  client 805 reads s15 at n2: 48 elements, 63 is missing
# To test it: npx faultline test

version: 3
system: ceph
kinds: [stale read]
needs: [partition, pause]
recipe:
  rate: {failed: 4, replays: 4, seconds: 245.6, hits: {step depose leaders: 22, step favor a follower: 33, any step or fault: 56, new leader: 103, operation add: 4710, operation read: 4249}}
  checked:
    successes: {load: {add: 717, read: 506}}
    checkers: [set-full]
    absentFaults: []
    guarantees: {operations: [add, read], logErrors: [FAILED ceph_assert, Caught signal]}
    status: {fields: [term], groups: 0}
  request:
    system: ceph.yaml
    workload: set
    nemesis: random-walk:steps:depose-leaders.810096224:favor-a-follower.1937926647:favor-a-follower.785625468,partition,pause
    environment: local
    network: namespaces
    nodes: 3
    concurrency: 25n
    rate: 75
    timeLimit: 240s
    seed: 554297317
    bugs: []
    options: {}
    speed: 10
    failover: 16s
