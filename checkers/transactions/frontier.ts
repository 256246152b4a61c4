import { ABSENT } from '../history/history.ts';

/** The entries of a range of writers. Plain arrays are faster to copy than typed arrays at this size. */
type Chunk = number[];
const chunkSize = 32;
const emptyChunk: Chunk = Array.from({ length: chunkSize }, () => ABSENT);

/**
 * A vector clock: for each writer, the row of its latest known write, or `ABSENT`. There may be thousands of writers,
 * most of them retired and with the same entry in every clock, so entries are stored in copy-on-write chunks that
 * frontiers share.
 */
export class Frontier {
  /** The highest row of any writer. */
  newest: number = ABSENT;
  private chunks: Chunk[] = [];
  /** For each chunk, true if it is not shared and may be modified in place. */
  private isOwn: boolean[] = [];

  get(writer: number): number {
    const chunk = this.chunks[Math.floor(writer / chunkSize)];
    return chunk === undefined ? ABSENT : chunk[writer % chunkSize]!;
  }

  raise(writer: number, row: number): void {
    if (this.get(writer) >= row) return;
    const at = Math.floor(writer / chunkSize);
    while (this.chunks.length <= at) this.chunks.push(emptyChunk);
    if (this.isOwn[at] !== true) this.chunks[at] = this.chunks[at]!.slice();
    this.isOwn[at] = true;
    this.chunks[at]![writer % chunkSize] = row;
    if (row > this.newest) this.newest = row;
  }

  /** Raises this frontier to the element-wise maximum of both. */
  join(other: Frontier): void {
    for (let at = 0; at < other.chunks.length; at++) {
      const mine = this.chunks[at];
      const theirs = other.chunks[at]!;
      if (mine === theirs) continue;
      const joined = mine === undefined ? theirs : maxChunk(mine, theirs);
      if (joined === mine) continue;
      this.chunks[at] = joined;
      this.isOwn[at] = joined !== theirs;
      if (joined === theirs) other.isOwn[at] = false;
    }
    if (other.newest > this.newest) this.newest = other.newest;
  }

  /** The writers whose entries are higher here. Shared chunks cost nothing. */
  aheadOf(other: Frontier): number[] {
    const writers: number[] = [];
    for (let at = 0; at < this.chunks.length; at++) {
      const mine = this.chunks[at]!;
      const theirs = other.chunks[at] ?? emptyChunk;
      if (mine === theirs) continue;
      for (let offset = 0; offset < chunkSize; offset++)
        if (mine[offset]! > theirs[offset]!) writers.push(at * chunkSize + offset);
    }
    return writers;
  }

  copy(): Frontier {
    const copy = new Frontier();
    copy.chunks = this.chunks.slice();
    copy.newest = this.newest;
    this.isOwn = [];
    return copy;
  }

  equals(other: Frontier): boolean {
    return (
      this.chunks.length === other.chunks.length &&
      this.chunks.every((chunk, at) => chunk === other.chunks[at] || isSame(chunk, other.chunks[at]!))
    );
  }
}

/** The element-wise maximum. Returns one of the arguments if possible, so that it stays shared. */
function maxChunk(one: Chunk, other: Chunk): Chunk {
  let isOne = true;
  let isOther = true;
  for (let at = 0; at < chunkSize; at++) {
    if (one[at]! < other[at]!) isOne = false;
    else if (one[at]! > other[at]!) isOther = false;
  }
  if (isOther) return other;
  return isOne ? one : one.map((row, at) => Math.max(row, other[at]!));
}

const isSame = (one: Chunk, other: Chunk): boolean => one.every((row, at) => row === other[at]);
