/** The `fs` functions for names and attributes. */
import type { Dirent, Stats } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pick } from '../../../../../support/random.ts';
import { encodeName, toFd, toInteger, toMode, toOptions, toPath, toTimeMs } from './arguments.ts';
import { constants } from './constants.ts';
import type { Descriptors } from './descriptors.ts';
import { Errno, fail, systemError } from './errors.ts';
import { toHostPath } from './host-files.ts';
import type { Inode } from './inodes.ts';
import { blockBytes, direntOf, statsOf, toBigInts } from './stats.ts';
import { request, type Steps } from './steps.ts';

/** Whether a call takes a path, a path whose last symbolic link it does not follow, or a descriptor. */
type Variant = '' | 'l' | 'f';

const temporaryLetters = [...'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'];
const volumeBlocks = 2 ** 24;

function onPath<T>(syscall: string, path: unknown, work: (path: string) => T): Steps<T> {
  const valid = toPath(path);
  return request(syscall, () => work(valid), valid);
}

function onInode<T>(files: Descriptors, variant: Variant, call: string, file: unknown, work: (inode: Inode) => T) {
  if (variant !== 'f') return onPath(variant + call, file, (path) => work(files.paths.find(path, variant === '')));
  const fd = toFd(file);
  return request(variant + call, () => work(files.get(fd).inode));
}

/** Undefined if the path does not lead to anything. */
export function tryFind({ paths }: Descriptors, path: string, follows = true): Inode | undefined {
  try {
    return paths.find(path, follows);
  } catch (error) {
    if (error instanceof Errno) return undefined;
    throw error;
  }
}

const stat = (variant: Variant) =>
  function* (files: Descriptors, file: unknown, given?: unknown): Steps<Stats | undefined> {
    const { bigint, throwIfNoEntry } = toOptions(given);
    try {
      return yield* onInode(files, variant, 'stat', file, (inode) => statsOf(inode, bigint));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (throwIfNoEntry === false && (code === 'ENOENT' || code === 'ENOTDIR')) return undefined;
      throw error;
    }
  };

const setAttributes = (files: Descriptors, variant: Variant, call: string, file: unknown, attributes: object): Steps =>
  onInode(files, variant, call, file, (inode) => {
    Object.assign(inode, attributes, { ctimeMs: files.paths.nowMs });
    files.volume.notify('attributes', inode);
  });

const chmod = (variant: Variant) => (files: Descriptors, file: unknown, mode: unknown) =>
  setAttributes(files, variant, 'chmod', file, { permissions: toMode(mode) & 0o7777 });

const chown = (variant: Variant) => (files: Descriptors, file: unknown, uid: unknown, gid: unknown) =>
  setAttributes(files, variant, 'chown', file, {
    ...(toInteger(uid, 'uid', -1) < 0 ? {} : { uid }),
    ...(toInteger(gid, 'gid', -1) < 0 ? {} : { gid }),
  });

const utimes = (variant: Variant) => (files: Descriptors, file: unknown, atime: unknown, mtime: unknown) =>
  setAttributes(files, variant, 'utime', file, {
    atimeMs: toTimeMs(atime, files.paths.nowMs),
    mtimeMs: toTimeMs(mtime, files.paths.nowMs),
  });

const withTwoPaths = (syscall: 'rename' | 'link' | 'symlink') => (files: Descriptors, one: unknown, other: unknown) => {
  const from = toPath(one);
  const to = toPath(other);
  return request(syscall, () => files.paths[syscall](from, to), from, to);
};

/** Returns the first directory that it created. */
function mkdirRecursive(files: Descriptors, path: string, mode: number): string | undefined {
  try {
    files.paths.mkdir(path, mode);
    return path;
  } catch (error) {
    if (!(error instanceof Errno)) throw error;
    if (error.code === 'EEXIST' && files.paths.find(path).kind === 'directory') return undefined;
    if (error.code !== 'ENOENT' || dirname(path) === path || path === '') throw error;
  }
  const first = mkdirRecursive(files, dirname(path), mode);
  if (tryFind(files, path)?.kind !== 'directory') files.paths.mkdir(path, mode);
  return first ?? path;
}

