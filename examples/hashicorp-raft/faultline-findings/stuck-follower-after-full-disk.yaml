# n3 never caught up: its index is the same as at 3.575 s
#   2.318 s  n2 leads 3 nodes
#   3.243 s  the disk of n3 is full
#   3.575 s  n3 reports the index that it still has at the end
#   4.655 s  the disk of n3 is no longer full
# To test it: npx faultline test

version: 3
system: hashicorp-raft
kinds: [no recovery]
needs: [disk]
replay:
  rate: {failed: 4, replays: 26}
  checked:
    successes: {load: {read: 112, add: 254}, final: {read: 15}}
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
      nemesis: disk
      environment: local
      network: namespaces
      nodes: 3
      concurrency: '75'
      rate: 150
      timeLimit: 2508.849795ms
      seed: 475975282
      bugs: []
      options: {}
      failover: 2s
    leaders: [{node: n2, atMs: 0, untilMs: 634.309421}]
    progressTest: false
    final: true
    endedMs: 2568.519669
    actions:
      - {kind: fill-disk, node: n3, atMs: 651.760766, untilMs: 2064.155738, leader: n2}
    operations:
      - {atMs: 11.345025, client: 4, f: read, key: s1, node: n2}
      - {atMs: 11.548776, client: 18, f: add, key: s1, value: 32, node: n2}
      - {atMs: 27.410707, client: 8, f: add, key: s0, value: 27, node: n2}
      - {atMs: 27.63686, client: 1, f: read, key: sx0, node: n2}
      - {atMs: 55.721588, client: 74, f: read, key: s0, node: n2}
      - {atMs: 90.927526, client: 21, f: add, key: s0, value: 28, node: n2}
      - {atMs: 95.327041, client: 20, f: add, key: s0, value: 29, node: n2}
      - {atMs: 95.467765, client: 17, f: read, key: s1, node: n2}
      - {atMs: 116.53604, client: 41, f: add, key: s1, value: 33, node: n2}
      - {atMs: 116.725775, client: 14, f: add, key: s1, value: 34, node: n2}
      - {atMs: 116.783774, client: 38, f: read, key: s0, node: n2}
      - {atMs: 116.877429, client: 56, f: add, key: s1, value: 35, node: n2}
      - {atMs: 116.925499, client: 33, f: add, key: s0, value: 30, node: n2}
      - {atMs: 116.970273, client: 68, f: read, key: s1, node: n2}
      - {atMs: 117.020717, client: 62, f: add, key: s0, value: 31, node: n2}
      - {atMs: 117.104764, client: 53, f: add, key: s0, value: 32, node: n2}
      - {atMs: 148.98118, client: 35, f: add, key: s1, value: 36, node: n2}
      - {atMs: 149.150948, client: 27, f: add, key: s1, value: 37, node: n2}
      - {atMs: 149.190522, client: 24, f: add, key: s0, value: 33, node: n2}
      - {atMs: 149.217493, client: 29, f: add, key: s0, value: 34, node: n2}
      - {atMs: 149.23746, client: 30, f: add, key: s1, value: 38, node: n2}
      - {atMs: 149.259852, client: 36, f: read, key: s1, node: n2}
      - {atMs: 149.321307, client: 39, f: add, key: s1, value: 39, node: n2}
      - {atMs: 149.347887, client: 26, f: add, key: s0, value: 35, node: n2}
      - {atMs: 149.376831, client: 22, f: add, key: s0, value: 36, node: n2}
      - {atMs: 149.421795, client: 10, f: add, key: s0, value: 37, node: n2}
      - {atMs: 149.463864, client: 32, f: add, key: s1, value: 40, node: n2}
      - {atMs: 212.19359, client: 7, f: read, key: s1, node: n2}
      - {atMs: 212.384879, client: 23, f: add, key: s0, value: 38, node: n2}
      - {atMs: 212.482622, client: 42, f: add, key: s0, value: 39, node: n2}
      - {atMs: 212.517477, client: 16, f: read, key: s1, node: n2}
      - {atMs: 212.557201, client: 13, f: read, key: s0, node: n2}
      - {atMs: 212.580675, client: 67, f: add, key: s1, value: 41, node: n2}
      - {atMs: 212.605171, client: 48, f: read, key: s0, node: n2}
      - {atMs: 252.14416, client: 64, f: add, key: s0, value: 40, node: n2}
      - {atMs: 252.289732, client: 51, f: read, key: s0, node: n2}
      - {atMs: 252.367888, client: 45, f: add, key: s1, value: 42, node: n2}
      - {atMs: 252.409035, client: 61, f: read, key: s1, node: n2}
      - {atMs: 252.438981, client: 60, f: add, key: s0, value: 41, node: n2}
      - {atMs: 252.461754, client: 49, f: add, key: s0, value: 42, node: n2}
      - {atMs: 252.482192, client: 43, f: read, key: s0, node: n2}
      - {atMs: 252.504714, client: 40, f: read, key: s1, node: n2}
      - {atMs: 252.522397, client: 57, f: add, key: s1, value: 43, node: n2}
      - {atMs: 319.778216, client: 37, f: add, key: sx0, value: 7, node: n2}
      - {atMs: 319.957812, client: 54, f: add, key: sx0, value: 8, node: n2}
      - {atMs: 320.010411, client: 34, f: add, key: sx0, value: 9, node: n2}
      - {atMs: 320.073559, client: 55, f: add, key: s0, value: 43, node: n2}
      - {atMs: 320.099658, client: 25, f: add, key: s0, value: 44, node: n2}
      - {atMs: 320.123061, client: 66, f: read, key: s0, node: n2}
      - {atMs: 320.184346, client: 52, f: add, key: s0, value: 45, node: n2}
      - {atMs: 320.209884, client: 63, f: add, key: s0, value: 46, node: n2}
      - {atMs: 320.22917, client: 28, f: add, key: s0, value: 47, node: n2}
      - {atMs: 320.25055, client: 31, f: add, key: s1, value: 44, node: n2}
      - {atMs: 320.269365, client: 72, f: add, key: s0, value: 48, node: n2}
      - {atMs: 323.140239, client: 69, f: read, key: s1, node: n2}
      - {atMs: 458.069477, client: 46, f: add, key: s1, value: 45, node: n2}
      - {atMs: 458.255906, client: 44, f: add, key: s1, value: 46, node: n2}
      - {atMs: 458.315658, client: 50, f: add, key: s0, value: 49, node: n2}
      - {atMs: 458.375881, client: 71, f: read, key: s0, node: n2}
      - {atMs: 458.450651, client: 58, f: add, key: s0, value: 50, node: n2}
      - {atMs: 458.47655, client: 65, f: add, key: s0, value: 51, node: n2}
      - {atMs: 458.49813, client: 47, f: add, key: s1, value: 47, node: n2}
      - {atMs: 458.516925, client: 19, f: add, key: s1, value: 48, node: n2}
      - {atMs: 458.538776, client: 59, f: add, key: s0, value: 52, node: n2}
      - {atMs: 458.55708, client: 5, f: add, key: s0, value: 53, node: n2}
      - {atMs: 458.575034, client: 0, f: add, key: s1, value: 49, node: n2}
      - {atMs: 458.593909, client: 2, f: add, key: s0, value: 54, node: n2}
      - {atMs: 458.612694, client: 3, f: read, key: s0, node: n2}
      - {atMs: 458.635487, client: 6, f: add, key: s0, value: 55, node: n2}
      - {atMs: 458.654292, client: 12, f: add, key: s1, value: 50, node: n2}
      - {atMs: 458.671605, client: 9, f: read, key: s1, node: n2}
      - {atMs: 458.689618, client: 70, f: add, key: s1, value: 51, node: n2}
      - {atMs: 458.707472, client: 73, f: add, key: s1, value: 52, node: n2}
      - {atMs: 576.000539, client: 11, f: add, key: s1, value: 53, node: n2}
      - {atMs: 576.156631, client: 15, f: add, key: s1, value: 54, node: n2}
      - {atMs: 576.186237, client: 4, f: read, key: s1, node: n2}
      - {atMs: 634.774211, client: 18, f: read, key: s1, node: n2}
      - {atMs: 644.319858, client: 8, f: read, key: s0, node: n2}
      - {atMs: 644.83904, client: 1, f: read, key: s0, node: n2}
      - {atMs: 678.699881, client: 74, f: add, key: s1, value: 55, node: n2}
      - {atMs: 704.447074, client: 17, f: read, key: s0, node: n2}
      - {atMs: 704.867621, client: 21, f: add, key: s0, value: 64, node: n2}
      - {atMs: 705.231121, client: 20, f: add, key: s0, value: 63, node: n2}
      - {atMs: 705.540871, client: 38, f: add, key: s1, value: 60, node: n2}
      - {atMs: 723.31492, client: 53, f: read, key: s1, node: n2}
      - {atMs: 729.601518, client: 33, f: add, key: s0, value: 57, node: n2}
      - {atMs: 730.195299, client: 14, f: add, key: s1, value: 61, node: n2}
      - {atMs: 730.474081, client: 56, f: add, key: s0, value: 58, node: n2}
      - {atMs: 730.833003, client: 41, f: read, key: s1, node: n2}
      - {atMs: 741.229683, client: 68, f: read, key: s1, node: n2}
      - {atMs: 744.990112, client: 62, f: read, key: s1, node: n2}
      - {atMs: 745.556141, client: 36, f: read, key: s1, node: n2}
      - {atMs: 760.426124, client: 27, f: add, key: s0, value: 59, node: n2}
      - {atMs: 760.954664, client: 35, f: read, key: s0, node: n2}
      - {atMs: 774.454513, client: 29, f: add, key: s1, value: 59, node: n2}
      - {atMs: 779.74753, client: 24, f: add, key: s0, value: 61, node: n2}
      - {atMs: 780.732814, client: 30, f: add, key: s0, value: 60, node: n2}
      - {atMs: 794.215942, client: 55, f: add, key: s1, value: 64, node: n2}
      - {atMs: 795.459069, client: 39, f: read, key: s1, node: n2}
      - {atMs: 795.889154, client: 60, f: read, key: s0, node: n2}
      - {atMs: 813.438943, client: 26, f: add, key: s1, value: 58, node: n2}
      - {atMs: 813.518332, client: 45, f: add, key: s1, value: 65, node: n2}
      - {atMs: 813.544361, client: 64, f: add, key: s0, value: 67, node: n2}
      - {atMs: 814.247036, client: 22, f: add, key: s1, value: 56, node: n2}
      - {atMs: 814.534484, client: 67, f: read, key: s1, node: n2}
      - {atMs: 814.758403, client: 10, f: add, key: s1, value: 57, node: n2}
      - {atMs: 814.977633, client: 23, f: read, key: s0, node: n2}
      - {atMs: 821.108489, client: 34, f: add, key: s1, value: 67, node: n2}
      - {atMs: 821.643851, client: 16, f: add, key: s0, value: 65, node: n2}
      - {atMs: 822.067183, client: 13, f: add, key: s1, value: 63, node: n2}
      - {atMs: 822.640456, client: 48, f: read, key: s1, node: n2}
      - {atMs: 847.630853, client: 40, f: read, key: s1, node: n2}
      - {atMs: 847.929803, client: 54, f: add, key: s0, value: 68, node: n2}
      - {atMs: 848.236587, client: 37, f: read, key: sx0, node: n2}
      - {atMs: 848.360338, client: 43, f: add, key: s0, value: 69, node: n2}
      - {atMs: 849.21039, client: 7, f: add, key: s1, value: 62, node: n2}
      - {atMs: 849.626559, client: 32, f: add, key: s0, value: 56, node: n2}
      - {atMs: 863.492914, client: 49, f: add, key: s1, value: 68, node: n2}
      - {atMs: 863.616846, client: 57, f: add, key: s1, value: 69, node: n2}
      - {atMs: 864.58089, client: 42, f: add, key: s0, value: 62, node: n2}
      - {atMs: 865.79342, client: 61, f: add, key: s1, value: 66, node: n2}
      - {atMs: 866.26928, client: 51, f: add, key: s0, value: 66, node: n2}
      - {atMs: 890.396571, client: 72, f: add, key: s1, value: 70, node: n2}
      - {atMs: 910.560664, client: 47, f: add, key: s1, value: 71, node: n2}
      - {atMs: 910.701808, client: 31, f: read, key: s1, node: n2}
      - {atMs: 933.733479, client: 25, f: add, key: s1, value: 73, node: n2}
      - {atMs: 933.874503, client: 28, f: add, key: s0, value: 70, node: n2}
      - {atMs: 933.910129, client: 63, f: add, key: s0, value: 71, node: n2}
      - {atMs: 933.932822, client: 58, f: read, key: s1, node: n2}
      - {atMs: 966.438947, client: 65, f: add, key: s0, value: 72, node: n2}
      - {atMs: 966.663757, client: 52, f: add, key: s1, value: 75, node: n2}
      - {atMs: 966.736744, client: 66, f: read, key: s1, node: n2}
      - {atMs: 966.82559, client: 50, f: read, key: s0, node: n2}
      - {atMs: 966.879531, client: 69, f: add, key: s1, value: 76, node: n2}
      - {atMs: 966.923453, client: 44, f: add, key: s1, value: 77, node: n2}
      - {atMs: 983.72393, client: 46, f: add, key: s1, value: 78, node: n2}
      - {atMs: 1032.212941, client: 15, f: add, key: s0, value: 73, node: n2}
      - {atMs: 1032.460134, client: 11, f: add, key: s1, value: 83, node: n2}
      - {atMs: 1058.899874, client: 4, f: read, key: s2, node: n2}
      - {atMs: 1059.173035, client: 18, f: add, key: s0, value: 75, node: n2}
      - {atMs: 1059.263374, client: 73, f: read, key: s0, node: n2}
      - {atMs: 1069.35311, client: 70, f: add, key: s2, value: 1, node: n2}
      - {atMs: 1069.535381, client: 12, f: add, key: s0, value: 76, node: n2}
      - {atMs: 1069.576999, client: 6, f: add, key: s2, value: 2, node: n2}
      - {atMs: 1080.691312, client: 2, f: read, key: s2, node: n2}
      - {atMs: 1111.056189, client: 0, f: add, key: s2, value: 3, node: n2}
      - {atMs: 1111.229524, client: 5, f: add, key: s2, value: 4, node: n2}
      - {atMs: 1111.268907, client: 59, f: add, key: s2, value: 5, node: n2}
      - {atMs: 1111.292742, client: 19, f: read, key: s2, node: n2}
      - {atMs: 1129.320787, client: 74, f: add, key: s1, value: 81, node: n2}
      - {atMs: 1130.240598, client: 8, f: read, key: s1, node: n2}
      - {atMs: 1130.786259, client: 1, f: read, key: s2, node: n2}
      - {atMs: 1191.636308, client: 71, f: add, key: s2, value: 7, node: n2}
      - {atMs: 1192.987878, client: 56, f: add, key: s2, value: 6, node: n2}
      - {atMs: 1201.349739, client: 62, f: add, key: s1, value: 82, node: n2}
      - {atMs: 1202.929797, client: 42, f: read, key: s2, node: n2}
      - {atMs: 1214.639785, client: 33, f: add, key: s0, value: 78, node: n2}
      - {atMs: 1214.801087, client: 20, f: add, key: s0, value: 79, node: n2}
      - {atMs: 1214.841022, client: 17, f: read, key: s2, node: n2}
      - {atMs: 1216.868166, client: 30, f: read, key: s0, node: n2}
      - {atMs: 1218.054878, client: 27, f: add, key: s0, value: 77, node: n2}
      - {atMs: 1218.315475, client: 26, f: add, key: s1, value: 79, node: n2}
      - {atMs: 1235.812196, client: 36, f: add, key: s1, value: 80, node: n2}
      - {atMs: 1235.883739, client: 9, f: add, key: s0, value: 80, node: n2}
      - {atMs: 1235.908846, client: 68, f: add, key: s2, value: 8, node: n2}
      - {atMs: 1235.941357, client: 3, f: add, key: s2, value: 9, node: n2}
      - {atMs: 1235.962787, client: 21, f: read, key: s2, node: n2}
      - {atMs: 1236.616731, client: 39, f: add, key: s1, value: 74, node: n2}
      - {atMs: 1237.087332, client: 32, f: read, key: s0, node: n2}
      - {atMs: 1244.963846, client: 29, f: read, key: s0, node: n2}
      - {atMs: 1245.104258, client: 35, f: add, key: s0, value: 83, node: n2}
      - {atMs: 1245.978655, client: 23, f: add, key: s0, value: 74, node: n2}
      - {atMs: 1251.388661, client: 13, f: read, key: s0, node: n2}
      - {atMs: 1251.936256, client: 14, f: read, key: s2, node: n2}
      - {atMs: 1252.860066, client: 10, f: add, key: s0, value: 81, node: n2}
      - {atMs: 1253.441263, client: 22, f: add, key: s0, value: 82, node: n2}
      - {atMs: 1254.067415, client: 48, f: add, key: s1, value: 72, node: n2}
      - {atMs: 1283.705161, client: 41, f: add, key: s2, value: 10, node: n2}
      - {atMs: 1283.863598, client: 16, f: add, key: s2, value: 11, node: n2}
      - {atMs: 1283.906738, client: 67, f: add, key: s2, value: 12, node: n2}
      - {atMs: 1283.930322, client: 7, f: add, key: s2, value: 13, node: n2}
      - {atMs: 1283.951492, client: 53, f: add, key: s2, value: 14, node: n2}
      - {atMs: 1283.974906, client: 24, f: read, key: s2, node: n2}
      - {atMs: 1284.072338, client: 38, f: add, key: s2, value: 15, node: n2}
      - {atMs: 1308.778693, client: 40, f: add, key: s0, value: 84, node: n2}
      - {atMs: 1308.911001, client: 43, f: add, key: s2, value: 16, node: n2}
      - {atMs: 1308.950555, client: 72, f: add, key: s2, value: 17, node: n2}
      - {atMs: 1308.993786, client: 34, f: add, key: s0, value: 85, node: n2}
      - {atMs: 1309.067844, client: 54, f: add, key: s2, value: 18, node: n2}
      - {atMs: 1309.101778, client: 64, f: add, key: s2, value: 19, node: n2}
      - {atMs: 1309.124641, client: 61, f: add, key: s0, value: 86, node: n2}
      - {atMs: 1309.151842, client: 51, f: read, key: s0, node: n2}
      - {atMs: 1341.96433, client: 37, f: add, key: sx0, value: 13, node: n2}
      - {atMs: 1342.194901, client: 45, f: add, key: sx0, value: 14, node: n2}
      - {atMs: 1342.245506, client: 55, f: add, key: sx0, value: 15, node: n2}
      - {atMs: 1342.274159, client: 49, f: read, key: s2, node: n2}
      - {atMs: 1342.345112, client: 60, f: read, key: s2, node: n2}
      - {atMs: 1342.370059, client: 57, f: read, key: s3, node: n2}
      - {atMs: 1398.716327, client: 44, f: read, key: s3, node: n2}
      - {atMs: 1407.96535, client: 2, f: add, key: s2, value: 21, node: n2}
      - {atMs: 1408.215327, client: 31, f: add, key: s2, value: 22, node: n2}
      - {atMs: 1408.261404, client: 47, f: add, key: s3, value: 2, node: n2}
      - {atMs: 1408.309463, client: 12, f: add, key: s2, value: 23, node: n2}
      - {atMs: 1408.333288, client: 28, f: add, key: s3, value: 3, node: n2}
      - {atMs: 1408.376659, client: 6, f: add, key: s2, value: 24, node: n2}
      - {atMs: 1408.399662, client: 63, f: add, key: s2, value: 25, node: n2}
      - {atMs: 1419.163079, client: 0, f: add, key: s2, value: 20, node: n2}
      - {atMs: 1429.579617, client: 25, f: add, key: s3, value: 4, node: n2}
      - {atMs: 1429.668834, client: 58, f: add, key: s2, value: 26, node: n2}
      - {atMs: 1429.700563, client: 70, f: add, key: s3, value: 5, node: n2}
      - {atMs: 1429.722013, client: 73, f: add, key: s3, value: 6, node: n2}
      - {atMs: 1456.247123, client: 65, f: add, key: s2, value: 27, node: n2}
      - {atMs: 1456.382326, client: 52, f: read, key: s3, node: n2}
      - {atMs: 1456.458799, client: 1, f: add, key: s2, value: 28, node: n2}
      - {atMs: 1456.489977, client: 18, f: add, key: s3, value: 7, node: n2}
      - {atMs: 1456.510586, client: 50, f: add, key: s3, value: 8, node: n2}
      - {atMs: 1456.530834, client: 4, f: read, key: s3, node: n2}
      - {atMs: 1470.071589, client: 66, f: add, key: s2, value: 29, node: n2}
      - {atMs: 1470.219957, client: 11, f: read, key: s3, node: n2}
      - {atMs: 1470.294586, client: 15, f: add, key: s2, value: 30, node: n2}
      - {atMs: 1482.444228, client: 39, f: read, key: s2, node: n2}
      - {atMs: 1482.777371, client: 69, f: read, key: s2, node: n2}
      - {atMs: 1482.832615, client: 56, f: add, key: s3, value: 9, node: n2}
      - {atMs: 1504.533444, client: 74, f: add, key: s2, value: 31, node: n2}
      - {atMs: 1512.697666, client: 23, f: read, key: s2, node: n2}
      - {atMs: 1537.845137, client: 19, f: add, key: s3, value: 11, node: n2}
      - {atMs: 1538.070719, client: 59, f: read, key: s2, node: n2}
      - {atMs: 1538.147923, client: 8, f: add, key: s3, value: 12, node: n2}
      - {atMs: 1559.529375, client: 5, f: read, key: s3, node: n2}
      - {atMs: 1559.63378, client: 36, f: add, key: s2, value: 32, node: n2}
      - {atMs: 1559.684996, client: 46, f: add, key: s2, value: 33, node: n2}
      - {atMs: 1559.708961, client: 26, f: read, key: s2, node: n2}
      - {atMs: 1560.594879, client: 48, f: add, key: s3, value: 1, node: n2}
      - {atMs: 1561.131344, client: 62, f: add, key: s3, value: 10, node: n2}
      - {atMs: 1561.96844, client: 42, f: add, key: s2, value: 34, node: n2}
      - {atMs: 1586.608742, client: 38, f: add, key: s2, value: 36, node: n2}
      - {atMs: 1586.790211, client: 53, f: add, key: s2, value: 37, node: n2}
      - {atMs: 1586.823063, client: 7, f: add, key: s3, value: 13, node: n2}
      - {atMs: 1586.843962, client: 16, f: add, key: s2, value: 38, node: n2}
      - {atMs: 1586.863088, client: 71, f: add, key: s2, value: 39, node: n2}
      - {atMs: 1586.883286, client: 67, f: add, key: s3, value: 14, node: n2}
      - {atMs: 1705.099782, client: 41, f: add, key: s3, value: 15, node: n2}
      - {atMs: 1705.189499, client: 30, f: add, key: s3, value: 16, node: n2}
      - {atMs: 1705.221509, client: 24, f: read, key: s2, node: n2}
      - {atMs: 1705.290088, client: 27, f: add, key: s2, value: 40, node: n2}
      - {atMs: 1732.151216, client: 45, f: add, key: s2, value: 35, node: n2}
      - {atMs: 1732.850795, client: 54, f: add, key: s2, value: 41, node: n2}
      - {atMs: 1750.73457, client: 51, f: read, key: s2, node: n2}
      - {atMs: 1750.834307, client: 64, f: read, key: sx0, node: n2}
      - {atMs: 1750.868801, client: 33, f: add, key: s3, value: 17, node: n2}
      - {atMs: 1750.91619, client: 20, f: add, key: s3, value: 18, node: n2}
      - {atMs: 1750.939393, client: 34, f: add, key: s2, value: 42, node: n2}
      - {atMs: 1750.959882, client: 17, f: add, key: s3, value: 19, node: n2}
      - {atMs: 1750.981082, client: 9, f: read, key: s3, node: n2}
      - {atMs: 1751.06587, client: 68, f: add, key: s2, value: 45, node: n2}
      - {atMs: 1751.090777, client: 3, f: add, key: s2, value: 46, node: n2}
      - {atMs: 1778.306409, client: 40, f: add, key: s2, value: 43, node: n2}
      - {atMs: 1778.383423, client: 10, f: add, key: s3, value: 23, node: n2}
      - {atMs: 1778.411546, client: 21, f: read, key: s3, node: n2}
      - {atMs: 1778.470466, client: 32, f: add, key: s2, value: 47, node: n2}
      - {atMs: 1778.507515, client: 22, f: add, key: s2, value: 48, node: n2}
      - {atMs: 1778.529937, client: 35, f: read, key: s2, node: n2}
      - {atMs: 1778.565423, client: 29, f: add, key: s2, value: 49, node: n2}
      - {atMs: 1778.592735, client: 14, f: add, key: s2, value: 50, node: n2}
      - {atMs: 1790.944444, client: 61, f: add, key: s2, value: 44, node: n2}
      - {atMs: 1802.160859, client: 13, f: read, key: s3, node: n2}
      - {atMs: 1802.944315, client: 43, f: add, key: s3, value: 20, node: n2}
      - {atMs: 1803.576799, client: 60, f: add, key: s3, value: 24, node: n2}
      - {atMs: 1804.014729, client: 49, f: add, key: s3, value: 26, node: n2}
      - {atMs: 1804.324319, client: 37, f: add, key: s3, value: 25, node: n2}
      - {atMs: 1804.657993, client: 72, f: read, key: s3, node: n2}
      - {atMs: 1804.906448, client: 55, f: add, key: s3, value: 21, node: n2}
      - {atMs: 1805.200789, client: 57, f: add, key: s3, value: 22, node: n2}
      - {atMs: 1872.08396, client: 44, f: add, key: s2, value: 51, node: n2}
      - {atMs: 1893.345146, client: 52, f: add, key: s3, value: 30, node: n2}
      - {atMs: 1894.464812, client: 2, f: add, key: s3, value: 28, node: n2}
      - {atMs: 1894.954409, client: 47, f: add, key: s3, value: 31, node: n2}
      - {atMs: 1920.520112, client: 31, f: add, key: s3, value: 32, node: n2}
      - {atMs: 1921.292899, client: 12, f: add, key: s2, value: 53, node: n2}
      - {atMs: 1921.872584, client: 15, f: read, key: s2, node: n2}
      - {atMs: 1922.663725, client: 0, f: add, key: s3, value: 27, node: n2}
      - {atMs: 1922.908543, client: 1, f: read, key: s2, node: n2}
      - {atMs: 1934.532971, client: 25, f: read, key: s2, node: n2}
      - {atMs: 1934.674176, client: 63, f: add, key: sx0, value: 19, node: n2}
      - {atMs: 1934.744387, client: 28, f: add, key: sx0, value: 20, node: n2}
      - {atMs: 1947.610229, client: 70, f: read, key: s2, node: n2}
      - {atMs: 1947.733921, client: 6, f: add, key: s3, value: 33, node: n2}
      - {atMs: 1954.864868, client: 65, f: add, key: s2, value: 52, node: n2}
      - {atMs: 1967.61829, client: 58, f: read, key: s2, node: n2}
      - {atMs: 1968.500201, client: 73, f: add, key: s3, value: 29, node: n2}
      - {atMs: 1981.060481, client: 39, f: read, key: s2, node: n2}
      - {atMs: 1981.179283, client: 11, f: add, key: s2, value: 54, node: n2}
      - {atMs: 1981.23064, client: 50, f: add, key: s2, value: 55, node: n2}
      - {atMs: 1981.256728, client: 66, f: add, key: s3, value: 34, node: n2}
      - {atMs: 1981.281755, client: 18, f: add, key: s3, value: 35, node: n2}
      - {atMs: 1981.305309, client: 4, f: add, key: s3, value: 36, node: n2}
      - {atMs: 1984.461587, client: 23, f: add, key: sx0, value: 21, node: n2}
      - {atMs: 2017.716413, client: 69, f: read, key: s2, node: n2}
      - {atMs: 2030.153823, client: 48, f: read, key: s3, node: n2}
      - {atMs: 2030.25346, client: 74, f: add, key: s2, value: 57, node: n2}
      - {atMs: 2064.748677, client: 62, f: add, key: s2, value: 59, node: n2}
      - {atMs: 2064.890834, client: 59, f: read, key: s2, node: n2}
      - {atMs: 2064.972897, client: 19, f: add, key: s2, value: 60, node: n2}
      - {atMs: 2120.463113, client: 5, f: read, key: s3, node: n2}
      - {atMs: 2120.591553, client: 56, f: read, key: s2, node: n2}
      - {atMs: 2120.637179, client: 8, f: read, key: s2, node: n2}
      - {atMs: 2136.236197, client: 40, f: add, key: s3, value: 40, node: n2}
      - {atMs: 2136.888197, client: 9, f: read, key: s3, node: n2}
      - {atMs: 2137.342056, client: 43, f: read, key: s2, node: n2}
      - {atMs: 2144.378618, client: 61, f: add, key: s2, value: 61, node: n2}
      - {atMs: 2156.108543, client: 64, f: add, key: s3, value: 37, node: n2}
      - {atMs: 2156.888002, client: 33, f: add, key: s2, value: 58, node: n2}
      - {atMs: 2172.585455, client: 57, f: add, key: s3, value: 43, node: n2}
      - {atMs: 2172.714456, client: 46, f: add, key: s2, value: 62, node: n2}
      - {atMs: 2172.764019, client: 26, f: add, key: s2, value: 63, node: n2}
      - {atMs: 2172.787723, client: 36, f: add, key: s3, value: 44, node: n2}
      - {atMs: 2174.846587, client: 38, f: add, key: s2, value: 64, node: n2}
      - {atMs: 2174.901049, client: 32, f: add, key: s3, value: 45, node: n2}
      - {atMs: 2180.020892, client: 42, f: add, key: s3, value: 46, node: n2}
      - {atMs: 2180.095702, client: 60, f: read, key: s3, node: n2}
      - {atMs: 2191.237527, client: 53, f: add, key: s3, value: 47, node: n2}
      - {atMs: 2192.304474, client: 10, f: add, key: s3, value: 42, node: n2}
      - {atMs: 2193.175375, client: 20, f: add, key: s3, value: 38, node: n2}
      - {atMs: 2201.365365, client: 34, f: read, key: s3, node: n2}
      - {atMs: 2201.519213, client: 49, f: add, key: s2, value: 65, node: n2}
      - {atMs: 2209.030782, client: 17, f: add, key: s3, value: 39, node: n2}
      - {atMs: 2214.688503, client: 55, f: read, key: sx0, node: n2}
      - {atMs: 2214.844996, client: 22, f: read, key: s3, node: n2}
      - {atMs: 2214.913053, client: 7, f: add, key: s2, value: 66, node: n2}
      - {atMs: 2219.967804, client: 68, f: add, key: s3, value: 41, node: n2}
      - {atMs: 2220.109329, client: 13, f: read, key: s2, node: n2}
      - {atMs: 2227.336978, client: 37, f: add, key: s2, value: 67, node: n2}
      - {atMs: 2228.163274, client: 3, f: read, key: s3, node: n2}
      - {atMs: 2228.861732, client: 21, f: read, key: s3, node: n2}
      - {atMs: 2229.444513, client: 72, f: read, key: s3, node: n2}
      - {atMs: 2301.273752, client: 45, f: add, key: s2, value: 68, node: n2}
      - {atMs: 2301.440995, client: 35, f: add, key: s3, value: 48, node: n2}
      - {atMs: 2301.491249, client: 14, f: add, key: s3, value: 49, node: n2}
      - {atMs: 2301.533338, client: 16, f: add, key: s2, value: 69, node: n2}
      - {atMs: 2301.582269, client: 51, f: add, key: s2, value: 70, node: n2}
      - {atMs: 2301.624899, client: 30, f: add, key: s3, value: 50, node: n2}
      - {atMs: 2301.660786, client: 29, f: add, key: s3, value: 51, node: n2}
      - {atMs: 2301.697866, client: 71, f: add, key: s2, value: 71, node: n2}
      - {atMs: 2301.734183, client: 67, f: read, key: s2, node: n2}
      - {atMs: 2301.806539, client: 27, f: read, key: s2, node: n2}
      - {atMs: 2301.847055, client: 54, f: add, key: s2, value: 72, node: n2}
      - {atMs: 2301.886298, client: 41, f: add, key: s3, value: 52, node: n2}
      - {atMs: 2301.916515, client: 24, f: add, key: s2, value: 73, node: n2}
      - {atMs: 2384.264002, client: 2, f: read, key: s2, node: n2}
      - {atMs: 2384.388986, client: 44, f: read, key: s2, node: n2}
      - {atMs: 2384.441073, client: 52, f: add, key: s2, value: 76, node: n2}
      - {atMs: 2386.464451, client: 25, f: add, key: s2, value: 56, node: n2}
      - {atMs: 2409.468279, client: 0, f: read, key: s2, node: n2}
      - {atMs: 2429.938835, client: 58, f: add, key: s2, value: 74, node: n2}
      - {atMs: 2430.839531, client: 15, f: read, key: s3, node: n2}
      - {atMs: 2450.363746, client: 73, f: read, key: s2, node: n2}
      - {atMs: 2450.860035, client: 65, f: read, key: s2, node: n2}
      - {atMs: 2467.628222, client: 12, f: read, key: s3, node: n2}
      - {atMs: 2468.379087, client: 31, f: add, key: s2, value: 75, node: n2}
      - {atMs: 2508.264775, client: 48, f: add, key: s3, value: 53, node: n2}
      - {atMs: 2508.462955, client: 47, f: add, key: s3, value: 54, node: n2}
      - {atMs: 2508.545139, client: 1, f: add, key: s2, value: 77, node: n2}
      - {atMs: 2508.597337, client: 28, f: read, key: s2, node: n2}
      - {atMs: 2508.702905, client: 6, f: read, key: s2, node: n2}
      - {atMs: 2508.761304, client: 70, f: add, key: s2, value: 78, node: n2}
      - {atMs: 2508.813562, client: 23, f: add, key: s3, value: 55, node: n2}
      - {atMs: 2508.851703, client: 63, f: add, key: s2, value: 79, node: n2}
      - {atMs: 2508.890526, client: 39, f: add, key: s3, value: 56, node: n2}
      - {atMs: 2508.926573, client: 18, f: add, key: s3, value: 57, node: n2}
      - {atMs: 2508.964905, client: 66, f: add, key: s2, value: 80, node: n2}
      - {atMs: 2509.046839, client: 50, f: add, key: s3, value: 58, node: n2}
      - {atMs: 2509.079349, client: 11, f: read, key: s3, node: n2}
      - {atMs: 2804.195694, client: 20, f: add, key: s3, value: 59, node: n2}
