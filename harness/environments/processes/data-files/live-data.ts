/** Finds the bytes that a program has written by comparing scans of its files, which also detects writes through mmap. */
import { constants } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { entriesBelow, filesAmong, ignoreUnreachable, readRange, withFile } from './file-tree.ts';

const blockBytes = 4096;
const chunkBytes = 256 * blockBytes;
const zeros = Buffer.alloc(chunkBytes);
const isZero = (bytes: Buffer): boolean => bytes.equals(zeros.subarray(0, bytes.length));

/** `length` excludes trailing zeros, so that an append to a preallocated file looks like any other. */
interface Block {
  readonly length: number;
  readonly checksum: number;
}

export interface Extent {
  readonly start: number;
  readonly end: number;
}

export interface FileScan {
  /** By offset. Blocks of zeros are absent. */
  readonly blocks: ReadonlyMap<number, Block>;
  /** What differs from the earlier scan, in ascending order and at most one per block. */
  readonly changed: readonly Extent[];
}

/** By relative path, the most recently modified file first. */
export type Scan = ReadonlyMap<string, FileScan>;

export async function scanData(root: string, earlier?: Scan): Promise<Scan> {
  const scan = new Map<string, FileScan>();
  const files = filesAmong(await entriesBelow(root)).sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs);
  for (const { path, stats } of files)
    await withFile(join(root, path), constants.O_RDONLY, async (file) => {
      if (holdsData(path, await readRange(file, 0, blockBytes)))
        scan.set(path, await scanFile(file, stats.size, earlier?.get(path)));
    }).catch(ignoreUnreachable);
  return scan;
}

export const hasChanges = (scan: Scan): boolean => [...scan.values()].some(({ changed }) => changed.length > 0);

/** The parts of `file.changed` that `later`, a scan relative to it, found in place. */
export function survivingExtents(file: FileScan, later: FileScan): Extent[] {
  const blockOf = (offset: number): number => offset - (offset % blockBytes);
  const rewritten = new Set(later.changed.map(({ start }) => start));
  return file.changed.filter(({ start }) => later.blocks.has(blockOf(start)) && !rewritten.has(blockOf(start)));
}

async function scanFile(file: FileHandle, size: number, earlier: FileScan | undefined): Promise<FileScan> {
  const blocks = new Map<number, Block>();
  const changed: Extent[] = [];
  let emptyChunks = 0;
  // Preallocated space can be far larger than the data, so long runs of zeros are only sampled.
  for (let position = 0; position < size; position += chunkBytes * 2 ** Math.max(0, emptyChunks - 1)) {
    const chunk = await readRange(file, position, Math.min(size, position + chunkBytes));
    emptyChunks = isZero(chunk) ? emptyChunks + 1 : 0;
    if (emptyChunks > 0) continue;
    for (let at = 0; at < chunk.length; at += blockBytes) {
      const bytes = chunk.subarray(at, at + blockBytes);
      if (isZero(bytes)) continue;
      const offset = position + at;
      const length = bytes.findLastIndex((byte) => byte !== 0) + 1;
      blocks.set(offset, { length, checksum: crc32(bytes.subarray(0, length)) });
      const old = earlier?.blocks.get(offset);
      const kept = old !== undefined && old.checksum === crc32(bytes.subarray(0, old.length)) ? old.length : 0;
      if (kept < length) changed.push({ start: offset + kept, end: offset + length });
    }
  }
  return { blocks, changed };
}

export const isDataFile = (path: string): Promise<boolean> =>
  withFile(path, constants.O_RDONLY, async (file) => {
    const head = await readRange(file, 0, blockBytes);
    return head.length > 0 && holdsData(path, head);
  });

const diagnosticName = /(^|\.)(pid|lock|out|err|stdout|stderr)$|^(access|debug|error|server|stdout|stderr)\.log/i;
const logMessage = /\b(trace|debug|info|notice|warn|warning|error)\b|^[^{]{0,40}\d\d:\d\d:\d\d/i;

/** Many programs keep their data in a file named like `wal.log`, so the content decides for such names. */
function holdsData(path: string, head: Buffer): boolean {
  if (diagnosticName.test(basename(path))) return false;
  if (!/log/i.test(path) || head.includes(0)) return true;
  const lines = head.toString('latin1').trim().split('\n');
  return lines.filter((line) => logMessage.test(line)).length <= lines.length / 2;
}
