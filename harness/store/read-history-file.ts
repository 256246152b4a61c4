import { statSync } from 'node:fs';
import { readOwnHistory } from '../../checkers/history/chunk-reader.ts';
import { HistoryReader } from '../../checkers/history/format.ts';
import type { Paired } from '../../checkers/history/pairing.ts';
import type { ReadOptions } from '../../checkers/history/read-options.ts';
import { compressedExtension, readChunks } from './read-chunks.ts';
import { type Checkpoint, maxPreallocatedOperations, readPlainHistory } from './read-plain-history.ts';

/** The least that an operation takes in a compressed history, unless it has few distinct values. */
const minCompressedBytesPerOperation = 5;

/** `readPlainHistory` for any format. */
export function readHistoryFile(path: string, options: ReadOptions = {}, checkpoint?: Checkpoint): Paired {
  const checked = { ...options, ...(checkpoint && { checkpoint: () => checkpoint() }) };
  return readPlainHistory(path, (operations) => readerFor(path, operations, checked), checkpoint);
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
  return bytes === 0 ? readOwnHistory('') : reader.end();
}

/** True for an uncompressed regular file, which `readHistoryFile` can read. */
export const isPlainFile = (path: string): boolean => statSync(path).isFile() && !compressedExtension.test(path);

function readerFor(path: string, operations: number, options: ReadOptions): HistoryReader {
  const operationsExpected = Math.min(maxPreallocatedOperations, operations);
  return new HistoryReader({ name: path.replace(compressedExtension, ''), operationsExpected, ...options });
}
