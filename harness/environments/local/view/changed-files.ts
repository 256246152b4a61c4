import { lstatSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../support/paths.ts';
import { namesIn } from '../../../support/process-scan.ts';
import type { ChangedFile } from '../../cluster/environment.ts';

/** Lists all but the directories below `directory`, as if that were at `shownAs`. `skips` gets the paths as shown. */
export function listFiles(directory: string, shownAs: string, skips?: (path: string) => boolean): ChangedFile[] {
  return namesIn(directory).flatMap((name) => {
    const path = join(shownAs, name);
    if (skips?.(path)) return [];
    const stats = statsOf(join(directory, name));
    if (stats === undefined) return [];
    return stats.isDirectory() ? listFiles(join(directory, name), path, skips) : [{ path, changedMs: stats.ctimeMs }];
  });
}

/** Undefined if a node has just removed the file, or has locked its directory. */
export const statsOf = (path: string): Stats | undefined => attempt(() => lstatSync(path));
