# n3 logged an error
#   0.568 s  n1 leads 3 nodes
#   1.903 s  n3 is removed and wiped
#   5.545 s  n3 logs: panic: failed to find local ID in cluster members
# To test it: npx faultline test

version: 3
system: default-etcd
kinds: [error in log]
messages:
  - 'panic: failed to find local ID in cluster members'
needs: [membership]
recipe:
  rate: {failed: 2, replays: 2, seconds: 193.3, hits: {fault membership: 20, operation add: 39857, operation read: 16667}}
  checked:
    successes: {load: {add: 17014, read: 7087}, final: {read: 396}}
    checkers: [no errors in logs]
    absentFaults: []
    guarantees: {operations: [add, read], logErrors: ['panic: ']}
    status: {fields: [term], groups: 0}
  request:
    system: default-etcd.yaml
    workload: set
    nemesis: membership:replace
    environment: local
    network: namespaces
    nodes: 3
    concurrency: 10n
    rate: 600
    timeLimit: 60s
    seed: 540004528
    bugs: []
    options: {}
