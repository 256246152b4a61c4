/**
 * The unsynced changes in a node's directory, each with what is needed to undo it. So a sync only forgets records, and
 * whatever was not recorded survives, as it may on a real machine.
 */

import type { Discarded } from '../../../nemesis/cluster.ts';
import { type Content, type DataChange, PendingChanges, sectorBytes } from '../../cluster/durability.ts';
import type { Loss } from '../../config/crash-point.ts';
import type { Random } from '../../support/random.ts';
import { currentPathOf, type Inode, Inodes, statsOf } from './inodes.ts';
import { MappedFile, maxCopyBytes } from './mapped-file.ts';
import { PlannedLosses } from './planned-loss.ts';
import { OpenFile, type UndoableData, type UndoableEntries, undoEntries } from './undo.ts';

/** Beyond these, everything is written back, as Linux does when it has too many dirty pages. */
const maxOpenInodes = 1000;
const maxPendingBytes = 256 * 2 ** 20;
const bytesPerRecord = 256;
const tidyEveryMs = 1000;

export class PageCache {
  readonly inodes: Inodes;
  /** What a power loss could not discard. */
  readonly limits = new Set<string>();
  readonly #pending = new PendingChanges<Inode, UndoableEntries, UndoableData>({
    nowMs: () => performance.now(),
    sectorsOf,
  });
  readonly #planned = new PlannedLosses(this.#pending);
  readonly #mapped = new Map<Inode, MappedFile>();
  /** The state of the directory when the last process ended. */
  #fingerprint: string | undefined;
  #tidiedMs = 0;

  constructor(directory: string) {
    this.inodes = new Inodes(directory);
  }

  get order(): number {
    return this.#pending.order;
  }

  addEntries(change: UndoableEntries): void {
    this.#pending.addEntries(change);
    this.#planned.onEntries(change);
  }

  /** Without a change, one has happened that cannot be undone. */
  addData(file: Inode, change: UndoableData | undefined): void {
    const mapped = this.#mapped.get(file);
    if (mapped !== undefined) {
      if (change?.bytes === undefined) this.#keep(file);
    } else if (change !== undefined) {
      this.#pending.addData(file, change);
      this.#planned.onData(file);
    } else {
      this.#keep(file);
      this.limits.add(`a change to ${this.#nameOf(file)} that was too large or could not be read`);
    }
  }

  map(file: Inode): void {
    if (this.#mapped.has(file)) return;
    this.sync(file);
    this.#mapped.set(file, new MappedFile(file));
  }

  sync(inode: Inode, order = this.order): void {
    if (this.#mapped.has(inode)) this.#keep(inode);
    else this.#pending.commit(inode, order);
  }

  syncAll(order = this.order): void {
    this.#pending.syncAll(order);
    for (const mapped of this.#mapped.values()) mapped.sync();
  }

  /** Closes the files that no record needs. No change may be in progress. */
  tidy(): void {
    if (performance.now() - this.#tidiedMs < tidyEveryMs && this.inodes.count - this.#mapped.size < 2 * maxOpenInodes)
      return;
    this.#tidiedMs = performance.now();
    const { entries, data } = this.#pending;
    const needed = new Set([
      ...data.keys(),
      ...entries.flatMap((change) => [...change.inodes, ...change.entries.map(([directory]) => directory)]),
    ]);
    let bytes = 0;
    for (const changes of data.values())
      for (const { length, previous } of changes) bytes += bytesPerRecord + length + previous.length;
    if (needed.size > maxOpenInodes || bytes > maxPendingBytes) {
      this.syncAll();
      needed.clear();
      this.limits.add(
        `changes that were written back early, after ${maxOpenInodes} files or ${maxPendingBytes / 2 ** 20} MiB without a sync`,
      );
    }
    for (const [file, mapped] of this.#mapped) {
      if (statsOf(file).nlink > 0) needed.add(file);
      else if (this.#mapped.delete(file)) mapped.close();
    }
    this.inodes.closeAllExcept(needed);
  }

  /** The changes outlive the processes, except the writes to files whose sync has failed: Linux does not retry those. */
  onProcessesEnded(failedToSync: ReadonlySet<bigint>): void {
    for (const [file, mapped] of this.#mapped) {
      if (mapped.isTooLarge)
        this.limits.add(`writes to ${this.#nameOf(file)}, which is mapped and exceeds ${maxCopyBytes / 2 ** 20} MiB`);
      for (const write of mapped.close()) this.#pending.addData(file, write);
    }
    this.#mapped.clear();
    this.#keepFilesLinkedOutside();
    for (const [file, changes] of this.#pending.data) {
      if (!failedToSync.has(file.number)) continue;
      const open = new OpenFile(file);
      open.undo(changes.slice(changes.findLastIndex(({ bytes }) => bytes === undefined) + 1));
      open.close();
      this.sync(file);
    }
    this.#fingerprint = this.#readFingerprint();
  }

  /** The records no longer fit if another fault or the harness has changed the directory while the node was down. */
  revalidate(): void {
    if (this.#fingerprint !== undefined && this.#fingerprint !== this.#readFingerprint()) this.clear();
    this.#fingerprint = undefined;
  }

  losePower(random: Random): Discarded[] {
    this.revalidate();
    this.#pending.writeBack();
    return this.#discard(this.#pending.data, (contentOf) => {
      this.#pending.losePower(random, contentOf);
      return this.#pending.entries;
    });
  }

  /** Whether a sync of the inode could store anything. */
  isDirty(number: bigint): boolean {
    const inode = this.inodes.known(number);
    const { data, entries } = this.#pending;
    return inode !== undefined && (data.has(inode) || this.#mapped.has(inode) || entries.length > 0);
  }

  /** The writes to a mapped file are known only after the crash. */
  possibleLosses(): Loss[] {
    const possible = this.#planned.possible();
    return possible.length === 0 && this.#mapped.size > 0 ? ['lose-all'] : possible;
  }

  losePowerAsPlanned(loss: Loss): { readonly discarded: Discarded[]; readonly weakerThanExt4: string | undefined } {
    this.revalidate();
    this.#pending.writeBack();
    const { data, entries, weakerThanExt4 } = this.#planned.select(loss);
    return { discarded: this.#discard(data, () => entries), weakerThanExt4 };
  }

  /** Undoes the changes. `redo` then writes those that survive, and returns the entries that do not. */
  #discard(
    data: ReadonlyMap<Inode, readonly UndoableData[]>,
    redo: (contentOf: (file: Inode) => Content) => readonly UndoableEntries[],
  ): Discarded[] {
    const files = new Map(Array.from(data.keys(), (file) => [file, new OpenFile(file)]));
    try {
      const losses = Array.from(data, ([file, changes]) => this.#undo(file, files.get(file)!, changes));
      const entries = redo((file) => files.get(file)!);
      const discarded = [...losses.flatMap((loss) => loss() ?? []), ...entries.map(({ what }) => ({ what, bytes: 0 }))];
      undoEntries(this.inodes, entries);
      return discarded.sort((a, b) => b.bytes - a.bytes);
    } finally {
      for (const open of files.values()) open.close();
      this.clear();
    }
  }

  clear(): void {
    this.#pending.clear();
    this.inodes.closeAllExcept();
  }

  /** Makes an unrecorded change durable. It takes a place in the journal, so that no earlier entry is lost either. */
  #keep(file: Inode): void {
    this.#pending.addEntries({ entries: [], inodes: [file], what: '' });
    this.#pending.commit(file, this.order);
    this.#mapped.get(file)?.sync();
  }

  /** Returns a function that compares the file with its state before. */
  #undo(file: Inode, open: OpenFile, changes: readonly UndoableData[]): () => Discarded | undefined {
    const { size } = open;
    const cached = rangesOf(changes).map(([start, end]) => ({ start, bytes: open.slice(start, end) }));
    open.undo(changes);
    return () => {
      let [count, first] = [0, Infinity];
      for (const { start, bytes } of cached) {
        const left = open.slice(start, start + bytes.length);
        for (let at = 0; at < bytes.length; at++) {
          if (left[at] === bytes[at]) continue;
          count++;
          first = Math.min(first, start + at);
        }
      }
      if (count > 0) return { what: `${count} bytes of ${this.#nameOf(file)} from offset ${first}`, bytes: count };
      return open.size === size ? undefined : { what: `truncate ${this.#nameOf(file)} to ${size} bytes`, bytes: 0 };
    };
  }

  #keepFilesLinkedOutside(): void {
    const names = Map.groupBy(this.inodes.list(), ({ stats }) => stats.ino);
    for (const file of this.#pending.data.keys()) {
      if (statsOf(file).nlink <= (names.get(file.number)?.length ?? 0)) continue;
      this.sync(file);
      this.limits.add(`writes to ${this.#nameOf(file)}, which also has a name outside the directory`);
    }
  }

  #readFingerprint(): string {
    return this.inodes
      .list()
      .map(({ path, stats }) => `${path} ${stats.ino} ${stats.size} ${stats.ctimeNs}`)
      .join('\n');
  }

  #nameOf(file: Inode): string {
    return this.inodes.nameOf(currentPathOf(file));
  }
}

/** Disjoint and ascending. */
function rangesOf(changes: readonly UndoableData[]): [start: number, end: number][] {
  const ranges: [number, number][] = [];
  for (const { position, length } of changes.toSorted((a, b) => a.position - b.position)) {
    const last = ranges.at(-1);
    if (last !== undefined && position <= last[1]) last[1] = Math.max(last[1], position + length);
    else ranges.push([position, position + length]);
  }
  return ranges;
}

function sectorsOf({ size }: Content, writes: readonly DataChange[]): number[] {
  const sectors = new Set<number>();
  for (const { position, bytes } of writes)
    for (let at = position - (position % sectorBytes); at < Math.min(size, position + bytes!.length); at += sectorBytes)
      sectors.add(at);
  return [...sectors].sort((a, b) => a - b);
}
