import { existsSync, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { EnvironmentError } from './errors.ts';
import { makeWritable } from './host.ts';
import { userCache } from './installation.ts';

/** A directory in the user's cache for files that no other user may replace. @throws EnvironmentError */
export function privateCache(name: string): string {
  const directory = join(userCache(), name);
  try {
    if (!existsSync(directory)) makeWritable(userCache());
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const { uid, mode } = statSync(directory);
    if (uid !== process.getuid!() || (mode & 0o022) !== 0) throw new Error('another user can write to it');
    return directory;
  } catch (cause) {
    const advice = 'set FAULTLINE_CACHE_DIR to a directory of your own';
    throw new EnvironmentError(`cannot use ${directory}: ${(cause as Error).message}; ${advice}`, { cause });
  }
}
