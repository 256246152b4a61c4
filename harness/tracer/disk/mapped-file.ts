import { writeBackMs } from '../../cluster/durability.ts';
import { type Inode, readRange, statsOf } from './inodes.ts';
import type { UndoableData } from './undo.ts';

/** The most that is copied of one file at a time. */
export const maxCopyBytes = 64 * 2 ** 20;
const pageBytes = 4096;
/** Copying may take this share of the time. */
const copyShare = 0.05;

/**
 * Writes through a mapping make no calls, so the file is compared with a copy. The copy may be taken late: Linux can write
 * a page back at any time after a sync.
 */
export class MappedFile {
  readonly #file: Inode;
  /** Undefined between a sync and the next copy, and for a file that is too large. */
  #durable: Buffer | undefined;
  #timer: NodeJS.Timeout | undefined;
  #nextCopyMs = 0;

  constructor(file: Inode) {
    this.#file = file;
    this.#copy();
  }

  get isTooLarge(): boolean {
    return statsOf(this.#file).size > maxCopyBytes;
  }

  sync(): void {
    if (this.#durable === undefined) return;
    this.#durable = undefined;
    this.#copyAfter(Math.max(0, this.#nextCopyMs - performance.now()));
  }

  /** Once no process maps the file. Returns the pages that have changed since the copy. */
  close(): UndoableData[] {
    clearTimeout(this.#timer);
    const durable = this.#durable;
    if (durable === undefined || this.isTooLarge) return [];
    const cached = readRange(this.#file, 0, statsOf(this.#file).size);
    const writes: UndoableData[] = [];
    for (let position = 0; position < cached.length; position += pageBytes) {
      const previous = durable.subarray(position, position + pageBytes);
      const bytes = cached.subarray(position, position + pageBytes);
      if (!bytes.equals(previous))
        writes.push({
          position,
          bytes,
          length: bytes.length,
          previous,
          previousSize: Math.max(durable.length, position),
        });
    }
    return writes;
  }

  #copyAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#copy(), delayMs);
  }

  #copy(): void {
    const startMs = performance.now();
    const { size } = statsOf(this.#file);
    const copy = size > maxCopyBytes ? undefined : readRange(this.#file, 0, size);
    this.#durable = copy?.length === size ? copy : undefined;
    this.#nextCopyMs = startMs + (performance.now() - startMs) / copyShare;
    this.#copyAfter(writeBackMs);
  }
}
