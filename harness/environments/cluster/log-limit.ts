/**
 * The size limit of node logs. A node appends to a file directly, so it never waits for the harness. The limit is therefore
 * enforced afterwards, by cutting the middle out of the file.
 */

import { closeSync, fstatSync, ftruncateSync, openSync, readSync, statSync, writeSync } from 'node:fs';
import { Writable } from 'node:stream';
import { outputPathOf, rawPathOf } from './log-capture.ts';

const mebibyte = 2 ** 20;

export interface LogLimit {
  readonly maxBytes: number;
  readonly headBytes: number;
  /** Crash messages are at the end. */
  readonly tailBytes: number;
}

export const logLimit: LogLimit = { maxBytes: 128 * mebibyte, headBytes: 64 * mebibyte, tailBytes: 16 * mebibyte };

const checkIntervalMs = 100;
const chunkBytes = 64 * 1024;

export const gapMarker = (maxBytes: number): string =>
  `\n[faultline: output was dropped here: the log size limit is ${maxBytes / mebibyte} MiB]\n`;

/** Cuts a log that exceeds the limit down to its head, a marker line and its tail. Writers must use `O_APPEND`. */
export function trimLog(log: string, { maxBytes, headBytes, tailBytes }: LogLimit = logLimit): void {
  const path = rawPathOf(log);
  try {
    if (statSync(path).size <= maxBytes) return;
    const file = openSync(path, 'r+');
    try {
      const tailOffset = headBytes + writeSync(file, gapMarker(maxBytes), headBytes);
      // The tail is moved before the file is truncated, so that lines appended meanwhile stay in order.
      const end = consumeTail(file, tailOffset, tailBytes, (chunks) => {
        let offset = tailOffset;
        for (const chunk of chunks) offset += writeSync(file, chunk, 0, chunk.length, offset);
        return offset;
      });
      ftruncateSync(file, end);
    } finally {
      closeSync(file);
    }
  } catch {
    // A log that is missing or cannot be rewritten must not end the run.
  }
}

/**
 * Passes the last `tailBytes` of a growing file, but nothing before `from`, to `consume`. If the writer gets too far ahead
 * meanwhile, `consume` is called again with the new end, finally with a single chunk. Returns its last result.
 */
export function consumeTail<Result>(
  file: number,
  from: number,
  tailBytes: number,
  consume: (chunks: Iterable<Buffer>, start: number) => Result,
): Result {
  for (let attempt = 1; ; attempt++) {
    const isLast = attempt === 3;
    const length = isLast ? Math.min(tailBytes, chunkBytes) : tailBytes;
    const start = Math.max(from, fstatSync(file).size - length);
    const result = consume(chunksOf(file, start, 2 * length), start);
    if (isLast || fstatSync(file).size <= start + 2 * length) return result;
  }
}

/** Keeps a log within the limit until the returned function is called, which trims it a last time. */
export function watchLogSize(path: string): () => void {
  const timer = setInterval(() => trimLog(path), checkIntervalMs).unref();
  return () => {
    clearInterval(timer);
    trimLog(path);
  };
}

/** Appends to a log within the limit. Writes are synchronous, so a source that ignores backpressure fills no buffer. */
export function limitedLogStream(path: string, limit: LogLimit = logLimit): Writable {
  const file = openSync(outputPathOf(path), 'a');
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      try {
        writeSync(file, chunk);
      } catch (error) {
        return done(error as Error);
      }
      trimLog(path, limit);
      done();
    },
    destroy(error, done) {
      closeSync(file);
      done(error);
    },
  });
}

/** Reads from `start` to the end of a file that may be growing, but at most `maxBytes`. */
export function* chunksOf(file: number, start: number, maxBytes: number): Generator<Buffer> {
  for (let done = 0; done < maxBytes; ) {
    const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, maxBytes - done));
    const length = readSync(file, buffer, 0, buffer.length, start + done);
    if (length === 0) return;
    done += length;
    yield buffer.subarray(0, length);
  }
}
