# Two clients held lock short-overdue0
#   1.825 s  n1 leads alone
#   32.781 s  client 1 acquires short-overdue0 at n1: valid for 10000 ms
#   37.400 s  client 0 acquires short-overdue0 at n1: valid for 10000 ms
#   42.774 s  the lease of 10 s, requested at 32.774 s, is due to end
# To test it: npx faultline test

version: 3
system: nomad
kinds: [lock held twice]
needs: []
recipe:
  rate: {failed: 4, replays: 4, seconds: 245.1, hits: {operation acquire: 6303, operation renew: 2403, operation release: 2306}}
  checked:
    successes: {load: {acquire: 1006, renew: 387, release: 371}}
    checkers: [definite-hold]
    absentFaults: []
    guarantees: {operations: [acquire, renew, release]}
    status: {fields: [term, applied], groups: 0}
  request:
    system: nomad.yaml
    workload: unfenced-lock
    nemesis: none
    environment: local
    nodes: 1
    concurrency: 2n
    rate: 50
    timeLimit: 60s
    seed: 295277547
    bugs: []
    options: {}
