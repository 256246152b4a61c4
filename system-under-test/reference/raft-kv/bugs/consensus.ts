import type { Clock, Disk } from '../../../contract/world.ts';
import type { MachineSnapshot } from '../../../kit/service/machine.ts';
import { notLeader } from '../../../kit/service/requests.ts';
import { type Bug, unguarded, wrongRaftRules, wrongServiceRules } from './bug.ts';

const voteNotPersisted: Bug = {
  description: {
    name: 'vote-not-persisted',
    defect: 'votes are kept in memory only: a node that restarts votes again in the same term',
    inspiredBy: 'Raft 5.2 and Figure 2: votedFor is persistent state',
    story:
      'Two candidates run in the same term. The voter between them votes for the first, crashes, and votes for the second. Both lead that term. Their logs hold different writes at the same index and term, and no replica notices.',
    replaces: 'raft rule restoredHardState',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'double-vote', checker: 'set-full', nodes: 3, timeLimit: '40s' },
  },
  plant: wrongRaftRules({ restoredHardState: ({ term }) => ({ term, votedFor: null }), ...unguarded }),
};

const termNotPersisted: Bug = {
  description: {
    name: 'term-not-persisted',
    defect: 'a restarted node uses the term of its last log entry as its current term',
    inspiredBy: 'Raft 5.1 and Figure 2: currentTerm is persistent state',
    story:
      'A voter elects a leader, crashes before the first entry of the new term is on its disk, and restarts in the previous term. It can then vote again, and elects a second leader for the same term.',
    replaces: 'raft rule restoredHardState',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'double-vote', checker: 'set-full', nodes: 3, timeLimit: '40s' },
  },
  plant: wrongRaftRules({
    restoredHardState: (_, lastLogTerm) => ({ term: lastLogTerm, votedFor: null }),
    ...unguarded,
  }),
};

/** Interval of the background flush; NATS 2.12.1 waits two minutes. */
const flushIntervalMs = 1000;

const ackBeforeFsync: Bug = {
  description: {
    name: 'ack-before-fsync',
    defect: 'a node acknowledges entries before fsync: a crash loses up to a second of them',
    inspiredBy: 'NATS 2.12.1 flushes every two minutes (jepsen.io/analyses/nats-2.12.1); etcd issues 14370, 14143',
    story:
      'A write is acknowledged while it is only in memory on the nodes that have it. All of them crash in the second before the flush, and restart without it.',
    replaces: 'the disk: sync resolves immediately, and a background flush follows',
    options: {},
    shownBy: 'history',
    // Allows time for the solo kill and every kind of target after it: data is lost only when all nodes are killed at
    // once.
    caughtBy: { workload: 'set', nemesis: 'kill', checker: 'set-full', timeLimit: '30s' },
  },
  plant: (build) => ({ ...build, world: { ...build.world, disk: lazyDisk(build.world.disk, build.world.clock) } }),
};

/** A disk whose `sync` resolves immediately; the real sync follows within `flushIntervalMs`. */
function lazyDisk(disk: Disk, clock: Clock): Disk {
  let flushing = false;
  const flush = () => {
    flushing = false;
    // Swallow the error, as such disks do. It surfaces at the next synchronous write.
    disk.sync().catch(() => {});
  };
  return {
    readLog: (name, isIntact) => disk.readLog(name, isIntact),
    append: (name, record) => disk.append(name, record),
    sync() {
      if (!flushing) clock.after(flushIntervalMs, flush);
      flushing = true;
      return Promise.resolve();
    },
    rewriteLog: (name, records) => disk.rewriteLog(name, records),
    readFile: (name) => disk.readFile(name),
    writeFile: (name, bytes) => disk.writeFile(name, bytes),
  };
}

const leaderCountsUnsyncedSelf: Bug = {
  description: {
    name: 'leader-counts-unsynced-self',
    defect: 'a leader counts its own copy of an entry before it is on disk',
    inspiredBy: 'dissertation 10.2.1: a leader may replicate in parallel with its own write, but not count it',
    story:
      "With three nodes, a write is acknowledged as soon as one follower has it, while the leader's disk is still busy. Both crash. The leader restarts without the write and continues with the third node, so the write is lost.",
    replaces: 'raft rule ownMatch',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'unsynced-leader', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRaftRules({ ownMatch: (_, lastIndex) => lastIndex, ...unguarded }),
};

const commitPriorTerm: Bug = {
  description: {
    name: 'commit-prior-term',
    defect: 'a leader commits an entry of an earlier term as soon as a majority holds it',
    inspiredBy: 'Raft 5.4.2, Figure 8',
    story:
      'A re-elected leader replicates its old entries to a majority and considers them committed. Before an entry of its new term reaches a majority, a node whose log ends in an intermediate term is elected and overwrites them. Some replicas have applied entries that the others never see.',
    replaces: 'raft rule mayCommit',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'set',
      nemesis: 'figure-8',
      checker: 'set-full',
      timeLimit: '40s',
      options: { 'append-entries': '5' },
    },
  },
  plant: wrongRaftRules({ mayCommit: () => true, ...unguarded }),
};

