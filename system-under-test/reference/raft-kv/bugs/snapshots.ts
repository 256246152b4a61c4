import type { Clock, Disk } from '../../../contract/world.ts';
import type { Snapshot } from '../../../kit/consensus/consensus.ts';
import type { LogRecord } from '../../../kit/consensus/raft/journal.ts';
import { snapshotName } from '../../../kit/service/storage.ts';
import { type Bug, unguarded, wrongRaftRules } from './bug.ts';

const snapshotTruncatesSuffix: Bug = {
  description: {
    name: 'snapshot-truncates-suffix',
    defect: 'a snapshot replaces the whole log, including the entries after it',
    inspiredBy: 'camunda issue 6092',
    story:
      'A follower catches up from a snapshot and acknowledges later entries. A duplicate of the snapshot arrives late, and the follower resets its log to it. The entries that it had acknowledged are lost with the leader.',
    replaces: 'raft rule snapshotReplaces',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'set',
      nemesis: 'late-snapshot',
      checker: 'set-full',
      nodes: 3,
      options: { 'snapshot-entries': '20' },
    },
  },
  plant: wrongRaftRules({ snapshotReplaces: () => 'log', ...unguarded }),
};

const snapshotKeepsConflict: Bug = {
  description: {
    name: 'snapshot-keeps-conflict',
    defect: "entries after a snapshot are kept even if the log diverged before the snapshot's last index",
    inspiredBy: 'hashicorp/raft pull 704, etcd issue 10358, RedisLabs/raft issue 49',
    story:
      'A deposed leader has uncommitted entries. Its successor sends a snapshot that ends among them. The entries after it are kept, although their term is lower than that of the snapshot. The node restarts, finds a log that no leader could have written, and never comes back.',
    replaces: 'raft rule snapshotReplaces',
    options: {},
    shownBy: 'progress',
    caughtBy: {
      workload: 'set',
      nemesis: 'conflicting-tail',
      checker: 'makes progress',
      nodes: 3,
      options: { 'heartbeat-ms': '100', 'snapshot-entries': '1' },
    },
  },
  plant: wrongRaftRules({
    snapshotReplaces({ lastIndex }, { commitIndex, termAt }) {
      if (lastIndex <= commitIndex) return 'nothing';
      return termAt(lastIndex) === undefined ? 'log' : 'prefix';
    },
  }),
};

/** How long the write of a snapshot is delayed after the node considers it durable. */
const snapshotDelayMs = 1000;

const trimBeforeDurable: Bug = {
  description: {
    name: 'trim-before-durable',
    defect: 'the log is compacted before the snapshot that replaces it is on disk',
    inspiredBy: 'Raft 7: entries may be discarded once the snapshot is written',
    story:
      'Nodes take a snapshot and discard the entries that it covers. All of them crash before the snapshot is on disk. They restart with neither, and continue from the previous snapshot or from an empty state.',
    replaces:
      'the disk: a snapshot counts as written immediately, and a log that starts after the last snapshot reads as empty',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'set',
      nemesis: 'kill:all',
      checker: 'set-full',
      options: { 'snapshot-entries': '50' },
    },
  },
  plant: (build) => ({
    ...build,
    world: { ...build.world, disk: delayedSnapshotDisk(build.world.disk, build.world.clock) },
  }),
};

function delayedSnapshotDisk(disk: Disk, clock: Clock): Disk {
  return {
    async readLog(name) {
      const records = (await disk.readLog(name)) as readonly LogRecord[];
      const snapshot = (await disk.readFile(snapshotName)) as Snapshot | undefined;
      const begin = records.findLast(({ base }) => base !== undefined)?.base?.index ?? 0;
      if (begin <= (snapshot?.lastIndex ?? 0)) return records;
      return records.flatMap(({ hard }) => (hard === undefined ? [] : [{ hard }]));
    },
    append: (name, record) => disk.append(name, record),
    sync: () => disk.sync(),
    rewriteLog: (name, records) => disk.rewriteLog(name, records),
    readFile: (name) => disk.readFile(name),
    writeFile(name, content) {
      if (name !== snapshotName) return disk.writeFile(name, content);
      // An error surfaces at the next synchronous write.
      clock.after(snapshotDelayMs, () => void disk.writeFile(name, content).catch(() => {}));
      return Promise.resolve();
    },
  };
}

const snapshotRollsBack: Bug = {
  description: {
    name: 'snapshot-rolls-back',
    defect: 'a follower installs any snapshot that it receives, even one older than its state',
    inspiredBy: 'Raft 7: a snapshot of a prefix of the log must be ignored',
    story:
      'A follower catches up from a snapshot and applies later entries. A duplicate of the snapshot arrives late and rolls its state back. If its log no longer reaches back that far, it resets the log too, and the entries that it had acknowledged are lost with the leader.',
    replaces: 'raft rule snapshotReplaces',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'set',
      nemesis: 'late-snapshot',
      checker: 'set-full',
      nodes: 3,
      options: { 'snapshot-entries': '20' },
    },
  },
  plant: wrongRaftRules({
    snapshotReplaces: ({ lastIndex, lastTerm }, { termAt }) => (termAt(lastIndex) === lastTerm ? 'prefix' : 'log'),
    ...unguarded,
  }),
};

const snapshotOldConfig: Bug = {
  description: {
    name: 'snapshot-old-config',
    defect: 'a snapshot omits the membership, so a node that starts from it uses the bootstrap configuration',
    inspiredBy: 'dissertation 5.1: a snapshot includes the latest configuration as of its last index',
    story:
      'Two of five nodes are removed, and the log entries for that are compacted. A member restarts, considers the removed nodes members, and is elected by them. The other two are a majority of the three real members and continue as well.',
    replaces: 'raft rule configurationInSnapshot',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'set', nemesis: 'old-members', checker: 'set-full', options: { 'snapshot-entries': '30' } },
  },
  plant: wrongRaftRules({ configurationInSnapshot: (_, bootstrap) => bootstrap, ...unguarded }),
};

export const snapshotBugs: readonly Bug[] = [
  snapshotTruncatesSuffix,
  snapshotKeepsConflict,
  trimBeforeDurable,
  snapshotRollsBack,
  snapshotOldConfig,
];
