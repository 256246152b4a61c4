/**
 * An overlay copies a file when it is first opened for writing. An earlier mapping of the file, and its other hard
 * links, keep the original: see "Non-standard behavior" in Linux's overlayfs.rst. So the project's files that this is
 * likely to affect are copied before any node starts. `OverlayLimits` notices it for all others.
 */
import { closeSync, linkSync, openSync, renameSync } from 'node:fs';
import { defined } from '../../../support/defined.ts';
import { attempt } from '../../../support/paths.ts';
import type { ProjectListing } from './project.ts';

/** Every run pays for the copies, and a container may hold them in memory. */
export const maxEarlyBytes = 256 * 2 ** 20;
/** Databases, which are the files that programs map and change, consist of whole pages. SQLite's can be this small. */
const minPageBytes = 512;

/** Returns the paths that now behave as on the machine. `reach` leads to a path in the view. */
export function copyEarly({ files }: ProjectListing, reach: (path: string) => string): string[] {
  const copied: string[] = [];
  let bytes = 0;
  for (const links of Map.groupBy(files, ([, { dev, ino }]) => `${dev} ${ino}`).values()) {
    const [, { size, nlink }] = defined(links[0], 'a group has a member');
    const isAffected = links.length > 1 || (size > 0 && size % minPageBytes === 0);
    if (!isAffected || links.length < nlink || bytes + size > maxEarlyBytes) continue;
    bytes += size;
    const paths = links.map(([path]) => path);
    // A node could not change a file that this fails for.
    attempt(() => {
      copyUp(paths.map(reach));
      copied.push(...paths);
    });
  }
  return copied;
}

function copyUp([first = '', ...others]: readonly string[]): void {
  closeSync(openSync(first, 'r+'));
  for (const other of others) {
    // If the link cannot be made, the other name must still have its file.
    linkSync(first, `${other}.faultline`);
    renameSync(`${other}.faultline`, other);
  }
}
