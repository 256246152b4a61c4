/** The power losses of crash points. Unlike a random one, each has one outcome, which ext4 also allows unless stated. */

import { type Loss, losses } from '../../../config/losses.ts';
import { defined } from '../../../support/defined.ts';
import { sectorBytes } from '../../cluster/durability.ts';
import {
  contains,
  type FileChange,
  grows,
  isWrite,
  type Ordered,
  pageBytes,
  pagesOf,
  roundDown,
  type Survival,
  upTo,
  type Write,
} from './file-changes.ts';
import { type Inode, statsOf } from './inodes.ts';
import { tornAt } from './random-loss.ts';
import type { UndoableEntries } from './undo.ts';
import type { Outcome, UnsyncedChanges } from './unsynced-changes.ts';

export interface PlannedOutcome extends Outcome {
  readonly weakerThanExt4?: string;
}

interface LastWrite {
  readonly file: Inode;
  readonly write: Ordered<Write>;
}

export const ordersRenames = 'ext4 stores the data of a file before it replaces another one';

/** Bounds the cost for a file that is never synced. */
const maxCompared = 64;
const everything = upTo(Infinity);

export class PlannedLosses {
  readonly #unsynced: UnsyncedChanges;
  /** The file of the latest change, if that is a call to write. */
  #lastWritten: { readonly file: Inode; readonly order: number } | undefined;
  /** For a file that has replaced another: the order of that rename. ext4 stores the data before it (auto_da_alloc). */
  readonly #replacedAt = new WeakMap<Inode, number>();

  constructor(unsynced: UnsyncedChanges) {
    this.#unsynced = unsynced;
  }

  onData(file: Inode): void {
    this.#lastWritten = { file, order: this.#unsynced.order };
  }

  onEntries({ entries }: UndoableEntries): void {
    this.#lastWritten = undefined;
    for (const [, , before, after] of entries) if (before && after) this.#replacedAt.set(after, this.#unsynced.order);
  }

  /** Those that would now discard something, and differ from each other. */
  possible(): Loss[] {
    const { files: changes, entries } = this.#unsynced;
    const last = this.#lastWrite();
    const files = [...changes.keys()].filter((file) => statsOf(file).nlink > 0);
    const others = files.filter((file) => file !== last?.file && this.#changesOf(file).some(isWrite));
    const boundary = last && lastBoundaryOf(last.write);
    const isPossible: Record<Loss, boolean> = {
      'lose-all': files.length + entries.length > 0,
      reorder:
        last === undefined
          ? others.length > 0 && (entries.length > 0 || files.some((file) => !isWrite(this.#changesOf(file).at(-1)!)))
          : others.length > 0 || this.#overtakesOwnFile(last),
      tear: boundary !== undefined,
      'zero-tail': last !== undefined && boundary !== undefined && boundary >= last.write.previousSize,
      'empty-rename': files.some((file) => this.#hasReplacedUnsynced(file)),
    };
    return losses.filter((loss) => isPossible[loss]);
  }

  select(loss: Loss): PlannedOutcome {
    if (loss === 'tear' || loss === 'zero-tail') return this.#tear(loss === 'zero-tail');
    if (loss === 'empty-rename')
      return {
        journal: Infinity,
        survivalOf: (file) => (this.#hasReplacedUnsynced(file) ? upTo(0) : everything),
        weakerThanExt4: ordersRenames,
      };
    const journal = loss === 'lose-all' ? this.#unsynced.committed : Infinity;
    const last = loss === 'reorder' ? this.#lastWrite() : undefined;
    const survivalOf = (file: Inode): Survival => {
      const replacedAt = this.#replacedAt.get(file) ?? 0;
      const stored = replacedAt <= journal ? replacedAt : 0;
      if (file !== last?.file) return upTo(stored);
      const { start, end } = pagesOf(last.write);
      return { latestAt: (sector) => (start <= sector && sector < end ? Infinity : stored) };
    };
    return { journal, survivalOf };
  }

  /** Whether the file got its name by a rename that the journal keeps, while it had unsynced data. */
  isRenamedEarly(file: Inode, journal: number): boolean {
    return this.#hasReplacedUnsynced(file) && (this.#replacedAt.get(file) ?? Infinity) <= journal;
  }

  #tear(leavesZeros: boolean): PlannedOutcome {
    const last = this.#lastWrite();
    const boundary = last && lastBoundaryOf(last.write);
    if (last === undefined || boundary === undefined) return { journal: Infinity, survivalOf: () => everything };
    const { order, start, previousSize } = last.write;
    const torn = tornAt(order, boundary);
    const leaving = (survival: Survival): Outcome => ({
      journal: Infinity,
      survivalOf: (file) => (file === last.file ? survival : everything),
    });
    // An overwrite leaves the old bytes.
    if (boundary < previousSize) return leaving(torn);
    if (leavesZeros)
      return {
        ...leaving({ ...torn, zeroTail: 'whole' }),
        weakerThanExt4: 'the file grew without its data, as with data=writeback',
      };
    // Among the unaligned records of a longer file, another one would cross the end of a page in the same way.
    const hasEquivalent = boundary > pageBytes && start % pageBytes !== 0;
    if (boundary % pageBytes === 0 || hasEquivalent) return leaving(torn);
    return { ...leaving(torn), weakerThanExt4: 'ext4 does not leave a part of an appended 4 KiB page' };
  }

  /** Undefined if another change or a sync has followed it. */
  #lastWrite(): LastWrite | undefined {
    const last = this.#lastWritten;
    if (last === undefined) return undefined;
    const write = this.#unsynced.files.get(last.file)?.at(-1);
    return write !== undefined && write.order === last.order && isWrite(write) ? { file: last.file, write } : undefined;
  }

  #changesOf(file: Inode): readonly FileChange[] {
    return defined(this.#unsynced.files.get(file), 'a loss concerns only files with unsynced changes');
  }

  /** A page reaches the disk with all its earlier changes, and a file grows only with its data. */
  #overtakesOwnFile({ file, write: last }: LastWrite): boolean {
    const earlier = this.#changesOf(file).slice(-maxCompared, -1).filter(isWrite);
    return earlier.some((write) => !contains(pagesOf(last), write) && (!grows(write) || write.end > last.end));
  }

  #hasReplacedUnsynced(file: Inode): boolean {
    const first = this.#changesOf(file).find(isWrite);
    return first !== undefined && first.order < (this.#replacedAt.get(file) ?? 0);
  }
}

/** The last boundary of a page that the write crosses, or else of a sector. */
const lastBoundaryOf = ({ start, end }: Write): number | undefined =>
  [pageBytes, sectorBytes].map((unit) => roundDown(end - 1, unit)).find((boundary) => boundary > start);
