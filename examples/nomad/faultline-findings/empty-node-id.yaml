# n3 crashed: ==> Error starting agent: setting up server node ID failed:…
#   0.860 s  n2 leads 3 nodes, in term 2
#   3.304 s  the disk of n3 is slow (22 ms extra per sync)
#   3.768 s  the disk of n3 is fast again
#   5.391 s  snapshot is ordered at n3: ok
#   13.593 s  n3 is removed and wiped
#   14.120 s  n3 is added again
#   25.054 s  n3 is the leader in term 3
#   26.350 s  n3 is killed by a power loss
#   26.435 s  the links n1→n2, n2→n1 and n3→n2 are cut
#   26.440 s  n3 is restarted
#   26.582 s  n3 crashes: ==> Error starting agent: setting up server node ID failed: uuid string is wrong length
# To test it: npx faultline test

version: 3
system: nomad
kinds: [node crashed]
messages:
  - 'exit code #: ==> Error starting agent: setting up server node ID failed: uuid string is wrong length'
needs: [admin, kill, link, membership, partition, pause, power, slow-disk]
recipe:
  rate: {failed: 2, replays: 2, seconds: 268.7, hits: {any step or fault: 0, operation cas: 2273, operation write: 2213, operation read: 6407, operation delete: 49, operation compare-and-delete: 132}}
  checked:
    successes: {load: {cas: 274, write: 271, read: 777, delete: 6, compare-and-delete: 16}}
    checkers: [nodes stayed up]
    absentFaults: []
    guarantees: {operations: [read, write, cas]}
    status: {fields: [term, applied], groups: 0}
  request:
    system: nomad.yaml
    workload: register
    nemesis: random-walk:steps:double-vote.80529163,partition,kill,pause,power,link,slow-disk,membership,admin
    hasDrawnFaults: true
    environment: local
    network: namespaces
    nodes: 3
    concurrency: '75'
    rate: 75
    timeLimit: 60s
    seed: 2
    bugs: []
    options: {lock-delay: 1ns, trailing-logs: '16'}
    speed: 6
    failover: 3.3s
