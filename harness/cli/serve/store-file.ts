import { constants } from 'node:fs';
import { type FileHandle, open, readdir, realpath } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { kindOf } from '../../store/stored-directory.ts';

/**
 * Opens a file by its URL path; undefined unless it is a regular file inside the store. The check uses the real path,
 * so neither `..` in any encoding nor a symbolic link can escape the store.
 */
export async function openInStore(store: string, path: string): Promise<FileHandle | undefined> {
  const real = await resolveInStore(store, path);
  if (real === undefined) return undefined;
  try {
    // If a symbolic link or FIFO has replaced the file since the check, neither follow it nor block on it.
    const file = await open(real, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    if ((await file.stat()).isFile()) return file;
    await file.close();
  } catch {
    // A missing or unreadable file counts as not found.
  }
  return undefined;
}

/**
 * Resolves a run directory by its URL path. It is safe to read as a whole, because directories that contain symbolic
 * links are rejected.
 */
export async function runInStore(store: string, path: string): Promise<string | undefined> {
  const real = await resolveInStore(store, path);
  if (real === undefined) return undefined;
  const entries = await readdir(real, { withFileTypes: true }).catch(() => []);
  return kindOf(real) && entries.every((entry) => entry.isFile() || entry.isDirectory()) ? real : undefined;
}

async function resolveInStore(store: string, path: string): Promise<string | undefined> {
  const parts = partsOf(path);
  if (parts === undefined) return undefined;
  try {
    const root = await realpath(store);
    const real = await realpath(join(root, ...parts));
    return real.startsWith(root + sep) ? real : undefined;
  } catch {
    return undefined;
  }
}

/** Decodes each path segment once. Undefined if any segment is not a plain, non-hidden name. */
function partsOf(path: string): readonly string[] | undefined {
  try {
    const parts = path.split('/').map(decodeURIComponent);
    const isName = (part: string): boolean => part !== '' && !part.startsWith('.') && !/[/\\\0]/.test(part);
    return parts.every(isName) ? parts : undefined;
  } catch {
    return undefined;
  }
}
