# An acknowledged write of k364 was lost
#   3.530 s  3 nodes are ready
#   3.538 s  the disks of all 3 nodes are slow (39 ms extra per sync)
#   4.613 s  the disks of all 3 nodes are fast again
#   7.797 s  client 8 writes 966 to k364 at n3: ok
#   15.078 s  client 5 reads k364 at n1: null
# To test it: npx faultline test

version: 3
system: garage
kinds: [lost write, stale read]
needs: [slow-disk]
replay:
  rate: {failed: 2, replays: 7}
  checked:
    successes: {load: {read: 150, write: 140}, final: {read: 612}}
    checkers: [linearizable kv]
    absentFaults: []
    reads: eventual
    guarantees: {operations: [read, write], logErrors: [panicked at]}
    status: {fields: [], groups: 0}
  schedule:
    version: 2
    request:
      system: garage.yaml
      workload: keyspace
      nemesis: slow-disk:all
      environment: local
      nodes: 3
      concurrency: '15'
      rate: 100
      timeLimit: 5029.654501ms
      seed: 967548816
      bugs: []
      options: {value-bytes: '16384'}
      requestTimeout: 500ms
    leaders: []
    progressTest: false
    final: true
    endedMs: 5032.451306
    actions:
      - {kind: slow-syncs, node: n1, delayMs: 39, atMs: 4.615605, untilMs: 1076.968023}
      - {kind: slow-syncs, node: n2, delayMs: 39, atMs: 6.515232, untilMs: 1078.415155}
      - {kind: slow-syncs, node: n3, delayMs: 39, atMs: 8.366774, untilMs: 1083.82413}
    operations:
      - {atMs: 28.194198, client: 7, f: read, key: k277, node: n2}
      - {atMs: 49.424099, client: 2, f: write, key: k281, value: 735, node: n3}
      - {atMs: 54.546304, client: 8, f: write, key: k282, value: 736, node: n3}
      - {atMs: 63.443202, client: 6, f: read, key: k263, node: n1}
      - {atMs: 95.352904, client: 11, f: read, key: k280, node: n3}
      - {atMs: 108.205949, client: 0, f: read, key: k269, node: n1}
      - {atMs: 113.683102, client: 9, f: write, key: k283, value: 740, node: n1}
      - {atMs: 132.486135, client: 14, f: read, key: k272, node: n3}
      - {atMs: 151.304589, client: 3, f: read, key: k40, node: n1}
      - {atMs: 170.293668, client: 12, f: write, key: k284, value: 743, node: n1}
      - {atMs: 214.468834, client: 4, f: read, key: k270, node: n2}
      - {atMs: 244.275453, client: 5, f: read, key: k3, node: n3}
      - {atMs: 286.724553, client: 7, f: read, key: k223, node: n2}
      - {atMs: 299.160515, client: 11, f: read, key: k271, node: n3}
      - {atMs: 305.081287, client: 1, f: read, key: k273, node: n2}
      - {atMs: 306.401883, client: 13, f: read, key: k130, node: n2}
      - {atMs: 364.302789, client: 4, f: read, key: k276, node: n2}
      - {atMs: 398.751549, client: 11, f: write, key: k285, value: 751, node: n3}
      - {atMs: 424.685007, client: 10, f: read, key: k177, node: n2}
      - {atMs: 442.60377, client: 14, f: write, key: k286, value: 753, node: n3}
      - {atMs: 461.576396, client: 1, f: read, key: k134, node: n2}
      - {atMs: 466.41389, client: 13, f: write, key: k287, value: 755, node: n2}
      - {atMs: 468.668902, client: 7, f: read, key: k275, node: n2}
      - {atMs: 491.832996, client: 2, f: read, key: k249, node: n3}
      - {atMs: 547.521631, client: 4, f: read, key: k211, node: n2}
      - {atMs: 554.431434, client: 8, f: read, key: k223, node: n3}
      - {atMs: 563.782411, client: 6, f: read, key: k273, node: n1}
      - {atMs: 599.584702, client: 5, f: write, key: k288, value: 761, node: n3}
      - {atMs: 603.115885, client: 14, f: read, key: k98, node: n3}
      - {atMs: 607.467434, client: 0, f: write, key: k289, value: 763, node: n1}
      - {atMs: 612.187804, client: 9, f: read, key: k278, node: n1}
      - {atMs: 617.607272, client: 11, f: write, key: k290, value: 765, node: n3}
      - {atMs: 631.302015, client: 2, f: write, key: k291, value: 766, node: n3}
      - {atMs: 656.612633, client: 3, f: write, key: k292, value: 767, node: n1}
      - {atMs: 670.128504, client: 12, f: write, key: k291, value: 768, node: n1}
      - {atMs: 830.124616, client: 8, f: write, key: k293, value: 769, node: n3}
      - {atMs: 833.015232, client: 14, f: read, key: k283, node: n3}
      - {atMs: 851.305952, client: 4, f: write, key: k294, value: 771, node: n2}
      - {atMs: 851.635229, client: 7, f: read, key: k128, node: n2}
      - {atMs: 851.71017, client: 10, f: read, key: k148, node: n2}
      - {atMs: 851.74647, client: 1, f: write, key: k153, value: 774, node: n2}
      - {atMs: 876.56163, client: 5, f: read, key: k286, node: n3}
      - {atMs: 901.169228, client: 2, f: write, key: k295, value: 776, node: n3}
      - {atMs: 904.786548, client: 6, f: write, key: k5, value: 777, node: n1}
      - {atMs: 957.244169, client: 13, f: read, key: k277, node: n2}
      - {atMs: 982.453637, client: 9, f: read, key: k278, node: n1}
      - {atMs: 993.97792, client: 11, f: read, key: k289, node: n3}
      - {atMs: 1125.43947, client: 0, f: write, key: k296, value: 781, node: n1}
      - {atMs: 1143.574091, client: 14, f: read, key: k293, node: n3}
      - {atMs: 1150.08943, client: 5, f: write, key: k297, value: 783, node: n3}
      - {atMs: 1150.487493, client: 13, f: write, key: k248, value: 784, node: n2}
      - {atMs: 1164.615346, client: 3, f: read, key: k256, node: n1}
      - {atMs: 1171.585802, client: 12, f: read, key: k285, node: n1}
      - {atMs: 1174.012554, client: 6, f: write, key: k298, value: 787, node: n1}
      - {atMs: 1184.709084, client: 7, f: write, key: k299, value: 788, node: n2}
      - {atMs: 1190.193142, client: 10, f: read, key: k290, node: n2}
      - {atMs: 1212.150941, client: 9, f: write, key: k121, value: 790, node: n1}
      - {atMs: 1250.826205, client: 11, f: read, key: k215, node: n3}
      - {atMs: 1252.189699, client: 14, f: read, key: k78, node: n3}
      - {atMs: 1262.977501, client: 12, f: read, key: k287, node: n1}
      - {atMs: 1267.659217, client: 1, f: write, key: k300, value: 794, node: n2}
      - {atMs: 1273.640899, client: 4, f: read, key: k288, node: n2}
      - {atMs: 1277.211853, client: 10, f: read, key: k59, node: n2}
      - {atMs: 1277.580094, client: 2, f: write, key: k301, value: 797, node: n3}
      - {atMs: 1278.327246, client: 3, f: write, key: k302, value: 798, node: n1}
      - {atMs: 1284.144888, client: 13, f: read, key: k288, node: n2}
      - {atMs: 1307.601515, client: 8, f: read, key: k261, node: n3}
      - {atMs: 1350.915207, client: 5, f: write, key: k303, value: 801, node: n3}
      - {atMs: 1364.19194, client: 0, f: write, key: k304, value: 802, node: n1}
      - {atMs: 1370.66511, client: 6, f: read, key: k226, node: n1}
      - {atMs: 1375.417626, client: 7, f: read, key: k290, node: n2}
      - {atMs: 1375.521594, client: 10, f: read, key: k97, node: n2}
      - {atMs: 1394.852799, client: 13, f: write, key: k305, value: 806, node: n2}
      - {atMs: 1410.846315, client: 4, f: read, key: k139, node: n2}
      - {atMs: 1418.709021, client: 14, f: write, key: k93, value: 808, node: n3}
      - {atMs: 1428.179987, client: 11, f: write, key: k306, value: 809, node: n3}
      - {atMs: 1433.772276, client: 8, f: read, key: k44, node: n3}
      - {atMs: 1466.164338, client: 12, f: read, key: k288, node: n1}
      - {atMs: 1501.363762, client: 1, f: read, key: k305, node: n2}
      - {atMs: 1506.204865, client: 4, f: read, key: k295, node: n2}
      - {atMs: 1518.989536, client: 2, f: read, key: k287, node: n3}
      - {atMs: 1645.802842, client: 8, f: read, key: k304, node: n3}
      - {atMs: 1649.546036, client: 10, f: write, key: k307, value: 816, node: n2}
      - {atMs: 1649.8459, client: 7, f: write, key: k308, value: 817, node: n2}
      - {atMs: 1660.441974, client: 9, f: read, key: k36, node: n1}
      - {atMs: 1664.06582, client: 3, f: read, key: k292, node: n1}
      - {atMs: 1680.094952, client: 11, f: read, key: k301, node: n3}
      - {atMs: 1690.706586, client: 13, f: write, key: k309, value: 821, node: n2}
      - {atMs: 1700.679926, client: 6, f: write, key: k310, value: 822, node: n1}
      - {atMs: 1711.938693, client: 2, f: read, key: k213, node: n3}
      - {atMs: 1724.043983, client: 8, f: write, key: k311, value: 824, node: n3}
      - {atMs: 1740.440356, client: 4, f: read, key: k110, node: n2}
      - {atMs: 1750.689541, client: 1, f: write, key: k303, value: 826, node: n2}
      - {atMs: 1762.364911, client: 12, f: read, key: k307, node: n1}
      - {atMs: 1773.283032, client: 9, f: read, key: k101, node: n1}
      - {atMs: 1788.076082, client: 5, f: read, key: k59, node: n3}
      - {atMs: 1792.751255, client: 10, f: write, key: k312, value: 830, node: n2}
      - {atMs: 1807.719071, client: 7, f: write, key: k313, value: 831, node: n2}
      - {atMs: 1808.126525, client: 11, f: write, key: k314, value: 832, node: n3}
      - {atMs: 1817.537, client: 13, f: write, key: k315, value: 833, node: n2}
      - {atMs: 1827.470613, client: 4, f: write, key: k296, value: 834, node: n2}
      - {atMs: 1838.838781, client: 0, f: read, key: k83, node: n1}
      - {atMs: 1850.657589, client: 3, f: read, key: k138, node: n1}
      - {atMs: 1850.79613, client: 2, f: read, key: k310, node: n3}
      - {atMs: 1855.569751, client: 5, f: read, key: k309, node: n3}
      - {atMs: 1919.142459, client: 14, f: read, key: k43, node: n3}
      - {atMs: 1953.267683, client: 7, f: write, key: k316, value: 840, node: n2}
      - {atMs: 1966.804799, client: 1, f: read, key: k107, node: n2}
      - {atMs: 1974.030532, client: 9, f: read, key: k41, node: n1}
      - {atMs: 1976.423776, client: 6, f: write, key: k317, value: 843, node: n1}
      - {atMs: 1980.443189, client: 8, f: write, key: k314, value: 844, node: n3}
      - {atMs: 1986.255471, client: 10, f: read, key: k95, node: n2}
      - {atMs: 2018.231993, client: 12, f: read, key: k104, node: n1}
      - {atMs: 2035.505589, client: 0, f: write, key: k318, value: 847, node: n1}
      - {atMs: 2090.626672, client: 3, f: read, key: k308, node: n1}
      - {atMs: 2139.589609, client: 2, f: read, key: k230, node: n3}
      - {atMs: 2150.839372, client: 5, f: write, key: k315, value: 850, node: n3}
      - {atMs: 2164.406897, client: 14, f: read, key: k306, node: n3}
      - {atMs: 2165.040438, client: 10, f: read, key: k162, node: n2}
      - {atMs: 2178.997778, client: 1, f: read, key: k307, node: n2}
      - {atMs: 2179.257709, client: 13, f: read, key: k139, node: n2}
      - {atMs: 2196.028648, client: 12, f: read, key: k172, node: n1}
      - {atMs: 2196.259401, client: 9, f: write, key: k319, value: 856, node: n1}
      - {atMs: 2206.480872, client: 3, f: read, key: k305, node: n1}
      - {atMs: 2212.086833, client: 4, f: read, key: k307, node: n2}
      - {atMs: 2225.928127, client: 13, f: write, key: k320, value: 859, node: n2}
      - {atMs: 2230.252149, client: 8, f: read, key: k257, node: n3}
      - {atMs: 2238.452401, client: 10, f: write, key: k321, value: 861, node: n2}
      - {atMs: 2248.491454, client: 1, f: read, key: k39, node: n2}
      - {atMs: 2263.257245, client: 7, f: read, key: k141, node: n2}
      - {atMs: 2282.208536, client: 12, f: read, key: k305, node: n1}
      - {atMs: 2310.493866, client: 3, f: read, key: k317, node: n1}
      - {atMs: 2310.602147, client: 11, f: write, key: k22, value: 867, node: n3}
      - {atMs: 2326.485238, client: 4, f: write, key: k322, value: 865, node: n2}
      - {atMs: 2359.292804, client: 2, f: write, key: k323, value: 868, node: n3}
      - {atMs: 2474.546555, client: 13, f: write, key: k167, value: 869, node: n2}
      - {atMs: 2481.551919, client: 6, f: read, key: k148, node: n1}
      - {atMs: 2521.561863, client: 9, f: read, key: k305, node: n1}
      - {atMs: 2526.098111, client: 12, f: read, key: k296, node: n1}
      - {atMs: 2539.974948, client: 0, f: write, key: k324, value: 873, node: n1}
      - {atMs: 2540.30758, client: 5, f: read, key: k191, node: n3}
      - {atMs: 2551.198701, client: 1, f: read, key: k35, node: n2}
      - {atMs: 2567.895326, client: 14, f: write, key: k325, value: 877, node: n3}
      - {atMs: 2574.598209, client: 7, f: write, key: k326, value: 878, node: n2}
      - {atMs: 2577.71063, client: 13, f: write, key: k64, value: 875, node: n2}
      - {atMs: 2582.824632, client: 3, f: read, key: k192, node: n1}
      - {atMs: 2651.244966, client: 8, f: write, key: k327, value: 880, node: n3}
      - {atMs: 2670.980337, client: 4, f: write, key: k328, value: 881, node: n2}
      - {atMs: 2680.105966, client: 5, f: read, key: k328, node: n3}
      - {atMs: 2734.574616, client: 14, f: read, key: k103, node: n3}
      - {atMs: 2741.356122, client: 10, f: write, key: k160, value: 884, node: n2}
      - {atMs: 2768.904869, client: 4, f: read, key: k268, node: n2}
      - {atMs: 2777.118127, client: 1, f: read, key: k282, node: n2}
      - {atMs: 2793.91768, client: 11, f: write, key: k6, value: 887, node: n3}
      - {atMs: 2798.305203, client: 2, f: write, key: k73, value: 888, node: n3}
      - {atMs: 2803.891304, client: 3, f: write, key: k329, value: 889, node: n1}
      - {atMs: 2831.167479, client: 5, f: write, key: k330, value: 890, node: n3}
      - {atMs: 2856.425185, client: 14, f: write, key: k331, value: 891, node: n3}
      - {atMs: 2893.360678, client: 13, f: write, key: k332, value: 892, node: n2}
      - {atMs: 2908.769041, client: 8, f: write, key: k333, value: 893, node: n3}
      - {atMs: 2916.213172, client: 7, f: write, key: k46, value: 894, node: n2}
      - {atMs: 2929.224376, client: 6, f: read, key: k318, node: n1}
      - {atMs: 2934.650225, client: 9, f: write, key: k334, value: 896, node: n1}
      - {atMs: 2936.571572, client: 12, f: read, key: k317, node: n1}
      - {atMs: 2984.94706, client: 8, f: write, key: k335, value: 898, node: n3}
      - {atMs: 2995.593967, client: 10, f: read, key: k227, node: n2}
      - {atMs: 3002.585121, client: 0, f: read, key: k71, node: n1}
      - {atMs: 3045.842527, client: 4, f: write, key: k336, value: 901, node: n2}
      - {atMs: 3050.516879, client: 1, f: read, key: k335, node: n2}
      - {atMs: 3072.785031, client: 13, f: write, key: k337, value: 903, node: n2}
      - {atMs: 3088.409555, client: 2, f: read, key: k158, node: n3}
      - {atMs: 3088.596305, client: 11, f: read, key: k324, node: n3}
      - {atMs: 3129.810814, client: 7, f: write, key: k66, value: 906, node: n2}
      - {atMs: 3157.66006, client: 12, f: read, key: k333, node: n1}
      - {atMs: 3157.788856, client: 6, f: read, key: k324, node: n1}
      - {atMs: 3167.677301, client: 0, f: read, key: k207, node: n1}
      - {atMs: 3167.924914, client: 11, f: write, key: k338, value: 910, node: n3}
      - {atMs: 3174.253901, client: 5, f: write, key: k339, value: 911, node: n3}
      - {atMs: 3185.420369, client: 2, f: read, key: k136, node: n3}
      - {atMs: 3203.686186, client: 8, f: write, key: k340, value: 914, node: n3}
      - {atMs: 3211.838187, client: 10, f: write, key: k341, value: 915, node: n2}
      - {atMs: 3217.973811, client: 1, f: read, key: k82, node: n2}
      - {atMs: 3227.906319, client: 9, f: write, key: k342, value: 917, node: n1}
      - {atMs: 3228.200154, client: 12, f: write, key: k343, value: 918, node: n1}
      - {atMs: 3240.890463, client: 13, f: read, key: k20, node: n2}
      - {atMs: 3304.370807, client: 3, f: read, key: k232, node: n1}
      - {atMs: 3341.750956, client: 0, f: write, key: k344, value: 920, node: n1}
      - {atMs: 3344.473693, client: 6, f: write, key: k345, value: 921, node: n1}
      - {atMs: 3355.394041, client: 14, f: write, key: k346, value: 922, node: n3}
      - {atMs: 3378.150986, client: 2, f: write, key: k330, value: 923, node: n3}
      - {atMs: 3383.149358, client: 4, f: write, key: k347, value: 924, node: n2}
      - {atMs: 3393.858268, client: 7, f: write, key: k348, value: 925, node: n2}
      - {atMs: 3408.792686, client: 5, f: read, key: k7, node: n3}
      - {atMs: 3484.747567, client: 11, f: write, key: k349, value: 927, node: n3}
      - {atMs: 3502.208387, client: 8, f: write, key: k350, value: 928, node: n3}
      - {atMs: 3515.855548, client: 13, f: read, key: k64, node: n2}
      - {atMs: 3520.581569, client: 1, f: read, key: k323, node: n2}
      - {atMs: 3547.884697, client: 10, f: write, key: k351, value: 932, node: n2}
      - {atMs: 3573.46494, client: 12, f: write, key: k352, value: 933, node: n1}
      - {atMs: 3582.671227, client: 3, f: read, key: k142, node: n1}
      - {atMs: 3592.398936, client: 5, f: read, key: k18, node: n3}
      - {atMs: 3635.947702, client: 2, f: read, key: k342, node: n3}
      - {atMs: 3650.107661, client: 9, f: write, key: k177, value: 937, node: n1}
      - {atMs: 3656.6669, client: 4, f: read, key: k124, node: n2}
      - {atMs: 3684.744032, client: 7, f: read, key: k101, node: n2}
      - {atMs: 3749.401188, client: 11, f: read, key: k346, node: n3}
      - {atMs: 3773.762944, client: 2, f: write, key: k353, value: 936, node: n3}
      - {atMs: 3825.926721, client: 6, f: write, key: k355, value: 942, node: n1}
      - {atMs: 3835.546913, client: 8, f: write, key: k350, value: 943, node: n3}
      - {atMs: 3848.765374, client: 5, f: read, key: k222, node: n3}
      - {atMs: 3849.023681, client: 3, f: write, key: k356, value: 945, node: n1}
      - {atMs: 3849.294404, client: 0, f: read, key: k156, node: n1}
      - {atMs: 3870.61064, client: 14, f: write, key: k357, value: 947, node: n3}
      - {atMs: 3889.404121, client: 2, f: write, key: k354, value: 941, node: n3}
      - {atMs: 3889.672698, client: 1, f: read, key: k349, node: n2}
      - {atMs: 3918.095819, client: 12, f: read, key: k183, node: n1}
      - {atMs: 3946.044533, client: 7, f: read, key: k338, node: n2}
      - {atMs: 3953.602979, client: 13, f: write, key: k358, value: 951, node: n2}
      - {atMs: 3953.864966, client: 4, f: write, key: k359, value: 952, node: n2}
      - {atMs: 3993.521833, client: 9, f: read, key: k336, node: n1}
      - {atMs: 4030.718782, client: 10, f: read, key: k352, node: n2}
      - {atMs: 4041.741056, client: 1, f: write, key: k360, value: 955, node: n2}
      - {atMs: 4063.399208, client: 5, f: read, key: k93, node: n3}
      - {atMs: 4063.649573, client: 11, f: read, key: k342, node: n3}
      - {atMs: 4071.49339, client: 9, f: read, key: k143, node: n1}
      - {atMs: 4071.7142, client: 0, f: read, key: k342, node: n1}
      - {atMs: 4071.799588, client: 12, f: write, key: k361, value: 960, node: n1}
      - {atMs: 4113.94288, client: 3, f: write, key: k126, value: 961, node: n1}
      - {atMs: 4117.830224, client: 7, f: read, key: k351, node: n2}
      - {atMs: 4140.421513, client: 10, f: read, key: k356, node: n2}
      - {atMs: 4148.891284, client: 6, f: write, key: k362, value: 964, node: n1}
      - {atMs: 4167.739013, client: 4, f: write, key: k363, value: 965, node: n2}
      - {atMs: 4178.717396, client: 8, f: write, key: k364, value: 966, node: n3}
      - {atMs: 4183.896738, client: 2, f: read, key: k363, node: n3}
      - {atMs: 4184.177584, client: 13, f: write, key: k365, value: 968, node: n2}
      - {atMs: 4193.771619, client: 1, f: write, key: k366, value: 969, node: n2}
      - {atMs: 4194.070484, client: 11, f: write, key: k367, value: 970, node: n3}
      - {atMs: 4211.923031, client: 7, f: write, key: k368, value: 971, node: n2}
      - {atMs: 4228.901507, client: 14, f: read, key: k353, node: n3}
      - {atMs: 4233.938941, client: 5, f: write, key: k369, value: 973, node: n3}
      - {atMs: 4250.351296, client: 9, f: read, key: k227, node: n1}
      - {atMs: 4253.665359, client: 0, f: write, key: k370, value: 975, node: n1}
      - {atMs: 4276.017492, client: 3, f: write, key: k362, value: 976, node: n1}
      - {atMs: 4284.915548, client: 6, f: write, key: k134, value: 977, node: n1}
      - {atMs: 4285.193119, client: 2, f: write, key: k351, value: 978, node: n3}
      - {atMs: 4285.291339, client: 14, f: read, key: k86, node: n3}
      - {atMs: 4300.332613, client: 10, f: write, key: k371, value: 980, node: n2}
      - {atMs: 4303.682927, client: 12, f: read, key: k359, node: n1}
      - {atMs: 4334.273277, client: 9, f: write, key: k372, value: 982, node: n1}
      - {atMs: 4369.774254, client: 11, f: read, key: k370, node: n3}
      - {atMs: 4421.130626, client: 3, f: write, key: k373, value: 983, node: n1}
      - {atMs: 4437.811146, client: 8, f: write, key: k374, value: 986, node: n3}
      - {atMs: 4449.942927, client: 14, f: write, key: k375, value: 988, node: n3}
      - {atMs: 4467.79111, client: 13, f: read, key: k364, node: n2}
      - {atMs: 4470.894985, client: 5, f: write, key: k141, value: 985, node: n3}
      - {atMs: 4475.774592, client: 7, f: read, key: k358, node: n2}
      - {atMs: 4484.30069, client: 1, f: write, key: k377, value: 993, node: n2}
      - {atMs: 4485.586611, client: 4, f: write, key: k378, value: 994, node: n2}
      - {atMs: 4509.057696, client: 2, f: read, key: k344, node: n3}
      - {atMs: 4522.656505, client: 10, f: write, key: k380, value: 998, node: n2}
      - {atMs: 4542.321075, client: 12, f: write, key: k376, value: 989, node: n1}
      - {atMs: 4547.452199, client: 0, f: write, key: k256, value: 987, node: n1}
      - {atMs: 4558.726158, client: 6, f: read, key: k359, node: n1}
      - {atMs: 4563.459966, client: 3, f: write, key: k379, value: 997, node: n1}
      - {atMs: 4569.838041, client: 11, f: read, key: k60, node: n3}
      - {atMs: 4577.860081, client: 13, f: write, key: k382, value: 1002, node: n2}
      - {atMs: 4586.567551, client: 7, f: read, key: k366, node: n2}
      - {atMs: 4614.624526, client: 8, f: read, key: k368, node: n3}
      - {atMs: 4640.225496, client: 4, f: write, key: k386, value: 1010, node: n2}
      - {atMs: 4646.932734, client: 6, f: read, key: k247, node: n1}
      - {atMs: 4656.780294, client: 1, f: write, key: k387, value: 1011, node: n2}
      - {atMs: 4668.985873, client: 14, f: write, key: k384, value: 1007, node: n3}
      - {atMs: 4670.367736, client: 5, f: write, key: k381, value: 1000, node: n3}
      - {atMs: 4682.15567, client: 11, f: read, key: k365, node: n3}
      - {atMs: 4688.870396, client: 9, f: read, key: k374, node: n1}
      - {atMs: 4730.634796, client: 12, f: read, key: k377, node: n1}
      - {atMs: 4741.404245, client: 3, f: read, key: k150, node: n1}
      - {atMs: 4750.75427, client: 8, f: write, key: k382, value: 1014, node: n3}
      - {atMs: 4756.394949, client: 11, f: write, key: k383, value: 1004, node: n3}
      - {atMs: 4765.567779, client: 9, f: write, key: k385, value: 1008, node: n1}
      - {atMs: 4775.391074, client: 7, f: read, key: k235, node: n2}
      - {atMs: 4792.279894, client: 2, f: write, key: k364, value: 1001, node: n3}
      - {atMs: 4792.467914, client: 10, f: write, key: k390, value: 1018, node: n2}
      - {atMs: 4825.133601, client: 6, f: read, key: k15, node: n1}
      - {atMs: 4833.27258, client: 12, f: write, key: k391, value: 1020, node: n1}
      - {atMs: 4842.381048, client: 5, f: write, key: k388, value: 1016, node: n3}
      - {atMs: 4847.558605, client: 14, f: write, key: k392, value: 1021, node: n3}
      - {atMs: 4866.308878, client: 3, f: write, key: k389, value: 1017, node: n1}
      - {atMs: 4919.877459, client: 8, f: read, key: k374, node: n3}
      - {atMs: 4931.745051, client: 7, f: read, key: k238, node: n2}
      - {atMs: 4941.852091, client: 4, f: write, key: k17, value: 1025, node: n2}
      - {atMs: 4999.554371, client: 0, f: read, key: k199, node: n1}
