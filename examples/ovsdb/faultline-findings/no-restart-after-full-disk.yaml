# n3 crashed: 00001|ovsdb_server|WARN|failed to open database '…/test.db': ovsdb error: error reading record…
#   2.873 s  n1 leads 3 nodes
#   3.579 s  the disk of n3 is full
#   4.771 s  the disk of n3 is no longer full
#   5.399 s  n3 is killed
#   6.080 s  n3 crashes: 00001|ovsdb_server|WARN|failed to open database '…/test.db': ovsdb error: error reading record 16 from test log: record 16 advances commit index to 10 but last log index is 8
# To test it: npx faultline test

version: 3
system: ovsdb
kinds: [node crashed]
messages:
  - "exit code #: #-#-#T#:#:#Z|#|ovsdb_server|WARN|failed to open database '…/test.db': ovsdb error: error reading record # from test log: record # advances commit index to # but last log index is #"
  - "exit code #: #-#-#T#:#:#Z|#|ovsdb_server|WARN|failed to open database '…/test.db': ovsdb error: error reading record # from test log: record # with index # skips past expected index #"
needs: [disk, kill]
replay:
  rate: {failed: 10, replays: 10}
  checked:
    successes: {load: {add: 38, read: 18}}
    checkers: [nodes stayed up]
    absentFaults: []
    guarantees: {operations: [add, read]}
    status: {fields: [], groups: 0}
  schedule:
    version: 2
    request:
      system: ovsdb
      workload: set
      nemesis: disk:full,kill:all
      environment: local
      nodes: 3
      concurrency: '6'
      rate: 100
      timeLimit: 3255.271932ms
      seed: 287364956
      bugs: []
      options: {}
    leaders: [{node: n1, atMs: 0, untilMs: 2113.269404}]
    progressTest: false
    final: true
    stopsAtCrash: true
    endedMs: 3349.220145
    actions:
      - {kind: kill, node: n3, atMs: 82.958473, untilMs: 112.852446, leader: n1}
      - {kind: fill-disk, node: n3, atMs: 575.511195, untilMs: 1767.530953}
      - {kind: kill, node: n2, atMs: 2114.285342, untilMs: 2395.122484, leader: n1}
      - {kind: kill, node: n1, atMs: 2184.882619, untilMs: 2395.326863, leader: n1}
      - {kind: kill, node: n3, atMs: 2196.874799, untilMs: 2382.090877, leader: n1}
      - {kind: kill, node: n3, atMs: 2395.550703, untilMs: 2701.076532}
      - {kind: kill, node: n3, atMs: 3151.709881, untilMs: 3388.800037}
      - {kind: kill, node: n3, atMs: 3566.679387, untilMs: 3566.788124}
    operations:
      - {atMs: 58.89193, client: 2, f: add, key: s17, value: 5, node: n3}
      - {atMs: 60.508526, client: 4, f: read, key: s16, node: n1}
      - {atMs: 60.839301, client: 1, f: add, key: s17, value: 6, node: n1}
      - {atMs: 61.108857, client: 5, f: add, key: s17, value: 7, node: n3}
      - {atMs: 144.078789, client: 2, f: add, key: s16, value: 20, node: n3}
      - {atMs: 151.754499, client: 5, f: read, key: s17, node: n3}
      - {atMs: 170.843603, client: 2, f: add, key: s17, value: 8, node: n3}
      - {atMs: 172.080376, client: 5, f: add, key: s17, value: 9, node: n3}
      - {atMs: 187.462041, client: 2, f: read, key: s16, node: n3}
      - {atMs: 188.83282, client: 5, f: add, key: s16, value: 21, node: n3}
      - {atMs: 192.320163, client: 2, f: read, key: s17, node: n3}
      - {atMs: 1515.672427, client: 4, f: add, key: s16, value: 22, node: n1}
      - {atMs: 1525.201426, client: 1, f: add, key: s17, value: 10, node: n1}
      - {atMs: 1531.069045, client: 4, f: read, key: sx12, node: n1}
      - {atMs: 1541.321282, client: 1, f: add, key: s17, value: 11, node: n1}
      - {atMs: 1547.17889, client: 0, f: add, key: s16, value: 23, node: n2}
      - {atMs: 1551.50607, client: 4, f: add, key: s16, value: 24, node: n1}
      - {atMs: 1559.027939, client: 1, f: add, key: s16, value: 25, node: n1}
      - {atMs: 1568.086533, client: 4, f: read, key: s17, node: n1}
      - {atMs: 1578.289948, client: 4, f: add, key: s17, value: 12, node: n1}
      - {atMs: 1585.191753, client: 1, f: add, key: s16, value: 26, node: n1}
      - {atMs: 1589.550386, client: 4, f: read, key: s16, node: n1}
      - {atMs: 1599.349012, client: 1, f: add, key: s17, value: 13, node: n1}
      - {atMs: 1611.512152, client: 1, f: add, key: sx12, value: 13, node: n1}
      - {atMs: 1611.596531, client: 4, f: add, key: sx12, value: 14, node: n1}
      - {atMs: 1611.784877, client: 3, f: read, key: s17, node: n2}
      - {atMs: 1632.716379, client: 1, f: add, key: s16, value: 27, node: n1}
      - {atMs: 1632.814312, client: 0, f: read, key: s16, node: n2}
      - {atMs: 1647.068488, client: 4, f: add, key: s16, value: 28, node: n1}
      - {atMs: 1687.25522, client: 1, f: read, key: s16, node: n1}
      - {atMs: 1688.719891, client: 4, f: add, key: s16, value: 29, node: n1}
      - {atMs: 1739.74275, client: 1, f: add, key: s17, value: 14, node: n1}
      - {atMs: 1739.869154, client: 0, f: add, key: s17, value: 17, node: n2}
      - {atMs: 1741.104908, client: 4, f: add, key: s17, value: 15, node: n1}
      - {atMs: 1741.643802, client: 3, f: add, key: s17, value: 16, node: n2}
      - {atMs: 1794.661047, client: 1, f: add, key: s16, value: 30, node: n1}
      - {atMs: 1794.779722, client: 2, f: add, key: s16, value: 34, node: n3}
      - {atMs: 1794.826687, client: 5, f: read, key: sx12, node: n3}
      - {atMs: 1825.964833, client: 4, f: read, key: s16, node: n1}
      - {atMs: 1844.635754, client: 3, f: add, key: s16, value: 32, node: n2}
      - {atMs: 1845.342639, client: 0, f: add, key: s17, value: 18, node: n2}
      - {atMs: 1865.6425, client: 1, f: add, key: s16, value: 31, node: n1}
      - {atMs: 1869.688959, client: 4, f: add, key: s17, value: 19, node: n1}
      - {atMs: 1890.396189, client: 1, f: add, key: s16, value: 33, node: n1}
      - {atMs: 1895.741281, client: 4, f: read, key: s16, node: n1}
      - {atMs: 1931.663732, client: 0, f: add, key: s16, value: 35, node: n2}
      - {atMs: 1947.257745, client: 3, f: add, key: s17, value: 22, node: n2}
      - {atMs: 1962.468439, client: 1, f: add, key: s17, value: 20, node: n1}
      - {atMs: 1971.039937, client: 4, f: read, key: s16, node: n1}
      - {atMs: 1978.746223, client: 0, f: read, key: s17, node: n2}
      - {atMs: 1983.499102, client: 3, f: add, key: sx12, value: 21, node: n2}
      - {atMs: 1992.72033, client: 5, f: read, key: s17, node: n3}
      - {atMs: 1998.635504, client: 2, f: add, key: s17, value: 21, node: n3}
      - {atMs: 2011.617322, client: 1, f: read, key: s17, node: n1}
      - {atMs: 2013.038013, client: 4, f: read, key: s17, node: n1}
      - {atMs: 2026.878521, client: 0, f: add, key: s16, value: 36, node: n2}
      - {atMs: 2027.431348, client: 3, f: add, key: s17, value: 24, node: n2}
      - {atMs: 2027.843301, client: 5, f: add, key: sx12, value: 20, node: n3}
      - {atMs: 2074.450152, client: 1, f: read, key: s17, node: n1}
      - {atMs: 2078.021548, client: 4, f: add, key: s16, value: 37, node: n1}
      - {atMs: 2083.677065, client: 0, f: add, key: s17, value: 26, node: n2}
      - {atMs: 2090.504213, client: 3, f: add, key: s17, value: 29, node: n2}
      - {atMs: 2091.774157, client: 5, f: read, key: s17, node: n3}
      - {atMs: 2092.316208, client: 2, f: add, key: sx12, value: 19, node: n3}
      - {atMs: 2094.957107, client: 1, f: add, key: s17, value: 25, node: n1}
      - {atMs: 2095.399115, client: 4, f: read, key: s17, node: n1}
      - {atMs: 2224.737269, client: 1, f: add, key: s16, value: 38, node: n1}
      - {atMs: 2225.417525, client: 4, f: add, key: s16, value: 41, node: n1}
      - {atMs: 2260.870226, client: 0, f: read, key: s16, node: n2}
      - {atMs: 2261.761238, client: 5, f: add, key: s17, value: 27, node: n3}
      - {atMs: 2262.180379, client: 2, f: add, key: s17, value: 23, node: n3}
      - {atMs: 2346.253296, client: 3, f: add, key: s16, value: 40, node: n2}
      - {atMs: 2426.88419, client: 3, f: add, key: s16, value: 43, node: n2}
      - {atMs: 2436.452185, client: 2, f: add, key: s17, value: 28, node: n3}
      - {atMs: 2445.245481, client: 5, f: add, key: s16, value: 39, node: n3}
      - {atMs: 2503.990274, client: 0, f: add, key: s17, value: 30, node: n2}
      - {atMs: 2686.753481, client: 4, f: add, key: s17, value: 32, node: n1}
      - {atMs: 2687.365782, client: 1, f: read, key: s16, node: n1}
      - {atMs: 2700.228087, client: 3, f: add, key: s16, value: 44, node: n2}
      - {atMs: 2700.450104, client: 2, f: read, key: s17, node: n3}
      - {atMs: 2700.610856, client: 5, f: add, key: s16, value: 42, node: n3}
      - {atMs: 2700.76161, client: 0, f: add, key: s17, value: 34, node: n2}
      - {atMs: 2700.903656, client: 4, f: add, key: s17, value: 35, node: n1}
      - {atMs: 2778.336008, client: 1, f: add, key: s17, value: 33, node: n1}
      - {atMs: 2789.514928, client: 3, f: read, key: s16, node: n2}
      - {atMs: 2811.512543, client: 2, f: add, key: s17, value: 31, node: n3}
      - {atMs: 2811.889684, client: 5, f: read, key: sx12, node: n3}
      - {atMs: 2812.050144, client: 0, f: add, key: s17, value: 39, node: n2}
      - {atMs: 2812.189012, client: 4, f: add, key: s16, value: 45, node: n1}
      - {atMs: 2813.110473, client: 1, f: add, key: s17, value: 36, node: n1}
      - {atMs: 2813.290276, client: 3, f: add, key: s16, value: 46, node: n2}
      - {atMs: 2813.430056, client: 2, f: read, key: s16, node: n3}
      - {atMs: 2813.57285, client: 5, f: add, key: s17, value: 38, node: n3}
      - {atMs: 2813.71124, client: 0, f: add, key: s17, value: 40, node: n2}
      - {atMs: 2813.879574, client: 4, f: add, key: s17, value: 41, node: n1}
      - {atMs: 2961.942102, client: 1, f: add, key: sx13, value: 1, node: n1}
      - {atMs: 2962.179246, client: 3, f: read, key: s16, node: n2}
      - {atMs: 2962.330491, client: 2, f: add, key: s17, value: 37, node: n3}
      - {atMs: 2962.491615, client: 5, f: add, key: sx13, value: 3, node: n3}
      - {atMs: 2971.001095, client: 0, f: add, key: s17, value: 44, node: n2}
      - {atMs: 2971.178375, client: 4, f: add, key: s17, value: 45, node: n1}
      - {atMs: 2995.31568, client: 1, f: add, key: s16, value: 47, node: n1}
      - {atMs: 2995.534122, client: 3, f: add, key: s17, value: 46, node: n2}
      - {atMs: 2995.659956, client: 2, f: add, key: sx13, value: 2, node: n3}
      - {atMs: 2995.822535, client: 5, f: add, key: s17, value: 43, node: n3}
      - {atMs: 2995.943287, client: 0, f: read, key: s17, node: n2}
      - {atMs: 2996.064117, client: 4, f: add, key: s17, value: 48, node: n1}
      - {atMs: 3031.477287, client: 1, f: add, key: s17, value: 47, node: n1}
      - {atMs: 3032.28026, client: 3, f: add, key: s16, value: 52, node: n2}
      - {atMs: 3033.272726, client: 2, f: add, key: s17, value: 42, node: n3}
      - {atMs: 3033.486177, client: 5, f: add, key: s16, value: 49, node: n3}
      - {atMs: 3033.617432, client: 0, f: read, key: s17, node: n2}
      - {atMs: 3033.775702, client: 4, f: add, key: s16, value: 54, node: n1}
      - {atMs: 3037.204343, client: 1, f: add, key: s16, value: 53, node: n1}
      - {atMs: 3037.766127, client: 2, f: add, key: s16, value: 48, node: n3}
      - {atMs: 3037.962122, client: 5, f: add, key: s16, value: 51, node: n3}
      - {atMs: 3049.576855, client: 2, f: add, key: s16, value: 50, node: n3}
      - {atMs: 3120.656018, client: 2, f: add, key: s17, value: 49, node: n3}
