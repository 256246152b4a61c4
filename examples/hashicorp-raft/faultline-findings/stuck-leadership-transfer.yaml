# No write succeeded for 44.2 s with 3 of 3 nodes healthy
#   15.842 s  n1 leads 3 nodes
#   20.244 s  n3 is to be made leader, by a command to n1
#   20.292 s  n3 reports being the leader
#   36.822 s  client 41 adds 31 to s19 at n3: failed (HTTP 503: leadership transfer in progress )
#   64.498 s  client 52 adds 57 to s34 at n3: failed (HTTP 503: leadership transfer in progress )
# To test it: npx faultline test

version: 3
system: hashicorp-raft
kinds: [no progress]
needs: [membership, partition]
recipe:
  rate: {failed: 4, replays: 5, seconds: 600.9, hits: {step interrupted-transfer: 8, any step or fault: 8, new leader: 18, operation add: 6037, operation read: 2608}}
  checked:
    successes: {load: {add: 510, read: 241}, recover: {add: 0, read: 0}, final: {read: 0}}
    checkers: []
    absentFaults: []
    doubts: [{kind: unchecked, subject: set-full}]
    progressWithinMs: 15000
    guarantees: {operations: [add, read], needs: {serving: [n1, n2, n3], required: [], quorum: majority}}
    status: {fields: [applied, digest], groups: 0}
  request:
    system: hashicorp-raft.yaml
    workload: set
    nemesis: random-walk:steps:interrupted-transfer.698071800,partition,membership
    environment: local
    network: namespaces
    nodes: 3
    concurrency: '75'
    rate: 75
    timeLimit: 60s
    seed: 764164881
    bugs: []
    options: {}
