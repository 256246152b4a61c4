import { type Bug, wrongServiceRules } from './bug.ts';

const withoutFaults = { workload: 'watch', nemesis: 'none', checker: 'watch' };

/** A partitioned node needs a snapshot, and no compaction cancels its watchers first. */
const withSnapshots = {
  workload: 'watch',
  nemesis: 'partition:minority',
  checker: 'watch',
  options: { 'snapshot-entries': '10', compactions: 'off' },
};

const compactionDropsDelete: Bug = {
  description: {
    name: 'compaction-drops-delete',
    defect: 'a compaction at the revision of a delete discards that delete',
    inspiredBy: 'etcd issue 18089',
    story:
      'A key is deleted at revision 40, and a client compacts at 40. A watch from 40 is still accepted, but begins with revision 41. The watcher never learns that the key is gone.',
    replaces: 'service rule keptAtCompaction',
    options: {},
    shownBy: 'history',
    caughtBy: { ...withoutFaults, timeLimit: '30s' },
  },
  plant: wrongServiceRules(() => ({ keptAtCompaction: (changes) => changes.filter(({ value }) => value !== null) })),
};

const progressOvertakesEvents: Bug = {
  description: {
    name: 'progress-overtakes-events',
    defect: "a watcher that is still catching up is notified of the node's latest revision",
    inspiredBy: 'etcd issue 15220',
    story:
      'A watcher starts at an old revision and requests progress notifications. The first batch of events ends with a notification of the latest revision, and earlier events follow it. A client that resumes from the notification loses them.',
    replaces: 'service rule mayReportProgress',
    options: {},
    shownBy: 'history',
    caughtBy: { ...withoutFaults, timeLimit: '5s' },
  },
  plant: wrongServiceRules(() => ({ mayReportProgress: ({ next }, latest) => next <= latest + 1 })),
};

const slowWatcherSkips: Bug = {
  description: {
    name: 'slow-watcher-skips',
    defect: 'a cancellation that does not fit into a full buffer is dropped, and the watcher continues after the gap',
    inspiredBy: 'etcd issue 17529',
    story:
      'A client stops reading until its buffer on the node is full, and a compaction passes its watcher. When it reads again, it gets the buffered events and then those after the compaction, with no sign of the gap.',
    replaces: 'service rule cancelsCompacted',
    options: {},
    shownBy: 'history',
    caughtBy: { ...withoutFaults, timeLimit: '10s' },
  },
  plant: wrongServiceRules(() => ({ cancelsCompacted: ({ isBufferFull }) => !isBufferFull })),
};

const batchInPieces: Bug = {
  description: {
    name: 'batch-in-pieces',
    defect: 'each event of a batch is sent in a message of its own',
    inspiredBy: "no incident known; etcd's API guarantees say that a revision is never split across responses",
    story:
      'A client changes two keys in one batch. A watcher gets the first change alone, and exposes a state that never existed. If it then resumes after that revision, it loses the second.',
    replaces: 'service rule inMessages',
    options: {},
    shownBy: 'history',
    caughtBy: { ...withoutFaults, timeLimit: '5s' },
  },
  plant: wrongServiceRules(() => ({ inMessages: (events) => events.map((event) => [event]) })),
};

const futureStartIgnored: Bug = {
  description: {
    name: 'future-start-ignored',
    defect: 'a watch from a revision that the node has not reached starts at its current revision instead',
    inspiredBy: 'etcd issues 19487 and 20221; MongoDB SERVER-47810',
    story:
      'A watcher has seen revision 90 and resumes on a partitioned node that is at 60. It is notified of revision 60, and when the node catches up, it gets revisions 61 to 90 again.',
    replaces: 'service rule watchStart',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'watch', nemesis: 'partition', checker: 'watch', timeLimit: '15s' },
  },
  plant: wrongServiceRules(() => ({ watchStart: (after, latest) => Math.min(after, latest) + 1 })),
};

const replayAfterSnapshot: Bug = {
  description: {
    name: 'replay-after-snapshot',
    defect: 'installing a snapshot moves every watcher back to the revision at which it started',
    inspiredBy: 'etcd issue 15271',
    story:
      'A watcher stays connected to a node that is partitioned until it needs a snapshot. After the node has installed it, the watcher gets all its earlier events again.',
    replaces: 'service rule nextAfterSnapshot',
    options: {},
    shownBy: 'history',
    caughtBy: { ...withSnapshots, timeLimit: '12s' },
  },
  plant: wrongServiceRules(() => ({ nextAfterSnapshot: ({ start }) => start })),
};

const silentAfterSnapshot: Bug = {
  description: {
    name: 'silent-after-snapshot',
    defect: 'installing a snapshot detaches the watchers from the feed, but leaves them open',
    inspiredBy: 'NATS watchers that stay silent after a server restart (nats.go issue 1094)',
    story:
      'A watcher stays connected to a node that is partitioned until it needs a snapshot. Afterwards its polls still succeed, but return no events, not even for a write after all faults are healed.',
    replaces: 'service rule nextAfterSnapshot',
    options: {},
    shownBy: 'history',
    // Only a watcher that lasts until the final write shows it, so a longer run does not help.
    caughtBy: { ...withSnapshots, timeLimit: '8s' },
  },
  plant: wrongServiceRules(() => ({ nextAfterSnapshot: () => Number.POSITIVE_INFINITY })),
};

export const watchBugs: readonly Bug[] = [
  progressOvertakesEvents,
  compactionDropsDelete,
  slowWatcherSkips,
  batchInPieces,
  futureStartIgnored,
  replayAfterSnapshot,
  silentAfterSnapshot,
];
