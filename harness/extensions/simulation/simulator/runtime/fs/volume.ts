import { posix } from 'node:path';
import type { Remains } from '../../../../../../nemesis/cluster.ts';
import { type Random, randomFrom } from '../../../../../support/random.ts';
import { drawMs, type LatencyDistribution } from '../../core/latency-profile.ts';
import type { Simulation } from '../../core/simulation.ts';
import { hostDirectory } from './host-files.ts';
import { Device, Directory, deviceNames, type Inode, RegularFile } from './inodes.ts';
import { Journal } from './journal.ts';
import { SharedPaths } from './shared-paths.ts';

/** In a rename, an inode has `left` one entry and `arrived` at another, whose inode is `replaced`. */
export interface FileEvent {
  readonly kind: 'created' | 'removed' | 'left' | 'arrived' | 'replaced' | 'data' | 'attributes';
  readonly inode: Inode;
  readonly directory: Directory;
  readonly name: string;
}

interface VolumeOptions {
  readonly simulation: Simulation;
  readonly seed: number;
  readonly name: string;
  readonly sync: LatencyDistribution;
  /** An absolute path. It exists from the start, as does `/faultline/tmp`. */
  readonly directory: string;
}

/** The number of syncs in the median that a node's status reports. */
const recentSyncs = 32;

/** One node's disk, in memory, over the host's files. It outlives the node's processes, and never writes to the host. */
export class Volume {
  readonly root: Directory;
  readonly journal: Journal;
  readonly shared: SharedPaths;
  readonly watchers = new Set<(event: FileEvent) => void>();
  /** Anything that needs space fails with ENOSPC. */
  isFull = false;
  /** How often the node's program has met a full or a slow disk. */
  readonly hits = { failedWrites: 0, slowSyncs: 0 };
  #orderAtLoad = 0;
  #hasSynced = false;
  readonly #options: VolumeOptions;
  readonly #syncRandom: Random;
  readonly #powerRandom: Random;
  #inodes = 1;
  #slowMs = 0;
  #recentMs: number[] = [];

  constructor(options: VolumeOptions) {
    const { simulation, seed, name, directory } = options;
    this.#options = options;
    this.#syncRandom = randomFrom(seed, `${name} syncs`);
    this.#powerRandom = randomFrom(seed, `${name} power`);
    this.journal = new Journal(simulation);
    this.shared = new SharedPaths(simulation, name);
    this.root = new Directory(this.nextIno(), 0o755);
    this.root.links = 1;
    this.root.lower = hostDirectory('', () => this.nextIno());
    // What the host has in /dev, /proc and /sys differs from run to run.
    for (const own of ['faultline', 'dev', 'proc', 'sys']) this.root.install(own, new Directory(this.nextIno(), 0o755));
    for (const name of deviceNames)
      this.#provide('/dev').install(name, Object.assign(new Device(this.nextIno(), 0o666), { name }));
    this.#provide('/faultline/tmp');
    this.#provide(directory);
  }

  /** Adds a file that has always been on the disk. */
  provideFile(path: string, text: string): void {
    const bytes = Buffer.from(text);
    const file = new RegularFile(this.nextIno(), 0o600);
    file.reset({ size: bytes.length, read: () => bytes });
    this.#provide(posix.dirname(path)).install(posix.basename(path), file);
  }

  beginLoad(): void {
    this.#orderAtLoad = this.journal.order;
    this.#hasSynced = false;
  }

  /** What the node has done with its files since `beginLoad`. */
  get use(): 'syncs' | 'writes' | undefined {
    if (this.#hasSynced) return 'syncs';
    return this.journal.order > this.#orderAtLoad ? 'writes' : undefined;
  }

  /** Median duration of the recent syncs; 0 if none has completed since `slowSync`. */
  get syncMs(): number {
    return this.#recentMs.toSorted((a, b) => a - b)[this.#recentMs.length >>> 1] ?? 0;
  }

  /** Adds `delayMs` to each sync; 0 heals. Also times a sync of its own, since a program may never sync. */
  slowSync(delayMs: number): void {
    this.#slowMs = delayMs;
    const recentMs: number[] = [];
    this.#recentMs = recentMs;
    if (delayMs === 0) return;
    const { simulation, sync } = this.#options;
    const durationMs = drawMs(sync, this.#syncRandom) + delayMs;
    simulation.after(durationMs, () => recentMs.push(durationMs));
  }

  notify(kind: FileEvent['kind'], inode: Inode, entry = inode.entry): void {
    if (entry === undefined) return;
    for (const watcher of this.watchers) watcher({ kind, inode, directory: entry[0], name: entry[1] });
  }

  /** Called for each operation that needs space. */
  refusesWrite(): boolean {
    if (this.isFull) this.hits.failedWrites++;
    return this.isFull;
  }

  nextIno(): number {
    return ++this.#inodes;
  }

  /** The caller waits for `durationMs`, and then completes the sync. It covers only the changes made until now. */
  startSync(inode: Inode): { readonly durationMs: number; complete(): void } {
    const { order } = this.journal;
    const recentMs = this.#recentMs;
    const durationMs = drawMs(this.#options.sync, this.#syncRandom) + this.#slowMs;
    const isSlow = this.#slowMs > 0;
    const complete = (): void => {
      this.#hasSynced = true;
      if (isSlow) this.hits.slowSyncs++;
      this.journal.sync(inode, order);
      if (inode.kind === 'file') inode.database?.onSync();
      if (recentMs.push(durationMs) > recentSyncs) recentMs.shift();
    };
    return { durationMs, complete };
  }

  /** Keeps what was synced and a random part of the rest. The node's process must have been killed. */
  powerLoss(): Remains {
    const { journal, root } = this;
    const wasUnused = this.use === undefined;
    journal.persistSome(this.#powerRandom);
    // The markers are written after the random part has reached the disk, in the last instant.
    const markers = ['.power-synced', '.power-unsynced'] as const;
    for (const name of markers) journal.setEntries([root, name, new RegularFile(0, 0o644)]);
    journal.sync(root.get(markers[0])!, journal.order);
    journal.discard();
    remount(root, new Set());
    const remains = { synced: root.get(markers[0]) !== undefined, unsynced: root.get(markers[1]) !== undefined };
    for (const name of markers) root.install(name, undefined);
    // The markers are not the node's own writes.
    if (wasUnused) this.beginLoad();
    return remains;
  }

  #provide(path: string): Directory {
    let directory = this.root;
    for (const name of path.split('/').filter(Boolean)) {
      if (directory.get(name) === undefined) directory.install(name, new Directory(this.nextIno(), 0o755));
      const next = directory.get(name);
      if (next?.kind !== 'directory') throw new Error(`expected a directory at ${directory.pathOf(name)}`);
      directory = next;
    }
    return directory;
  }
}

/** Rebuilds the visible tree and its link counts from the durable entries. */
function remount(directory: Directory, seen: Set<Inode>): void {
  directory.cached = new Map();
  for (const [name, inode] of directory.durable) {
    if (inode !== undefined && !seen.has(inode)) {
      seen.add(inode);
      inode.links = 0;
      if (inode.kind === 'directory') remount(inode, seen);
    }
    directory.set(name, inode);
  }
}
