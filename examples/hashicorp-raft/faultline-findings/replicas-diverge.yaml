# n1 and n3 hold different states after the same entries
#   69.588 s  n3 leads 3 nodes
#   75.601 s  the clock of n3 is 98 % too slow
#   75.689 s  the links of all 3 nodes are bad (up to 1500 ms of jitter)
#   78.001 s  n2 reports being the leader
#   83.597 s  the links of all 3 nodes are good again
#   83.628 s  the clock of n3 is correct again
#   83.738 s  n2 is partitioned from n1 and n3
#   84.174 s  n1 reports the digest f02cfdc582805ea062d848bc30f9e50f31661ee086af3f3194fe5e88a838c2c8 at index 672
#   85.918 s  n3 reports the digest 01b39f3f56348234ba2c8a6e810ea38fc9282513f004d43fba04f238950efe85 at index 672
# To test it: npx faultline test

version: 3
system: hashicorp-raft
kinds: [replicas differ, lost write, causal reverse]
needs: [clock, link, membership, partition]
recipe:
  rate: {failed: 2, replays: 3, seconds: 562.1, hits: {fault lingering-leader: 26, any step or fault: 26, operation add: 3460}}
  checked:
    successes: {load: {add: 853}, final: {read: 36}}
    checkers: [replicas agree]
    absentFaults: []
    progressWithinMs: 15000
    guarantees: {operations: [add], needs: {serving: [n1, n2, n3], required: [], quorum: majority}}
    status: {fields: [applied, digest], groups: 0}
  request:
    system: hashicorp-raft.yaml
    workload: set
    nemesis: lingering-leader
    environment: local
    network: proxies
    nodes: 3
    concurrency: '75'
    rate: 15
    timeLimit: 90s
    seed: 907272158
    bugs: []
    options: {read-percent: '0'}
