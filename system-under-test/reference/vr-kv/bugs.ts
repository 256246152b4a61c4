import type { VrRules } from '../../kit/consensus/vr/rules.ts';
import * as service from '../../kit/service/bug.ts';

type Bug = service.Bug<VrRules>;

/**
 * Plants wrong rules in the protocol and disables its assertions, as many release builds do. Otherwise the first node
 * to see a violated invariant would stop, and no client would see a wrong result.
 */
const wrongRules = (wrong: Partial<VrRules>): Bug['plant'] =>
  service.wrongCoreRules({ mayLead: () => true, mayGiveWay: () => true, mayContinue: () => true, ...wrong });

const longestLogWins: Bug = {
  description: {
    name: 'longest-log-wins',
    defect: 'a new primary adopts the longest log, regardless of its view',
    inspiredBy:
      'VR Revisited 4.2; MongoDB 3.4.0-rc3, whose elections compared timestamps before terms (jepsen.io/analyses/mongodb-3-4-0-rc3)',
    story:
      'A partitioned primary keeps appending entries that are never acknowledged. The other replicas start a new view and commit fewer entries. At the next view change after the old primary returns, its log is the longest, and uncommitted entries replace committed ones.',
    replaces: 'vr rule isBetter',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'longer-tail', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRules({ isBetter: (one, other) => one.lastIndex > other.lastIndex }),
};

const asyncAck: Bug = {
  description: {
    name: 'async-ack',
    defect: 'a primary acknowledges a write that no other replica has stored yet',
    inspiredBy: 'VR Revisited 4.1; Redis with Sentinel (aphyr.com/posts/283), Kafka 0.8 (aphyr.com/posts/293)',
    story:
      "A write is on the primary's disk and still in flight to the backups when it is acknowledged. The primary is partitioned or crashes, and the next view starts without the write.",
    replaces: 'vr rule committed',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'partition', checker: 'set-full' },
  },
  plant: wrongRules({ committed: (positions) => positions[0]! }),
};

const truncateToWatermark: Bug = {
  description: {
    name: 'truncate-to-watermark',
    defect:
      'a replica that learns of a later view truncates its log to its commit index before it has received the new log',
    inspiredBy: 'VR Revisited 5.2 specifies this; Kafka KIP-101',
    story:
      'A write is on two of three disks. The replica that does not know that it is committed learns of a new view, discards the write, and requests the log from the new primary, which crashes before responding. No remaining replica has the write.',
    replaces: 'vr rule logBeforeTransfer',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'interrupted-view-change', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRules({ logBeforeTransfer: (commitIndex) => commitIndex }),
};

const sameEpochTwoLeaders: Bug = {
  description: {
    name: 'same-epoch-two-leaders',
    defect: 'view numbers are kept only in memory: after a restart, a view can get a second primary',
    inspiredBy: 'an epoch must have at most one leader; VR Revisited 4.2',
    story:
      "All replicas restart, count views from 0 again, and consider all logs equally recent. An old primary's unacknowledged log tail may then win over entries that a later primary had committed.",
    replaces: 'vr rule restoredPosition',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'longer-tail', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRules({ restoredPosition: (onDisk) => ({ ...onDisk, view: 0, normalView: 0 }) }),
};

const noFenceOldLeader: Bug = {
  description: {
    name: 'no-fence-old-leader',
    defect: 'replicas accept and acknowledge entries from the primary of an earlier view',
    inspiredBy: 'VR Revisited 4.1: messages from another view are dropped',
    story:
      'A primary is paused, and the other replicas start a new view. It resumes and they still respond to it, so it keeps serving reads and writes alongside its successor.',
    replaces: 'vr rule mayFollow',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'unaware-leader', checker: 'linearizable', nodes: 3 },
  },
  plant: wrongRules({ mayFollow: () => true }),
};

const disklessRejoinVotes: Bug = {
  description: {
    name: 'diskless-rejoin-votes',
    defect: 'a replica that has lost its disk participates immediately, with an empty log',
    inspiredBy: 'VR Revisited 4.3; Michael et al., DISC 2017',
    story:
      'A write is on the disks of the primary and one backup. The backup loses its disk and then starts a new view with the replica that never had the write.',
    replaces: 'vr rule mustRecover',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'lost-replica', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRules({ mustRecover: () => false }),
};

const timeoutFailoverWithoutQuorum: Bug = {
  description: {
    name: 'timeout-failover-without-quorum',
    defect: 'a backup that loses contact with its primary starts the next view without a quorum',
    inspiredBy: 'VR Revisited 4.2; heartbeat-based primary-backup failover',
    story:
      'A partitioned backup times out on its primary and becomes the primary of a later view, with its own log. When the partition heals, the other replicas follow it, and what they committed meanwhile is lost.',
    replaces: 'vr rule mayChangeView',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'partition', checker: 'set-full' },
  },
  plant: wrongRules({ mayChangeView: () => true }),
};

const epochBeforeCommit: Bug = {
  description: {
    name: 'epoch-before-commit',
    defect:
      'a new epoch starts as soon as a replica learns of it, before the old members have committed the reconfiguration',
    inspiredBy: 'VR Revisited 7.1; Raft, section 6: two majorities that decide independently',
    story:
      'A primary and one backup are partitioned from three other replicas. An operator removes two of those, so two of three are now a majority. The three are also a majority, because they know nothing of the change. Both sides accept writes, and those of one side are lost.',
    replaces: 'vr rule mayBeginEpoch',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'concurrent-config-changes', checker: 'set-full' },
  },
  plant: wrongRules({ mayBeginEpoch: () => true }),
};

const firstMembersReturn: Bug = {
  description: {
    name: 'first-members-return',
    defect: "a restarted replica reverts to the cluster's initial membership",
    inspiredBy: 'VR Revisited 7.1: replicas record the new configuration; Raft dissertation 5.1',
    story:
      'Two of five replicas are removed, so two of three are a majority. The third restarts, as do the two removed ones. They see five members again, of which they are three, and start their own view without the writes that the others commit.',
    replaces: 'vr rule restoredPosition',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'old-members', checker: 'set-full' },
  },
  plant: wrongRules({
    restoredPosition: (onDisk, members) => ({ ...onDisk, epoch: { ...onDisk.epoch, members } }),
  }),
};

const joinsBeforeCatchUp: Bug = {
  description: {
    name: 'joins-before-catch-up',
    defect: 'a new replica counts as a member as soon as it responds, before it has the log',
    inspiredBy: 'VR Revisited 7.6: new replicas are warmed up before the reconfiguration',
    story:
      'A replica is added to three others and is partitioned before it has their log. One of the three crashes. The remaining two are not a majority of four, although the new replica never contributed anything.',
    replaces: 'vr rule mayJoin',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'register', nemesis: 'none', checker: 'makes progress', nodes: 4, timeLimit: '5s' },
  },
  plant: wrongRules({ mayJoin: () => true }),
};

export const bugs: readonly Bug[] = [
  longestLogWins,
  asyncAck,
  truncateToWatermark,
  sameEpochTwoLeaders,
  noFenceOldLeader,
  disklessRejoinVotes,
  timeoutFailoverWithoutQuorum,
  epochBeforeCommit,
  firstMembersReturn,
  joinsBeforeCatchUp,
];
