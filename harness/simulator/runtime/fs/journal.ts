/**
 * The changes that are not yet durable, and what a power loss does to them. An outcome that no common Linux file system
 * produces would be a false alarm, so the model is weaker than ext4 but stronger than POSIX:
 *
 * - A sync of a file persists its data and the names that it has at that time, with the directories that lead to them.
 *   ext4, XFS and btrfs all do so, so a new file needs no sync of its directory.
 * - A sync of a directory persists its entries, but not the data of its files. A rename or an unlink that follows the
 *   file's last sync needs one.
 * - Unsynced entries and truncations reach the disk in order, as through a journal. A rename is atomic.
 * - Unsynced data reaches the disk independently of them, in whole sectors. Appended data survives as a prefix.
 * - Linux writes everything back after about 30 s (`vm.dirty_expire_centisecs`).
 */
import { integer, pick, type Random } from '../../../support/random.ts';
import type { Simulation } from '../../core/simulation.ts';
import { toHostPath } from './host-files.ts';
import type { Directory, Inode, RegularFile } from './inodes.ts';

/** Sets a name, or removes it. */
export type Entry = readonly [directory: Directory, name: string, inode: Inode | undefined];

interface Change {
  readonly order: number;
  readonly atMs: number;
}

interface EntryChange extends Change {
  readonly entries: readonly Entry[];
  /** The inodes that gain or lose a name. */
  readonly inodes: readonly Inode[];
}

/** A write, or without `bytes` a truncation to `position`. */
interface DataChange extends Change {
  readonly position: number;
  readonly bytes: Uint8Array | undefined;
}

export const writeBackMs = 30_000;
const writeBackIntervalMs = 5000;
const sectorBytes = 512;
/** Loss is the common outcome, so that a missing sync shows within a few power losses. */
const entryFates = ['lost', 'lost', 'lost', 'kept', 'prefix'] as const;
const dataFates = ['lost', 'lost', 'lost', 'lost', 'lost', 'kept', 'prefix', 'sectors'] as const;

export class Journal {
  /** Where the volume may differ from the host's files: these paths, and everything below them. */
  readonly changedPaths = new Set(['/faultline']);
  readonly #simulation: Simulation;
  #entries: EntryChange[] = [];
  readonly #data = new Map<RegularFile, DataChange[]>();
  #order = 0;
  #nextWriteBackMs = writeBackMs;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Identifies the latest change, for `sync`. */
  get order(): number {
    return this.#order;
  }

  /** Changes entries atomically. */
  setEntries(...entries: Entry[]): void {
    const inodes = entries.flatMap(([directory, name, inode]) => [directory.get(name) ?? [], inode ?? []].flat());
    for (const [directory, name, inode] of entries) {
      directory.set(name, inode);
      if (directory.lower !== undefined) this.changedPaths.add(toHostPath(directory.pathOf(name)));
    }
    const change = { ...this.#nextChange(), entries, inodes };
    this.#entries.push(change);
  }

  /** Writes, or without `bytes` truncates. */
  setData(file: RegularFile, position: number, bytes?: Uint8Array): void {
    if (file.lower?.path !== undefined) this.changedPaths.add(file.lower.path);
    if (bytes === undefined) file.cached.truncate(position);
    else file.cached.write(bytes, position);
    const change = { ...this.#nextChange(), position, bytes: bytes && new Uint8Array(bytes) };
    if (!this.#data.get(file)?.push(change)) this.#data.set(file, [change]);
  }

  /** Persists the changes of an inode up to `order`, and the earlier ones that they depend on. */
  sync(inode: Inode, order: number): void {
    if (inode.kind === 'file') this.#persistData(inode, (change) => change.order <= order);
    if (this.#entries.length === 0) return;
    const inodes = new Set([inode]);
    const names = new Map<Inode, Set<string>>();
    const needed = new Set<EntryChange>();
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

  /** Persists a random part of the changes, and forgets the others. */
  persistSome(random: Random): void {
    this.#writeBack();
    const truncations = [...this.#data.values()].flat().filter(({ bytes }) => bytes === undefined);
    const ordered = [...this.#entries, ...truncations];
    const fate = ordered.length === 0 ? 'lost' : pick(random, entryFates);
    const lastKept = fate === 'lost' ? 0 : fate === 'kept' ? this.#order : pick(random, ordered).order;
    this.#persistEntries(({ order }) => order <= lastKept);
    for (const [file, changes] of this.#data) {
      const start = changes.findLastIndex(({ bytes, order }) => bytes === undefined && order <= lastKept) + 1;
      const end = changes.findIndex(({ bytes, order }) => bytes === undefined && order > lastKept);
      for (const change of changes.slice(0, start)) persist(file, change);
      persistSomeWrites(file, changes.slice(start, end < 0 ? undefined : end), random);
    }
    this.discard();
  }

  /** Forgets all changes that are not durable. */
  discard(): void {
    for (const file of this.#data.keys()) file.dropCache();
    this.#entries = [];
    this.#data.clear();
  }

  #nextChange(): Change {
    const atMs = this.#simulation.nowMs();
    if (atMs >= this.#nextWriteBackMs) this.#writeBack();
    return { order: ++this.#order, atMs };
  }

  #writeBack(): void {
    const nowMs = this.#simulation.nowMs();
    const isOld = ({ atMs }: Change): boolean => atMs <= nowMs - writeBackMs;
    this.#nextWriteBackMs = nowMs + writeBackIntervalMs;
    this.#persistEntries(isOld);
    for (const file of this.#data.keys()) this.#persistData(file, isOld);
  }

  #persistEntries(isDue: (change: EntryChange) => boolean): void {
    for (const { entries } of this.#entries.filter(isDue))
      for (const [directory, name, inode] of entries) directory.setDurable(name, inode);
    this.#entries = this.#entries.filter((change) => !isDue(change));
  }

  #persistData(file: RegularFile, isDue: (change: Change) => boolean): void {
    const changes = this.#data.get(file) ?? [];
    for (const change of changes.splice(0, changes.findLastIndex(isDue) + 1)) persist(file, change);
    if (changes.length === 0) this.#data.delete(file);
  }
}

function persist({ durable }: RegularFile, { position, bytes }: DataChange): void {
  if (bytes === undefined) durable.truncate(position);
  else durable.write(bytes, position);
}

function persistSomeWrites(file: RegularFile, writes: readonly DataChange[], random: Random): void {
  const fate = pick(random, dataFates);
  if (fate === 'lost' || writes.length === 0) return;
  const { durable } = file;
  const before = fate === 'sectors' ? durable.slice() : undefined;
  const whole = fate === 'prefix' ? integer(random, 0, writes.length) : writes.length;
  for (const write of writes.slice(0, whole)) persist(file, write);
  const torn = writes[whole];
  if (torn?.bytes !== undefined) {
    const end = torn.position + integer(random, 0, torn.bytes.length);
    durable.write(torn.bytes.subarray(0, Math.max(0, end - (end % sectorBytes) - torn.position)), torn.position);
  }
  if (before === undefined) return;
  // Overwritten sectors reach the disk in any order.
  for (let at = 0; at < before.length; at += sectorBytes) {
    if (random() < 0.5) continue;
    durable.write(before.subarray(at, at + sectorBytes), at);
    if (at + sectorBytes > before.length) durable.truncate(before.length);
  }
}
