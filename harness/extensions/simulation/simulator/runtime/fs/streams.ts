import fs from 'node:fs';
import { toOptions } from './arguments.ts';
import { FileHandle, retain } from './file-handle.ts';

type Stream = fs.ReadStream | fs.WriteStream;
type StreamConstructor = (this: Stream | undefined, path: unknown, options?: unknown) => Stream | undefined;

/** Node's own stream class on the simulated module. It is a function, because graceful-fs calls it without `new`. */
function streamClass(base: typeof fs.ReadStream | typeof fs.WriteStream, module: typeof fs): StreamConstructor {
  function FileStream(this: Stream | undefined, path: unknown, given?: unknown): Stream | undefined {
    if (!(this instanceof FileStream)) return Reflect.construct(FileStream, [path, given]);
    // Node also copies inherited options.
    const options: Record<string, unknown> = {};
    const source = toOptions(given) as Record<string, unknown>;
    for (const key in source) options[key] = source[key];
    options.fs ||= module;
    const handle = options.fd;
    if (handle instanceof FileHandle) {
      const release = handle[retain]();
      const close = (_: number, done: (error?: unknown) => void): void => {
        release();
        handle.close().then(() => done(), done);
      };
      Object.assign(options, { fd: handle.fd, fs: { ...module, close } });
      handle.once('close', () => (this as Stream).close());
    }
    Reflect.apply(base, this, [path, options]);
    return undefined;
  }
  Object.setPrototypeOf(FileStream.prototype, base.prototype);
  return Object.defineProperty(Object.setPrototypeOf(FileStream, base), 'name', { value: base.name });
}

/** Undefined before Node 24.6. */
function utf8StreamOf(module: typeof fs): object | undefined {
  const Base = Reflect.get(fs, 'Utf8Stream') as (new (options: object) => object) | undefined;
  if (Base === undefined) return undefined;
  class Utf8Stream extends Base {
    constructor(options: { fs?: object } = {}) {
      super({ ...options, fs: { ...module, ...options.fs } });
    }
  }
  return { Utf8Stream };
}

export function streamsOf(module: typeof fs): object {
  const ReadStream = streamClass(fs.ReadStream, module);
  const WriteStream = streamClass(fs.WriteStream, module);
  return {
    ReadStream,
    WriteStream,
    FileReadStream: ReadStream,
    FileWriteStream: WriteStream,
    ...utf8StreamOf(module),
    createReadStream: (...args: unknown[]) => Reflect.construct(ReadStream, args),
    createWriteStream: (...args: unknown[]) => Reflect.construct(WriteStream, args),
  };
}
