import { type Bug, unguarded, wrongRaftRules, wrongServiceRules } from './bug.ts';

const configBeforeNoop: Bug = {
  description: {
    name: 'config-before-noop',
    defect: 'a new leader changes the membership before it has committed an entry of its own term',
    inspiredBy: 'the bug in single-server membership changes as published (Ongaro, raft-dev, July 2015)',
    story:
      'A leader adds a fifth voter, and only that server receives the change. Its successor knows four members, removes the old leader, and commits that with two of the remaining three. The old leader, the fifth server and the remaining node are three of five, and elect their own leader.',
    replaces: 'raft rule mayConfigureInTerm',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'cross-term-config-changes', checker: 'set-full', timeLimit: '40s' },
  },
  plant: wrongRaftRules({ mayConfigureInTerm: () => true, ...unguarded }),
};

const concurrentConfig: Bug = {
  description: {
    name: 'concurrent-config',
    defect: 'a leader accepts a second membership change before the first is committed',
    inspiredBy: 'dissertation 4.1: majorities overlap only while configurations differ by one server',
    story:
      'A leader that can reach only one follower is asked to remove two of the other three nodes. It makes both changes at once and has a majority of the remaining three members. The other three nodes have a majority of the five members that they know. Both sides acknowledge writes.',
    replaces: 'raft rule isConfigurationSettled',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'concurrent-config-changes', checker: 'set-full' },
  },
  plant: wrongRaftRules({ isConfigurationSettled: () => true, ...unguarded }),
};

const configNotRolledBack: Bug = {
  description: {
    name: 'config-not-rolled-back',
    defect: 'a membership change stays in effect on a node after it is truncated from the log',
    inspiredBy: 'hashicorp/raft tracks the committed and the latest configuration separately for this reason',
    story:
      'A partitioned leader is asked to remove a node, and no other node receives the change. A successor overwrites that entry. The old leader follows it but keeps its own member list, which it would later use to count votes.',
    replaces: 'raft rule truncationEndsConfiguration',
    options: {},
    shownBy: 'state',
    caughtBy: { workload: 'register', nemesis: 'membership,partition:leader-alone', checker: 'nodes stayed up' },
  },
  plant: wrongRaftRules({ truncationEndsConfiguration: () => false }),
};

const voterBeforeCatchUp: Bug = {
  description: {
    name: 'voter-before-catch-up',
    defect: 'a new server becomes a voter as soon as it responds, however far behind its log is',
    inspiredBy: 'dissertation 4.2.1: availability gaps while new servers catch up',
    story:
      'A fourth server is added, responds once, and cannot keep up. A majority is now three of four instead of two of three. One of the old servers fails, which a cluster of three tolerates, and the remaining two can neither commit nor elect a leader.',
    replaces: 'raft rule mayPromote',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'register', nemesis: 'none', checker: 'makes progress', nodes: 4, timeLimit: '5s' },
  },
  plant: wrongRaftRules({ mayPromote: () => true }),
};

const rejoinWipedSameId: Bug = {
  description: {
    name: 'rejoin-wiped-same-id',
    defect: 'a node that lost its data rejoins under its old member ID',
    inspiredBy: 'RethinkDB 2.2.3 lost the state of its Raft members in reconfigurations (aphyr.com/posts/330)',
    story:
      "A node is replaced and numbers its requests from 1 again. While catching up, it applies its previous incarnation's requests with the same numbers, and returns their results to its waiting clients.",
    replaces: 'service rule memberOf',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'membership:replace', checker: 'linearizable' },
  },
  plant: wrongServiceRules(() => ({ memberOf: (host) => host })),
};

