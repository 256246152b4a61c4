/**
 * The changes of a traced disk that are not yet durable, and what each kind of sync stores. Names and sizes go through one
 * journal, which reaches the disk in order. A sync commits it as far as both ext4 and XFS do: up to the last change that
 * the file needs. An overwrite needs none.
 */
import { writeBackMs } from '../../cluster/durability.ts';
import {
  contains,
  dirtiedBy,
  type FileChange,
  type Flush,
  grows,
  isResize,
  isWrite,
  type Ordered,
  pagesOf,
  type Range,
  type Resize,
  type Survival,
  type Write,
  wholeFile,
} from './file-changes.ts';
import type { Inode } from './inodes.ts';
import type { UndoableEntries } from './undo.ts';

export interface Sync {
  /** It covers the changes up to this order. */
  readonly order: number;
  readonly range?: Range;
  /** As with `fdatasync`, which does not wait for a new name of an existing file. */
  readonly isDataOnly?: boolean;
}

/** One state in which a power loss can leave the disk. The rules override a choice that they do not allow. */
export interface Outcome {
  /** The order of the last change that the journal has kept. */
  readonly journal: number;
  survivalOf(file: Inode): Survival;
}

type Timed<Change> = Ordered<Change> & { readonly atMs: number };

const writeBackIntervalMs = 5000;

export class UnsyncedChanges {
  readonly #nowMs: () => number;
  #entries: Timed<UndoableEntries>[] = [];
  readonly #files = new Map<Inode, Timed<FileChange>[]>();
  /** The files whose changes stay, because a sync has failed to store some of them. */
  readonly #failed = new Set<Inode>();
  #order = 0;
  #committed = 0;
  #nextWriteBackMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Identifies the latest change. */
  get order(): number {
    return this.#order;
  }

  /** The journal is durable up to this order. */
  get committed(): number {
    return this.#committed;
  }

  /** Oldest first. */
  get entries(): readonly Ordered<UndoableEntries>[] {
    return this.#entries;
  }

  /** Each file's changes since its oldest unsynced one. */
  get files(): ReadonlyMap<Inode, readonly FileChange[]> {
    return this.#files;
  }

  /** The orders of the journal's unsynced changes. */
  get journal(): number[] {
    return [...this.#entries, ...[...this.#files.values()].flat().filter(isResize)]
      .map(({ order }) => order)
      .filter((order) => order > this.#committed)
      .sort((a, b) => a - b);
  }

  get failed(): ReadonlySet<Inode> {
    return this.#failed;
  }

  addEntries(change: UndoableEntries): void {
    const timed = this.#stamp(change);
    this.#entries.push(timed);
  }

  add(file: Inode, change: Write | Resize | Flush): void {
    const timed = this.#stamp(change);
    if (!this.#files.get(file)?.push(timed)) this.#files.set(file, [timed]);
  }

  sync(inode: Inode, { order, range = wholeFile, isDataOnly = false }: Sync): void {
    const pages = pagesOf(range);
    this.commit(Math.max(this.#lastEntryOf(inode, order, isDataOnly), this.#lastSizeOf(inode, order, pages)));
    const leavesWrites = this.#files
      .get(inode)
      ?.some((change) => change.order <= order && !contains(pages, dirtiedBy(change) ?? pages));
    if (leavesWrites || this.#failed.has(inode)) this.#flush(inode, { kind: 'sync', ...pages, covers: order });
    else this.#forget(inode, (change) => change.order <= order);
  }

  /** A later sync does not store these writes either, because Linux marks their pages as clean. */
  failSync(file: Inode, range = wholeFile): void {
    if (this.#files.has(file)) this.#failed.add(file);
    this.#flush(file, { kind: 'failure', ...pagesOf(range), covers: this.#order });
  }

  /** The program has asked for these pages to be written, without a guarantee. */
  writeOut(file: Inode, range: Range): void {
    this.#flush(file, { kind: 'write-out', ...pagesOf(range), covers: this.#order });
  }

  /** The program has allocated space within the file's size, which the disk may not have yet. */
  allocate(file: Inode, range: Range): void {
    this.#flush(file, { kind: 'allocation', ...range, covers: this.#order });
  }

  /** As `sync(2)` and `syncfs(2)` do. */
  syncAll(order = this.#order): void {
    this.commit(order);
    for (const file of this.#files.keys()) this.sync(file, { order });
  }

  commit(order: number): void {
    if (order <= this.#committed) return;
    this.#committed = order;
    if (this.#entries.length > 0) this.#entries = this.#entries.filter((change) => change.order > order);
    for (const file of this.#files.keys()) this.#forget(file, () => false);
  }

  /** Stores the changes that Linux has written back by now. */
  writeBack(): void {
    const nowMs = this.#nowMs();
    this.#nextWriteBackMs = nowMs + writeBackIntervalMs;
    const expiredOrders = [this.#entries, ...this.#files.values()].map(
      (changes: readonly Timed<unknown>[]) => changes.findLast(({ atMs }) => atMs <= nowMs - writeBackMs)?.order ?? 0,
    );
    if (expiredOrders.some((order) => order > 0)) this.syncAll(Math.max(...expiredOrders));
  }

  /** The file's contents count as durable, whatever its syncs have done. */
  keep(file: Inode): void {
    this.#failed.delete(file);
    this.sync(file, { order: this.#order });
  }

  /** Leaves the inode as it is, with its names. Unlike a sync, this stores no other change. Returns whether it had any. */
  exempt(inode: Inode): boolean {
    const { length } = this.#entries;
    this.#entries = this.#entries.filter(({ inodes }) => !inodes.includes(inode));
    this.#failed.delete(inode);
    return this.#files.delete(inode) || this.#entries.length < length;
  }

  clear(): void {
    this.#entries = [];
    this.#files.clear();
    this.#failed.clear();
  }

  #lastEntryOf(inode: Inode, order: number, isDataOnly: boolean): number {
    const isOwn = ({ inodes, entries, createsFile }: UndoableEntries): boolean =>
      (inodes.includes(inode) && (createsFile || !isDataOnly)) || entries.some(([directory]) => directory === inode);
    return this.#entries.findLast((change) => change.order <= order && isOwn(change))?.order ?? 0;
  }

  #lastSizeOf(file: Inode, order: number, { start, end }: Range): number {
    const extendsIntoRange = (write: Write): boolean =>
      grows(write) && Math.max(write.start, write.previousSize, start) < Math.min(write.end, end);
    const isNeeded = (change: FileChange): boolean => isResize(change) || (isWrite(change) && extendsIntoRange(change));
    // The search ends at the part that is committed.
    const last = this.#files
      .get(file)
      ?.findLast((change) => change.order <= this.#committed || (change.order <= order && isNeeded(change)));
    return last?.order ?? 0;
  }

  #flush(file: Inode, flush: Flush): void {
    if (this.#files.has(file)) this.add(file, flush);
  }

  /** Drops the oldest changes, as far as they are durable. */
  #forget(file: Inode, isStored: (change: FileChange) => boolean): void {
    const changes = this.#files.get(file);
    if (changes === undefined || this.#failed.has(file)) return;
    const first = changes.findIndex(
      (change) =>
        (dirtiedBy(change) !== undefined && !isStored(change)) || (isResize(change) && change.order > this.#committed),
    );
    if (first < 0) this.#files.delete(file);
    else if (first > 0) changes.splice(0, first);
  }

  #stamp<Change>(change: Change): Timed<Change> {
    const atMs = this.#nowMs();
    if (atMs >= this.#nextWriteBackMs) this.writeBack();
    return { ...change, order: ++this.#order, atMs };
  }
}