const truncateOnEveryAppend: Bug = {
  description: {
    name: 'truncate-on-every-append',
    defect: 'a follower truncates its log on every AppendEntries, even without a conflict',
    inspiredBy: "Gjengset, Students' guide to Raft: only a conflict may truncate",
    story:
      "A follower acknowledges writes. Then a duplicate of an earlier request arrives late, and the follower truncates its log to that request's end. The leader still counts the follower for the writes, which are lost with the leader.",
    replaces: 'raft rule firstToReplace',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'link:duplicate,partition', checker: 'set-full', nodes: 3 },
  },
  plant: wrongRaftRules({ firstToReplace: () => 0, ...unguarded }),
};

const commitPastVerified: Bug = {
  description: {
    name: 'commit-past-verified',
    defect: "a follower advances its commit index over entries that it has not verified against the leader's log",
    inspiredBy: 'scylladb issue 9965',
    story:
      "A deposed leader still has uncommitted entries. Its successor's heartbeat, which carries the commit index, overtakes the request that would replace them. The stale entries are applied as if they were committed.",
    replaces: 'raft rule verifiedCommit',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'set',
      nemesis: 'partition:leader-minority,link:reorder',
      checker: 'set-full',
      timeLimit: '60s',
    },
  },
  plant: wrongRaftRules({
    verifiedCommit: (own, leaders, _, lastIndex) => Math.max(own, Math.min(leaders, lastIndex)),
    ...unguarded,
  }),
};

const matchFromLogLength: Bug = {
  description: {
    name: 'match-from-log-length',
    defect: 'on any successful response, a leader assumes that the follower has its whole log',
    inspiredBy: "Gjengset, Students' guide to Raft: matchIndex must come from the request that was acknowledged",
    story:
      'A follower acknowledges one message while more are in flight. The leader counts it for all of them and acknowledges writes that only the leader has. They are lost when it crashes or is partitioned.',
    replaces: 'raft rule matchAfterSuccess',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'set',
      nemesis: 'kill,partition',
      checker: 'set-full',
      nodes: 3,
      timeLimit: '40s',
      options: { 'append-entries': '4' },
    },
  },
  plant: wrongRaftRules({ matchAfterSuccess: (_match, _acknowledged, lastIndex) => lastIndex, ...unguarded }),
};

const voteIgnoresLog: Bug = {
  description: {
    name: 'vote-ignores-log',
    defect: 'a voter does not compare logs, so it votes for the first candidate',
    inspiredBy: "MongoDB's protocol version 0 lost majority writes (jepsen.io/analyses/mongodb-3-4-0-rc3); Raft 5.4.1",
    story:
      'A node is partitioned while the others acknowledge writes. The leader crashes, and the node returns and wins the election. It leads without those writes and overwrites them everywhere.',
    replaces: 'raft rule mayGrantVote',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'lagging-candidate', checker: 'linearizable' },
  },
  plant: wrongRaftRules({
    mayGrantVote: (candidate, { votedFor }) => votedFor === null || votedFor === candidate.id,
    ...unguarded,
  }),
};

const leaderNoStepDown: Bug = {
  description: {
    name: 'leader-no-step-down',
    defect: 'a leader treats any response to its requests as an acknowledgement, even one with a higher term',
    inspiredBy: 'etcd 0.4.1: reads on any node that believes it is the leader (aphyr.com/posts/316); Raft 5.1',
    story:
      'A deposed leader cannot reach its successor but can still reach a follower in the new term. The follower responds with the higher term. The old leader counts that as an acknowledged heartbeat and keeps serving stale reads.',
    replaces: 'raft rules mustAdoptTerm and roundForOldLeader',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'unaware-leader', checker: 'linearizable', nodes: 3 },
  },
  plant: wrongRaftRules({
    mustAdoptTerm: (message, ownTerm, role) =>
      message.term > ownTerm && !(role === 'leader' && message.kind === 'append-reply'),
    roundForOldLeader: (round) => round,
  }),
};

const oldRoundsCount: Bug = {
  description: {
    name: 'old-rounds-count',
    defect: 'a response to a request from an earlier term confirms that heartbeat round number in the current term',
    inspiredBy:
      'this system itself, until its simulation found the bug in one of 20,000 seeds; dissertation 6.4, step 3: rounds count within a term',
    story:
      'A node leads, is deposed, and leads again. A duplicate of a request from its first term arrives late, and the response carries the current term with the old round number. The leader treats it as confirming rounds that it has not even started. When it is partitioned it keeps serving reads, although another leader is accepting writes.',
    replaces: 'raft rule roundForOldLeader',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'reelected-leader', checker: 'linearizable', nodes: 3 },
  },
  plant: wrongRaftRules({ roundForOldLeader: (round) => round }),
};

