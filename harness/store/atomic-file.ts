import { fdatasync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';

let counter = 0;

/**
 * Writes a file atomically by syncing a temporary file and renaming it. Readers see the old or the new contents, never
 * a part, even after a crash. Concurrent writers are safe; the last rename wins.
 * write-file-atomic 7.0.1 ignores a short write, so on a full disk it would install a truncated file.
 */
export async function writeFileAtomic(path: string, contents: string | Uint8Array): Promise<void> {
  const temporary = temporaryBeside(path);
  try {
    const file = await open(temporary, 'wx');
    try {
      await file.writeFile(contents);
      // The file handles of Yarn's Plug'n'Play cannot sync.
      await promisify(fdatasync)(file.fd);
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** A temporary name in the same directory, unique across processes and calls. */
export function temporaryBeside(path: string): string {
  counter++;
  return join(dirname(path), `.${basename(path)}.${process.pid}.${counter}.tmp`);
}