export function listDirectory(files: Descriptors, syscall: string, path: unknown, given?: unknown) {
  const options = toOptions(given);
  return onPath(syscall, path, (top) => {
    const found: (string | Buffer | Dirent)[] = [];
    const queue = [{ relative: '', directory: files.paths.findDirectory(top) }];
    for (const { relative, directory } of queue) {
      files.volume.shared.check(files.process, 'lists', directory.path);
      for (const name of directory.names()) {
        const inode = directory.get(name)!;
        const inner = relative === '' ? name : join(relative, name);
        if (!options.withFileTypes) found.push(encodeName(inner, options));
        else found.push(direntOf(encodeName(name, options), inode, relative === '' ? top : join(top, relative)));
        if (options.recursive && inode.kind === 'directory') queue.push({ relative: inner, directory: inode });
      }
    }
    return found;
  });
}

export function nativeRealpath(files: Descriptors, path: unknown, given?: unknown): Steps<string | Buffer> {
  const options = toOptions(given);
  return onPath('realpath', path, (valid) => encodeName(toHostPath(files.paths.realpath(valid)), options));
}

/** Unlike the native function, it removes `..` before it follows links, and reports the first missing component. */
function* realpath(files: Descriptors, path: unknown, given?: unknown): Steps<string | Buffer> {
  let missing = resolve(files.paths.cwd(), toPath(path instanceof URL ? path : String(path)));
  try {
    return yield* nativeRealpath(files, missing, given);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOENT' && code !== 'ENOTDIR' && code !== 'ELOOP') throw error;
    while (tryFind(files, dirname(missing)) === undefined) missing = dirname(missing);
    throw systemError(code, tryFind(files, missing, false) === undefined ? 'lstat' : 'stat', missing);
  }
}

export const pathCalls = {
  stat: stat(''),
  lstat: stat('l'),
  fstat: stat('f'),
  chmod: chmod(''),
  fchmod: chmod('f'),
  chown: chown(''),
  lchown: chown('l'),
  fchown: chown('f'),
  utimes: utimes(''),
  lutimes: utimes('l'),
  futimes: utimes('f'),
  rename: withTwoPaths('rename'),
  link: withTwoPaths('link'),
  symlink: withTwoPaths('symlink'),
  realpath,
  unlink: (files: Descriptors, path: unknown) => onPath('unlink', path, (valid) => files.paths.unlink(valid)),
  readdir: (files: Descriptors, path: unknown, given?: unknown) => listDirectory(files, 'scandir', path, given),
  access(files: Descriptors, path: unknown, mode?: unknown): Steps {
    const executes = toInteger(mode ?? 0, 'mode', 0, 7) & constants.X_OK;
    return onInode(files, '', 'access', path, ({ kind, permissions }) => {
      if (executes && kind !== 'directory' && !(permissions & 0o111)) fail('EACCES');
    });
  },
  readlink: (files: Descriptors, path: unknown, given?: unknown) =>
    onPath('readlink', path, (valid) => {
      const inode = files.paths.find(valid, false);
      return inode.kind === 'symlink' ? encodeName(inode.target, toOptions(given)) : fail('EINVAL');
    }),
  mkdir(files: Descriptors, path: unknown, given?: unknown): Steps<string | undefined> {
    const options = typeof given === 'number' || typeof given === 'string' ? { mode: given } : toOptions(given);
    const mode = toMode(options.mode, 0o777);
    return onPath('mkdir', path, (valid) =>
      options.recursive ? mkdirRecursive(files, valid, mode) : void files.paths.mkdir(valid, mode),
    );
  },
  mkdtemp(files: Descriptors, prefix: unknown, given?: unknown): Steps<string | Buffer> {
    const start = toPath(prefix, 'prefix');
    const options = toOptions(given);
    return onPath('mkdtemp', `${start}XXXXXX`, () => {
      const path = start + Array.from({ length: 6 }, () => pick(files.random, temporaryLetters)).join('');
      files.paths.mkdir(path, 0o700);
      return encodeName(path, options);
    });
  },
  statfs: (files: Descriptors, path: unknown, given?: unknown) =>
    onInode(files, '', 'statfs', path, () => {
      const free = files.volume.isFull ? 0 : volumeBlocks;
      const space = { bsize: blockBytes, blocks: volumeBlocks, bfree: free, bavail: free };
      const numbers = { type: 0xef53, ...space, files: volumeBlocks, ffree: free };
      return toOptions(given).bigint ? toBigInts(numbers) : numbers;
    }),
};
