/** The power losses of crash points. Unlike a random one, each has one outcome, which ext4 also allows unless stated. */
import type { PendingChanges } from '../../cluster/durability.ts';
import { type Loss, losses } from '../../config/crash-point.ts';
import { type Inode, statsOf } from './inodes.ts';
import { overtakenWrites, pageBytes, tornTail } from './partial-loss.ts';
import type { UndoableData, UndoableEntries } from './undo.ts';

type Pending = PendingChanges<Inode, UndoableEntries, UndoableData>;

export interface LostChanges {
  readonly data: ReadonlyMap<Inode, readonly UndoableData[]>;
  readonly entries: readonly UndoableEntries[];
  readonly weakerThanExt4?: string;
}

export class PlannedLosses {
  readonly #pending: Pending;
  /** The latest change, if it is a write. */
  #lastWrite: { readonly file: Inode; readonly write: UndoableData } | undefined;
  /** For a file that has replaced another: its last write before that. ext4 stores it before the rename (auto_da_alloc). */
  readonly #flushed = new WeakMap<Inode, UndoableData>();

  constructor(pending: Pending) {
    this.#pending = pending;
  }

  onData(file: Inode): void {
    const write = this.#lastWriteTo(file);
    this.#lastWrite = write && { file, write };
  }

  onEntries({ entries }: UndoableEntries): void {
    this.#lastWrite = undefined;
    for (const [, , before, after] of entries) {
      const write = before && after && this.#lastWriteTo(after);
      if (write !== undefined) this.#flushed.set(after!, write);
    }
  }

  /** Those that would now discard something, and differ from each other. */
  possible(): Loss[] {
    const { data, entries } = this.#pending;
    const last = this.#unsyncedLastWrite();
    const files = [...data.keys()].filter((file) => statsOf(file).nlink > 0);
    const others = files.filter((file) => file !== last?.file && this.#lastWriteTo(file) !== undefined);
    const tail = last && tornTail(last.write);
    const isPossible: Record<Loss, boolean> = {
      'lose-all': files.length + entries.length > 0,
      reorder:
        last === undefined
          ? others.length > 0 && (entries.length > 0 || others.length < files.length)
          : others.length > 0 || overtakenWrites(data.get(last.file)!).length > 0,
      tear: tail !== undefined,
      'zero-tail': tail?.previous.length === 0,
      'empty-rename': files.some((file) => this.#flushedCount(file) > 0),
    };
    return losses.filter((loss) => isPossible[loss]);
  }

  select(loss: Loss): LostChanges {
    if (loss === 'tear' || loss === 'zero-tail') return this.#tear(loss === 'zero-tail');
    const last = this.#unsyncedLastWrite();
    const { data: pending, entries } = this.#pending;
    const data = new Map<Inode, readonly UndoableData[]>();
    for (const [file, changes] of pending) {
      const flushed = this.#flushedCount(file);
      const truncated = changes.findLastIndex(({ bytes }) => bytes === undefined) + 1;
      const losesRename = entries.some((change) => change.entries.some(([, , was, is]) => was && is === file));
      if (loss === 'lose-all') data.set(file, changes.slice(losesRename ? 0 : flushed));
      else if (loss === 'empty-rename') data.set(file, flushed > 0 ? changes.slice(truncated) : []);
      else if (file === last?.file)
        data.set(file, overtakenWrites(changes.slice(Math.min(flushed, changes.length - 1))));
      else data.set(file, changes.slice(Math.max(flushed, truncated)));
    }
    if (loss !== 'empty-rename') return { data, entries: loss === 'lose-all' ? entries : [] };
    return { data, entries: [], weakerThanExt4: 'ext4 stores the data of a file before it replaces another one' };
  }

  #tear(leavesZeros: boolean): LostChanges {
    const last = this.#unsyncedLastWrite();
    const tail = last && tornTail(last.write);
    if (last === undefined || tail === undefined) return { data: new Map(), entries: [] };
    const losing = (change: UndoableData): LostChanges => ({ data: new Map([[last.file, [change]]]), entries: [] });
    // An overwrite leaves the old bytes.
    if (tail.previous.length > 0) return losing(tail);
    if (leavesZeros) {
      const zeros = { ...tail, previous: new Uint8Array(tail.length), previousSize: tail.position + tail.length };
      return { ...losing(zeros), weakerThanExt4: 'the file grew without its data, as with data=writeback' };
    }
    // Among the unaligned records of a longer file, another one would cross the end of a page in the same way.
    const hasEquivalent = tail.position > pageBytes && last.write.position % pageBytes !== 0;
    if (tail.position % pageBytes === 0 || hasEquivalent) return losing(tail);
    return { ...losing(tail), weakerThanExt4: 'ext4 does not leave a part of an appended 4 KiB page' };
  }

  #lastWriteTo(file: Inode): UndoableData | undefined {
    const change = this.#pending.data.get(file)?.at(-1);
    return change?.bytes === undefined ? undefined : change;
  }

  #unsyncedLastWrite(): { readonly file: Inode; readonly write: UndoableData } | undefined {
    const last = this.#lastWrite;
    return last !== undefined && this.#lastWriteTo(last.file) === last.write ? last : undefined;
  }

  #flushedCount(file: Inode): number {
    const write = this.#flushed.get(file);
    return write === undefined ? 0 : this.#pending.data.get(file)!.indexOf(write) + 1;
  }
}
