import { createReadStream, open, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { pipeline, Readable, type Transform } from 'node:stream';
import { promisify } from 'node:util';
import { compressionOf, encodingOf, saveAsUtf8 } from '../../checkers/history/text-encoding.ts';
import { zlib } from '../support/builtins.ts';
import { UsageError } from '../support/errors.ts';
import { displayPath, standardInput } from '../support/standard-input.ts';

/** The number of leading bytes needed to detect compression and encoding. */
export const headerBytes = 6;

const chunkSize = 256 * 1024;

/** A truncated file is decompressed as far as possible. Zstandard is available since Node 22.15. */
const decompressors: Readonly<Record<string, () => Transform | undefined>> = {
  gzip: () => zlib().createGunzip({ chunkSize, finishFlush: zlib().constants.Z_SYNC_FLUSH }),
  zstd: () => zlib().createZstdDecompress?.({ chunkSize }),
};

/** External commands that decompress the other formats to standard output. */
const decompressCommands: Readonly<Record<string, string>> = {
  zip: 'unzip -p',
  bzip2: 'bunzip2 -c',
  xz: 'xz -dc',
  zstd: 'zstd -dc',
};

/**
 * Reads a file or standard input in chunks, decompressing it if necessary. Yields bytes for UTF-8 and strings for other
 * encodings. Stops early if the signal is aborted.
 *
 * @throws UsageError if the input cannot be decompressed or decoded
 */
export async function* readChunks(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array | string> {
  const input = path === standardInput ? process.stdin : await opened(path);
  const stop = () => void input.destroy();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  try {
    const saved = await peek(input);
    const compression = compressionOf(saved.header);
    yield* decoded(compression === undefined ? saved : await decompress(saved, compression, path), path);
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
const opened = async (path: string): Promise<Readable> =>
  statSync(path).isFIFO()
    ? new Socket({ fd: await promisify(open)(path, 'r') })
    : createReadStream(path, { highWaterMark: chunkSize });

/** A byte stream whose first bytes have been read ahead. */
interface PeekedStream {
  readonly header: Uint8Array;
  /** The whole stream, including the header. */
  readonly chunks: AsyncIterable<Uint8Array>;
}

async function peek(source: AsyncIterable<Uint8Array>): Promise<PeekedStream> {
  const rest = source[Symbol.asyncIterator]();
  let header: Uint8Array = new Uint8Array(0);
  while (header.length < headerBytes) {
    const next = await rest.next();
    if (next.done) break;
    header = Buffer.concat([header, next.value]);
  }
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield header;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { header, chunks: chunks() };
}

async function decompress({ chunks }: PeekedStream, compression: string, path: string): Promise<PeekedStream> {
  const decompressor = decompressors[compression]?.();
  if (decompressor === undefined) {
    const command = `${decompressCommands[compression]} FILE | npx faultline check -`;
    throw new UsageError(`'${displayPath(path)}' is compressed with ${compression}; decompress it first: ${command}`);
  }
  try {
    return await peek(pipeline(Readable.from(chunks), decompressor, () => undefined));
  } catch (error) {
    throw new UsageError(
      `'${displayPath(path)}' is compressed with ${compression}, but is corrupt: ${(error as Error).message}`,
      { cause: error },
    );
  }
}

/** UTF-8 is passed through as bytes, because the history parser decodes only what it needs. */
async function* decoded({ header, chunks }: PeekedStream, path: string): AsyncGenerator<Uint8Array | string> {
  const encoding = encodingOf(header);
  if (encoding === 'utf-8') {
    yield* chunks;
    return;
  }
  const decoder = new TextDecoder(encoding, { fatal: true });
  try {
    for await (const chunk of chunks) yield decoder.decode(chunk, { stream: true });
    yield decoder.decode();
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw new UsageError(
      `'${displayPath(path)}' starts as ${encoding.toUpperCase()} but is not valid ${encoding.toUpperCase()}; ${saveAsUtf8}`,
      { cause: error },
    );
  }
}
