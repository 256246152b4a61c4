/** On a full disk, a write that extends a file first stores the part that fits. Only the next one fails. */
import fs from 'node:fs';
import type { TraceEvent } from '../protocol.ts';
import type { StorageRule } from './calls.ts';
import { integerAt, lengthOfCopy } from './changes.ts';
import { pageBytes, roundUp } from './file-changes.ts';

export class ShortWrites {
  hasCutWithinPage = false;
  /** Each file has its own last block, so a diagnostic log does not use up the short write of the data. */
  readonly #filled = new Set<bigint>();

  /** Before each fault. */
  reset(): void {
    this.#filled.clear();
  }

  /** The number of bytes that a waiting call may write. Undefined if none fit. */
  lengthOf(event: TraceEvent, rule: StorageRule): number | undefined {
    const range = rangeOf(event, rule);
    if (range === undefined || this.#filled.has(event.inode) || event.flags & fs.constants.O_DIRECT) return undefined;
    const { position, length } = range;
    const toPageEnd = roundUp(Math.max(event.size, position + 1), pageBytes) - position;
    const crossesPage = toPageEnd < length;
    const fitting = crossesPage ? toPageEnd : position >= event.size ? partOfRecord(position, length) : 0;
    if (fitting === 0) return undefined;
    this.#filled.add(event.inode);
    this.hasCutWithinPage ||= !crossesPage;
    return fitting;
  }
}

function rangeOf(event: TraceEvent, rule: StorageRule): Pick<TraceEvent, 'position' | 'length'> | undefined {
  if (rule.effect !== 'copy') return rule.effect === 'write' && event.length > 0 ? event : undefined;
  const length = lengthOfCopy(event, rule);
  if (length === 0) return undefined;
  return { position: integerAt(event, rule.operand) ?? event.position, length };
}

/**
 * ext4 and XFS cut only the record that crosses the end of a page, which a short fault rarely meets. So this record
 * stands for that one, and is cut where its alignment allows a page to end. Zero if such records never cross one.
 */
function partOfRecord(position: number, length: number): number {
  if (position % pageBytes === 0) return 0;
  let alignment = 1;
  while (position % (2 * alignment) === 0 && length % (2 * alignment) === 0) alignment *= 2;
  return Math.floor(length / alignment / 2) * alignment;
}
