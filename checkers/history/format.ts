import { ChunkReader } from './chunk-reader.ts';
import { detectFormat, formats } from './formats/detect-format.ts';
import { readerOf } from './formats/readers.ts';
import type { Paired } from './pairing.ts';
import type { ReadOptions } from './read-options.ts';

export { detectFormat, type Format, formats } from './formats/detect-format.ts';

/**
 * Reads a history in chunks. Call `push` for each chunk; `end` then returns the history or its problems.
 *
 * The chunks must be all strings or all bytes. The caller does the I/O, and may reuse its buffer after each push. Bytes
 * are UTF-8, or UTF-16 with a byte-order mark. Invalid ones are rejected, since replacing them could make two different
 * values equal. JSON Lines is parsed fastest from UTF-8 bytes.
 *
 * @example
 * import { createReadStream } from 'node:fs';
 * import { HistoryReader, type Paired } from 'faultline/checkers';
 *
 * export async function readFile(path: string): Promise<Paired> {
 *   const reader = new HistoryReader({ name: path });
 *   for await (const chunk of createReadStream(path)) reader.push(chunk);
 *   return reader.end();
 * }
 */
export class HistoryReader extends ChunkReader {
  constructor(options: ReadOptions = {}) {
    super(options, { formats, detectFormat, readerOf });
  }
}

/**
 * Reads a history from text or bytes: UTF-8, or UTF-16 with a byte-order mark.
 *
 * @example
 * import { readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * {"process":1,"type":"invoke","f":"read","key":"x"}
 * {"process":1,"type":"ok","f":"read","key":"x","value":null}
 * `);
 * console.log(read.kind === 'history' ? read.history.length : read.problems); // 2
 */
export function readHistory(content: string | Uint8Array, options: ReadOptions = {}): Paired {
  const reader = new HistoryReader(options);
  reader.push(content);
  return reader.end();
}
