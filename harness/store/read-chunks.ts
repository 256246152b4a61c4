import { createReadStream, open, type ReadStream, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { pipeline, type Readable } from 'node:stream';
import { promisify } from 'node:util';
import { zlib } from '../support/builtins.ts';
import { UsageError } from '../support/errors.ts';
import { standardInput } from '../support/standard-input.ts';

export const compressedExtension = /\.(gz|zst)$/i;

const chunkSize = 256 * 1024;

/**
 * Reads a file or standard input in chunks. A file named `*.gz` or `*.zst` is decompressed. Stops early if the signal is
 * aborted.
 *
 * @throws UsageError if the input cannot be decompressed
 */
export async function* readChunks(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const input = path === standardInput ? process.stdin : await opened(path);
  const stop = () => void input.destroy();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  try {
    yield* compressedExtension.test(path) ? decompressed(input, path) : input;
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

/**
 * Opens a pipe, such as the shell's `<(...)`, as a socket. It may stay silent for a long time, and a blocked file read
 * cannot be cancelled.
 */
const opened = async (path: string): Promise<Socket | ReadStream> =>
  statSync(path).isFIFO()
    ? new Socket({ fd: await promisify(open)(path, 'r') })
    : createReadStream(path, { highWaterMark: chunkSize });

async function* decompressed(input: Socket | ReadStream, path: string): AsyncGenerator<Uint8Array> {
  const isGzip = /\.gz$/i.test(path);
  try {
    yield* isGzip ? gunzipped(input) : unzstd(input);
  } catch (cause) {
    const command = `${isGzip ? 'gzip' : 'zstd'} -dcf FILE | npx faultline check -`;
    throw new UsageError(`cannot decompress '${path}': ${(cause as Error).message}; try ${command}`, { cause });
  }
}

/** A truncated file is decompressed as far as possible. */
const gunzipped = (input: Readable): Readable =>
  pipeline(input, zlib().createGunzip({ chunkSize, finishFlush: zlib().constants.Z_SYNC_FLUSH }), () => undefined);

async function* unzstd(input: Socket | ReadStream): AsyncGenerator<Uint8Array> {
  const decompressor = zlib().createZstdDecompress?.({ chunkSize });
  if (decompressor === undefined) throw new Error('zstd needs Node 22.15 or later');
  yield* pipeline(input, decompressor, () => undefined);
  // Node stops after the first frame without an error, and part of a history could get a wrong verdict.
  if (decompressor.bytesWritten < input.bytesRead) throw new Error('it has several frames');
}
