import { type Bug, wrongRaftRules } from './bug.ts';

const staleFollowerRead: Bug = {
  description: {
    name: 'stale-follower-read',
    defect: 'any node serves reads from its local state, however stale',
    inspiredBy: 'etcd 0.4.1 and Consul in 2014 (aphyr.com/posts/316); etcd issue 3879',
    story:
      'A majority acknowledges a write that a partitioned or lagging follower has not received. A client reads from that follower and gets the old value after other clients have read the new one.',
    replaces: 'raft rule howToRead',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'partition', checker: 'linearizable' },
  },
  plant: (build) => ({ ...build, coreRules: { ...build.coreRules, howToRead: () => 'local' } }),
};

const leaderLocalRead: Bug = {
  description: {
    name: 'leader-local-read',
    defect: 'a node that believes it is the leader serves reads without confirming that with a majority',
    inspiredBy: 'etcd 0.4.1: reads on any node that believes it is the leader (aphyr.com/posts/316)',
    story:
      'The leader is partitioned from its followers but not from its clients. The other nodes elect a successor, which acknowledges a write. The old leader does not know and keeps serving stale reads.',
    replaces: 'raft rule howToRead',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'partition:leader-alone', checker: 'linearizable' },
  },
  plant: (build) => ({
    ...build,
    coreRules: {
      ...build.coreRules,
      howToRead: (role, options) => (role === 'leader' ? 'local' : build.coreRules.howToRead(role, options)),
    },
  }),
};

const readindexBeforeTermCommit: Bug = {
  description: {
    name: 'readindex-before-term-commit',
    defect: 'a new leader serves reads before it has committed anything in its term',
    inspiredBy: 'etcd issue 7331; dissertation 6.4, step 1',
    story:
      'A leader commits and acknowledges a write, and is partitioned before it has propagated the commit index. Its successor has the write in its log but does not know that it is committed, and serves a read without it.',
    replaces: 'raft rule leaderKnowsCommit',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'uninformed-successor',
      checker: 'linearizable',
      nodes: 3,
      timeLimit: '40s',
      options: { 'election-ms': '150' },
    },
  },
  plant: wrongRaftRules({ leaderKnowsCommit: () => true }),
};

const readindexAckReuse: Bug = {
  description: {
    name: 'readindex-ack-reuse',
    defect: 'responses to earlier heartbeat rounds confirm a read that started after them',
    inspiredBy: 'etcd issue 20418: stale reads caused by process pausing',
    story:
      'A leader is paused while a successor is elected and acknowledges writes. When it resumes, responses to its old heartbeats are waiting. It treats them as confirmation of a new read and returns a stale value.',
    replaces: 'raft rule confirmsRound',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'paused-leader',
      checker: 'linearizable',
      nodes: 3,
      timeLimit: '40s',
      options: { 'election-ms': '1000' },
    },
  },
  plant: wrongRaftRules({ confirmsRound: (acknowledgedRound, round) => acknowledgedRound > round - 10 }),
};

const readindexBatchSharesIndex: Bug = {
  description: {
    name: 'readindex-batch-shares-index',
    defect: 'a read joins a heartbeat round in flight and gets a commit index recorded before the read arrived',
    inspiredBy: 'tikv issue 7971, pull 7995',
    story:
      'Links are slow. The leader records the commit index and starts confirming its leadership; meanwhile a write is committed and acknowledged. A later read joins that round, gets the old index, and is served by a follower that has not applied the write.',
    replaces: 'raft rule readJoinsRoundInFlight',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'link:bandwidth',
      checker: 'linearizable',
      nodes: 3,
      options: { 'append-entries': '1' },
    },
  },
  plant: wrongRaftRules({ readJoinsRoundInFlight: () => true }),
};

const readindexNoApplyWait: Bug = {
  description: {
    name: 'readindex-no-apply-wait',
    defect: 'a read is served as soon as leadership is confirmed, without waiting for the read index to be applied',
    inspiredBy: 'dissertation 6.4, step 4',
    story:
      'A follower returns from a partition and requests the read index from the leader. It serves the read immediately, from state that is still a second behind.',
    replaces: 'raft rule readWaitsFor',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'partition',
      checker: 'linearizable',
      options: { 'append-entries': '1' },
    },
  },
  plant: wrongRaftRules({ readWaitsFor: () => 0 }),
};

const leaseWallClock: Bug = {
  description: {
    name: 'lease-wall-clock',
    defect: 'the leader times its lease on the wall clock: if that steps back, the lease outlives its leadership',
    inspiredBy: "dissertation 6.4.1; the warning at etcd's ReadOnlyLeaseBased",
    story:
      "A leader's wall clock is repeatedly stepped back, so by that clock its lease never expires. It is partitioned, a successor acknowledges writes, and the old leader keeps serving reads under its lease.",
    replaces: 'raft rule leaseClock',
    options: { reads: 'lease' },
    shownBy: 'history',
    // The window between the successor's election and the old leader stepping down is one election timeout, so a long
    // one helps.
    caughtBy: {
      workload: 'register',
      nemesis: 'clock:rewind,partition:leader-alone',
      checker: 'linearizable',
      timeLimit: '40s',
      options: { 'election-ms': '1000' },
    },
  },
  plant: (build) => ({ ...build, coreRules: { ...build.coreRules, leaseClock: (now) => now.wallMs } }),
};

const leaseFromAck: Bug = {
  description: {
    name: 'lease-from-ack',
    defect: "a leader's lease starts when a heartbeat is acknowledged, instead of before it was sent",
    inspiredBy: 'dissertation 6.4.1; the pause in Kleppmann 2016',
    story:
      'A leader sends a heartbeat and is paused. A successor is elected and acknowledges writes. The leader resumes, receives the old responses, considers its lease renewed, and serves reads under it.',
    replaces: 'raft rule leaseStart',
    options: { reads: 'lease' },
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'paused-leader',
      checker: 'linearizable',
      nodes: 3,
      options: { 'election-ms': '1000' },
    },
  },
  plant: wrongRaftRules({ leaseStart: (_, acknowledgedMs) => acknowledgedMs }),
};

const leaseVoterAmnesia: Bug = {
  description: {
    name: 'lease-voter-amnesia',
    defect: 'a restarted node votes immediately, although it may have acknowledged a lease that is still valid',
    inspiredBy: 'dissertation 6.4.1: a lease needs voters that refuse other candidates for an election timeout',
    story:
      'A voter acknowledges a heartbeat, crashes, restarts, and votes for a candidate that has been campaigning for a while. The partitioned old leader still has its lease and serves reads while the new one acknowledges writes.',
    replaces: 'raft rule restartedVoterMustWait',
    options: { reads: 'lease' },
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'restarted-voter',
      checker: 'linearizable',
      nodes: 3,
      options: { 'election-ms': '1000' },
    },
  },
  plant: wrongRaftRules({ restartedVoterMustWait: () => false }),
};

export const readBugs: readonly Bug[] = [
  staleFollowerRead,
  leaderLocalRead,
  readindexBeforeTermCommit,
  readindexAckReuse,
  readindexBatchSharesIndex,
  readindexNoApplyWait,
  leaseWallClock,
  leaseFromAck,
  leaseVoterAmnesia,
];
