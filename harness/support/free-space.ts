/** This also runs in containers, which have no packages from npm. */
import { statfsSync } from 'node:fs';

/** The least space that is left on the disks of these paths; 0 if one has no free inode. Undefined if that is unknown. */
export function freeBytesAt(...paths: readonly string[]): number | undefined {
  try {
    const disks = paths.map((path) => statfsSync(path));
    return Math.min(...disks.map(({ bavail, bsize, files, ffree }) => (files > 0 && ffree === 0 ? 0 : bavail * bsize)));
  } catch {
    return undefined;
  }
}
