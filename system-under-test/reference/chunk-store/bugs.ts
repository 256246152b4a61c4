import type { PlantedBug } from '../../contract/planted-bug.ts';
import { lateDisk } from '../../kit/node/late-disk.ts';
import type { ChunkRules } from './rules.ts';

/** A planted bug: replaces one rule of the chunk store with a wrong one. */
interface Bug {
  readonly description: PlantedBug;
  readonly wrong: Partial<ChunkRules>;
}

const staleReplicaServed: Bug = {
  description: {
    name: 'stale-replica-served',
    defect: 'a node serves its latest version of a chunk instead of the requested version',
    inspiredBy: 'Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003), 4.5: stale replicas',
    story:
      'n4 is down while a file is written; the other replicas suffice for the commit. n4 restarts and is the first to respond to a client that reads the file. The client gets the previous version of the chunk.',
    replaces: 'rule mayServe',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'archive', nemesis: 'kill', checker: 'linearizable', timeLimit: '5s' },
  },
  wrong: { mayServe: () => true },
};

const repairFromStale: Bug = {
  description: {
    name: 'repair-from-stale',
    defect: 'a lost chunk is restored from any replica, regardless of its version',
    inspiredBy:
      'Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003), 4.3 and 4.5: a valid replica is copied, never a stale one',
    story:
      'n4 has lost its disk and requests its chunk from the other nodes. n5, which has the previous version, responds first. n4 stores the old data as the new version, and a client reads it there.',
    replaces: 'rule mayCopy',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'archive', nemesis: 'data-loss,kill', checker: 'linearizable' },
  },
  wrong: { mayCopy: () => true },
};

const commitBeforeDurable: Bug = {
  description: {
    name: 'commit-before-durable',
    defect: 'a node acknowledges a chunk that is only in memory, and the file is committed',
    inspiredBy: 'NATS 2.12.1 flushes every two minutes (jepsen.io/analyses/nats-2.12.1); etcd issues 14370, 14143',
    story:
      "A client stores a chunk on four nodes and commits the file. All nodes crash in the second before the chunk is flushed. They restart with the file's metadata but without its chunk.",
    replaces: 'the chunk disk: sync resolves immediately, and appended data is written later',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'archive', nemesis: 'kill:all', checker: 'linearizable', timeLimit: '10s' },
  },
  wrong: { chunkDisk: lateDisk },
};

const metadataLogUnsynced: Bug = {
  description: {
    name: 'metadata-log-unsynced',
    defect: 'the metadata service acknowledges a commit before its log is on disk',
    inspiredBy: 'Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003), 2.6.3: the operation log',
    story:
      'A file is replaced and the commit is acknowledged. All nodes crash in the second before the log is flushed. They restart with the new chunks on disk, but with metadata that refers to the old ones.',
    replaces: 'the metadata disk: sync resolves immediately, and appended data is written later',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'archive', nemesis: 'kill:all', checker: 'linearizable', timeLimit: '10s' },
  },
  wrong: { metadataDisk: lateDisk },
};

const gcLiveChunk: Bug = {
  description: {
    name: 'gc-live-chunk',
    defect: 'unreferenced chunks are garbage-collected even if their write may still commit',
    inspiredBy:
      'Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003), 4.4: garbage collection; LizardFS issue 342 and MooseFS issue 207 report lost chunks',
    story:
      'A client stores its chunks and sends the commit to n1, which is paused. The other nodes find chunks that belong to no file and delete them. n1 resumes and the commit takes effect, leaving a file without chunks.',
    replaces: 'rule isGarbage',
    options: {},
    shownBy: 'history',
    caughtBy: {
      workload: 'archive',
      nemesis: 'pause',
      checker: 'linearizable',
      options: { 'repair-interval-ms': '50' },
    },
  },
  wrong: { isGarbage: (status) => status !== 'in-use' },
};

const sameDomainPlacement: Bug = {
  description: {
    name: 'same-domain-placement',
    defect: 'replicas of a chunk may be placed on different disks of the same node',
    inspiredBy: 'Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003), 4.2: spreading replicas across racks',
    story:
      'The four replicas of a chunk are placed on both disks of n1 and both disks of n2. n1 and n2 lose their disks and the chunk is gone, although three replicas should survive the loss of a minority.',
    replaces: 'rule areApart',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'archive', nemesis: 'data-loss', checker: 'linearizable', timeLimit: '30s' },
  },
  wrong: { areApart: (volume, other) => volume !== other },
};

const noReadChecksum: Bug = {
  description: {
    name: 'no-read-checksum',
    defect: 'a node serves and copies chunks without verifying their checksums',
    inspiredBy:
      'Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003), 5.2: data integrity; NATS 2.12.1 and single flipped bits (jepsen.io/analyses/nats-2.12.1)',
    story:
      "A bit of a chunk flips on n2's disk. A client reads the file, n2 responds first, and the client gets a wrong value.",
    replaces: 'rule isIntact',
    options: {},
    shownBy: 'history',
    caughtBy: { workload: 'archive', nemesis: 'disk:rot', checker: 'linearizable', timeLimit: '30s' },
  },
  wrong: { isIntact: () => true },
};

const overlappingPrimaries: Bug = {
  description: {
    name: 'overlapping-primaries',
    defect:
      'the metadata service appoints a new primary as soon as the old one is silent, before the old lease expires',
    inspiredBy: 'Ghemawat, Gobioff, Leung, The Google File System (SOSP 2003), 3.1: leases and mutation order',
    story:
      "n1, the primary of a chunk, is partitioned from the other nodes. They appoint n2, and a client writes a file there. Another client can still reach n1, whose lease is valid for two more seconds, and reads the file's old content.",
    replaces: 'rule isLeaseOver',
    options: { chunks: 'leased' },
    shownBy: 'history',
    caughtBy: { workload: 'register', nemesis: 'partition', checker: 'linearizable', options: { 'lease-ms': '3000' } },
  },
  wrong: { isLeaseOver: () => true },
};

/** The planted bugs of the chunk store, one per rule. */
export const bugs: readonly Bug[] = [
  staleReplicaServed,
  repairFromStale,
  commitBeforeDurable,
  metadataLogUnsynced,
  gcLiveChunk,
  sameDomainPlacement,
  noReadChecksum,
  overlappingPrimaries,
];
