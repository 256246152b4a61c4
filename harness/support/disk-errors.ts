import { tmpdir } from 'node:os';
import { resolve, sep } from 'node:path';
import { freeBytesAt } from './free-space.ts';

/** Messages for the error codes with which a disk rejects writes. */
const diskErrors: Readonly<Record<string, string>> = {
  ENOSPC: 'no space left on the disk',
  EDQUOT: 'the disk quota is exceeded',
  EROFS: 'the file system is read-only',
  EIO: 'the disk failed (input/output error)',
};

/** The corresponding primary result codes of SQLite. */
const sqliteDiskErrors: Readonly<Record<number, string>> = {
  8: diskErrors.EROFS!,
  10: diskErrors.EIO!,
  13: diskErrors.ENOSPC!,
};

/** Returns a message such as "no space left on the disk (/path)", or undefined if `error` is not a disk error. */
export function describeDiskError(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code = '', path, errcode = 0 } = error as NodeJS.ErrnoException & { readonly errcode?: number };
  const refusal = code === 'ERR_SQLITE_ERROR' ? sqliteDiskErrors[errcode & 0xff] : diskErrors[code];
  return refusal && (path === undefined ? refusal : `${refusal} (${path})`);
}

/** Whether a message includes one of `describeDiskError`. */
export const namesDiskError = (message: string): boolean =>
  Object.values(diskErrors).some((refusal) => message.includes(refusal));

/** A failed write may leave a few blocks free, but no run fits into this. */
const minFreeBytes = 64 * 1024;

export const hasNoSpace = (directory: string): boolean => (freeBytesAt(directory) ?? Infinity) < minFreeBytes;

/** Also names the setting that selects the disk. An error without a path is from a file that is open in the store. */
export function describeDiskErrorOfRun(error: unknown, store: string): string | undefined {
  const refusal = describeDiskError(error);
  if (refusal === undefined) return undefined;
  const { path = store } = error as NodeJS.ErrnoException;
  const isIn = (directory: string): boolean => `${resolve(path)}${sep}`.startsWith(`${resolve(directory)}${sep}`);
  if (isIn(store)) return `store: ${refusal}`;
  return isIn(tmpdir()) ? `TMPDIR: ${refusal}; set TMPDIR to another directory` : refusal;
}

/** How programs report a full disk. */
export const noSpace = /ENOSPC|no space left on device/i;

/** How programs report a full or failing disk, also in the words of SQLite, MySQL, CockroachDB and Rust. */
export const diskFailure =
  /ENOSPC|\bEIO\b|no space left|(input\/output|\bi\/o) error|\bdisk (is )?full|out of disk space|StorageFull/i;
