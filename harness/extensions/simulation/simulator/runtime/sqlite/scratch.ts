/** Private directories on the host, for the files that SQLite's native code works on. */
import { randomUUID } from 'node:crypto';
import { accessSync, constants, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const memoryDirectory = '/dev/shm';
const minFreeBytes = 2 ** 30;
const prefixKey = 'faultline.scratch';

/** In memory, SQLite's syncs take no real time. Containers often have too little of it. */
export function scratchParent(): string {
  try {
    accessSync(memoryDirectory, constants.W_OK);
    const { bavail, bsize } = statfsSync(memoryDirectory);
    return bavail * bsize >= minFreeBytes ? memoryDirectory : tmpdir();
  } catch {
    return tmpdir();
  }
}

/**
 * Returns the start of the path of each scratch directory of this thread and of the workers that it creates later. What
 * remains of them is removed when this thread exits, since a terminated worker cannot clean up.
 */
export function ownScratchDirectories(): string {
  const known = getEnvironmentData(prefixKey) as string | undefined;
  if (known !== undefined) return known;
  const parent = scratchParent();
  const prefix = `faultline-sqlite-${randomUUID()}-`;
  setEnvironmentData(prefixKey, join(parent, prefix));
  process.on('exit', () => {
    for (const name of existsSync(parent) ? readdirSync(parent) : [])
      if (name.startsWith(prefix)) removeScratch(join(parent, name));
  });
  return join(parent, prefix);
}

export const createScratch = (): string => realpathSync(mkdtempSync(ownScratchDirectories()));

export const removeScratch = (directory: string): void => rmSync(directory, { recursive: true, force: true });
