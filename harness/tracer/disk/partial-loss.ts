/** Selects parts of a file's unsynced writes that a power loss can discard, as changes that `OpenFile` can undo. */
import { sectorBytes } from '../../cluster/durability.ts';
import type { UndoableData } from './undo.ts';

export const pageBytes = 4096;
/** Bounds the cost for a file that is never synced. */
const maxReordered = 64;

/** The part of a write after its last page boundary, or else its last sector boundary. Undefined if it crosses neither. */
export function tornTail(write: UndoableData): UndoableData | undefined {
  const end = write.position + write.length;
  const position = [pageBytes, sectorBytes]
    .map((unit) => Math.floor((end - 1) / unit) * unit)
    .find((boundary) => boundary > write.position);
  if (position === undefined) return undefined;
  return {
    position,
    bytes: write.bytes,
    length: end - position,
    previous: write.previous.subarray(position - write.position),
    previousSize: Math.max(write.previousSize, position),
  };
}

/**
 * The writes that can be lost although the last one survives. A page reaches the disk with all its earlier changes, and
 * a file grows only with its data.
 */
export function overtakenWrites(changes: readonly UndoableData[]): UndoableData[] {
  const last = changes.at(-1)!;
  const size = Math.max(last.previousSize, last.position + last.length);
  const kept = [last];
  const lost: UndoableData[] = [];
  for (const write of changes.slice(-maxReordered, -1).reverse()) {
    if (write.bytes === undefined) break;
    const grows = write.position + write.length > write.previousSize;
    if (grows || kept.some((other) => sharePage(write, other))) kept.push(write);
    else lost.unshift({ ...write, previousSize: size });
  }
  return lost;
}

const firstPage = ({ position }: UndoableData): number => Math.floor(position / pageBytes);
const lastPage = ({ position, length }: UndoableData): number => Math.floor((position + length - 1) / pageBytes);
const sharePage = (a: UndoableData, b: UndoableData): boolean =>
  firstPage(a) <= lastPage(b) && firstPage(b) <= lastPage(a);
