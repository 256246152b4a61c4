# monitor1 crashed: 10:02:10 8117 FATAL Failed to read configuration file "…/pg_autoctl.cfg"
#   125.570 s  db2 is the leader
#   135.624 s  monitor1 is killed
#   135.939 s  monitor1 crashes
# To test it: npx faultline test

version: 3
system: pg-auto-failover
kinds: [node crashed]
messages:
  - 'exit code #: #:#:# # FATAL Failed to read configuration file "…/pg_autoctl.cfg"'
needs: [kill]
replay:
  rate: {failed: 3, replays: 3}
  checked:
    successes: {load: {read: 86, write: 52}}
    checkers: [nodes stayed up]
    absentFaults: []
    doubts: [{kind: missed-fault, subject: replayed kill}]
    guarantees: {operations: [read, write]}
    status: {fields: [], groups: 0}
  schedule:
    version: 2
    request:
      system: pg-auto-failover
      workload: register
      nemesis: power:monitor
      environment: local
      network: namespaces
      nodes: 5
      concurrency: '6'
      rate: 20
      timeLimit: 9743.013377ms
      seed: 619980300
      bugs: []
      options: {}
    leaders: [{node: db2, atMs: 0, untilMs: 6313.587385}]
    progressTest: false
    final: true
    stopsAtCrash: true
    endedMs: 11494.687947
    actions:
      - {kind: kill, node: monitor1, power: true, atMs: 1907.751884, untilMs: 3943.310374, leader: db2}
      - {kind: kill, node: monitor1, power: true, atMs: 6404.789145, untilMs: 8195.099734, leader: db2}
      - {kind: kill, node: monitor1, atMs: 9415.518838, untilMs: 9415.920479}
      - {kind: kill, node: monitor1, atMs: 10140.125035, untilMs: 11541.55381}
      - {kind: kill, node: monitor1, atMs: 13518.170313, untilMs: 13518.261634}
      - {kind: kill, node: monitor1, atMs: 14949.065453, untilMs: 14949.11731}
      - {kind: kill, node: monitor1, atMs: 16293.872144, untilMs: 16293.982991}
      - {kind: kill, node: monitor1, atMs: 17763.436253, untilMs: 17763.565996}
      - {kind: kill, node: monitor1, atMs: 19034.498239, untilMs: 19034.577668}
      - {kind: kill, node: monitor1, atMs: 20287.62262, untilMs: 23449.539191}
    operations:
      - {atMs: 255.941017, client: 0, f: read, key: r1, node: db1}
      - {atMs: 271.849124, client: 1, f: write, key: r1, value: 1, node: db2}
      - {atMs: 553.292726, client: 2, f: write, key: r0, value: 2, node: db3}
      - {atMs: 554.173785, client: 3, f: read, key: r2, node: db1}
      - {atMs: 555.256322, client: 4, f: read, key: r0, node: db2}
      - {atMs: 555.658033, client: 5, f: read, key: r0, node: db3}
      - {atMs: 811.09672, client: 0, f: write, key: r1, value: 3, node: db2}
      - {atMs: 811.752768, client: 5, f: read, key: r1, node: db2}
      - {atMs: 924.277671, client: 3, f: read, key: r1, node: db2}
      - {atMs: 935.023334, client: 2, f: write, key: r2, value: 2, node: db2}
      - {atMs: 1115.966982, client: 4, f: read, key: r0, node: db2}
      - {atMs: 1217.604295, client: 3, f: read, key: r0, node: db2}
      - {atMs: 1224.302122, client: 1, f: read, key: r0, node: db2}
      - {atMs: 1235.613314, client: 2, f: write, key: r1, value: 5, node: db2}
      - {atMs: 1248.300321, client: 4, f: read, key: r1, node: db2}
      - {atMs: 1258.394235, client: 1, f: write, key: r1, value: 4, node: db2}
      - {atMs: 1259.255537, client: 0, f: write, key: r2, value: 3, node: db2}
      - {atMs: 1280.184392, client: 5, f: read, key: r0, node: db2}
      - {atMs: 1281.410908, client: 0, f: write, key: r1, value: 6, node: db2}
      - {atMs: 1349.352489, client: 1, f: write, key: r0, value: 4, node: db2}
      - {atMs: 1349.565548, client: 2, f: write, key: r0, value: 5, node: db2}
      - {atMs: 1505.10786, client: 3, f: read, key: r0, node: db2}
      - {atMs: 1540.646671, client: 0, f: write, key: r1, value: 9, node: db2}
      - {atMs: 1679.097682, client: 4, f: read, key: r2, node: db2}
      - {atMs: 1726.32985, client: 5, f: read, key: r2, node: db2}
      - {atMs: 1763.947793, client: 1, f: write, key: r2, value: 7, node: db2}
      - {atMs: 1764.17589, client: 2, f: write, key: r0, value: 6, node: db2}
      - {atMs: 1829.458545, client: 3, f: read, key: r1, node: db2}
      - {atMs: 1829.952861, client: 0, f: write, key: r0, value: 7, node: db2}
      - {atMs: 2204.723581, client: 4, f: read, key: r2, node: db2}
      - {atMs: 2204.903097, client: 5, f: read, key: r2, node: db2}
      - {atMs: 2204.966266, client: 2, f: write, key: r2, value: 8, node: db2}
      - {atMs: 2290.000281, client: 1, f: write, key: r1, value: 10, node: db2}
      - {atMs: 2290.941923, client: 3, f: read, key: r0, node: db2}
      - {atMs: 2291.411903, client: 0, f: write, key: r0, value: 9, node: db2}
      - {atMs: 2576.631043, client: 2, f: write, key: r2, value: 9, node: db2}
      - {atMs: 2597.743541, client: 5, f: read, key: r1, node: db2}
      - {atMs: 2613.908327, client: 4, f: read, key: r1, node: db2}
      - {atMs: 3907.077143, client: 0, f: write, key: r1, value: 12, node: db2}
      - {atMs: 3932.629732, client: 3, f: read, key: r2, node: db2}
      - {atMs: 4388.944906, client: 4, f: read, key: r1, node: db2}
      - {atMs: 4465.308863, client: 1, f: write, key: r1, value: 11, node: db2}
      - {atMs: 4566.379506, client: 2, f: write, key: r1, value: 13, node: db2}
      - {atMs: 4567.983869, client: 5, f: read, key: r1, node: db2}
      - {atMs: 5528.97015, client: 5, f: read, key: r0, node: db2}
      - {atMs: 5532.508453, client: 0, f: write, key: r1, value: 14, node: db2}
      - {atMs: 5533.32426, client: 3, f: read, key: r1, node: db2}
      - {atMs: 5541.614307, client: 4, f: read, key: r1, node: db2}
      - {atMs: 5566.663453, client: 5, f: read, key: r1, node: db2}
      - {atMs: 5575.965585, client: 0, f: write, key: r2, value: 13, node: db2}
      - {atMs: 5578.805561, client: 3, f: read, key: r0, node: db2}
      - {atMs: 5579.385406, client: 4, f: read, key: r2, node: db2}
      - {atMs: 5591.283547, client: 1, f: write, key: r0, value: 10, node: db2}
      - {atMs: 5600.826269, client: 2, f: write, key: r1, value: 16, node: db2}
      - {atMs: 5625.174874, client: 5, f: read, key: r0, node: db2}
      - {atMs: 5660.127388, client: 1, f: write, key: r2, value: 12, node: db2}
      - {atMs: 5662.656482, client: 2, f: write, key: r1, value: 18, node: db2}
      - {atMs: 5667.043303, client: 4, f: read, key: r1, node: db2}
      - {atMs: 5667.659086, client: 3, f: read, key: r0, node: db2}
      - {atMs: 5668.087598, client: 0, f: read, key: r0, node: db2}
      - {atMs: 5701.995176, client: 5, f: read, key: r0, node: db2}
      - {atMs: 5705.614631, client: 3, f: read, key: r2, node: db2}
      - {atMs: 5714.193328, client: 2, f: write, key: r0, value: 15, node: db2}
      - {atMs: 5722.713676, client: 1, f: write, key: r0, value: 13, node: db2}
      - {atMs: 5730.282744, client: 0, f: write, key: r2, value: 17, node: db2}
      - {atMs: 5740.150915, client: 4, f: read, key: r2, node: db2}
      - {atMs: 5756.754764, client: 5, f: read, key: r1, node: db2}
      - {atMs: 5757.385835, client: 3, f: read, key: r0, node: db2}
      - {atMs: 5777.988759, client: 2, f: write, key: r2, value: 19, node: db2}
      - {atMs: 5778.833781, client: 1, f: write, key: r2, value: 16, node: db2}
      - {atMs: 5779.482095, client: 0, f: write, key: r1, value: 20, node: db2}
      - {atMs: 5781.224917, client: 5, f: read, key: r2, node: db2}
      - {atMs: 5814.632288, client: 3, f: read, key: r2, node: db2}
      - {atMs: 5818.352942, client: 4, f: read, key: r2, node: db2}
      - {atMs: 5833.354201, client: 5, f: read, key: r0, node: db2}
      - {atMs: 5833.949346, client: 3, f: read, key: r0, node: db2}
      - {atMs: 5841.951374, client: 0, f: write, key: r0, value: 19, node: db2}
      - {atMs: 5845.578012, client: 2, f: read, key: r1, node: db2}
      - {atMs: 5855.613857, client: 1, f: read, key: r1, node: db2}
      - {atMs: 5882.325736, client: 5, f: read, key: r2, node: db2}
      - {atMs: 5892.062912, client: 3, f: read, key: r0, node: db2}
      - {atMs: 5897.247266, client: 0, f: write, key: r0, value: 20, node: db2}
      - {atMs: 5899.873051, client: 2, f: read, key: r2, node: db2}
      - {atMs: 5900.410937, client: 4, f: read, key: r1, node: db2}
      - {atMs: 5928.929208, client: 5, f: read, key: r1, node: db2}
      - {atMs: 5932.853202, client: 3, f: read, key: r1, node: db2}
      - {atMs: 5933.421436, client: 0, f: write, key: r2, value: 21, node: db2}
      - {atMs: 5950.022379, client: 2, f: read, key: r1, node: db2}
      - {atMs: 5952.571551, client: 4, f: read, key: r1, node: db2}
      - {atMs: 5952.960249, client: 1, f: read, key: r1, node: db2}
      - {atMs: 5999.373484, client: 5, f: read, key: r0, node: db2}
      - {atMs: 6000.01763, client: 3, f: read, key: r1, node: db2}
      - {atMs: 6000.729192, client: 0, f: read, key: r2, node: db2}
      - {atMs: 6001.302324, client: 2, f: write, key: r0, value: 23, node: db2}
      - {atMs: 6024.161091, client: 4, f: read, key: r2, node: db2}
      - {atMs: 6024.94575, client: 1, f: write, key: r2, value: 20, node: db2}
      - {atMs: 6045.417459, client: 3, f: read, key: r1, node: db2}
      - {atMs: 6056.970373, client: 0, f: read, key: r2, node: db2}
      - {atMs: 6066.142141, client: 2, f: read, key: r0, node: db2}
      - {atMs: 6066.345231, client: 5, f: read, key: r1, node: db2}
      - {atMs: 6068.288739, client: 4, f: read, key: r0, node: db2}
      - {atMs: 6075.792133, client: 1, f: read, key: r0, node: db2}
      - {atMs: 6092.398106, client: 0, f: write, key: r2, value: 27, node: db2}
      - {atMs: 6092.97162, client: 2, f: write, key: r2, value: 26, node: db2}
      - {atMs: 6110.234362, client: 4, f: read, key: r2, node: db2}
      - {atMs: 6111.308092, client: 1, f: write, key: r2, value: 22, node: db2}
      - {atMs: 6134.448576, client: 4, f: read, key: r1, node: db2}
      - {atMs: 6149.915527, client: 1, f: read, key: r2, node: db2}
      - {atMs: 6150.08816, client: 3, f: read, key: r0, node: db2}
      - {atMs: 6158.016961, client: 1, f: write, key: r0, value: 25, node: db2}
      - {atMs: 6174.917746, client: 1, f: read, key: r1, node: db2}
      - {atMs: 6206.565904, client: 2, f: write, key: r0, value: 27, node: db2}
      - {atMs: 7308.553339, client: 0, f: write, key: r1, value: 27, node: db2}
      - {atMs: 7308.779823, client: 4, f: read, key: r1, node: db2}
      - {atMs: 7308.844273, client: 5, f: read, key: r1, node: db2}
      - {atMs: 7309.127263, client: 3, f: read, key: r1, node: db2}
      - {atMs: 7346.601397, client: 1, f: read, key: r2, node: db2}
      - {atMs: 7421.944503, client: 2, f: read, key: r2, node: db2}
      - {atMs: 7471.383021, client: 0, f: write, key: r1, value: 28, node: db2}
      - {atMs: 7510.389062, client: 4, f: read, key: r2, node: db2}
      - {atMs: 7564.905635, client: 3, f: read, key: r0, node: db2}
      - {atMs: 7580.057647, client: 5, f: read, key: r2, node: db2}
      - {atMs: 7628.436081, client: 1, f: write, key: r0, value: 31, node: db2}
      - {atMs: 7628.691459, client: 2, f: write, key: r0, value: 32, node: db2}
      - {atMs: 7648.604211, client: 0, f: read, key: r0, node: db2}
      - {atMs: 7660.224502, client: 4, f: read, key: r2, node: db2}
      - {atMs: 7706.159523, client: 3, f: read, key: r2, node: db2}
      - {atMs: 7706.437172, client: 5, f: read, key: r1, node: db2}
      - {atMs: 7706.561054, client: 1, f: write, key: r2, value: 29, node: db2}
      - {atMs: 7719.805575, client: 2, f: read, key: r1, node: db2}
      - {atMs: 7719.962579, client: 0, f: read, key: r2, node: db2}
      - {atMs: 7775.430042, client: 4, f: read, key: r2, node: db2}
      - {atMs: 7810.241442, client: 5, f: read, key: r1, node: db2}
      - {atMs: 7842.407439, client: 3, f: read, key: r1, node: db2}
      - {atMs: 7979.829424, client: 1, f: write, key: r0, value: 34, node: db2}
      - {atMs: 8031.343447, client: 2, f: write, key: r0, value: 35, node: db2}
      - {atMs: 8075.649759, client: 0, f: write, key: r0, value: 36, node: db2}
      - {atMs: 8129.051586, client: 4, f: read, key: r0, node: db2}
      - {atMs: 8674.51653, client: 5, f: read, key: r0, node: db2}
      - {atMs: 8674.796133, client: 3, f: read, key: r2, node: db2}
      - {atMs: 8674.923001, client: 1, f: write, key: r1, value: 29, node: db2}
      - {atMs: 8675.005555, client: 2, f: write, key: r2, value: 30, node: db2}
      - {atMs: 8675.064445, client: 0, f: write, key: r1, value: 30, node: db2}
      - {atMs: 8675.108267, client: 4, f: read, key: r1, node: db2}
      - {atMs: 8706.377216, client: 5, f: read, key: r1, node: db2}
      - {atMs: 8759.072531, client: 3, f: read, key: r2, node: db2}
      - {atMs: 8847.894857, client: 2, f: write, key: r0, value: 38, node: db2}
      - {atMs: 8870.915457, client: 0, f: write, key: r0, value: 37, node: db2}