const removedLeaderCountsSelf: Bug = {
  description: {
    name: 'removed-leader-counts-self',
    defect: 'a leader that is removing itself still counts its own copy of an entry',
    inspiredBy: 'dissertation 4.2.2',
    story:
      'The leader of four nodes removes itself. Two of the remaining three receive that change and nothing after it. The leader commits client writes with the third node: two copies, but one is on a non-member. The other two nodes are a majority of three and continue without those writes.',
    replaces: 'raft rule leaderCountsItself',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'self-removing-leader', checker: 'set-full', nodes: 4 },
  },
  plant: wrongRaftRules({ leaderCountsItself: () => true, ...unguarded }),
};

const noCheckQuorum: Bug = {
  description: {
    name: 'no-check-quorum',
    defect: 'a leader does not step down when it loses contact with the majority',
    inspiredBy: "dissertation 6.2; Cloudflare's outage of 2020, in which links failed in one direction",
    story:
      'The leader no longer receives messages, but its own still arrive. Its heartbeats keep the followers from starting an election, yet it cannot commit any write. The cluster is unavailable for as long as the link is faulty.',
    replaces: 'raft rule mayStayLeader',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'register', nemesis: 'none', checker: 'makes progress', nodes: 3, timeLimit: '2s' },
  },
  plant: wrongRaftRules({ mayStayLeader: () => true }),
};

const prevoteHigherTermStuck: Bug = {
  description: {
    name: 'prevote-higher-term-stuck',
    defect: 'a node does not respond to a leader of an earlier term',
    inspiredBy:
      'dissertation 9.6; with pre-vote and check-quorum etcd responds to such a leader, so that it steps down',
    story:
      'A node wins a pre-vote, enters the next term and is partitioned; the other nodes return to their leader. When the node is back, it ignores that leader because of its stale term, and the voters refuse to elect it because they have a leader. It never participates again.',
    replaces: 'raft rule mustAnswerOldLeader',
    options: {},
    shownBy: 'progress',
    caughtBy: {
      workload: 'register',
      nemesis: 'stranded-candidate',
      checker: 'makes progress',
      nodes: 3,
      options: { 'election-ms': '1000' },
    },
  },
  plant: wrongRaftRules({ mustAnswerOldLeader: () => false }),
};

const prevoteBumpsTerm: Bug = {
  description: {
    name: 'prevote-bumps-term',
    defect: 'a node increments its term for a pre-vote',
    inspiredBy: 'dissertation 9.6: a partitioned server must not disrupt the cluster when it returns',
    story:
      'A partitioned follower starts one pre-vote after another, each in a higher term. When it returns, it responds to the leader with that term, and the healthy leader steps down. Every return costs an election.',
    replaces: 'raft rule mustEnterTermToAsk',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'register', nemesis: 'partition:isolate-one', checker: 'makes progress' },
  },
  plant: wrongRaftRules({ mustEnterTermToAsk: () => true }),
};

const transferKeepsLease: Bug = {
  description: {
    name: 'transfer-keeps-lease',
    defect: 'a leader keeps its lease after starting a leadership transfer',
    inspiredBy: 'dissertation 6.4.1: the target of a transfer is elected without waiting for the lease to end',
    story:
      'A leader transfers leadership and is immediately partitioned. Its successor is elected within milliseconds and acknowledges writes. The old leader keeps serving stale reads under its lease.',
    replaces: 'raft rule leaseSurvivesTransfer',
    options: { reads: 'lease' },
    shownBy: 'history',
    caughtBy: {
      workload: 'register',
      nemesis: 'partition-after-transfer',
      checker: 'linearizable',
      options: { 'election-ms': '1000' },
    },
  },
  plant: wrongRaftRules({ leaseSurvivesTransfer: () => true }),
};

export const memberAndElectionBugs: readonly Bug[] = [
  // Membership
  configBeforeNoop,
  concurrentConfig,
  configNotRolledBack,
  voterBeforeCatchUp,
  rejoinWipedSameId,
  removedLeaderCountsSelf,
  // Elections and transfer
  noCheckQuorum,
  prevoteHigherTermStuck,
  prevoteBumpsTerm,
  transferKeepsLease,
];
