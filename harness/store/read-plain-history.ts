import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { type ChunkReader, readOwnHistory } from '../../checkers/history/chunk-reader.ts';
import type { Paired } from '../../checkers/history/pairing.ts';

/** Small enough for a chunk to stay in the CPU cache while it is parsed. */
const chunkBytes = 256 * 1024;

/** The size of two minimal JSON lines, an invocation and its completion. */
const minBytesPerOperation = 110;

/** Caps the preallocation. With more operations, the columns grow on demand. */
export const maxPreallocatedOperations = 1 << 26;

/** Checks time and memory limits, and throws to stop reading. */
export type Checkpoint = (bytesRead?: number) => void;

/**
 * Reads a history file of any size in chunks, keeping only the history and one chunk in memory. `checkpoint` receives
 * the number of bytes read. Throws file system errors (`ENOENT`, `EISDIR`, ...) and anything that `checkpoint` throws.
 * Malformed contents are reported in the result. An empty file is a history without events, regardless of its name.
 */
export function readPlainHistory(
  path: string,
  readerFor: (operationsExpected: number) => ChunkReader,
  checkpoint?: Checkpoint,
): Paired {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    if (size === 0) return readOwnHistory('');
    const reader = readerFor(Math.min(maxPreallocatedOperations, size / minBytesPerOperation));
    const chunk = new Uint8Array(Math.min(size, chunkBytes));
    let bytes = 0;
    for (let length = readSync(file, chunk); length > 0; length = readSync(file, chunk)) {
      checkpoint?.(bytes);
      reader.push(chunk.subarray(0, length));
      bytes += length;
    }
    checkpoint?.(bytes);
    return reader.end();
  } finally {
    closeSync(file);
  }
}
