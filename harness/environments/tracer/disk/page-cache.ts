/**
 * The unsynced changes on a node's disk, each with what is needed to undo it. So a sync only forgets records, and
 * whatever was not recorded survives, as it may on a real machine.
 */

import fs from 'node:fs';
import type { Discarded } from '../../../../nemesis/cluster.ts';
import type { Loss } from '../../../config/losses.ts';
import { defined } from '../../../support/defined.ts';
import type { Random } from '../../../support/random.ts';
import type { FileView } from '../file-view.ts';
import { discard, discardData } from './discard.ts';
import {
  contains,
  isResize,
  isWrite,
  pageBytes,
  pagesOf,
  type Resize,
  upTo,
  type Write,
  wholeFile,
} from './file-changes.ts';
import { currentPathOf, type Inode, Inodes, identityOf, raw, statsOf } from './inodes.ts';
import { KeptAttributes } from './kept-attributes.ts';
import { MappedFile, maxCopyBytes } from './mapped-file.ts';
import { ordersRenames, PlannedLosses } from './planned-loss.ts';
import { randomOutcome } from './random-loss.ts';
import { commitSynchronous } from './sync-flags.ts';
import type { UndoableEntries } from './undo.ts';
import { type Outcome, UnsyncedChanges } from './unsynced-changes.ts';

/** Beyond these, everything is written back, as Linux does when it has too many dirty pages. */
const maxOpenInodes = 1000;
const maxPendingBytes = 256 * 2 ** 20;
const bytesPerRecord = 256;
const tidyEveryMs = 1000;

/** The files outside a node's directory. */
export interface Surroundings extends FileView {
  /** Whether another node uses the file at this path. */
  isShared(path: string): boolean;
}

function stampOf({ descriptor }: Inode): string {
  const { size, ctimeNs } = fs.fstatSync(descriptor, { bigint: true });
  return `${size} ${ctimeNs}`;
}

export class PageCache {
  readonly inodes: Inodes;
  readonly unsynced = new UnsyncedChanges(() => performance.now());
  /** The changes that no power loss can discard, so that a missing sync of them would go unnoticed. */
  readonly unmodeled = new Set<string>();
  /** The changes that were stored sooner than necessary, to limit the cost. */
  readonly storedEarly = new Set<string>();
  /** The paths of the files whose unsynced changes were kept, because other processes use them. */
  readonly spared = new Set<string>();
  /** A mapped file that was synced again after a failure. Whether it was first rewritten with equal bytes is unknown. */
  retriedMapping: string | undefined;
  readonly #planned = new PlannedLosses(this.unsynced);
  readonly #mapped = new Map<Inode, MappedFile>();
  /** The state of the directory when the last process ended. */
  #fingerprint: string | undefined;
  /** The same for each open file outside the directory. */
  #stamps = new Map<Inode, string>();
  #tidiedMs = 0;
  readonly #surroundings: Surroundings | undefined;

  constructor(directory: string, surroundings?: Surroundings) {
    this.inodes = new Inodes(directory, surroundings);
    this.#surroundings = surroundings;
  }

  /** Makes everything so far durable, as on a machine that has been up for a while. */
  settle(): void {
    this.unsynced.syncAll();
    this.unmodeled.clear();
    this.storedEarly.clear();
    this.spared.clear();
    for (const [file, mapped] of this.#mapped) {
      mapped.copy();
      this.#checkMapping(file);
    }
  }

  addEntries(change: UndoableEntries): void {
    this.unsynced.addEntries(change);
    this.#planned.onEntries(change);
  }

  addWrite(file: Inode, write: Write): void {
    const mapped = this.#mapped.get(file);
    // Only the copy knows what the pages held before the writes through the mapping.
    if (mapped?.hasCopy && !mapped.isTooLarge)
      for (const one of mapped.takeWrites(write, true)) this.unsynced.add(file, one);
    else {
      this.unsynced.add(file, write);
      this.#planned.onData(file);
    }
    this.#checkMapping(file);
  }

  /** The file had only zeros from `dataEnd` on. */
  addResize(file: Inode, resize: Resize, dataEnd = resize.previousSize): void {
    this.unsynced.add(file, resize);
    this.#planned.onData(file);
    this.#mapped.get(file)?.resize(resize.size);
    this.#checkMapping(file);
    if (resize.size + resize.previous.length >= dataEnd) return;
    this.unsynced.commit(this.unsynced.order);
    this.storedEarly.add(`a truncation of ${this.#nameOf(file)} that was too large or could not be read`);
  }

