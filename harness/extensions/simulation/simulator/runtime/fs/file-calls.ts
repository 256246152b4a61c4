/** The `fs` functions that open, read and write files. */
import {
  type Options,
  toBytes,
  toFd,
  toFlags,
  toInteger,
  toMode,
  toOptions,
  toPath,
  toPosition,
  toView,
  toViews,
} from './arguments.ts';
import { constants } from './constants.ts';
import type { Descriptors } from './descriptors.ts';
import { fail, invalidType, throwIfAborted } from './errors.ts';
import { request, type Steps } from './steps.ts';

function open(files: Descriptors, path: unknown, flags?: unknown, mode?: unknown): Steps<number> {
  const name = toPath(path);
  const bits = toFlags(flags);
  const permissions = toMode(mode, 0o666);
  return request('open', () => files.open(name, bits, permissions), name);
}

function onFd<T>(syscall: string, fd: unknown, work: (fd: number) => T): Steps<T> {
  const valid = toFd(fd);
  return request(syscall, () => work(valid));
}

const close = (files: Descriptors, fd: unknown): Steps => onFd('close', fd, (valid) => files.close(valid));

function* sync(files: Descriptors, fd: unknown, syscall: string): Steps {
  const started = yield* onFd(syscall, fd, (valid) => {
    const { inode } = files.get(valid);
    return inode.kind === 'device' ? fail('EINVAL') : files.volume.startSync(inode);
  });
  yield started.durationMs;
  started.complete();
}

/** Parses `offset, length, position`, or an object with these. */
function rangeOf(buffer: unknown, range: readonly unknown[]): [Uint8Array, number | undefined] {
  const view = toView(buffer);
  const { offset, length, position } =
    typeof range[0] === 'object' && range[0] !== null
      ? (range[0] as Record<string, unknown>)
      : { offset: range[0], length: range[1], position: range[2] };
  const start = toInteger(offset ?? 0, 'offset', 0, length === 0 ? undefined : view.length);
  const rest = Math.max(0, view.length - start);
  const count = typeof length === 'number' ? toInteger(Math.trunc(length), 'length', 0, rest) : rest;
  return [view.subarray(start, start + count), toPosition(position)];
}

function* writeBytes(files: Descriptors, fd: unknown, bytes: Uint8Array, position?: number): Steps<number> {
  const written = yield* onFd('write', fd, (valid) => files.write(valid, bytes, position));
  const { inode, flags } = files.get(fd as number);
  if (inode.kind === 'file' && flags & (constants.O_SYNC | constants.O_DSYNC)) {
    const started = files.volume.startSync(inode);
    yield started.durationMs;
    started.complete();
  }
  return written;
}

function ftruncate(files: Descriptors, fd: unknown, length: unknown = 0): Steps {
  const size = Math.max(0, toInteger(length, 'len', Number.MIN_SAFE_INTEGER));
  return onFd('ftruncate', fd, (valid) => files.truncate(valid, size));
}

/** Opens and closes the file around `use`, unless it is a descriptor. */
function* withFile<T>(files: Descriptors, file: unknown, options: Options, use: (fd: number) => Steps<T>): Steps<T> {
  const opening = typeof file === 'number' ? undefined : open(files, file, options.flag, options.mode);
  if (options.signal?.aborted) yield 0;
  throwIfAborted(options.signal);
  if (opening === undefined) return yield* use(file as number);
  const fd = yield* opening;
  try {
    throwIfAborted(options.signal);
    return yield* use(fd);
  } finally {
    yield* close(files, fd);
  }
}

function readFile(files: Descriptors, file: unknown, given?: unknown): Steps<string | Buffer> {
  const options = toOptions(given);
  return withFile(files, file, options, function* (fd) {
    const opened = yield* onFd('fstat', fd, (valid) => files.get(valid));
    const bytes = yield* request('read', () => {
      const rest = Buffer.alloc(Math.max(0, opened.inode.size - opened.position));
      return rest.subarray(0, files.read(fd, rest));
    });
    return options.encoding ? bytes.toString(options.encoding as BufferEncoding) : bytes;
  });
}

const writeWith = (defaultFlag: string) => (files: Descriptors, file: unknown, data: unknown, given?: unknown) => {
  const options = toOptions(given);
  const bytes = toBytes(data, options.encoding);
  if (typeof (options.flush ?? false) !== 'boolean') throw invalidType('flush', 'of type boolean', options.flush);
  return withFile(files, file, { ...options, flag: options.flag || defaultFlag }, function* (fd) {
    if (bytes.length > 0) yield* writeBytes(files, fd, bytes);
    if (options.flush) yield* sync(files, fd, 'fsync');
  });
};

function copyFile(files: Descriptors, source: unknown, target: unknown, mode?: unknown): Steps {
  const from = toPath(source, 'src');
  const to = toPath(target, 'dest');
  const { O_WRONLY, O_CREAT, O_EXCL, COPYFILE_EXCL } = constants;
  const flags = O_WRONLY | O_CREAT | (toInteger(mode ?? 0, 'mode', 0, 7) & COPYFILE_EXCL ? O_EXCL : 0);
  const copy = (): void => {
    const original = files.paths.find(from, true, 'reads');
    const fd = files.open(to, flags, original.permissions);
    try {
      const { inode } = files.get(fd);
      if (inode === original) return;
      if (inode.kind === 'file') files.truncate(fd, 0);
      inode.permissions = original.permissions;
      if (original.kind === 'directory') fail('EISDIR');
      if (original.kind === 'file') files.write(fd, original.cached.slice());
    } catch (error) {
      // libuv removes the destination of a failed copy.
      files.paths.unlink(to);
      throw error;
    } finally {
      files.close(fd);
    }
  };
  return request('copyfile', copy, from, to);
}

export const fileCalls = {
  open,
  close,
  fsync: (files: Descriptors, fd: unknown) => sync(files, fd, 'fsync'),
  fdatasync: (files: Descriptors, fd: unknown) => sync(files, fd, 'fdatasync'),
  read(files: Descriptors, fd: unknown, buffer: unknown, ...range: unknown[]): Steps<number> {
    const [into, position] = rangeOf(buffer, range);
    return onFd('read', fd, (valid) => (into.length === 0 ? 0 : files.read(valid, into, position)));
  },
  readv(files: Descriptors, fd: unknown, buffers: unknown, position?: unknown): Steps<number> {
    const views = toViews(buffers);
    const start = toPosition(position);
    return onFd('read', fd, (valid) =>
      views.reduce((sum, view) => sum + files.read(valid, view, start === undefined ? start : start + sum), 0),
    );
  },
  write: (files: Descriptors, fd: unknown, data: unknown, ...rest: unknown[]): Steps<number> =>
    typeof data === 'string'
      ? writeBytes(files, fd, toBytes(data, rest[1]), toPosition(rest[0]))
      : writeBytes(files, fd, ...rangeOf(data, rest)),
  writev: (files: Descriptors, fd: unknown, buffers: unknown, position?: unknown): Steps<number> =>
    writeBytes(files, fd, Buffer.concat(toViews(buffers)), toPosition(position)),
  ftruncate,
  truncate: (files: Descriptors, path: unknown, length?: unknown): Steps =>
    withFile(files, path, { flag: 'r+' }, (fd) => ftruncate(files, fd, length)),
  readFile,
  writeFile: writeWith('w'),
  appendFile: writeWith('a'),
  copyFile,
};
