/**
 * The unsynced changes of one file, and the contents that a power loss can leave:
 *
 * - Each sector holds its contents of some moment since its last sync.
 * - A change of the size through a truncation or an allocation belongs to the journal, and stores no data.
 * - Otherwise a file grows only with its data, from the start, unless the program has had a later part written first.
 * - Without the data, which then reads as zeros, a file can grow within its last page, a hole or allocated space.
 */

import { defined } from '../../../support/defined.ts';
import { type Content, sectorBytes } from '../../cluster/durability.ts';
import type { PreviousAttributes } from './kept-attributes.ts';

/** Of the modeled file system, whatever the host's page size. */
export const pageBytes = 4096;

export interface Range {
  readonly start: number;
  readonly end: number;
}

export const wholeFile: Range = { start: 0, end: Infinity };

export interface Write extends Range {
  readonly kind: 'write';
  /** What the file had at `start`. */
  readonly previous: Uint8Array;
  readonly previousSize: number;
}

export interface Resize {
  readonly kind: 'resize';
  readonly previousAttributes?: readonly PreviousAttributes[];
  readonly size: number;
  /** What the file had beyond `size`. Zeros at the end may be omitted. */
  readonly previous: Uint8Array;
  readonly previousSize: number;
}

/**
 * An attempt to store the writes up to `covers` in some pages. `sync` has succeeded, `failure` has lost them, and
 * `write-out` has no guaranteed result. Neither has an `allocation` within the file's size.
 */
export interface Flush extends Range {
  readonly kind: 'sync' | 'failure' | 'write-out' | 'allocation';
  readonly covers: number;
}

export type Ordered<Change> = Change & { readonly order: number };
export type FileChange = Ordered<Write | Resize | Flush>;

/** What a power loss keeps of a file beyond the rules, which override it. */
export interface Survival {
  /** The order of the latest change that has reached the sector at this position. */
  latestAt(sector: number): number;
  /** Appended data beyond this position is lost. */
  readonly maxSize?: number;
  /** How far the size is ahead of the data. Neither ext4 nor XFS goes as far as `whole`. */
  readonly zeroTail?: 'allocated' | 'whole' | undefined;
}

export const upTo = (order: number): Survival => ({ latestAt: () => order });

export const roundDown = (position: number, unit: number): number => Math.floor(position / unit) * unit;
export const roundUp = (position: number, unit: number): number => Math.ceil(position / unit) * unit;

/** Linux writes whole pages. */
export const pagesOf = ({ start, end }: Range): Range => ({
  start: roundDown(start, pageBytes),
  end: roundUp(end, pageBytes),
});

export const isWrite = (change: FileChange): change is Ordered<Write> => change.kind === 'write';
export const isResize = (change: FileChange): change is Ordered<Resize> => change.kind === 'resize';
export const grows = ({ end, previousSize }: Write): boolean => end > previousSize;
export const contains = (outer: Range, inner: Range): boolean => outer.start <= inner.start && inner.end <= outer.end;

/** The data that a change leaves unsynced. A truncation clears the rest of its last page, and XFS does not wait for that. */
export function dirtiedBy(change: FileChange): Range | undefined {
  if (isWrite(change)) return change;
  if (!isResize(change) || change.size >= change.previousSize || change.size % pageBytes === 0) return undefined;
  return { start: change.size, end: roundUp(change.size, pageBytes) };
}

/** Replaces the cached contents with what the disk has, if its journal ends at the order `journal`. */
export function rebuild(content: Content, changes: readonly FileChange[], journal: number, survival: Survival): void {
  const flushes = new Flushes(changes, content.size);
  const written = undo(content, changes);
  const { size, latestAt } = resolve(changes, journal, survival, flushes, content.size);
  // The blocks that a lost truncation has freed keep their data, since their successors are not in the journal either.
  let reachable = Infinity;
  const redo = (bytes: Uint8Array, start: number, order: number): void => {
    for (const part of sectorsOf({ start, end: Math.min(start + bytes.length, reachable) })) {
      const survives = order <= latestAt(roundDown(part.start, sectorBytes)) && !flushes.hasFailed(part.start, order);
      if (survives) content.write(bytes.subarray(part.start - start, part.end - start), part.start);
    }
  };
  for (const change of changes) {
    if (isWrite(change))
      redo(defined(written.get(change), 'undo saves the bytes of each write'), change.start, change.order);
    if (!isResize(change)) continue;
    const cleared = dirtiedBy(change);
    if (change.order > journal) {
      if (change.size < change.previousSize) reachable = Math.min(reachable, roundUp(change.size, pageBytes));
    } else if (cleared !== undefined && survival.zeroTail === undefined) content.truncate(cleared.end);
    else for (const end of [change.previousSize, change.size]) content.truncate(end);
    if (cleared !== undefined) redo(new Uint8Array(cleared.end - cleared.start), cleared.start, change.order);
  }
  content.truncate(size);
}

