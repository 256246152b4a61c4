import { EventEmitter } from 'node:events';
import type fs from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import { Readable } from 'node:stream';
import { toBytes, toOptions } from './arguments.ts';
import type { Descriptors } from './descriptors.ts';
import { throwIfAborted } from './errors.ts';
import { fileCalls } from './file-calls.ts';
import { pathCalls } from './path-calls.ts';
import { runAsPromise, type Steps } from './steps.ts';

export type Call<T = unknown> = (files: Descriptors, ...args: unknown[]) => Steps<T>;

export const retain = Symbol('retain');
const defaultReadBytes = 16_384;

/** The asynchronous forms of `read` may leave out the buffer, or have it in their options. */
export function withReadBuffer(args: readonly unknown[]): readonly unknown[] {
  if (ArrayBuffer.isView(args[0]) || args.length > 1) return args;
  return [(args[0] as { buffer?: unknown } | undefined)?.buffer ?? Buffer.alloc(defaultReadBytes), args[0]];
}

/** The promise forms of `writeFile` and `appendFile` also accept streams and other iterables. */
export async function writeAll(files: Descriptors, call: Call, file: unknown, data: unknown, given: unknown) {
  const run = <T>(steps: Steps<T>): Promise<T> => runAsPromise(files.process, steps);
  const isIterable = Symbol.iterator in Object(data) || Symbol.asyncIterator in Object(data);
  if (!isIterable || typeof data === 'string' || ArrayBuffer.isView(data))
    return void (await run(call(files, file, data, given)));
  const { flag, mode, encoding, flush, signal } = toOptions(given);
  throwIfAborted(signal);
  const flags = flag || (call === fileCalls.appendFile ? 'a' : 'w');
  const fd = typeof file === 'number' ? file : await run(fileCalls.open(files, file, flags, mode));
  try {
    for await (const chunk of data as AsyncIterable<unknown>) {
      throwIfAborted(signal);
      await run(fileCalls.write(files, fd, toBytes(chunk, encoding)));
    }
    if (flush) await run(fileCalls.fsync(files, fd));
  } finally {
    if (fd !== file) await run(fileCalls.close(files, fd));
  }
}

/** What `fs.promises.open` returns. */
export class FileHandle extends EventEmitter {
  readonly #files: Descriptors;
  readonly #module: typeof fs;
  readonly #pending = new Set<Promise<unknown>>();
  #fd: number;
  #closing: Promise<void> | undefined;

  constructor(files: Descriptors, module: typeof fs, fd: number) {
    super();
    this.#files = files;
    this.#module = module;
    this.#fd = fd;
  }

  get fd(): number {
    return this.#fd;
  }

  getAsyncId(): never {
    return this.#files.process.refuse('uses an unsupported function (FileHandle.getAsyncId)');
  }

  async read(...given: unknown[]): Promise<object> {
    const args = withReadBuffer(given);
    return { bytesRead: await this.#call('read', fileCalls.read, args), buffer: args[0] };
  }

  async readv(...args: unknown[]): Promise<object> {
    return { bytesRead: await this.#call('readv', fileCalls.readv, args), buffers: args[0] };
  }

  async write(...args: unknown[]): Promise<object> {
    return { bytesWritten: await this.#call('write', fileCalls.write, args), buffer: args[0] };
  }

  async writev(...args: unknown[]): Promise<object> {
    return { bytesWritten: await this.#call('writev', fileCalls.writev, args), buffers: args[0] };
  }

  writeFile(data: unknown, options?: unknown): Promise<unknown> {
    return this.#use('writeFile', (fd) => writeAll(this.#files, fileCalls.writeFile, fd, data, options));
  }

  appendFile(data: unknown, options?: unknown): Promise<unknown> {
    return this.writeFile(data, options);
  }

  static {
    const { readFile, ftruncate, fsync, fdatasync } = fileCalls;
    const { fstat, fchmod, fchown, futimes } = pathCalls;
    const calls = { readFile, ftruncate, fsync, fdatasync, fstat, fchmod, fchown, futimes };
    for (const [syscall, call] of Object.entries<Call>(calls))
      Reflect.set(FileHandle.prototype, syscall.replace(/^f/, ''), function (this: FileHandle, ...args: unknown[]) {
        return this.#call(syscall, call, args);
      });
  }

  createReadStream(options?: object): fs.ReadStream {
    return this.#module.createReadStream('', { ...options, fd: this as never });
  }

  createWriteStream(options?: object): fs.WriteStream {
    return this.#module.createWriteStream('', { ...options, fd: this as never });
  }

  readLines(options?: object): Interface {
    return createInterface({ input: this.createReadStream(options), crlfDelay: Number.POSITIVE_INFINITY });
  }

  readableWebStream({ autoClose = false } = {}): unknown {
    return Readable.toWeb(this.createReadStream({ autoClose }));
  }

  /** Delays `close` until the returned function is called. */
  [retain](): () => void {
    let release!: () => void;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    this.#pending.add(released);
    return () => {
      this.#pending.delete(released);
      release();
    };
  }

  /** Waits for the pending operations and streams. */
  readonly close = (): Promise<void> => {
    if (this.#closing !== undefined) return this.#closing;
    const close = (): Promise<void> => {
      const fd = this.#fd;
      this.#fd = -1;
      return runAsPromise(this.#files.process, fileCalls.close(this.#files, fd));
    };
    const drain = (): Promise<void> =>
      this.#pending.size === 0 ? close() : Promise.allSettled(this.#pending).then(drain);
    this.#closing = drain();
    this.emit('close');
    return this.#closing;
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #call(syscall: string, call: Call, args: readonly unknown[]): Promise<unknown> {
    return this.#use(syscall, (fd) => runAsPromise(this.#files.process, call(this.#files, fd, ...args)));
  }

  async #use(syscall: string, operation: (fd: number) => Promise<unknown>): Promise<unknown> {
    if (this.#fd === -1) throw Object.assign(new Error('file closed'), { code: 'EBADF', syscall });
    const pending = operation(this.#fd);
    this.#pending.add(pending);
    try {
      return await pending;
    } finally {
      this.#pending.delete(pending);
    }
  }
}
