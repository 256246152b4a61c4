import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { HistoryReader } from '../../checkers/history/format.ts';
import type { Paired } from '../../checkers/history/pairing.ts';
import type { ReadOptions } from '../../checkers/history/read-options.ts';
import { compressedExtension, readChunks } from './read-chunks.ts';

/** Small enough for a chunk to stay in the CPU cache while it is parsed. */
const chunkBytes = 256 * 1024;

/** The size of two minimal JSON lines, an invocation and its completion. */
const minBytesPerOperation = 110;

/** The same bound for a compressed history. Histories with few distinct values compress even further. */
const minCompressedBytesPerOperation = 5;

/** Checks time and memory limits, and throws to stop reading. */
type Checkpoint = (bytesRead?: number) => void;

/** Caps the preallocation. With more operations, the columns grow on demand. */
const maxPreallocatedOperations = 1 << 26;

/**
 * Reads a history file of any size in chunks, keeping only the history and one chunk in memory. `checkpoint` receives
 * the number of bytes read. Throws file system errors (`ENOENT`, `EISDIR`, ...) and anything that `checkpoint` throws.
 * Malformed contents are reported in the result.
 */
export function readHistoryFile(path: string, options: ReadOptions = {}, checkpoint?: Checkpoint): Paired {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    if (size === 0) return emptyHistory();
    const reader = readerFor(path, size / minBytesPerOperation, {
      ...options,
      ...(checkpoint && { checkpoint: () => checkpoint() }),
    });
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

/**
 * Like `readHistoryFile`, for compressed files and for streams such as standard input. `checkpoint` must
 * throw once the signal is aborted.
 */
export async function readHistoryStream(
  path: string,
  options: ReadOptions,
  checkpoint: Checkpoint,
  signal: AbortSignal,
): Promise<Paired> {
  const reader = readerFor(path, statSync(path).size / minCompressedBytesPerOperation, {
    ...options,
    checkpoint: () => checkpoint(),
  });
  let bytes = 0;
  for await (const chunk of readChunks(path, signal)) {
    checkpoint(bytes);
    reader.push(chunk);
    bytes += chunk.length;
  }
  checkpoint(bytes);
  return bytes === 0 ? emptyHistory() : reader.end();
}

/** An empty file is a history without events, regardless of its name. */
const emptyHistory = (): Paired => new HistoryReader({ format: 'jsonl' }).end();

/** True for an uncompressed regular file, which `readHistoryFile` can read. */
export const isPlainFile = (path: string): boolean => statSync(path).isFile() && !compressedExtension.test(path);

function readerFor(path: string, operations: number, options: ReadOptions): HistoryReader {
  const operationsExpected = Math.min(maxPreallocatedOperations, operations);
  return new HistoryReader({ name: path.replace(compressedExtension, ''), operationsExpected, ...options });
}
