/**
 * Brings a directory of this machine into a run's containers, as a volume. A bind mount needs an engine that sees the same
 * paths, and permissions and SELinux labels that admit the node's user.
 */

import { accessSync, constants, lstatSync, type Stats } from 'node:fs';
import { readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { type Headers, type Pack, pack } from 'tar-stream';
import { namesIn } from '../../support/process-scan.ts';
import { nodeUser } from './inside/node-user.ts';

/** Every run makes a copy. */
const maxEntries = 20_000;
const maxMebibytes = 256;
export const copyLimit = `${maxEntries} files or ${maxMebibytes} MiB`;

/** By relative path. Parents come first. */
export type Listing = ReadonlyMap<string, Stats>;

/** Without Git's files, `excluded`, and what this user cannot read. Undefined beyond the limit. */
export function listDirectory(root: string, excluded: string): Listing | undefined {
  const listing = new Map<string, Stats>();
  let bytes = 0;
  const directories = [''];
  // The loop also visits the directories that it adds.
  for (const directory of directories)
    for (const name of namesIn(join(root, directory))) {
      const path = join(directory, name);
      const stats = name === '.git' || join(root, path) === excluded ? undefined : statsIfReadable(join(root, path));
      if (stats === undefined) continue;
      if (stats.isDirectory()) directories.push(path);
      listing.set(path, stats);
      bytes += stats.size;
      if (listing.size > maxEntries || bytes > maxMebibytes * 2 ** 20) return undefined;
    }
  return listing;
}

function statsIfReadable(path: string): Stats | undefined {
  try {
    const stats = lstatSync(path);
    if (stats.isSymbolicLink()) return stats;
    accessSync(path, constants.R_OK);
    return stats.isFile() || stats.isDirectory() ? stats : undefined;
  } catch {
    return undefined;
  }
}

export async function copyInto(
  container: Docker.Container,
  path: string,
  root: string,
  listing: Listing,
): Promise<void> {
  const archive = pack();
  const writing = writeEntries(archive, root, listing).finally(() => archive.finalize());
  await Promise.all([writing, container.putArchive(archive, { path })]);
}

/** The files belong to root, and the node's group may read and execute what their owner may. */
async function writeEntries(archive: Pack, root: string, listing: Listing): Promise<void> {
  for (const [name, stats] of listing) {
    const mode = (stats.mode & 0o755) | ((stats.mode & 0o500) >> 3);
    const add = (header: Partial<Headers>, content: Buffer = Buffer.alloc(0)) =>
      new Promise((resolve) =>
        archive.entry({ name, mode, mtime: stats.mtime, gid: nodeUser.gid, ...header }, content, resolve),
      );
    try {
      if (stats.isDirectory()) await add({ type: 'directory' });
      else if (stats.isSymbolicLink()) await add({ type: 'symlink', linkname: await readlink(join(root, name)) });
      else await add({ type: 'file' }, await readFile(join(root, name)));
    } catch (error) {
      // A temporary file may be gone by now.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}
