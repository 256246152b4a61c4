/**
 * What `ANTITHESIS_SDK_LOCAL_OUTPUT` names. All SDKs but Java's truncate it when a process starts, and write at their
 * own offset, so the processes of a node would overwrite each other's lines in a shared file. A named pipe has neither
 * size nor offset. Only Go's SDK rejects it, so Go programs get a file that is moved away as soon as it appears.
 */
import { createHash, type Hash } from 'node:crypto';
import { closeSync, constants, existsSync, fstatSync, openSync, readSync, renameSync, rmSync, watch } from 'node:fs';
import { dirname } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { execa } from 'execa';
import type { SdkStream } from '../../cluster/assertions/tally.ts';
import { chunksOf } from '../../cluster/log-limit.ts';

export interface Channel {
  /** Reads some of the new output without blocking. Returns true if there was any. */
  poll(): boolean;
  /** Reads the rest. The node's processes must have exited. */
  close(): void;
  /** True if a process opened the channel, but nothing was written. */
  wasSilent?(): boolean;
}

export interface ChannelOptions {
  readonly path: string;
  stream(): SdkStream;
  nowNs(): number;
  note(text: string): void;
}

const pipeBytes = 64 * 1024;
/** More than any pipe holds. It bounds the last read if a process has escaped the kill and keeps writing. */
const maxLastReads = 64;
const maxBytesPerPoll = 256 * 1024;
export const maxUnreadBytes = 64 * 2 ** 20;

function decoding({ stream, nowNs }: ChannelOptions): { write(chunk: Buffer): void; end(): void } {
  const lines = stream();
  const decoder = new StringDecoder();
  return { write: (chunk) => lines.write(decoder.write(chunk), nowNs()), end: () => lines.end(nowNs()) };
}

/** Node cannot create a named pipe. Resolves to false if `mkfifo` or the file system cannot either. */
export const makePipe = async (path: string): Promise<boolean> =>
  !(await execa('mkfifo', ['-m', '600', path], { reject: false, stdio: 'ignore' })).failed;

export function pipeChannel(options: ChannelOptions): Channel {
  const pipe = openSync(options.path, constants.O_RDONLY | constants.O_NONBLOCK);
  const buffer = Buffer.allocUnsafe(pipeBytes);
  const output = decoding(options);
  let wasOpened = false;
  let wasWritten = false;
  function poll(): boolean {
    try {
      const length = readSync(pipe, buffer);
      if (length === 0) return false;
      output.write(buffer.subarray(0, length));
      wasWritten = true;
      return true;
    } catch (error) {
      // An empty pipe returns EAGAIN while a writer has it open, and 0 bytes otherwise.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      wasOpened = true;
      return false;
    }
  }
  return {
    poll,
    wasSilent: () => wasOpened && !wasWritten,
    close() {
      try {
        for (let reads = 0; reads < maxLastReads && poll(); reads++);
        output.end();
      } finally {
        closeSync(pipe);
      }
    },
  };
}

interface ClaimedFile {
  readonly descriptor: number;
  readonly output: ReturnType<typeof decoding>;
  /** Of the bytes read so far. */
  readonly hash: Hash;
  offset: number;
}

/** More files than this are no longer moved away, so that a node cannot use up the harness's file descriptors. */
const maxClaimedFiles = 100;

export function fileChannel(options: ChannelOptions): Channel {
  const { path } = options;
  const claimed: ClaimedFile[] = [];

  /** The writer keeps its descriptor, and the next process creates a new file. */
  function claim(): void {
    if (claimed.length >= maxClaimedFiles || !existsSync(path)) return;
    const descriptor = openSync(path, 'r');
    claimed.push({ descriptor, output: decoding(options), hash: createHash('sha1'), offset: 0 });
    if (claimed.length < maxClaimedFiles) renameSync(path, `${path}.${claimed.length}`);
    else options.note(`more than ${maxClaimedFiles - 1} processes opened the output; later ones may overwrite lines`);
  }

  function read(file: ClaimedFile, maxBytes: number): boolean {
    const before = file.offset;
    for (const chunk of chunksOf(file.descriptor, before, Math.min(maxBytes, sizeOf(file) - before))) {
      file.output.write(chunk);
      file.hash.update(chunk);
      file.offset += chunk.length;
    }
    return file.offset > before;
  }

  /** Two processes that start at the same moment can open the same file. */
  function finish(file: ClaimedFile): void {
    read(file, maxUnreadBytes);
    file.output.end();
    if (sizeOf(file) > file.offset)
      options.note(`output was dropped: more than ${maxUnreadBytes / 2 ** 20} MiB was unread`);
    const hash = createHash('sha1');
    for (const chunk of chunksOf(file.descriptor, 0, file.offset)) hash.update(chunk);
    if (hash.digest().equals(file.hash.digest())) return;
    options.note('processes that started together overwrote each other in the output file, so some may be missing');
    const again = decoding(options);
    for (const chunk of chunksOf(file.descriptor, 0, maxUnreadBytes)) again.write(chunk);
    again.end();
  }

  function poll(): boolean {
    claim();
    return claimed.map((file) => read(file, maxBytesPerPoll)).includes(true);
  }

  const stopWatching = onChange(dirname(path), poll);
  return {
    poll,
    close() {
      stopWatching();
      try {
        claim();
        claimed.forEach(finish);
      } finally {
        for (const [at, { descriptor }] of claimed.entries()) {
          closeSync(descriptor);
          rmSync(`${path}.${at + 1}`, { force: true });
        }
        rmSync(path, { force: true });
      }
    },
  };
}

const sizeOf = ({ descriptor }: ClaimedFile): number => fstatSync(descriptor).size;

/** Only shortens the delay: the periodic poll does the same work, and reports its errors. */
function onChange(directory: string, listener: () => void): () => void {
  try {
    const watcher = watch(directory, { persistent: false }, () => {
      try {
        listener();
      } catch {
        watcher.close();
      }
    }).on('error', () => undefined);
    return () => watcher.close();
  } catch {
    return () => undefined;
  }
}
