/** The `fs` functions that remove and copy whole trees, one request at a time. */
import type { CopySyncOptions } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { toOptions, toPath } from './arguments.ts';
import type { Descriptors } from './descriptors.ts';
import { treeError } from './errors.ts';
import { fileCalls } from './file-calls.ts';
import { pathCalls, tryFind } from './path-calls.ts';
import { request, type Steps } from './steps.ts';

const removeDirectory = (files: Descriptors, path: string): Steps =>
  request('rmdir', () => files.paths.rmdir(path), path);

function* removeTree(files: Descriptors, path: string): Steps {
  const inode = tryFind(files, path, false);
  try {
    if (inode?.kind !== 'directory') return yield* pathCalls.unlink(files, path);
    for (const name of inode.names()) yield* removeTree(files, `${path}/${name}`);
    yield* removeDirectory(files, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

function* rm(files: Descriptors, given: unknown, options?: unknown): Steps {
  const path = toPath(given);
  const { force, recursive } = toOptions(options);
  const stats = yield* pathCalls.lstat(files, path, { throwIfNoEntry: !force });
  if (stats?.isDirectory() && !recursive) throw treeError('ERR_FS_EISDIR', 'EISDIR', 'rm', path, 'Path is a directory');
  if (stats !== undefined) yield* removeTree(files, path);
}

function rmdir(files: Descriptors, given: unknown, options?: unknown): Steps {
  const path = toPath(given);
  const isTree = toOptions(options).recursive && tryFind(files, path, false)?.kind === 'directory';
  return isTree ? removeTree(files, path) : removeDirectory(files, path);
}

function* copyTree(files: Descriptors, from: string, to: string, options: CopySyncOptions): Steps {
  const isIncluded: unknown = options.filter?.(from, to) ?? options.filter === undefined;
  if (isIncluded instanceof Promise)
    files.process.refuse('copies files with an asynchronous filter (fs.cp)', 'use a synchronous filter');
  if (!isIncluded) return;
  const source = (yield* pathCalls[options.dereference ? 'stat' : 'lstat'](files, from))!;
  const target = tryFind(files, to, options.dereference === true);
  const cwd = files.paths.cwd();
  if (target?.ino === source.ino || resolve(cwd, to).startsWith(resolve(cwd, from) + sep))
    throw treeError('ERR_FS_CP_EINVAL', 'EINVAL', 'cp', to, 'Invalid src or dest');
  if (target !== undefined && source.isDirectory() !== (target.kind === 'directory'))
    throw source.isDirectory()
      ? treeError('ERR_FS_CP_DIR_TO_NON_DIR', 'EISDIR', 'cp', to, 'Cannot overwrite non-directory with directory')
      : treeError('ERR_FS_CP_NON_DIR_TO_DIR', 'ENOTDIR', 'cp', to, 'Cannot overwrite directory with non-directory');
  if (source.isDirectory() && !options.recursive)
    throw treeError('ERR_FS_EISDIR', 'EISDIR', 'cp', from, 'Path is a directory');
  if (tryFind(files, dirname(to)) === undefined) yield* pathCalls.mkdir(files, dirname(to), { recursive: true });
  if (source.isDirectory()) {
    if (target === undefined) yield* pathCalls.mkdir(files, to, source.mode);
    for (const name of (yield* pathCalls.readdir(files, from)) as string[])
      yield* copyTree(files, join(from, name), join(to, name), options);
  } else if (source.isSymbolicLink()) {
    const link = (yield* pathCalls.readlink(files, from)) as string;
    if (target?.kind === 'symlink') yield* pathCalls.unlink(files, to);
    yield* pathCalls.symlink(files, options.verbatimSymlinks ? link : resolve(cwd, dirname(from), link), to);
  } else if (target === undefined || options.force !== false) {
    if (target !== undefined) yield* pathCalls.unlink(files, to);
    yield* fileCalls.copyFile(files, from, to, options.mode);
    if (options.preserveTimestamps) yield* pathCalls.utimes(files, to, source.atime, source.mtime);
  } else if (options.errorOnExist) throw treeError('ERR_FS_CP_EEXIST', 'EEXIST', 'cp', to, 'Target already exists');
}

const cp = (files: Descriptors, from: unknown, to: unknown, options?: unknown): Steps =>
  copyTree(files, toPath(from, 'src'), toPath(to, 'dest'), toOptions(options) as CopySyncOptions);

export const treeCalls = { rm, rmdir, cp };
