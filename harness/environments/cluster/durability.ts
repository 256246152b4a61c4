/**
 * The changes of a simulated disk that are not yet durable, and what a power loss does to them. An outcome that no common Linux file system
 * produces would be a false alarm, so the model is weaker than ext4 but stronger than POSIX:
 *
 * - A sync of a file persists its data and the names that it has at that time, with the directories that lead to them.
 *   ext4, XFS and btrfs all do so, so a new file needs no sync of its directory.
 * - A sync of a directory persists its entries, but not the data of its files. A rename or an unlink that follows the
 *   file's last sync needs one.
 * - Unsynced entries and truncations reach the disk in order, as through a journal. A rename is atomic.
 * - Unsynced data reaches the disk independently of them, in whole sectors. Appended data survives as a prefix.
 * - Linux writes everything back after about 30 s (`vm.dirty_expire_centisecs`).
 *
 * Replays of stored runs depend on this model. Traced disks also see ranges and mappings: see `tracer/disk/unsynced-changes.ts`.
 */
import { integer, pick, type Random } from '../../support/random.ts';

/** Changes entries atomically. */
export interface EntryChange<Inode> {
  readonly entries: readonly (readonly [directory: Inode, name: string, ...details: unknown[]])[];
  /** The inodes that gain or lose a name. */
  readonly inodes: readonly Inode[];
}

/** A write, or without `bytes` a truncation to `position`. */
export interface DataChange {
  readonly position: number;
  readonly bytes: Uint8Array | undefined;
}

/** The durable data of a file. */
export interface Content {
  readonly size: number;
  slice(start: number, end: number): Uint8Array;
  write(bytes: Uint8Array, position: number): void;
  truncate(size: number): void;
}

export interface Medium<Inode, Entries> {
  nowMs(): number;
  /** Called in order, when a change becomes durable. */
  persistEntries?(change: Entries): void;
  /** Likewise, except in a power loss, which writes to the file's `Content`. */
  persistData?(file: Inode, change: DataChange): void;
  /** The positions of at least those sectors of `content` that the writes overwrite, ascending. */
  sectorsOf(content: Content, writes: readonly DataChange[]): number[];
}

type Stamped<Change> = Change & { readonly order: number; readonly atMs: number };

export const writeBackMs = 30_000;
const writeBackIntervalMs = 5000;
export const sectorBytes = 512;
/** Loss is the common outcome, so that a missing sync shows within a few power losses. */
export const entryFates = ['lost', 'lost', 'lost', 'kept', 'prefix'] as const;
export const dataFates = ['lost', 'lost', 'lost', 'lost', 'lost', 'kept', 'prefix', 'sectors'] as const;

export class PendingChanges<
  Inode extends { readonly kind: string },
  Entries extends EntryChange<Inode>,
  Data extends DataChange,
