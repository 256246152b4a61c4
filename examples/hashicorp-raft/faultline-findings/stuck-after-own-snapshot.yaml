# n1 never caught up: its index is the same as at 2.558 s
#   1.824 s  n1 leads 3 nodes
#   2.558 s  n1 reports the index that it still has at the end
#   2.562 s  n1 is partitioned from n2 and n3
#   4.981 s  n3 reports being the leader
#   5.305 s  snapshot is ordered at n1: ok
#   5.335 s  the links n3→n1 and n1→n3 are restored
# To test it: npx faultline test

version: 3
system: hashicorp-raft
kinds: [no recovery]
needs: [admin, partition]
replay:
  rate: {failed: 4, replays: 15}
  checked:
    successes: {load: {add: 126, read: 58}, final: {read: 18}}
    checkers: []
    absentFaults: []
    progressWithinMs: 15000
    guarantees: {operations: [add, read], needs: {serving: [n1, n2, n3], required: [], quorum: majority}}
    status: {fields: [applied, digest], groups: 0}
  schedule:
    version: 2
    request:
      system: hashicorp-raft.yaml
      workload: set
      nemesis: random-walk:steps:compacted-successor,partition,admin
      environment: local
      network: namespaces
      nodes: 3
      concurrency: '75'
      rate: 75
      timeLimit: 4468.483614ms
      seed: 365887357
      bugs: []
      options: {trailing-logs: '4'}
    leaders: [{node: n1, atMs: 0, untilMs: 1070.6723}, {node: n3, atMs: 3034.017542, untilMs: 3451.483399}]
    elections: [{candidates: [n2, n3], leader: n3, atMs: 615.038842, untilMs: 3298.958856}]
    progressTest: false
    final: true
    endedMs: 4469.847759
    actions:
      - {kind: cut, links: [[n3, n1], [n1, n3]], atMs: 613.684436, untilMs: 3384.522462, leader: n1, step: {number: 1, episode: 1, name: compacted-successor, seed: 1280382531}}
      - {kind: cut, links: [[n2, n1], [n1, n2]], atMs: 613.684436, untilMs: 4471.635155, leader: n1, step: {number: 1, episode: 1, name: compacted-successor, seed: 1280382531}}
      - {kind: administer, order: snapshot, choice: 0.16666666666666666, outcome: {node: n1, succeeded: true}, atMs: 3357.079926, untilMs: 3357.079926, leader: n3, step: {number: 1, episode: 1, name: compacted-successor, seed: 1280382531}}
      - {kind: cut, links: [[n3, n2], [n2, n3]], atMs: 3387.276758, untilMs: 4471.635155, leader: n3, step: {number: 1, episode: 1, name: compacted-successor, seed: 1280382531}}
    operations:
      - {atMs: 19.651955, client: 71, f: add, key: s2, value: 43, node: n1}
      - {atMs: 19.828906, client: 58, f: add, key: s2, value: 44, node: n1}
      - {atMs: 80.072329, client: 56, f: add, key: s3, value: 24, node: n1}
      - {atMs: 80.429387, client: 57, f: add, key: sx2, value: 1, node: n1}
      - {atMs: 80.615415, client: 54, f: add, key: sx2, value: 2, node: n1}
      - {atMs: 80.723457, client: 64, f: add, key: sx2, value: 3, node: n1}
      - {atMs: 106.765041, client: 65, f: add, key: s2, value: 45, node: n1}
      - {atMs: 135.873386, client: 72, f: add, key: s3, value: 25, node: n1}
      - {atMs: 136.102795, client: 70, f: add, key: s3, value: 26, node: n1}
      - {atMs: 164.967454, client: 62, f: read, key: s3, node: n1}
      - {atMs: 165.152991, client: 59, f: add, key: s3, value: 27, node: n1}
      - {atMs: 178.860218, client: 66, f: read, key: s2, node: n1}
      - {atMs: 208.599534, client: 63, f: add, key: s2, value: 46, node: n1}
      - {atMs: 236.728535, client: 68, f: add, key: s3, value: 28, node: n1}
      - {atMs: 237.387048, client: 67, f: add, key: s2, value: 47, node: n1}
      - {atMs: 247.524062, client: 69, f: add, key: s2, value: 48, node: n1}
      - {atMs: 247.702617, client: 3, f: add, key: s3, value: 29, node: n1}
      - {atMs: 323.016027, client: 13, f: read, key: s2, node: n1}
      - {atMs: 323.289008, client: 4, f: add, key: s2, value: 49, node: n1}
      - {atMs: 323.427768, client: 7, f: add, key: s3, value: 30, node: n1}
      - {atMs: 323.48802, client: 8, f: add, key: s2, value: 50, node: n1}
      - {atMs: 361.593626, client: 0, f: add, key: s3, value: 31, node: n1}
      - {atMs: 393.729397, client: 74, f: read, key: s2, node: n1}
      - {atMs: 393.932267, client: 73, f: add, key: s3, value: 32, node: n1}
      - {atMs: 394.044297, client: 1, f: add, key: s3, value: 33, node: n1}
      - {atMs: 406.301079, client: 18, f: add, key: s3, value: 34, node: n1}
      - {atMs: 423.970402, client: 16, f: add, key: s2, value: 51, node: n1}
      - {atMs: 435.93619, client: 19, f: read, key: s3, node: n1}
      - {atMs: 451.719232, client: 15, f: add, key: s3, value: 35, node: n1}
      - {atMs: 468.470347, client: 9, f: add, key: s3, value: 36, node: n1}
      - {atMs: 468.657617, client: 22, f: add, key: s3, value: 37, node: n1}
      - {atMs: 476.756346, client: 25, f: add, key: s3, value: 38, node: n1}
      - {atMs: 526.80163, client: 37, f: read, key: s2, node: n1}
      - {atMs: 535.282114, client: 11, f: read, key: sx2, node: n1}
      - {atMs: 535.431934, client: 5, f: add, key: s3, value: 39, node: n1}
      - {atMs: 538.504906, client: 6, f: read, key: s2, node: n1}
      - {atMs: 546.606581, client: 34, f: read, key: s3, node: n1}
      - {atMs: 565.452045, client: 31, f: add, key: s3, value: 40, node: n1}
      - {atMs: 568.973627, client: 14, f: add, key: s3, value: 41, node: n1}
      - {atMs: 570.697965, client: 28, f: add, key: s3, value: 42, node: n1}
      - {atMs: 597.494973, client: 21, f: add, key: s3, value: 43, node: n1}
      - {atMs: 626.595844, client: 20, f: read, key: s2, node: n1}
      - {atMs: 626.806989, client: 27, f: add, key: s3, value: 44, node: n1}
      - {atMs: 646.491113, client: 24, f: add, key: sx2, value: 7, node: n1}
      - {atMs: 651.108235, client: 17, f: add, key: sx2, value: 8, node: n1}
      - {atMs: 651.341863, client: 40, f: add, key: sx2, value: 9, node: n2}
      - {atMs: 690.04129, client: 12, f: add, key: s2, value: 52, node: n1}
      - {atMs: 690.239942, client: 2, f: add, key: s3, value: 45, node: n1}
      - {atMs: 730.049627, client: 43, f: read, key: s2, node: n2}
      - {atMs: 753.452863, client: 29, f: add, key: s2, value: 53, node: n2}
      - {atMs: 783.4923, client: 35, f: add, key: s3, value: 46, node: n2}
      - {atMs: 804.666434, client: 23, f: add, key: s3, value: 47, node: n2}
      - {atMs: 819.797967, client: 26, f: add, key: s3, value: 48, node: n2}
      - {atMs: 849.385258, client: 36, f: add, key: s3, value: 49, node: n2}
      - {atMs: 868.976037, client: 39, f: add, key: s2, value: 54, node: n2}
      - {atMs: 869.196149, client: 30, f: add, key: s2, value: 55, node: n2}
      - {atMs: 869.328948, client: 33, f: add, key: s2, value: 56, node: n2}
      - {atMs: 880.969426, client: 32, f: add, key: s2, value: 57, node: n2}
      - {atMs: 881.215948, client: 46, f: add, key: s2, value: 58, node: n2}
      - {atMs: 882.423158, client: 49, f: add, key: s3, value: 50, node: n2}
      - {atMs: 891.753322, client: 42, f: read, key: s3, node: n2}
      - {atMs: 892.039928, client: 45, f: add, key: s3, value: 51, node: n2}
      - {atMs: 931.599054, client: 41, f: add, key: s2, value: 59, node: n2}
      - {atMs: 933.028871, client: 44, f: add, key: s2, value: 60, node: n2}
      - {atMs: 933.238593, client: 47, f: read, key: s2, node: n2}
      - {atMs: 957.941722, client: 38, f: read, key: s3, node: n2}
      - {atMs: 958.113935, client: 50, f: add, key: s3, value: 52, node: n2}
      - {atMs: 963.403155, client: 51, f: add, key: s3, value: 53, node: n2}
      - {atMs: 963.593371, client: 48, f: add, key: s3, value: 54, node: n1}
      - {atMs: 1015.466697, client: 53, f: read, key: s2, node: n1}
      - {atMs: 1015.703149, client: 10, f: add, key: s2, value: 61, node: n1}
      - {atMs: 1019.394379, client: 55, f: read, key: s3, node: n1}
      - {atMs: 1019.540572, client: 52, f: add, key: s3, value: 55, node: n1}
      - {atMs: 1019.642563, client: 60, f: add, key: s2, value: 62, node: n1}
      - {atMs: 1019.717864, client: 61, f: add, key: s3, value: 56, node: n1}
      - {atMs: 1019.770843, client: 71, f: add, key: s3, value: 57, node: n1}
      - {atMs: 1019.81745, client: 58, f: add, key: s3, value: 58, node: n1}
      - {atMs: 1133.930145, client: 56, f: read, key: s2, node: n1}
      - {atMs: 1134.103049, client: 54, f: read, key: s2, node: n1}
      - {atMs: 1134.230287, client: 57, f: read, key: s2, node: n1}
      - {atMs: 1134.290229, client: 64, f: read, key: sx2, node: n1}
      - {atMs: 1140.203698, client: 65, f: read, key: s2, node: n1}
      - {atMs: 1141.554977, client: 72, f: add, key: s3, value: 59, node: n1}
      - {atMs: 1156.311839, client: 70, f: add, key: s2, value: 63, node: n1}
      - {atMs: 1181.410187, client: 62, f: add, key: s3, value: 60, node: n1}
      - {atMs: 1232.574807, client: 59, f: add, key: s2, value: 64, node: n1}
      - {atMs: 1232.731269, client: 66, f: add, key: s3, value: 61, node: n1}
      - {atMs: 1299.682608, client: 63, f: add, key: s2, value: 65, node: n1}
      - {atMs: 1299.804416, client: 68, f: add, key: s2, value: 66, node: n1}
      - {atMs: 1299.868857, client: 67, f: add, key: s2, value: 67, node: n1}
      - {atMs: 1299.914011, client: 69, f: add, key: sx2, value: 13, node: n1}
      - {atMs: 1299.957743, client: 3, f: add, key: sx2, value: 14, node: n1}
      - {atMs: 1299.998049, client: 13, f: add, key: sx2, value: 15, node: n1}
      - {atMs: 1356.516849, client: 4, f: add, key: s2, value: 68, node: n1}
      - {atMs: 1356.714309, client: 7, f: add, key: s3, value: 62, node: n1}
      - {atMs: 1356.792806, client: 8, f: read, key: s2, node: n1}
      - {atMs: 1356.875331, client: 0, f: add, key: s3, value: 63, node: n1}
      - {atMs: 1460.420996, client: 1, f: read, key: s2, node: n1}
      - {atMs: 1460.604199, client: 74, f: read, key: s2, node: n1}
      - {atMs: 1460.695029, client: 73, f: add, key: s3, value: 64, node: n1}
      - {atMs: 1460.80766, client: 18, f: add, key: s2, value: 69, node: n1}
      - {atMs: 1460.87733, client: 16, f: add, key: s2, value: 70, node: n1}
      - {atMs: 1501.589294, client: 19, f: read, key: s3, node: n1}
      - {atMs: 1501.761677, client: 15, f: read, key: s2, node: n1}
      - {atMs: 1523.780171, client: 9, f: add, key: s2, value: 71, node: n1}
      - {atMs: 1523.898342, client: 22, f: read, key: s2, node: n1}
      - {atMs: 1584.461553, client: 25, f: add, key: s3, value: 65, node: n1}
      - {atMs: 1618.756035, client: 37, f: add, key: s3, value: 66, node: n1}
      - {atMs: 1618.900095, client: 11, f: add, key: s3, value: 67, node: n1}
      - {atMs: 1673.852133, client: 5, f: add, key: s2, value: 72, node: n1}
      - {atMs: 1729.788544, client: 6, f: add, key: s3, value: 68, node: n1}
      - {atMs: 1729.97318, client: 34, f: read, key: s2, node: n1}
      - {atMs: 1730.058329, client: 31, f: add, key: s2, value: 73, node: n1}
      - {atMs: 1730.107902, client: 14, f: add, key: s2, value: 74, node: n1}
      - {atMs: 1752.162433, client: 28, f: read, key: s2, node: n1}
      - {atMs: 1755.532, client: 46, f: add, key: s2, value: 75, node: n3}
      - {atMs: 1772.272906, client: 21, f: add, key: s3, value: 69, node: n3}
      - {atMs: 1773.109722, client: 20, f: read, key: s3, node: n3}
      - {atMs: 1828.89485, client: 27, f: add, key: s3, value: 70, node: n3}
      - {atMs: 1861.202012, client: 24, f: read, key: s2, node: n3}
      - {atMs: 1861.706857, client: 17, f: read, key: sx2, node: n3}
      - {atMs: 1862.411696, client: 40, f: read, key: s3, node: n3}
      - {atMs: 1862.73942, client: 12, f: add, key: s3, value: 71, node: n3}
      - {atMs: 1914.433961, client: 2, f: add, key: s2, value: 76, node: n3}
      - {atMs: 1921.390442, client: 43, f: add, key: s2, value: 77, node: n3}
      - {atMs: 1945.741282, client: 29, f: add, key: s2, value: 78, node: n3}
      - {atMs: 1966.754784, client: 35, f: add, key: s3, value: 72, node: n3}
      - {atMs: 2035.190792, client: 23, f: add, key: s3, value: 73, node: n3}
      - {atMs: 2041.291922, client: 26, f: add, key: s3, value: 74, node: n3}
      - {atMs: 2060.485438, client: 36, f: add, key: s2, value: 79, node: n3}
      - {atMs: 2072.474389, client: 39, f: add, key: sx2, value: 19, node: n3}
      - {atMs: 2075.483401, client: 30, f: add, key: sx2, value: 20, node: n3}
      - {atMs: 2079.353716, client: 33, f: add, key: sx2, value: 21, node: n3}
      - {atMs: 2110.958633, client: 32, f: add, key: s2, value: 80, node: n3}
      - {atMs: 2111.571761, client: 48, f: read, key: s3, node: n3}
      - {atMs: 2111.735658, client: 49, f: add, key: s3, value: 75, node: n3}
      - {atMs: 2123.045056, client: 42, f: add, key: s3, value: 76, node: n3}
      - {atMs: 2123.32492, client: 45, f: add, key: s3, value: 77, node: n3}
      - {atMs: 2123.421421, client: 41, f: read, key: s2, node: n3}
      - {atMs: 2232.880234, client: 47, f: add, key: s2, value: 81, node: n3}
      - {atMs: 2232.997464, client: 44, f: add, key: s2, value: 82, node: n3}
      - {atMs: 2233.052897, client: 38, f: add, key: s2, value: 83, node: n3}
      - {atMs: 2233.097912, client: 50, f: add, key: s3, value: 78, node: n3}
      - {atMs: 2233.162883, client: 51, f: add, key: s2, value: 84, node: n3}
      - {atMs: 2233.506256, client: 60, f: add, key: s3, value: 79, node: n3}
      - {atMs: 2233.803362, client: 53, f: add, key: s2, value: 85, node: n3}
      - {atMs: 2234.042269, client: 10, f: add, key: s2, value: 86, node: n3}
      - {atMs: 2234.29911, client: 55, f: read, key: s2, node: n3}
      - {atMs: 2341.103996, client: 52, f: read, key: s2, node: n3}
      - {atMs: 2341.637835, client: 58, f: read, key: s4, node: n3}
      - {atMs: 2341.977992, client: 61, f: read, key: s3, node: n3}
      - {atMs: 2342.329971, client: 71, f: add, key: s3, value: 80, node: n3}
      - {atMs: 2342.470083, client: 56, f: add, key: s4, value: 1, node: n3}
      - {atMs: 2342.544082, client: 54, f: read, key: s4, node: n3}
      - {atMs: 2435.531404, client: 57, f: add, key: s4, value: 2, node: n3}
      - {atMs: 2435.750514, client: 64, f: add, key: s4, value: 3, node: n1}
      - {atMs: 2435.848117, client: 65, f: add, key: s3, value: 81, node: n1}
      - {atMs: 2435.915573, client: 72, f: read, key: s3, node: n1}
      - {atMs: 2436.004239, client: 70, f: add, key: s3, value: 82, node: n1}
      - {atMs: 2436.069191, client: 62, f: add, key: s4, value: 4, node: n1}
      - {atMs: 2436.163337, client: 59, f: read, key: sx2, node: n1}
      - {atMs: 2629.15733, client: 66, f: read, key: s3, node: n1}
      - {atMs: 2629.302642, client: 63, f: read, key: s3, node: n1}
      - {atMs: 2629.385618, client: 68, f: read, key: s3, node: n1}
      - {atMs: 2629.440661, client: 67, f: read, key: s4, node: n1}
      - {atMs: 2629.485004, client: 69, f: add, key: s4, value: 5, node: n1}
      - {atMs: 2629.541449, client: 13, f: add, key: s3, value: 83, node: n1}
      - {atMs: 2629.584871, client: 3, f: add, key: s4, value: 6, node: n1}
      - {atMs: 2629.618584, client: 8, f: read, key: s3, node: n1}
      - {atMs: 2629.656374, client: 0, f: add, key: s4, value: 7, node: n1}
      - {atMs: 2629.694205, client: 7, f: add, key: sx3, value: 1, node: n1}
      - {atMs: 2629.735473, client: 4, f: add, key: sx3, value: 2, node: n1}
      - {atMs: 2629.774225, client: 18, f: add, key: sx3, value: 3, node: n1}
      - {atMs: 2629.811695, client: 73, f: add, key: s3, value: 84, node: n1}
      - {atMs: 2629.849125, client: 1, f: add, key: s4, value: 8, node: n1}
      - {atMs: 2629.883279, client: 74, f: add, key: s3, value: 85, node: n1}
      - {atMs: 2629.918976, client: 16, f: add, key: s3, value: 86, node: n1}
      - {atMs: 2629.949994, client: 15, f: add, key: s3, value: 87, node: n1}
      - {atMs: 2629.977125, client: 19, f: add, key: s3, value: 88, node: n1}
      - {atMs: 2630.007041, client: 22, f: add, key: s3, value: 89, node: n1}
      - {atMs: 2630.035654, client: 9, f: read, key: s4, node: n1}
      - {atMs: 2630.071271, client: 25, f: read, key: s3, node: n1}
      - {atMs: 2630.105926, client: 37, f: add, key: s3, value: 90, node: n1}
      - {atMs: 2649.241513, client: 11, f: add, key: s3, value: 91, node: n1}
      - {atMs: 2649.370996, client: 5, f: add, key: s4, value: 9, node: n1}
      - {atMs: 2649.434365, client: 34, f: read, key: s3, node: n1}
      - {atMs: 2658.012731, client: 6, f: add, key: s5, value: 1, node: n1}
      - {atMs: 2703.090497, client: 31, f: add, key: s5, value: 2, node: n1}
      - {atMs: 2703.344924, client: 14, f: read, key: s4, node: n1}
      - {atMs: 2703.454689, client: 46, f: read, key: s4, node: n3}
      - {atMs: 2703.499894, client: 28, f: add, key: s5, value: 3, node: n1}
      - {atMs: 2706.974908, client: 20, f: add, key: s5, value: 4, node: n3}
      - {atMs: 2707.075306, client: 21, f: add, key: s5, value: 5, node: n3}
      - {atMs: 2764.704055, client: 27, f: add, key: s5, value: 6, node: n3}
      - {atMs: 2764.820192, client: 17, f: add, key: s5, value: 7, node: n3}
      - {atMs: 2764.874534, client: 12, f: read, key: s5, node: n3}
      - {atMs: 2764.941439, client: 40, f: add, key: s4, value: 10, node: n3}
      - {atMs: 2764.991463, client: 24, f: add, key: s4, value: 11, node: n3}
      - {atMs: 2765.82363, client: 43, f: read, key: s5, node: n3}
      - {atMs: 2765.884014, client: 2, f: read, key: s4, node: n3}
      - {atMs: 2787.676574, client: 29, f: read, key: sx3, node: n3}
      - {atMs: 3031.771708, client: 35, f: add, key: s5, value: 8, node: n3}
      - {atMs: 3032.010716, client: 49, f: add, key: sx3, value: 7, node: n3}
      - {atMs: 3032.176236, client: 45, f: add, key: sx3, value: 8, node: n3}
      - {atMs: 3032.283877, client: 42, f: add, key: sx3, value: 9, node: n3}
      - {atMs: 3034.798193, client: 32, f: read, key: s4, node: n3}
      - {atMs: 3045.49765, client: 48, f: add, key: s5, value: 13, node: n3}
      - {atMs: 3046.787074, client: 33, f: add, key: s5, value: 12, node: n3}
      - {atMs: 3052.676187, client: 30, f: add, key: s5, value: 11, node: n3}
      - {atMs: 3053.506321, client: 39, f: read, key: s4, node: n3}
      - {atMs: 3054.164012, client: 36, f: add, key: s5, value: 10, node: n3}
      - {atMs: 3054.826281, client: 26, f: add, key: s4, value: 12, node: n3}
      - {atMs: 3067.398705, client: 41, f: add, key: s4, value: 13, node: n3}
      - {atMs: 3067.578381, client: 47, f: add, key: s4, value: 14, node: n3}
      - {atMs: 3067.679129, client: 44, f: add, key: s4, value: 15, node: n3}
      - {atMs: 3067.766543, client: 38, f: read, key: s5, node: n3}
      - {atMs: 3091.672009, client: 23, f: add, key: s5, value: 9, node: n3}
      - {atMs: 3091.813433, client: 50, f: add, key: s4, value: 16, node: n3}
      - {atMs: 3091.920284, client: 51, f: read, key: s4, node: n3}
      - {atMs: 3244.342165, client: 56, f: add, key: s4, value: 19, node: n3}
      - {atMs: 3257.848395, client: 54, f: add, key: s4, value: 18, node: n3}
      - {atMs: 3324.966226, client: 57, f: add, key: s5, value: 18, node: n3}
      - {atMs: 3332.3895, client: 65, f: read, key: s4, node: n1}
      - {atMs: 3332.749444, client: 59, f: add, key: s5, value: 21, node: n1}
      - {atMs: 3333.069864, client: 64, f: add, key: s5, value: 17, node: n1}
      - {atMs: 3333.539904, client: 72, f: add, key: s5, value: 19, node: n1}
      - {atMs: 3358.367686, client: 55, f: add, key: s4, value: 17, node: n3}
      - {atMs: 3363.384496, client: 60, f: add, key: s5, value: 14, node: n3}
      - {atMs: 3367.327207, client: 53, f: read, key: s5, node: n3}
      - {atMs: 3368.353167, client: 69, f: add, key: s5, value: 22, node: n1}
      - {atMs: 3370.095137, client: 13, f: add, key: s4, value: 21, node: n1}
      - {atMs: 3371.949829, client: 67, f: add, key: s5, value: 23, node: n1}
      - {atMs: 3373.349759, client: 7, f: read, key: s4, node: n1}
      - {atMs: 3374.460989, client: 62, f: add, key: s4, value: 20, node: n1}
      - {atMs: 3379.03972, client: 68, f: read, key: sx3, node: n1}
      - {atMs: 3379.652607, client: 70, f: add, key: s5, value: 20, node: n1}
      - {atMs: 3380.158704, client: 66, f: read, key: s4, node: n1}
      - {atMs: 3380.780398, client: 63, f: read, key: s4, node: n1}
      - {atMs: 3396.39765, client: 61, f: add, key: s5, value: 16, node: n3}
      - {atMs: 3396.53673, client: 4, f: read, key: s4, node: n1}
      - {atMs: 3397.331658, client: 58, f: read, key: s4, node: n3}
      - {atMs: 3406.796534, client: 52, f: add, key: s5, value: 15, node: n3}
      - {atMs: 3409.506327, client: 18, f: add, key: s4, value: 22, node: n1}
      - {atMs: 3410.409016, client: 10, f: read, key: s5, node: n3}
      - {atMs: 3410.846114, client: 71, f: read, key: s4, node: n3}
      - {atMs: 3423.570371, client: 3, f: read, key: s5, node: n1}
      - {atMs: 3423.879059, client: 8, f: read, key: s4, node: n1}
      - {atMs: 3480.284909, client: 0, f: add, key: s5, value: 24, node: n1}
      - {atMs: 3517.968244, client: 73, f: add, key: s5, value: 25, node: n1}
      - {atMs: 3518.041241, client: 1, f: add, key: s4, value: 23, node: n1}
      - {atMs: 3518.080875, client: 15, f: add, key: sx3, value: 13, node: n1}
      - {atMs: 3526.354061, client: 74, f: add, key: sx3, value: 14, node: n1}
      - {atMs: 3526.612003, client: 16, f: add, key: sx3, value: 15, node: n1}
      - {atMs: 3526.779577, client: 22, f: add, key: s4, value: 24, node: n1}
      - {atMs: 3529.980138, client: 19, f: add, key: s5, value: 26, node: n1}
      - {atMs: 3530.06109, client: 9, f: add, key: s5, value: 27, node: n1}
      - {atMs: 3588.035225, client: 37, f: add, key: s5, value: 28, node: n1}
      - {atMs: 3610.862362, client: 25, f: add, key: s5, value: 29, node: n1}
      - {atMs: 3611.145572, client: 5, f: add, key: s5, value: 30, node: n1}
      - {atMs: 3643.175095, client: 11, f: add, key: s4, value: 25, node: n1}
      - {atMs: 3643.309086, client: 34, f: add, key: s5, value: 31, node: n1}
      - {atMs: 3643.337489, client: 46, f: add, key: s4, value: 26, node: n3}
      - {atMs: 3643.367214, client: 6, f: read, key: s4, node: n1}
      - {atMs: 3643.415815, client: 28, f: read, key: s5, node: n1}
      - {atMs: 3643.436023, client: 17, f: read, key: s5, node: n3}
      - {atMs: 3679.17565, client: 20, f: add, key: s5, value: 32, node: n3}
      - {atMs: 3681.164142, client: 21, f: add, key: s5, value: 33, node: n3}
      - {atMs: 3688.052105, client: 31, f: add, key: s5, value: 34, node: n1}
      - {atMs: 3688.212555, client: 14, f: read, key: s5, node: n1}
      - {atMs: 3698.712489, client: 27, f: read, key: s4, node: n3}
      - {atMs: 3698.84151, client: 12, f: add, key: s4, value: 27, node: n3}
      - {atMs: 3735.338044, client: 43, f: read, key: s5, node: n3}
      - {atMs: 3735.490139, client: 40, f: add, key: s5, value: 35, node: n3}
      - {atMs: 3735.566892, client: 24, f: add, key: s4, value: 28, node: n3}
      - {atMs: 3735.595536, client: 2, f: read, key: s5, node: n3}
      - {atMs: 3735.623619, client: 29, f: read, key: s4, node: n3}
      - {atMs: 3784.704187, client: 35, f: read, key: s4, node: n3}
      - {atMs: 3790.015268, client: 23, f: add, key: s5, value: 36, node: n3}
      - {atMs: 3790.57206, client: 26, f: add, key: s5, value: 37, node: n3}
      - {atMs: 3803.275949, client: 36, f: add, key: s5, value: 38, node: n3}
      - {atMs: 3809.801323, client: 39, f: add, key: s5, value: 39, node: n3}
      - {atMs: 3839.28447, client: 30, f: add, key: s5, value: 40, node: n3}
      - {atMs: 3842.60245, client: 33, f: add, key: s5, value: 41, node: n3}
      - {atMs: 3842.735339, client: 48, f: read, key: s4, node: n3}
      - {atMs: 3863.577932, client: 32, f: read, key: s5, node: n3}
      - {atMs: 3875.322725, client: 49, f: read, key: s4, node: n3}
      - {atMs: 3875.583033, client: 45, f: add, key: s4, value: 29, node: n3}
      - {atMs: 3880.371476, client: 42, f: read, key: s4, node: n3}
      - {atMs: 3907.140632, client: 47, f: add, key: s4, value: 30, node: n3}
      - {atMs: 3927.896492, client: 41, f: read, key: s4, node: n3}
      - {atMs: 3940.16139, client: 38, f: read, key: s5, node: n3}
      - {atMs: 3940.271806, client: 44, f: add, key: s4, value: 31, node: n3}
      - {atMs: 3947.178213, client: 50, f: read, key: s5, node: n3}
      - {atMs: 3966.689945, client: 51, f: add, key: s5, value: 42, node: n3}
      - {atMs: 3966.838533, client: 60, f: add, key: s4, value: 32, node: n3}
      - {atMs: 3966.961223, client: 53, f: read, key: s5, node: n3}
      - {atMs: 4039.078822, client: 55, f: add, key: s5, value: 46, node: n3}
      - {atMs: 4065.937165, client: 56, f: add, key: s4, value: 36, node: n3}
      - {atMs: 4136.110133, client: 54, f: add, key: s5, value: 48, node: n3}
      - {atMs: 4148.174686, client: 57, f: add, key: s4, value: 40, node: n3}
      - {atMs: 4511.027669, client: 71, f: add, key: s5, value: 45, node: n3}
      - {atMs: 4512.521786, client: 10, f: add, key: s5, value: 44, node: n3}
      - {atMs: 4515.674076, client: 52, f: add, key: s4, value: 33, node: n3}
      - {atMs: 4516.002561, client: 58, f: add, key: s4, value: 34, node: n3}
      - {atMs: 4516.27462, client: 61, f: add, key: s5, value: 43, node: n3}
      - {atMs: 4516.500253, client: 59, f: read, key: s5, node: n3}
      - {atMs: 4516.70192, client: 72, f: add, key: s4, value: 37, node: n1}
      - {atMs: 4516.924326, client: 64, f: add, key: s4, value: 39, node: n1}
      - {atMs: 4523.594792, client: 65, f: add, key: s4, value: 38, node: n1}
      - {atMs: 4524.383318, client: 62, f: add, key: s4, value: 35, node: n1}
      - {atMs: 4525.211438, client: 66, f: add, key: s4, value: 41, node: n3}
      - {atMs: 4525.453942, client: 70, f: add, key: s5, value: 47, node: n1}
      - {atMs: 4525.688411, client: 68, f: add, key: s5, value: 50, node: n3}
      - {atMs: 4525.891, client: 13, f: read, key: s5, node: n3}
      - {atMs: 4526.173619, client: 7, f: add, key: s4, value: 43, node: n3}
      - {atMs: 4526.380426, client: 67, f: add, key: s5, value: 49, node: n3}
      - {atMs: 4526.631616, client: 63, f: add, key: s4, value: 42, node: n3}
      - {atMs: 4533.594118, client: 69, f: read, key: s4, node: n3}
