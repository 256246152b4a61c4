/** Lists, copies and removes the files below a directory, without following any link out of it. */
import { constants, type Stats } from 'node:fs';
import { chmod, copyFile, type FileHandle, lchown, lstat, mkdir, open, readdir, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';

export interface Entry {
  /** Relative to the root. */
  readonly path: string;
  readonly stats: Stats;
}

/** A running node may remove a file at any time, or make it unreadable. */
export function ignoreUnreachable(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'EACCES') throw error;
}

/**
 * Directories and regular files, parents first. Omits a file with several names, since one may be outside the root, and
 * everything on another file system or of another user.
 */
export async function entriesBelow(root: string): Promise<Entry[]> {
  const top = await lstat(root).catch(ignoreUnreachable);
  if (!top?.isDirectory()) return [];
  const entries: Entry[] = [];
  const visit = async (directory: string): Promise<void> => {
    const names = (await readdir(join(root, directory)).catch(ignoreUnreachable)) ?? [];
    for (const name of names.sort()) {
      const path = join(directory, name);
      const stats = await lstat(join(root, path)).catch(ignoreUnreachable);
      if (stats?.uid !== top.uid) continue;
      const isDirectory = stats.isDirectory() && stats.dev === top.dev;
      if (isDirectory || (stats.isFile() && stats.nlink === 1)) entries.push({ path, stats });
      if (isDirectory) await visit(path);
    }
  };
  await visit('');
  return entries;
}

export const filesAmong = (entries: readonly Entry[]): Entry[] => entries.filter(({ stats }) => stats.isFile());

export async function withFile<T>(path: string, flags: number, act: (file: FileHandle) => Promise<T>): Promise<T> {
  const file = await open(path, flags | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    return await act(file);
  } finally {
    await file.close();
  }
}

export const editFile = <T>(path: string, act: (file: FileHandle) => Promise<T>): Promise<T> =>
  withFile(path, constants.O_RDWR, act);

export async function readRange(file: FileHandle, start: number, end: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(end - start), 0, end - start, start);
  return buffer.subarray(0, bytesRead);
}

/** Keeps owners and modes, which databases check. Rejects if a link has taken the place of an entry. */
export async function copyEntries(entries: readonly Entry[], from: string, to: string): Promise<void> {
  await ensureDirectory(to);
  for (const { path, stats } of entries) {
    const target = join(to, path);
    if (stats.isDirectory()) await ensureDirectory(target);
    else await copyFile(join(from, path), target, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
    if (process.getuid?.() === 0) await lchown(target, stats.uid, stats.gid);
    await chmod(target, stats.mode);
  }
}

async function ensureDirectory(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
  if (!(await lstat(path)).isDirectory()) throw new Error(`expected a directory at ${path}, found a link`);
}

/** Keeps whatever `entriesBelow` omits, and the directories that contain it. */
export async function removeEntries(root: string): Promise<void> {
  for (const { path, stats } of (await entriesBelow(root)).reverse()) {
    const target = join(root, path);
    if (stats.isFile()) await rm(target);
    else if ((await readdir(target)).length === 0) await rmdir(target);
  }
}