  /** A change has happened that cannot be undone, so neither can the earlier ones of the file and of the journal. */
  addUnmodeled(file: Inode, change: string): void {
    this.unsynced.keep(file);
    this.unsynced.commit(this.unsynced.order);
    this.#mapped.get(file)?.copy();
    this.unmodeled.add(`${change} in ${this.#nameOf(file)}`);
  }

  map(file: Inode): void {
    if (this.#mapped.has(file)) this.recordMappedWrites(file);
    else this.#mapped.set(file, new MappedFile(file));
    this.#checkMapping(file);
  }

  /** Before a call that must be ordered after them. By default, for all files. */
  recordMappedWrites(only?: Inode, range = wholeFile): void {
    for (const file of only === undefined ? this.#mapped.keys() : [only]) {
      const mapped = this.#mapped.get(file);
      if (mapped?.restIfCostly())
        this.storedEarly.add(`some writes to ${this.#nameOf(file)}, which is mapped and often synced`);
      for (const write of mapped?.takeWrites(range) ?? []) this.unsynced.add(file, write);
    }
  }

  beforeSync(file: Inode, range = wholeFile): void {
    this.recordMappedWrites(file, range);
    const failedPages = [...(this.#mapped.get(file)?.failedPages ?? [])];
    if (failedPages.some((position) => range.start < position + pageBytes && position < range.end))
      this.retriedMapping ??= this.#nameOf(file);
  }

  failSync(file: Inode, range = wholeFile): void {
    const failedPages = this.#mapped.get(file)?.failedPages;
    for (const { start, end } of (this.unsynced.files.get(file) ?? []).filter(isWrite).map(pagesOf))
      for (let position = start; position < end; position += pageBytes)
        if (contains(pagesOf(range), { start: position, end: position + pageBytes })) failedPages?.add(position);
    this.unsynced.failSync(file, range);
  }

  /** Closes the files that no record needs. No change may be in progress. */
  tidy(): void {
    if (performance.now() - this.#tidiedMs < tidyEveryMs && this.inodes.count - this.#mapped.size < 2 * maxOpenInodes)
      return;
    this.#tidiedMs = performance.now();
    const { entries, files, failed } = this.unsynced;
    const needed = new Set([
      ...files.keys(),
      ...entries.flatMap((change) => [...change.inodes, ...change.entries.map(([directory]) => directory)]),
    ]);
    let bytes = 0;
    for (const change of [...files.values()].flat())
      bytes +=
        bytesPerRecord +
        (isWrite(change) ? change.end - change.start : 0) +
        (isWrite(change) || isResize(change) ? change.previous.length : 0);
    if (needed.size > maxOpenInodes || bytes > maxPendingBytes) {
      for (const file of failed) this.unsynced.keep(file);
      this.unsynced.syncAll();
      needed.clear();
      this.storedEarly.add(
        `changes that were written back early, after ${maxOpenInodes} files or ${maxPendingBytes / 2 ** 20} MiB without a sync`,
      );
    }
    for (const [file, mapped] of this.#mapped) {
      if (statsOf(file).nlink > 0 || needed.has(file)) needed.add(file);
      else if (this.#mapped.delete(file)) mapped.close();
    }
    this.inodes.closeAllExcept(needed);
  }

  /** The changes outlive the processes, except the writes that a failed sync has dropped, whose pages are now evicted. */
  onProcessesEnded(): void {
    for (const [file, mapped] of this.#mapped) {
      for (const write of mapped.takeWrites(wholeFile)) this.unsynced.add(file, write);
      mapped.close();
    }
    this.#mapped.clear();
    for (const file of [...this.unsynced.failed]) if (this.#isShared(file)) this.#spare(file);
    commitSynchronous(this.inodes, this.unsynced);
    this.#keepFilesLinkedOutside();
    if (this.unsynced.failed.size > 0) KeptAttributes.during(this.inodes, () => this.#evictFailedWrites());
    this.#fingerprint = this.#readFingerprint();
    const files = this.inodes.outside.filter(({ kind }) => kind === 'file');
    this.#stamps = new Map(files.map((file) => [file, stampOf(file)]));
  }

  /** The records no longer fit if another fault or the harness has changed the directory while the node was down. */
  revalidate(): void {
    if (this.#fingerprint !== undefined && this.#fingerprint !== this.#readFingerprint()) this.clear();
    this.#fingerprint = undefined;
    for (const [file, stamp] of this.#stamps) if (stampOf(file) !== stamp) this.#spare(file);
    this.#stamps.clear();
  }

  /** Whether a sync of the inode could store anything. */
  isDirty(number: bigint): boolean {
    const inode = this.inodes.known(number);
    const { files, entries } = this.unsynced;
    return inode !== undefined && (files.has(inode) || this.#mapped.has(inode) || entries.length > 0);
  }

  /** The writes to a mapped file are known only after the crash. */
  possibleLosses(): Loss[] {
    const possible = this.#planned.possible();
    return possible.length === 0 && this.#mapped.size > 0 ? ['lose-all'] : possible;
  }

  losePower(random: Random): Discarded[] {
    return this.losePowerWith(() => randomOutcome(this.unsynced, random)).discarded;
  }

  losePowerAsPlanned(loss: Loss): { readonly discarded: Discarded[]; readonly weakerThanExt4: string | undefined } {
    const { discarded, outcome } = this.losePowerWith(() => this.#planned.select(loss));
    return { discarded, weakerThanExt4: outcome.weakerThanExt4 };
  }

  losePowerWith<Chosen extends Outcome>(
    choose: () => Chosen,
  ): { readonly discarded: Discarded[]; readonly outcome: Chosen } {
    this.revalidate();
    this.unsynced.writeBack();
    for (const inode of this.inodes.outside) if (this.#isShared(inode)) this.#spare(inode);
    if (this.inodes.list().some(({ stats }) => stats.isFIFO() || stats.isSocket()))
      this.storedEarly.add('the names of sockets and named pipes');
    try {
      const outcome = choose();
      const discarded = KeptAttributes.during(this.inodes, (kept) =>
        discard(this.inodes, this.unsynced, outcome, kept, (file, journal) =>
          statsOf(file).nlink > 0 && this.#planned.isRenamedEarly(file, journal) ? ordersRenames : undefined,
        ),
      );
      return { discarded, outcome };
    } finally {
      this.clear();
    }
  }

  clear(): void {
    this.unsynced.clear();
    this.#stamps.clear();
    this.inodes.closeAllExcept();
  }

  /** A directory is not: each of its entries has its own users. */
  #isShared(inode: Inode): boolean {
    return inode.kind !== 'directory' && this.#outsidePathsOf(inode).some((path) => this.#surroundings?.isShared(path));
  }

  /** Undoing the node's changes would also destroy those of others, or take back what they have read. */
  #spare(inode: Inode): void {
    if (this.unsynced.exempt(inode)) for (const path of this.#outsidePathsOf(inode)) this.spared.add(path);
  }

  #outsidePathsOf(inode: Inode): string[] {
    return this.inodes.outsidePathsOf(inode).map((path) => raw(path).toString());
  }

  #checkMapping(file: Inode): void {
    if (this.#mapped.get(file)?.isTooLarge)
      this.unmodeled.add(`writes through a mapping of over ${maxCopyBytes / 2 ** 20} MiB in ${this.#nameOf(file)}`);
  }

  #evictFailedWrites(): void {
    for (const file of this.unsynced.failed) {
      const changes = defined(this.unsynced.files.get(file), 'a file with a failed sync has unsynced changes');
      discardData(this.inodes, file, changes, Infinity, upTo(Infinity));
      this.unsynced.keep(file);
    }
  }

  #keepFilesLinkedOutside(): void {
    const names = Map.groupBy(this.inodes.names(), ({ stats }) => identityOf(stats));
    for (const file of this.unsynced.files.keys()) {
      const stats = fs.fstatSync(file.descriptor, { bigint: true });
      const known = names.get(identityOf(stats))?.length ?? 0;
      // An overlay keeps the link count of a file that was removed from its lower layer.
      if (stats.nlink <= known || (stats.nlink === 1n && this.inodes.outsidePathsOf(file).length > 0)) continue;
      this.unsynced.keep(file);
      this.unmodeled.add(`writes to ${this.#nameOf(file)}, which also has a name outside the directory`);
    }
  }

  /** Listing an unreadable directory changes its ctime. */
  #readFingerprint(): string {
    return this.inodes
      .list()
      .map(
        ({ path, stats }) =>
          `${path} ${stats.ino} ${stats.size} ${stats.isDirectory() ? stats.mtimeNs : stats.ctimeNs}`,
      )
      .join('\n');
  }

  #nameOf(file: Inode): string {
    return this.inodes.nameOf(currentPathOf(file));
  }
}
