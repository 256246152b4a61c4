import { writeBackMs } from '../../cluster/durability.ts';
import { pageBytes, pagesOf, type Range, type Write } from './file-changes.ts';
import { type Inode, readRange, statsOf } from './inodes.ts';

/** The most that is copied of one file at a time. */
export const maxCopyBytes = 64 * 2 ** 20;
/** After a first allowance, comparing may take this share of the time. */
const comparisonShare = 0.05;
const allowanceMs = 100;
const noBytes = Buffer.alloc(0);

/**
 * Writes through a mapping make no calls, so the file is compared with a copy. Writes that are missed count as durable,
 * which they can be: Linux may write a page back at any time.
 */
export class MappedFile {
  readonly #file: Inode;
  /** By position. Undefined until the next copy, and for a file that is too large. */
  #pages: Map<number, Buffer> | undefined;
  #size = 0;
  /** The positions of the pages that a sync has failed to store. One that changes again is stored as a whole. */
  readonly failedPages = new Set<number>();
  #timer: NodeJS.Timeout | undefined;
  /** When the time that was spent so far will be within its share. */
  #paidAtMs = 0;

  constructor(file: Inode) {
    this.#file = file;
    this.copy();
  }

  get isTooLarge(): boolean {
    return statsOf(this.#file).size > maxCopyBytes;
  }

  get hasCopy(): boolean {
    return this.#pages !== undefined;
  }

  /** Forgets the writes so far. */
  copy(): void {
    this.#pages = undefined;
    if (!this.isTooLarge)
      this.#timed(() => {
        const bytes = readRange(this.#file, 0, statsOf(this.#file).size);
        this.#size = bytes.length;
        this.#pages = new Map(splitIntoPages(bytes, 0));
      });
    this.#copyAfter(writeBackMs);
  }

  /** Gives up the copy for a while, if comparisons have slowed the program too much. Returns whether it has. */
  restIfCostly(): boolean {
    const restMs = this.#paidAtMs - performance.now() - allowanceMs / comparisonShare;
    if (restMs <= 0 || !this.hasCopy) return false;
    this.#pages = undefined;
    this.#copyAfter(restMs);
    return true;
  }

  /** What has changed in the pages of a range since they were last taken. A call may also have rewritten equal bytes. */
  takeWrites(range: Range, isWritten = false): Write[] {
    const pages = this.#pages;
    if (pages === undefined || this.isTooLarge) return [];
    const { start, end } = pagesOf(range);
    const writes: Write[] = [];
    this.#timed(() => {
      const cached = readRange(this.#file, start, Math.min(end, statsOf(this.#file).size));
      for (const [position, page] of splitIntoPages(cached, start)) {
        const knownBytes = Math.max(0, Math.min(page.length, this.#size - position));
        const previous = Buffer.concat([pages.get(position) ?? noBytes], knownBytes);
        if (!isWritten && page.equals(previous)) continue;
        const hasFailed = this.failedPages.delete(position);
        const isChanged = (byte: number, at: number): boolean =>
          hasFailed ||
          byte !== previous[at] ||
          (isWritten && range.start <= position + at && position + at < range.end);
        const from = page.findIndex(isChanged);
        const to = page.findLastIndex(isChanged) + 1;
        if (from < 0) continue;
        writes.push({
          kind: 'write',
          start: position + from,
          end: position + to,
          previous: previous.subarray(from, to),
          previousSize: this.#size,
        });
        pages.set(position, Buffer.from(page));
        this.#size = Math.max(this.#size, position + page.length);
      }
    });
    return writes;
  }

  /** After a change of the size, before which the writes were taken. */
  resize(size: number): void {
    for (const [position, page] of size < this.#size ? (this.#pages ?? []) : [])
      if (position + page.length > size) this.#pages?.set(position, page.subarray(0, Math.max(0, size - position)));
    this.#size = size;
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #copyAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.copy(), delayMs);
  }

  #timed(work: () => void): void {
    const startMs = performance.now();
    work();
    this.#paidAtMs = Math.max(this.#paidAtMs, startMs) + (performance.now() - startMs) / comparisonShare;
  }
}

function* splitIntoPages(bytes: Buffer, start: number): Generator<[position: number, page: Buffer]> {
  for (let at = 0; at < bytes.length; at += pageBytes) yield [start + at, bytes.subarray(at, at + pageBytes)];
}