/** Returns the bytes of each write. They are not recorded, because most writes are never undone. */
function undo(content: Content, changes: readonly FileChange[]): Map<Write, Uint8Array> {
  const written = new Map<Write, Uint8Array>();
  for (const change of changes.toReversed()) {
    if (isWrite(change)) written.set(change, content.slice(change.start, change.end));
    else if (!isResize(change)) continue;
    content.write(change.previous, isWrite(change) ? change.start : change.size);
    content.truncate(change.previousSize);
  }
  return written;
}

/** Applies the rules to the choices of `survival`. */
function resolve(
  changes: readonly FileChange[],
  journal: number,
  survival: Survival,
  flushes: Flushes,
  durableSize: number,
): { readonly size: number; latestAt(sector: number): number } {
  const lastKept = changes.filter(isResize).findLast(({ order }) => order <= journal);
  const firstLost = changes.filter(isResize).find(({ order }) => order > journal);
  const current = changes.filter(
    ({ order }) => order > (lastKept?.order ?? 0) && order < (firstLost?.order ?? Infinity),
  );
  const parts = current.filter(isWrite).flatMap((write) =>
    sectorsOf(write)
      .filter(({ start }) => !flushes.hasFailed(start, write.order))
      .map((part) => ({ ...part, write, sector: roundDown(part.start, sectorBytes) })),
  );
  const { maxSize = Infinity, zeroTail } = survival;
  let minSize = lastKept?.size ?? durableSize;
  let size = minSize;
  for (const { write, sector, end } of parts) {
    if (write.order <= flushes.syncedAt(sector)) minSize = Math.max(minSize, end);
    size = Math.max(size, minSize, write.order <= survival.latestAt(sector) && end <= maxSize ? end : 0);
  }
  const appended = new Map<number, number>();
  const denseFrom = Math.max(minSize, flushes.writtenOutFrom);
  for (const { write, sector, start, end } of parts)
    if (Math.max(start, write.previousSize, denseFrom) < Math.min(end, size)) appended.set(sector, write.order);
  if (zeroTail !== undefined) {
    const allocations = current.flatMap((change) => (change.kind === 'allocation' ? change.end : []));
    for (const end of allocations) if (end <= maxSize) size = Math.max(size, end);
    const lastPageEnd = roundUp(size, pageBytes);
    const holeEnd = parts.reduce((first, { start }) => (start < lastPageEnd ? first : Math.min(first, start)), maxSize);
    const limit = zeroTail === 'whole' ? Infinity : Math.max(lastPageEnd, roundDown(holeEnd, pageBytes));
    for (const { end } of parts) if (Math.min(end, limit) <= maxSize) size = Math.max(size, Math.min(end, limit));
  }
  return {
    size,
    latestAt: (sector) => Math.max(survival.latestAt(sector), flushes.syncedAt(sector), appended.get(sector) ?? 0),
  };
}

/** Splits a range at the boundaries of sectors. */
function sectorsOf({ start, end }: Range): Range[] {
  const parts: Range[] = [];
  for (let at = start; at < end; at = parts.at(-1)!.end)
    parts.push({ start: at, end: Math.min(end, roundDown(at, sectorBytes) + sectorBytes) });
  return parts;
}

/** The flushes of a file, by page. */
class Flushes {
  /** The start of the last part that the program has had written ahead of the others. */
  readonly writtenOutFrom: number = 0;
  readonly #byPage = new Map<number, Flush[]>();

  constructor(changes: readonly FileChange[], size: number) {
    let end = size;
    for (const change of changes) if (isResize(change)) end = Math.max(end, change.previousSize);
    for (const change of changes) {
      if (isWrite(change) || isResize(change)) continue;
      if (change.kind === 'write-out') this.writtenOutFrom = Math.max(this.writtenOutFrom, change.start);
      else if (change.kind === 'allocation') this.writtenOutFrom = Math.max(this.writtenOutFrom, change.end);
      else
        for (let page = change.start; page < Math.min(change.end, end); page += pageBytes)
          if (!this.#byPage.get(page)?.push(change)) this.#byPage.set(page, [change]);
    }
  }

  /** The order of the latest change that a sync has stored at this position. */
  syncedAt(position: number): number {
    return this.#at(position).findLast(({ kind }) => kind === 'sync')?.covers ?? 0;
  }

  /** Whether the first attempt to store the change has failed. Linux makes no second one. */
  hasFailed(position: number, order: number): boolean {
    const flushes = this.#at(position);
    const failure = flushes.findIndex(({ kind, covers }) => kind === 'failure' && order <= covers);
    return failure >= 0 && order > (flushes[failure - 1]?.covers ?? 0);
  }

  #at(position: number): readonly Flush[] {
    return this.#byPage.get(roundDown(position, pageBytes)) ?? [];
  }
}
