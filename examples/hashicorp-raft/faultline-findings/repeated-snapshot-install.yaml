# n3 never caught up: its index is the same as at 5.397 s
#   4.067 s  n2 leads 3 nodes
#   4.139 s  snapshot is ordered at n2: ok
#   4.139 s  n2 is partitioned from n3
#   5.241 s  n2 is reconnected
#   5.397 s  n3 reports the index that it still has at the end
# To test it: npx faultline test

version: 3
system: hashicorp-raft
kinds: [no recovery]
needs: [admin, partition]
replay:
  rate: {failed: 5, replays: 23}
  checked:
    successes: {load: {add: 150, read: 67}, final: {read: 18}}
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
      timeLimit: 3411.248005ms
      seed: 365887357
      bugs: []
      options: {trailing-logs: '4'}
    leaders: [{node: n3, atMs: 0, untilMs: 1110.561414}, {node: n2, atMs: 2243.971114, untilMs: 2243.971114}]
    elections: [{candidates: [n2, n1], leader: n2, atMs: 587.660054, untilMs: 2244.214019}]
    progressTest: false
    final: true
    endedMs: 3415.720328
    actions:
      - {kind: cut, links: [[n1, n3], [n3, n1]], atMs: 574.019933, untilMs: 2315.600359, leader: n3, step: {number: 1, episode: 1, name: compacted-successor, seed: 1280382531}}
      - {kind: cut, links: [[n2, n3], [n3, n2]], atMs: 574.019933, untilMs: 3417.517171, leader: n3, step: {number: 1, episode: 1, name: compacted-successor, seed: 1280382531}}
      - {kind: administer, order: snapshot, choice: 0.5, outcome: {node: n2, succeeded: true}, atMs: 2315.070687, untilMs: 2315.070687, leader: n2, step: {number: 1, episode: 1, name: compacted-successor, seed: 1280382531}}
    operations:
      - {atMs: 28.497662, client: 71, f: add, key: s2, value: 43, node: n3}
      - {atMs: 28.821097, client: 58, f: add, key: s2, value: 44, node: n3}
      - {atMs: 62.483717, client: 56, f: add, key: s3, value: 24, node: n3}
      - {atMs: 62.733374, client: 57, f: add, key: sx2, value: 1, node: n3}
      - {atMs: 62.932757, client: 54, f: add, key: sx2, value: 2, node: n3}
      - {atMs: 63.051339, client: 64, f: add, key: sx2, value: 3, node: n3}
      - {atMs: 95.250278, client: 65, f: add, key: s2, value: 45, node: n3}
      - {atMs: 109.551738, client: 72, f: add, key: s3, value: 25, node: n3}
      - {atMs: 119.946094, client: 70, f: add, key: s3, value: 26, node: n3}
      - {atMs: 135.095139, client: 62, f: read, key: s3, node: n3}
      - {atMs: 148.525097, client: 59, f: add, key: s3, value: 27, node: n3}
      - {atMs: 161.246499, client: 66, f: read, key: s2, node: n3}
      - {atMs: 194.294969, client: 63, f: add, key: s2, value: 46, node: n3}
      - {atMs: 220.969628, client: 68, f: add, key: s3, value: 28, node: n3}
      - {atMs: 221.152811, client: 67, f: add, key: s2, value: 47, node: n3}
      - {atMs: 232.408159, client: 69, f: add, key: s2, value: 48, node: n3}
      - {atMs: 232.615547, client: 3, f: add, key: s3, value: 29, node: n3}
      - {atMs: 300.745993, client: 13, f: read, key: s2, node: n3}
      - {atMs: 300.961746, client: 4, f: add, key: s2, value: 49, node: n3}
      - {atMs: 301.052246, client: 7, f: add, key: s3, value: 30, node: n3}
      - {atMs: 301.092521, client: 8, f: add, key: s2, value: 50, node: n3}
      - {atMs: 348.881853, client: 0, f: add, key: s3, value: 31, node: n3}
      - {atMs: 378.736995, client: 74, f: read, key: s2, node: n3}
      - {atMs: 379.048859, client: 73, f: add, key: s3, value: 32, node: n3}
      - {atMs: 379.222534, client: 1, f: add, key: s3, value: 33, node: n3}
      - {atMs: 392.794457, client: 18, f: add, key: s3, value: 34, node: n3}
      - {atMs: 410.193555, client: 16, f: add, key: s2, value: 51, node: n3}
      - {atMs: 421.916237, client: 19, f: read, key: s3, node: n3}
      - {atMs: 439.790464, client: 15, f: add, key: s3, value: 35, node: n3}
      - {atMs: 454.855021, client: 9, f: add, key: s3, value: 36, node: n3}
      - {atMs: 460.600847, client: 22, f: add, key: s3, value: 37, node: n3}
      - {atMs: 460.709319, client: 25, f: add, key: s3, value: 38, node: n3}
      - {atMs: 499.230082, client: 37, f: read, key: s2, node: n3}
      - {atMs: 516.762309, client: 11, f: read, key: sx2, node: n3}
      - {atMs: 516.98713, client: 5, f: add, key: s3, value: 39, node: n3}
      - {atMs: 529.357905, client: 6, f: read, key: s2, node: n3}
      - {atMs: 529.516091, client: 34, f: read, key: s3, node: n3}
      - {atMs: 546.663397, client: 31, f: add, key: s3, value: 40, node: n3}
      - {atMs: 547.035594, client: 14, f: add, key: s3, value: 41, node: n3}
      - {atMs: 556.707297, client: 28, f: add, key: s3, value: 42, node: n3}
      - {atMs: 588.232916, client: 21, f: add, key: s3, value: 43, node: n3}
      - {atMs: 617.975929, client: 20, f: read, key: s2, node: n3}
      - {atMs: 618.156096, client: 27, f: add, key: s3, value: 44, node: n3}
      - {atMs: 632.838539, client: 24, f: add, key: sx2, value: 7, node: n3}
      - {atMs: 633.060234, client: 17, f: add, key: sx2, value: 8, node: n3}
      - {atMs: 633.125135, client: 40, f: add, key: sx2, value: 9, node: n2}
      - {atMs: 675.941849, client: 12, f: add, key: s2, value: 52, node: n3}
      - {atMs: 676.128348, client: 2, f: add, key: s3, value: 45, node: n3}
      - {atMs: 716.777995, client: 43, f: read, key: s2, node: n2}
      - {atMs: 740.727985, client: 29, f: add, key: s2, value: 53, node: n2}
      - {atMs: 770.501444, client: 35, f: add, key: s3, value: 46, node: n2}
      - {atMs: 796.3036, client: 23, f: add, key: s3, value: 47, node: n2}
      - {atMs: 801.437139, client: 26, f: add, key: s3, value: 48, node: n2}
      - {atMs: 830.549632, client: 36, f: add, key: s3, value: 49, node: n2}
      - {atMs: 840.094858, client: 39, f: add, key: s2, value: 54, node: n2}
      - {atMs: 848.508206, client: 30, f: add, key: s2, value: 55, node: n2}
      - {atMs: 865.402869, client: 33, f: add, key: s2, value: 56, node: n2}
      - {atMs: 865.548682, client: 32, f: add, key: s2, value: 57, node: n2}
      - {atMs: 865.599006, client: 46, f: add, key: s2, value: 58, node: n2}
      - {atMs: 883.965875, client: 49, f: add, key: s3, value: 50, node: n2}
      - {atMs: 884.15027, client: 42, f: read, key: s3, node: n2}
      - {atMs: 884.243505, client: 45, f: add, key: s3, value: 51, node: n2}
      - {atMs: 892.435188, client: 41, f: add, key: s2, value: 59, node: n2}
      - {atMs: 915.726735, client: 44, f: add, key: s2, value: 60, node: n2}
      - {atMs: 916.021466, client: 47, f: read, key: s2, node: n2}
      - {atMs: 928.265384, client: 38, f: read, key: s3, node: n2}
      - {atMs: 951.360073, client: 50, f: add, key: s3, value: 52, node: n2}
      - {atMs: 951.559266, client: 51, f: add, key: s3, value: 53, node: n2}
      - {atMs: 951.623797, client: 48, f: add, key: s3, value: 54, node: n3}
      - {atMs: 965.166045, client: 53, f: read, key: s2, node: n3}
      - {atMs: 965.312058, client: 10, f: add, key: s2, value: 61, node: n3}
      - {atMs: 982.299836, client: 55, f: read, key: s3, node: n3}
      - {atMs: 982.455417, client: 52, f: add, key: s3, value: 55, node: n3}
      - {atMs: 1005.767742, client: 60, f: add, key: s2, value: 62, node: n3}
      - {atMs: 1005.992032, client: 61, f: add, key: s3, value: 56, node: n3}
      - {atMs: 1006.067954, client: 71, f: add, key: s3, value: 57, node: n3}
      - {atMs: 1006.129349, client: 58, f: add, key: s3, value: 58, node: n3}
      - {atMs: 1073.896695, client: 56, f: read, key: s2, node: n3}
      - {atMs: 1074.027199, client: 54, f: read, key: s2, node: n3}
      - {atMs: 1074.077954, client: 57, f: read, key: s2, node: n3}
      - {atMs: 1110.757401, client: 64, f: read, key: sx2, node: n3}
      - {atMs: 1128.183118, client: 65, f: read, key: s2, node: n3}
      - {atMs: 1128.378273, client: 72, f: add, key: s3, value: 59, node: n3}
      - {atMs: 1142.066715, client: 70, f: add, key: s2, value: 63, node: n3}
      - {atMs: 1172.7836, client: 62, f: add, key: s3, value: 60, node: n3}
      - {atMs: 1217.400524, client: 59, f: add, key: s2, value: 64, node: n3}
      - {atMs: 1217.588596, client: 66, f: add, key: s3, value: 61, node: n3}
      - {atMs: 1246.729852, client: 63, f: add, key: s2, value: 65, node: n3}
      - {atMs: 1247.085878, client: 68, f: add, key: s2, value: 66, node: n3}
      - {atMs: 1247.212916, client: 67, f: add, key: s2, value: 67, node: n3}
      - {atMs: 1247.29536, client: 69, f: add, key: sx2, value: 13, node: n3}
      - {atMs: 1247.357086, client: 3, f: add, key: sx2, value: 14, node: n3}
      - {atMs: 1247.412479, client: 13, f: add, key: sx2, value: 15, node: n3}
      - {atMs: 1417.383809, client: 4, f: add, key: s2, value: 68, node: n3}
      - {atMs: 1417.547776, client: 7, f: add, key: s3, value: 62, node: n3}
      - {atMs: 1417.625572, client: 8, f: read, key: s2, node: n3}
      - {atMs: 1417.708207, client: 0, f: add, key: s3, value: 63, node: n3}
      - {atMs: 1417.766837, client: 1, f: read, key: s2, node: n3}
      - {atMs: 1417.820798, client: 74, f: read, key: s2, node: n3}
      - {atMs: 1417.902871, client: 73, f: add, key: s3, value: 64, node: n3}
      - {atMs: 1417.961321, client: 18, f: add, key: s2, value: 69, node: n3}
      - {atMs: 1418.011014, client: 16, f: add, key: s2, value: 70, node: n3}
      - {atMs: 1467.862735, client: 19, f: read, key: s3, node: n3}
      - {atMs: 1468.055947, client: 15, f: read, key: s2, node: n3}
      - {atMs: 1507.612388, client: 9, f: add, key: s2, value: 71, node: n3}
      - {atMs: 1507.746509, client: 22, f: read, key: s2, node: n3}
      - {atMs: 1565.140538, client: 25, f: add, key: s3, value: 65, node: n3}
      - {atMs: 1582.07705, client: 37, f: add, key: s3, value: 66, node: n3}
      - {atMs: 1601.246431, client: 11, f: add, key: s3, value: 67, node: n3}
      - {atMs: 1645.227664, client: 5, f: add, key: s2, value: 72, node: n3}
      - {atMs: 1675.745137, client: 6, f: add, key: s3, value: 68, node: n3}
      - {atMs: 1683.241789, client: 34, f: read, key: s2, node: n3}
      - {atMs: 1696.932375, client: 31, f: add, key: s2, value: 73, node: n3}
      - {atMs: 1713.594573, client: 14, f: add, key: s2, value: 74, node: n3}
      - {atMs: 1721.581923, client: 28, f: read, key: s2, node: n3}
      - {atMs: 1729.241821, client: 46, f: add, key: s2, value: 75, node: n1}
      - {atMs: 1756.923044, client: 21, f: add, key: s3, value: 69, node: n1}
      - {atMs: 1757.436546, client: 20, f: read, key: s3, node: n1}
      - {atMs: 1802.798994, client: 27, f: add, key: s3, value: 70, node: n1}
      - {atMs: 1819.587739, client: 24, f: read, key: s2, node: n1}
      - {atMs: 1820.056026, client: 17, f: read, key: sx2, node: n1}
      - {atMs: 1831.903842, client: 40, f: read, key: s3, node: n1}
      - {atMs: 1832.236836, client: 12, f: add, key: s3, value: 71, node: n1}
      - {atMs: 1896.509701, client: 2, f: add, key: s2, value: 76, node: n1}
      - {atMs: 1901.761641, client: 43, f: add, key: s2, value: 77, node: n1}
      - {atMs: 1928.725331, client: 29, f: add, key: s2, value: 78, node: n1}
      - {atMs: 1953.439872, client: 35, f: add, key: s3, value: 72, node: n1}
      - {atMs: 1979.04023, client: 23, f: add, key: s3, value: 73, node: n1}
      - {atMs: 1983.866173, client: 26, f: add, key: s3, value: 74, node: n1}
      - {atMs: 2041.609256, client: 36, f: add, key: s2, value: 79, node: n1}
      - {atMs: 2048.033481, client: 39, f: add, key: sx2, value: 19, node: n1}
      - {atMs: 2059.585754, client: 30, f: add, key: sx2, value: 20, node: n1}
      - {atMs: 2060.004598, client: 33, f: add, key: sx2, value: 21, node: n1}
      - {atMs: 2079.71966, client: 32, f: add, key: s2, value: 80, node: n1}
      - {atMs: 2080.078883, client: 48, f: read, key: s3, node: n1}
      - {atMs: 2080.391839, client: 49, f: add, key: s3, value: 75, node: n1}
      - {atMs: 2080.646676, client: 42, f: add, key: s3, value: 76, node: n1}
      - {atMs: 2097.640495, client: 45, f: add, key: s3, value: 77, node: n1}
      - {atMs: 2098.077162, client: 41, f: read, key: s2, node: n1}
      - {atMs: 2142.167329, client: 47, f: add, key: s2, value: 81, node: n1}
      - {atMs: 2142.534216, client: 44, f: add, key: s2, value: 82, node: n1}
      - {atMs: 2142.807838, client: 38, f: add, key: s2, value: 83, node: n1}
      - {atMs: 2164.988606, client: 50, f: add, key: s3, value: 78, node: n1}
      - {atMs: 2167.416991, client: 51, f: add, key: s2, value: 84, node: n1}
      - {atMs: 2167.710681, client: 60, f: add, key: s3, value: 79, node: n1}
      - {atMs: 2214.873209, client: 53, f: add, key: s2, value: 85, node: n1}
      - {atMs: 2215.190493, client: 10, f: add, key: s2, value: 86, node: n1}
      - {atMs: 2215.358538, client: 55, f: read, key: s2, node: n1}
      - {atMs: 2244.685481, client: 52, f: read, key: s2, node: n2}
      - {atMs: 2245.029605, client: 58, f: read, key: s4, node: n2}
      - {atMs: 2245.2085, client: 61, f: read, key: s3, node: n2}
      - {atMs: 2245.357329, client: 71, f: add, key: s3, value: 80, node: n2}
      - {atMs: 2245.536033, client: 56, f: add, key: s4, value: 1, node: n2}
      - {atMs: 2245.684221, client: 54, f: read, key: s4, node: n2}
      - {atMs: 2245.848498, client: 57, f: add, key: s4, value: 2, node: n2}
      - {atMs: 2245.897169, client: 64, f: add, key: s4, value: 3, node: n3}
      - {atMs: 2245.933758, client: 65, f: add, key: s3, value: 81, node: n3}
      - {atMs: 2245.963744, client: 72, f: read, key: s3, node: n3}
      - {atMs: 2245.998359, client: 70, f: add, key: s3, value: 82, node: n3}
      - {atMs: 2246.027704, client: 62, f: add, key: s4, value: 4, node: n3}
      - {atMs: 2246.054724, client: 59, f: read, key: sx2, node: n3}
      - {atMs: 2246.081524, client: 66, f: read, key: s3, node: n3}
      - {atMs: 2246.105369, client: 63, f: read, key: s3, node: n3}
      - {atMs: 2246.138291, client: 68, f: read, key: s3, node: n3}
      - {atMs: 2246.161785, client: 67, f: read, key: s4, node: n3}
      - {atMs: 2246.186481, client: 69, f: add, key: s4, value: 5, node: n3}
      - {atMs: 2246.21273, client: 13, f: add, key: s3, value: 83, node: n3}
      - {atMs: 2246.238218, client: 3, f: add, key: s4, value: 6, node: n3}
      - {atMs: 2246.261501, client: 8, f: read, key: s3, node: n3}
      - {atMs: 2246.285957, client: 0, f: add, key: s4, value: 7, node: n3}
      - {atMs: 2246.307968, client: 7, f: add, key: sx3, value: 1, node: n3}
      - {atMs: 2246.330961, client: 4, f: add, key: sx3, value: 2, node: n3}
      - {atMs: 2246.3516, client: 18, f: add, key: sx3, value: 3, node: n3}
      - {atMs: 2246.375164, client: 73, f: add, key: s3, value: 84, node: n3}
      - {atMs: 2246.399389, client: 1, f: add, key: s4, value: 8, node: n3}
      - {atMs: 2246.420308, client: 74, f: add, key: s3, value: 85, node: n3}
      - {atMs: 2246.443131, client: 16, f: add, key: s3, value: 86, node: n3}
      - {atMs: 2246.465433, client: 15, f: add, key: s3, value: 87, node: n3}
      - {atMs: 2246.487093, client: 19, f: add, key: s3, value: 88, node: n3}
      - {atMs: 2246.508283, client: 22, f: add, key: s3, value: 89, node: n3}
      - {atMs: 2246.529102, client: 9, f: read, key: s4, node: n3}
      - {atMs: 2246.552206, client: 25, f: read, key: s3, node: n3}
      - {atMs: 2246.572724, client: 37, f: add, key: s3, value: 90, node: n3}
      - {atMs: 2246.595386, client: 11, f: add, key: s3, value: 91, node: n3}
      - {atMs: 2246.616035, client: 5, f: add, key: s4, value: 9, node: n3}
      - {atMs: 2246.637916, client: 34, f: read, key: s3, node: n3}
      - {atMs: 2246.659977, client: 6, f: add, key: s5, value: 1, node: n3}
      - {atMs: 2246.680926, client: 31, f: add, key: s5, value: 2, node: n3}
      - {atMs: 2246.702286, client: 14, f: read, key: s4, node: n3}
      - {atMs: 2246.723967, client: 46, f: read, key: s4, node: n2}
      - {atMs: 2246.743012, client: 28, f: add, key: s5, value: 3, node: n3}
      - {atMs: 2246.765234, client: 20, f: add, key: s5, value: 4, node: n2}
      - {atMs: 2246.785732, client: 21, f: add, key: s5, value: 5, node: n2}
      - {atMs: 2246.804828, client: 27, f: add, key: s5, value: 6, node: n2}
      - {atMs: 2246.850965, client: 17, f: add, key: s5, value: 7, node: n2}
      - {atMs: 2260.208517, client: 12, f: read, key: s5, node: n2}
      - {atMs: 2260.418169, client: 40, f: add, key: s4, value: 10, node: n2}
      - {atMs: 2260.493761, client: 24, f: add, key: s4, value: 11, node: n2}
      - {atMs: 2260.524939, client: 43, f: read, key: s5, node: n2}
      - {atMs: 2260.554014, client: 2, f: read, key: s4, node: n2}
      - {atMs: 2260.585322, client: 29, f: read, key: sx3, node: n2}
      - {atMs: 2260.610449, client: 35, f: add, key: s5, value: 8, node: n2}
      - {atMs: 2260.639294, client: 23, f: add, key: s5, value: 9, node: n2}
      - {atMs: 2260.661235, client: 26, f: add, key: s4, value: 12, node: n2}
      - {atMs: 2260.68552, client: 36, f: add, key: s5, value: 10, node: n2}
      - {atMs: 2260.711028, client: 39, f: read, key: s4, node: n2}
      - {atMs: 2260.739832, client: 41, f: add, key: s4, value: 13, node: n2}
      - {atMs: 2274.841056, client: 45, f: add, key: sx3, value: 8, node: n2}
      - {atMs: 2275.680978, client: 32, f: read, key: s4, node: n2}
      - {atMs: 2276.105483, client: 48, f: add, key: s5, value: 13, node: n2}
      - {atMs: 2289.687636, client: 30, f: add, key: s5, value: 11, node: n2}
      - {atMs: 2290.108664, client: 33, f: add, key: s5, value: 12, node: n2}
      - {atMs: 2290.428993, client: 42, f: add, key: sx3, value: 9, node: n2}
      - {atMs: 2290.731259, client: 49, f: add, key: sx3, value: 7, node: n2}
      - {atMs: 2295.699569, client: 38, f: read, key: s5, node: n2}
      - {atMs: 2324.412323, client: 60, f: add, key: s5, value: 14, node: n2}
      - {atMs: 2324.960459, client: 47, f: add, key: s4, value: 14, node: n2}
      - {atMs: 2325.312348, client: 44, f: add, key: s4, value: 15, node: n2}
      - {atMs: 2325.595327, client: 50, f: add, key: s4, value: 16, node: n2}
      - {atMs: 2325.897613, client: 51, f: read, key: s4, node: n2}
      - {atMs: 2386.181511, client: 52, f: add, key: s5, value: 15, node: n2}
      - {atMs: 2389.282266, client: 57, f: add, key: s5, value: 18, node: n2}
      - {atMs: 2390.831385, client: 56, f: add, key: s4, value: 19, node: n2}
      - {atMs: 2396.245148, client: 61, f: add, key: s5, value: 16, node: n2}
      - {atMs: 2398.22277, client: 71, f: read, key: s4, node: n2}
      - {atMs: 2399.845037, client: 54, f: add, key: s4, value: 18, node: n2}
      - {atMs: 2401.218137, client: 58, f: read, key: s4, node: n2}
      - {atMs: 2448.022785, client: 55, f: add, key: s4, value: 17, node: n2}
      - {atMs: 2450.575854, client: 10, f: read, key: s5, node: n2}
      - {atMs: 2450.858022, client: 53, f: read, key: s5, node: n2}
      - {atMs: 2495.460649, client: 4, f: read, key: s4, node: n3}
      - {atMs: 2496.546411, client: 7, f: read, key: s4, node: n3}
      - {atMs: 2503.018055, client: 16, f: add, key: sx3, value: 15, node: n3}
      - {atMs: 2512.843977, client: 22, f: add, key: s4, value: 24, node: n3}
      - {atMs: 2513.253032, client: 19, f: add, key: s5, value: 26, node: n3}
      - {atMs: 2513.549738, client: 15, f: add, key: sx3, value: 13, node: n3}
      - {atMs: 2513.830583, client: 0, f: add, key: s5, value: 24, node: n3}
      - {atMs: 2514.086392, client: 74, f: add, key: sx3, value: 14, node: n3}
      - {atMs: 2514.457146, client: 72, f: add, key: s5, value: 19, node: n3}
      - {atMs: 2514.842057, client: 66, f: read, key: s4, node: n3}
      - {atMs: 2531.611135, client: 37, f: add, key: s5, value: 28, node: n3}
      - {atMs: 2535.384047, client: 59, f: add, key: s5, value: 21, node: n3}
      - {atMs: 2535.918557, client: 73, f: add, key: s5, value: 25, node: n3}
      - {atMs: 2536.159048, client: 1, f: add, key: s4, value: 23, node: n3}
      - {atMs: 2536.384349, client: 18, f: add, key: s4, value: 22, node: n3}
      - {atMs: 2542.47538, client: 9, f: add, key: s5, value: 27, node: n3}
      - {atMs: 2543.201149, client: 64, f: add, key: s5, value: 17, node: n3}
      - {atMs: 2543.658345, client: 8, f: read, key: s4, node: n3}
      - {atMs: 2544.271252, client: 63, f: read, key: s4, node: n3}
      - {atMs: 2544.728938, client: 62, f: add, key: s4, value: 20, node: n3}
      - {atMs: 2545.067683, client: 68, f: read, key: sx3, node: n3}
      - {atMs: 2545.293956, client: 3, f: read, key: s5, node: n3}
      - {atMs: 2545.508978, client: 13, f: add, key: s4, value: 21, node: n3}
      - {atMs: 2545.725454, client: 69, f: add, key: s5, value: 22, node: n3}
      - {atMs: 2546.010056, client: 65, f: read, key: s4, node: n3}
      - {atMs: 2546.205252, client: 70, f: add, key: s5, value: 20, node: n3}
      - {atMs: 2546.51968, client: 67, f: add, key: s5, value: 23, node: n3}
      - {atMs: 2556.303494, client: 25, f: add, key: s5, value: 29, node: n3}
      - {atMs: 2556.483581, client: 5, f: add, key: s5, value: 30, node: n3}
      - {atMs: 2601.285029, client: 11, f: add, key: s4, value: 25, node: n3}
      - {atMs: 2601.459075, client: 34, f: add, key: s5, value: 31, node: n3}
      - {atMs: 2601.495092, client: 46, f: add, key: s4, value: 26, node: n2}
      - {atMs: 2601.526151, client: 6, f: read, key: s4, node: n3}
      - {atMs: 2601.588948, client: 28, f: read, key: s5, node: n3}
      - {atMs: 2601.615749, client: 17, f: read, key: s5, node: n2}
      - {atMs: 2622.605687, client: 20, f: add, key: s5, value: 32, node: n2}
      - {atMs: 2627.907771, client: 21, f: add, key: s5, value: 33, node: n2}
      - {atMs: 2636.889574, client: 31, f: add, key: s5, value: 34, node: n3}
      - {atMs: 2643.579586, client: 14, f: read, key: s5, node: n3}
      - {atMs: 2643.684021, client: 27, f: read, key: s4, node: n2}
      - {atMs: 2643.724006, client: 12, f: add, key: s4, value: 27, node: n2}
      - {atMs: 2687.632113, client: 43, f: read, key: s5, node: n2}
      - {atMs: 2687.772165, client: 40, f: add, key: s5, value: 35, node: n2}
      - {atMs: 2687.894163, client: 24, f: add, key: s4, value: 28, node: n2}
      - {atMs: 2687.938065, client: 2, f: read, key: s5, node: n2}
      - {atMs: 2687.990594, client: 29, f: read, key: s4, node: n2}
      - {atMs: 2731.114643, client: 35, f: read, key: s4, node: n2}
      - {atMs: 2732.796371, client: 23, f: add, key: s5, value: 36, node: n2}
      - {atMs: 2733.003248, client: 26, f: add, key: s5, value: 37, node: n2}
      - {atMs: 2747.73889, client: 36, f: add, key: s5, value: 38, node: n2}
      - {atMs: 2757.084393, client: 39, f: add, key: s5, value: 39, node: n2}
      - {atMs: 2787.650035, client: 30, f: add, key: s5, value: 40, node: n2}
      - {atMs: 2787.771693, client: 33, f: add, key: s5, value: 41, node: n2}
      - {atMs: 2787.857974, client: 48, f: read, key: s4, node: n2}
      - {atMs: 2805.477875, client: 32, f: read, key: s5, node: n2}
      - {atMs: 2818.092026, client: 49, f: read, key: s4, node: n2}
      - {atMs: 2818.274648, client: 45, f: add, key: s4, value: 29, node: n2}
      - {atMs: 2831.183731, client: 42, f: read, key: s4, node: n2}
      - {atMs: 2857.574058, client: 47, f: add, key: s4, value: 30, node: n2}
      - {atMs: 2867.606696, client: 41, f: read, key: s4, node: n2}
      - {atMs: 2876.065329, client: 38, f: read, key: s5, node: n2}
      - {atMs: 2883.19767, client: 44, f: add, key: s4, value: 31, node: n2}
      - {atMs: 2892.957298, client: 50, f: read, key: s5, node: n2}
      - {atMs: 2915.164405, client: 51, f: add, key: s5, value: 42, node: n2}
      - {atMs: 2915.451221, client: 60, f: add, key: s4, value: 32, node: n2}
      - {atMs: 2919.230104, client: 53, f: read, key: s5, node: n2}
      - {atMs: 2931.300107, client: 61, f: add, key: s5, value: 43, node: n2}
      - {atMs: 2944.255166, client: 10, f: add, key: s5, value: 44, node: n2}
      - {atMs: 2963.708278, client: 71, f: add, key: s5, value: 45, node: n2}
      - {atMs: 2968.537177, client: 52, f: add, key: s4, value: 33, node: n2}
      - {atMs: 2971.093712, client: 58, f: add, key: s4, value: 34, node: n2}
      - {atMs: 2982.490675, client: 55, f: add, key: s5, value: 46, node: n2}
      - {atMs: 2982.715426, client: 62, f: add, key: s4, value: 35, node: n3}
      - {atMs: 3011.842675, client: 56, f: add, key: s4, value: 36, node: n2}
      - {atMs: 3015.263428, client: 70, f: add, key: s5, value: 47, node: n3}
      - {atMs: 3035.510717, client: 72, f: add, key: s4, value: 37, node: n3}
      - {atMs: 3035.627325, client: 65, f: add, key: s4, value: 38, node: n3}
      - {atMs: 3035.697657, client: 64, f: add, key: s4, value: 39, node: n3}
      - {atMs: 3053.451809, client: 69, f: read, key: s4, node: n2}
      - {atMs: 3083.078774, client: 54, f: add, key: s5, value: 48, node: n2}
      - {atMs: 3096.401682, client: 57, f: add, key: s4, value: 40, node: n2}
      - {atMs: 3113.765633, client: 59, f: read, key: s5, node: n2}
      - {atMs: 3113.96694, client: 66, f: add, key: s4, value: 41, node: n2}
      - {atMs: 3131.644709, client: 63, f: add, key: s4, value: 42, node: n2}
      - {atMs: 3157.78615, client: 67, f: add, key: s5, value: 49, node: n2}
      - {atMs: 3192.911227, client: 7, f: add, key: s4, value: 43, node: n2}
      - {atMs: 3193.155294, client: 13, f: read, key: s5, node: n2}
      - {atMs: 3207.620249, client: 68, f: add, key: s5, value: 50, node: n2}