> {
  readonly #medium: Medium<Inode, Entries>;
  #entries: Stamped<Entries>[] = [];
  readonly #data = new Map<Inode, Stamped<Data>[]>();
  #order = 0;
  #nextWriteBackMs = writeBackMs;

  constructor(medium: Medium<Inode, Entries>) {
    this.#medium = medium;
  }

  /** Identifies the latest change, for `sync`. */
  get order(): number {
    return this.#order;
  }

  get data(): ReadonlyMap<Inode, readonly Data[]> {
    return this.#data;
  }

  addEntries(change: Entries): void {
    const stamped = this.#stamp(change);
    this.#entries.push(stamped);
  }

  addData(file: Inode, change: Data): void {
    const stamped = this.#stamp(change);
    if (!this.#data.get(file)?.push(stamped)) this.#data.set(file, [stamped]);
  }

  /** Persists the changes of an inode up to `order`, and the earlier ones that they depend on. */
  sync(inode: Inode, order: number): void {
    this.#persistData(inode, (change) => change.order <= order);
    if (this.#entries.length === 0) return;
    const inodes = new Set([inode]);
    const names = new Map<Inode, Set<string>>();
    const needed = new Set<Stamped<Entries>>();
    for (const change of this.#entries.toReversed()) {
      const isNeeded =
        change.inodes.some((one) => inodes.has(one) || names.has(one)) ||
        change.entries.some(([directory, name]) => inodes.has(directory) || names.get(directory)?.has(name)) ||
        // Reordered moves of directories could form a cycle.
        (needed.size > 0 && change.entries.length > 1 && change.inodes[0]?.kind === 'directory');
      if (!isNeeded || change.order > order) continue;
      needed.add(change);
      for (const one of change.inodes) inodes.add(one);
      for (const [directory, name] of change.entries)
        names.set(directory, (names.get(directory) ?? new Set<string>()).add(name));
    }
    if (needed.size > 0) this.#persistEntries((change) => needed.has(change));
  }

  /** Persists the changes that Linux has written back by now. */
  writeBack(): void {
    const nowMs = this.#medium.nowMs();
    this.#nextWriteBackMs = nowMs + writeBackIntervalMs;
    const isDue = ({ atMs }: Stamped<unknown>): boolean => atMs <= nowMs - writeBackMs;
    this.#persistEntries(isDue);
    for (const file of this.#data.keys()) this.#persistData(file, isDue);
  }

  /** Persists a random part of the changes. The entries that remain are lost. Call `writeBack` before, and `clear` after. */
  losePower(random: Random, contentOf: (file: Inode) => Content): void {
    const truncations = [...this.#data.values()].flat().filter(({ bytes }) => bytes === undefined);
    const ordered = [...this.#entries, ...truncations];
    const fate = ordered.length === 0 ? 'lost' : pick(random, entryFates);
    const lastKept = fate === 'lost' ? 0 : fate === 'kept' ? this.#order : pick(random, ordered).order;
    this.#persistEntries(({ order }) => order <= lastKept);
    for (const [file, changes] of this.#data) {
      const start = changes.findLastIndex(({ bytes, order }) => bytes === undefined && order <= lastKept) + 1;
      const end = changes.findIndex(({ bytes, order }) => bytes === undefined && order > lastKept);
      for (const change of changes.slice(0, start)) applyChange(contentOf(file), change);
      this.#persistSomeWrites(contentOf(file), changes.slice(start, end < 0 ? undefined : end), random);
    }
  }

  clear(): void {
    this.#entries = [];
    this.#data.clear();
  }

  #stamp<Change>(change: Change): Stamped<Change> {
    const atMs = this.#medium.nowMs();
    if (atMs >= this.#nextWriteBackMs) this.writeBack();
    return { ...change, order: ++this.#order, atMs };
  }

  #persistEntries(isDue: (change: Stamped<Entries>) => boolean): void {
    for (const change of this.#entries.filter(isDue)) this.#medium.persistEntries?.(change);
    this.#entries = this.#entries.filter((change) => !isDue(change));
  }

  #persistData(file: Inode, isDue: (change: Stamped<Data>) => boolean): void {
    const changes = this.#data.get(file) ?? [];
    for (const change of changes.splice(0, changes.findLastIndex(isDue) + 1)) this.#medium.persistData?.(file, change);
    if (changes.length === 0) this.#data.delete(file);
  }

  #persistSomeWrites(content: Content, writes: readonly DataChange[], random: Random): void {
    const fate = pick(random, dataFates);
    if (fate === 'lost' || writes.length === 0) return;
    const { size } = content;
    const sectors = fate === 'sectors' ? this.#medium.sectorsOf(content, writes) : [];
    const before = new Map(sectors.map((at) => [at, content.slice(at, at + sectorBytes)]));
    const whole = fate === 'prefix' ? integer(random, 0, writes.length) : writes.length;
    for (const write of writes.slice(0, whole)) applyChange(content, write);
    const torn = writes[whole];
    if (torn?.bytes !== undefined) {
      const end = torn.position + integer(random, 0, torn.bytes.length);
      content.write(torn.bytes.subarray(0, Math.max(0, end - (end % sectorBytes) - torn.position)), torn.position);
    }
    // Overwritten sectors reach the disk in any order.
    for (const [at, bytes] of before) {
      if (random() < 0.5) continue;
      content.write(bytes, at);
      if (at + sectorBytes > size) content.truncate(size);
    }
  }
}

export function applyChange(content: Content, { position, bytes }: DataChange): void {
  if (bytes === undefined) content.truncate(position);
  else content.write(bytes, position);
}
