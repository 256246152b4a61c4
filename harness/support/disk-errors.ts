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

/** How programs report a full disk. */
export const noSpace = /ENOSPC|no space left on device/i;

/** How programs report a full or failing disk, also in the words of SQLite, MySQL, CockroachDB and Rust. */
export const diskFailure =
  /ENOSPC|\bEIO\b|no space left|(input\/output|\bi\/o) error|\bdisk (is )?full|out of disk space|StorageFull/i;
