import fs from 'node:fs';
import { nsPerMs } from '../../../../../support/time.ts';
import { fileTypes } from './constants.ts';
import { type Inode, RegularFile } from './inodes.ts';

export const blockBytes = 4096;
const times = ['atime', 'mtime', 'ctime', 'birthtime'] as const;
/** Node does not export this class. */
const bigIntStats: object = Object.getPrototypeOf(fs.statSync(process.execPath, { bigint: true }));

export const toBigInts = (numbers: Readonly<Record<string, number>>): Record<string, bigint> =>
  Object.fromEntries(Object.entries(numbers).map(([key, value]) => [key, BigInt(Math.floor(value))]));

function linksOf(inode: Inode): number {
  if (inode.kind !== 'directory' || inode.links === 0) return inode.links;
  let links = 2;
  for (const child of inode.cached.values()) if (child?.kind === 'directory') links++;
  return links;
}

export function statsOf(inode: Inode, isBigInt = false): fs.Stats {
  const { uid, gid, ino, size, atimeMs, mtimeMs, ctimeMs, birthtimeMs } = inode;
  const numbers = {
    dev: 2049,
    mode: fileTypes[inode.kind] | inode.permissions,
    nlink: linksOf(inode),
    uid,
    gid,
    rdev: 0,
    blksize: blockBytes,
    ino,
    size,
    blocks: Math.ceil(size / blockBytes) * 8,
    atimeMs,
    mtimeMs,
    ctimeMs,
    birthtimeMs,
  };
  const stats = Object.create(isBigInt ? bigIntStats : fs.Stats.prototype);
  Object.assign(stats, isBigInt ? toBigInts(numbers) : numbers);
  for (const time of times) {
    const ms = numbers[`${time}Ms`];
    if (isBigInt) stats[`${time}Ns`] = BigInt(Math.round(ms * 1000)) * BigInt(nsPerMs / 1000);
    // Later versions of Node create the dates on first use.
    if (!(time in stats)) stats[time] = new Date(Math.round(ms));
  }
  return stats;
}

/** What `watchFile` reports for a missing file. */
export function emptyStats(isBigInt: boolean): fs.Stats {
  const zeros = { dev: 0, mode: 0, uid: 0, gid: 0, blksize: 0 };
  return Object.assign(statsOf(new RegularFile(0, 0, 0), isBigInt), isBigInt ? toBigInts(zeros) : zeros);
}

/** libuv's `uv_dirent_type_t`. */
const direntTypes = { file: 1, directory: 2, symlink: 3, device: 6 } as const;
const Dirent = fs.Dirent as unknown as new (name: string | Buffer, type: number, parentPath: string) => fs.Dirent;

export const direntOf = (name: string | Buffer, inode: Inode, parentPath: string): fs.Dirent =>
  new Dirent(name, direntTypes[inode.kind], parentPath);
