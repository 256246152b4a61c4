/** Which files belong to the user's project. */
import { existsSync, type Stats } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { isWithin, realPath } from '../../../support/paths.ts';
import { namesIn } from '../../../support/process-scan.ts';
import { statsOf } from './changed-files.ts';
import type { ViewOptions } from './file-view.ts';

/** Every run pays for the listing. */
const maxListedEntries = 10_000;

export const realHome = (): string => realPath(homedir()) ?? homedir();

/** The repository of the commands' working directory, or else that directory. */
export function projectOf(folder: string): string {
  const home = realHome();
  // A home that is under version control is no project.
  for (let directory = folder; !isWithin(home, directory); directory = dirname(directory))
    if (existsSync(join(directory, '.git'))) return directory;
  return folder;
}

/** Packages, a repository's objects, a virtual environment, or a build directory that declares itself a cache. */
export const holdsDependencies = (directory: string): boolean =>
  /\/(node_modules|\.git)$/.test(directory) ||
  ['pyvenv.cfg', 'CACHEDIR.TAG'].some((marker) => existsSync(join(directory, marker)));

/** A system file may lie directly in the home or in a temporary directory, whose subdirectories are not its own. */
export const isTooWide = (directory: string, dataRoot: string): boolean =>
  [realHome(), dataRoot].some((one) => isWithin(one, directory));

export interface ProjectListing {
  /** The directories whose entries were listed. */
  readonly directories: ReadonlySet<string>;
  /** Those among them that belong to another user or group. */
  readonly foreign: readonly string[];
  /** The regular files in them. */
  readonly files: ReadonlyMap<string, Stats>;
}

/** The project's own files, those nearest to the working directory first. A large project is listed only in part. */
export function listProject({ folder, dataRoot, store, shared }: ViewOptions): ProjectListing {
  const directories = new Set<string>();
  const files = new Map<string, Stats>();
  // The loop also visits what it adds.
  const pending = new Set([folder, projectOf(folder)]);
  for (const directory of pending) {
    if (files.size + pending.size > maxListedEntries) break;
    directories.add(directory);
    const hasOwnSubdirectories = !isTooWide(directory, dataRoot);
    for (const name of namesIn(directory)) {
      const path = join(directory, name);
      const stats = path === store || shared.includes(path) ? undefined : statsOf(path);
      if (stats?.isFile()) files.set(path, stats);
      else if (stats?.isDirectory() && hasOwnSubdirectories && !holdsDependencies(path)) pending.add(path);
    }
  }
  return { directories, foreign: [...directories].filter(isForeign), files };
}

export function isForeign(path: string): boolean {
  const stats = statsOf(path);
  return stats !== undefined && (stats.uid !== process.getuid?.() || stats.gid !== process.getgid?.());
}
