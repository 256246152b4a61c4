/** The host's files as the read-only lower layer of a volume. Their times and inode numbers are not the host's. */
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { sep } from 'node:path';
import { outsideSimulation } from '../current.ts';
import { fail } from './errors.ts';
import { Directory, type Inode, type LowerDirectory, RegularFile, Symlink } from './inodes.ts';

/** On Windows, `C:\a` is `/C:/a` in the volume, and `/faultline` is the same on every drive. */
export const toVolumePath = (path: string): string =>
  sep === '/'
    ? path
    : path
        .replaceAll('\\', '/')
        .replace(/^[a-z]:(?=\/faultline(\/|$))/i, '')
        .replace(/^[a-z]:/i, '/$&');

export const toHostPath = (path: string): string => (sep === '/' ? path : path.replace(/^\/([a-z]:)\/?/i, '$1/'));

function onHost<T>(read: () => T): T | undefined {
  try {
    return outsideSimulation(read);
  } catch {
    return undefined;
  }
}

export function hostDirectory(path: string, nextIno: () => number): LowerDirectory {
  let names: readonly string[] | undefined;
  return {
    names: () => (names ??= onHost(() => readdirSync(toHostPath(`${path}/`)).sort()) ?? fail('EACCES')),
    load: (name) => hostInode(`${path}/${name}`, nextIno),
  };
}

/** Sockets, pipes and devices of the host are invisible. */
function hostInode(path: string, nextIno: () => number): Inode | undefined {
  const hostPath = toHostPath(path);
  const stats = onHost(() => lstatSync(hostPath, { throwIfNoEntry: false }));
  if (stats?.isDirectory())
    return Object.assign(new Directory(nextIno(), 0o755), { lower: hostDirectory(path, nextIno) });
  if (stats?.isSymbolicLink())
    return Object.assign(new Symlink(nextIno(), 0o777), { target: onHost(() => readlinkSync(hostPath)) ?? '' });
  if (!stats?.isFile()) return undefined;
  const lower = {
    path: hostPath,
    size: stats.size,
    read: () => onHost(() => readFileSync(hostPath)) ?? fail('EACCES'),
  };
  return Object.assign(new RegularFile(nextIno(), stats.mode & 0o777), { lower });
}