const replyBeforeApply: Bug = {
  description: {
    name: 'reply-before-apply',
    defect:
      "a node identifies its requests by number alone, so a client gets the response to another node's request before its own is applied",
    inspiredBy: 'aborted reads of Redis-Raft (jepsen.io/analyses/redis-raft-1b3fbf6)',
    story:
      'Two nodes each forward a request with the same number to the leader. The first to be applied triggers responses to both clients. The other request is still in flight and is lost with the leader: an acknowledged write never happened.',
    replaces: 'service rule isOwnRequest',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'partition', checker: 'set-full' },
  },
  plant: wrongServiceRules(() => ({ isOwnRequest: () => true })),
};

const definiteAfterAppend: Bug = {
  description: {
    name: 'definite-after-append',
    defect: "a request in a deposed leader's log is reported as a definite failure",
    inspiredBy: 'jetcd 0.8.2: failures that had succeeded (jepsen.io/analyses/jetcd-0.8.2)',
    story:
      "A leader crashes with a write in its own log and in a follower's. The waiting client is told that the write definitely failed. The follower is elected and commits the write, and a client reads it.",
    replaces: 'service rule withoutAnswer',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'kill:leader', checker: 'set-full' },
  },
  plant: wrongServiceRules(() => ({ withoutAnswer: () => notLeader(null) })),
};

const errorAsSuccess: Bug = {
  description: {
    name: 'error-as-success',
    defect: 'any error while a write waits for its majority is reported as success',
    inspiredBy: 'majority writes of MongoDB 2.4.3 under network errors (aphyr.com/posts/284)',
    story:
      'A leader that is partitioned from its followers accepts writes, steps down, and acknowledges the pending ones. The other nodes have elected a successor, whose log overwrites those writes.',
    replaces: 'service rule withoutAnswer',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'partition', checker: 'set-full' },
  },
  plant: wrongServiceRules(() => ({ withoutAnswer: () => ({ ok: true, value: null, index: 0 }) })),
};

const appliedIndexSplit: Bug = {
  description: {
    name: 'applied-index-split',
    defect: 'the applied index is saved immediately, but the data that it covers only with the next snapshot',
    inspiredBy: 'the post-mortem of etcd 3.5 (issue 13766)',
    story:
      'A node saves a snapshot, crashes and restarts. It trusts the applied index, so it never applies the entries that are missing from its data. Reads on that node, and on all nodes once it leads, miss acknowledged writes.',
    replaces: 'service rule inSnapshot',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'kill', checker: 'set-full', options: { 'snapshot-entries': '100' } },
  },
  plant: wrongServiceRules(() => {
    let behind: MachineSnapshot | undefined;
    return {
      inSnapshot(state) {
        const data = behind ?? state;
        behind = state;
        return { ...data, applied: state.applied };
      },
    };
  }),
};

const nondeterministicApply: Bug = {
  description: {
    name: 'nondeterministic-apply',
    defect: 'last write wins, and each node orders writes by its own wall clock',
    inspiredBy:
      'last-write-wins by timestamp, as in Cassandra (aphyr.com/posts/294); state machines must be deterministic (Schneider 1990)',
    story:
      "One node's wall clock steps back. It considers a write older than the key's current value and drops it, while all other nodes apply it. Reads on that node return the old value.",
    replaces: 'service rule mayOverwrite',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'clock', checker: 'linearizable' },
  },
  plant: wrongServiceRules((_rules, { clock }) => {
    const writtenAtMs = new Map<string, number>();
    return {
      mayOverwrite(key) {
        const nowMs = clock.wallMs();
        if (nowMs < (writtenAtMs.get(key) ?? 0)) return false;
        writtenAtMs.set(key, nowMs);
        return true;
      },
    };
  }),
};

const tornTailAccepted: Bug = {
  description: {
    name: 'torn-tail-accepted',
    defect: 'a starting node accepts the tail of its log without verifying the checksum',
    inspiredBy: 'etcd issue 14098; Protocol-Aware Recovery (Alagappan et al., FAST 2018)',
    story:
      'Power fails while a record is being written: its length is on disk, followed by zeros. The node reads them as a record, fails to parse it and exits. The same happens on every restart.',
    replaces: 'service rule isIntact',
    options: {},
    shownBy: 'progress',
    caughtBy: { workload: 'register', nemesis: 'disk:torn', checker: 'makes progress' },
  },
  plant: wrongServiceRules(() => ({ isIntact: () => true })),
};

/** Bugs in consensus and the log. */
export const consensusBugs: readonly Bug[] = [
  voteNotPersisted,
  termNotPersisted,
  ackBeforeFsync,
  leaderCountsUnsyncedSelf,
  commitPriorTerm,
  truncateOnEveryAppend,
  commitPastVerified,
  matchFromLogLength,
  voteIgnoresLog,
  leaderNoStepDown,
  oldRoundsCount,
  replyBeforeApply,
  definiteAfterAppend,
  errorAsSuccess,
  appliedIndexSplit,
  nondeterministicApply,
  tornTailAccepted,
];
