/** A program may make its own files read-only or unreadable, which stops every user but root, including the harness. */
import { chmodSync, lstatSync, readdirSync, rmSync, type Stats } from 'node:fs';
import { join } from 'node:path';

/** By relative path. */
export type Modes = ReadonlyMap<string, number>;

/** The mode with which the owner can read and change a file or directory. */
export const unlockedMode = (stats: Stats): number => stats.mode | (stats.isDirectory() ? 0o700 : 0o600);

/** Gives the owner full access, and returns the modes that it has changed. No process may be using the tree. */
export function unlockTree(root: string): Modes {
  const modes = new Map<string, number>();
  const visit = (relative: string): void => {
    const path = join(root, relative);
    const stats = lstatSync(path, { throwIfNoEntry: false });
    // A file with several names may have one outside the tree.
    if (stats === undefined || !(stats.isDirectory() || (stats.isFile() && stats.nlink === 1))) return;
    if (stats.uid === process.getuid?.() && unlockedMode(stats) !== stats.mode) {
      chmodSync(path, unlockedMode(stats));
      modes.set(relative, stats.mode);
    }
    if (stats.isDirectory()) for (const name of namesIn(path)) visit(join(relative, name));
  };
  visit('.');
  return modes;
}

/** The directory of another user stays locked. */
function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return [];
    throw error;
  }
}

/** Restores the modes of the paths that still exist. */
export function relockTree(root: string, modes: Modes): void {
  // A locked directory would hide its entries, whose paths are longer.
  const depthOf = (relative: string): number => (relative === '.' ? 0 : relative.length);
  for (const [relative, mode] of [...modes].sort(([a], [b]) => depthOf(b) - depthOf(a))) {
    const path = join(root, relative);
    if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === false) chmodSync(path, mode);
  }
}

/** Like `rm -rf`, for a tree that may contain a node's files. */
export function removeTree(root: string): void {
  try {
    remove(root);
  } catch {
    unlockTree(root);
    remove(root);
  }
}

const maxPasses = 100;

/** Node 24 stops without an error if another process removes an entry first, as an exiting tracer does. */
function remove(root: string): void {
  for (let pass = 0; pass < maxPasses && lstatSync(root, { throwIfNoEntry: false }) !== undefined; pass++)
    rmSync(root, { recursive: true, force: true });
}
