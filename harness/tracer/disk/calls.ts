/** The system calls that change or sync files. */
import { constants } from 'node:fs';
import type { Rule } from '../protocol.ts';

/** The argument with the path, and the one with the descriptor of the directory that it is relative to. */
export type PathArgument = readonly [path: number, directory?: number];

export interface StorageRule extends Rule {
  readonly effect:
    | 'write'
    | 'copy'
    | 'clone'
    | 'allocate'
    | 'truncate'
    | 'map'
    | 'protect'
    | 'write-out'
    | 'open'
    | 'name'
    | 'attributes'
    | 'sync'
    | 'sync-all'
    | 'sync-map'
    | 'read'
    | 'refused';
  readonly paths?: readonly PathArgument[];
  /** `open`: the argument with the flags. `copy`: the one with the length. */
  readonly detail?: number;
}

export const isWrite = ({ effect }: StorageRule): boolean => ['write', 'copy', 'allocate'].includes(effect);

/** Without O_DIRECTORY, which is a part of it. */
export const O_TMPFILE = 0o20000000;
export const PROT_WRITE = 0x2;

const createsOrTruncates = (argument: number) => [
  { argument, mask: constants.O_CREAT | constants.O_TRUNC | O_TMPFILE },
];
const isWritable = { argument: 2, mask: PROT_WRITE };
/** FICLONE and FICLONERANGE. */
const isClone = { argument: 1, values: [0x40049409, 0x4020940d] };
/** MAP_SHARED, without MAP_ANONYMOUS. */
const isSharedFile = { argument: 3, mask: 0x21, values: [0x1] };
const isMsSync = { argument: 2, mask: 0x4 };

const write = { action: 'write', effect: 'write', file: 0 } as const;
const open = { action: 'change', effect: 'open' } as const;
const copy = { action: 'change', effect: 'copy' } as const;
const naming = (name: string, call: number, ...paths: PathArgument[]): StorageRule => ({
  name,
  call,
  action: 'change',
  effect: 'name',
  paths,
});

export const storageRules: readonly StorageRule[] = [
  { name: 'write', call: 1, ...write },
  { name: 'writev', call: 20, ...write, isArray: true },
  { name: 'pwrite', call: 18, ...write, operand: 3 },
  { name: 'pwritev', call: 296, ...write, operand: 3, isArray: true },
  { name: 'pwritev2', call: 328, ...write, operand: 3, isArray: true },
  { name: 'sendfile', call: 40, ...copy, file: 0, detail: 3 },
  { name: 'splice', call: 275, ...copy, file: 2, operand: 3, detail: 4 },
  { name: 'copy_file_range', call: 326, ...copy, file: 2, operand: 3, detail: 4 },
  { name: 'ioctl', call: 16, action: 'change', effect: 'clone', file: 0, when: [isClone] },
  { name: 'fallocate', call: 285, action: 'change', effect: 'allocate', file: 0 },
  { name: 'ftruncate', call: 77, action: 'change', effect: 'truncate', file: 0 },
  { name: 'truncate', call: 76, action: 'change', effect: 'truncate', paths: [[0]] },
  { name: 'mmap', call: 9, action: 'change', effect: 'map', file: 4, when: [isSharedFile] },
  { name: 'mprotect', call: 10, action: 'pass', effect: 'protect', when: [isWritable] },
  { name: 'pkey_mprotect', call: 329, action: 'pass', effect: 'protect', when: [isWritable] },
  { name: 'sync_file_range', call: 277, action: 'change', effect: 'write-out', file: 0 },
  { name: 'open', call: 2, ...open, paths: [[0]], detail: 1, when: createsOrTruncates(1) },
  { name: 'openat', call: 257, ...open, paths: [[1, 0]], detail: 2, when: createsOrTruncates(2) },
  { name: 'openat2', call: 437, ...open, paths: [[1, 0]], detail: 2 },
  { name: 'creat', call: 85, ...open, paths: [[0]] },
  naming('rename', 82, [0], [1]),
  naming('renameat', 264, [1, 0], [3, 2]),
  naming('renameat2', 316, [1, 0], [3, 2]),
  naming('mkdir', 83, [0]),
  naming('mkdirat', 258, [1, 0]),
  naming('mknod', 133, [0]),
  naming('mknodat', 259, [1, 0]),
  naming('rmdir', 84, [0]),
  naming('link', 86, [1]),
  naming('linkat', 265, [3, 2]),
  naming('symlink', 88, [1]),
  naming('symlinkat', 266, [2, 1]),
  naming('unlink', 87, [0]),
  naming('unlinkat', 263, [1, 0]),
  { name: 'fsync', call: 74, action: 'sync', effect: 'sync', file: 0 },
  { name: 'fdatasync', call: 75, action: 'sync', effect: 'sync', file: 0 },
  { name: 'sync', call: 162, action: 'sync', effect: 'sync-all' },
  { name: 'syncfs', call: 306, action: 'sync', effect: 'sync-all' },
  { name: 'msync', call: 26, action: 'sync', effect: 'sync-map', when: [isMsSync] },
  // Their writes and syncs cannot be observed. They fail as on a kernel without them.
  { name: 'io_uring', call: 425, action: 'pass', effect: 'refused' },
  { name: 'Linux AIO', call: 206, action: 'pass', effect: 'refused' },
];

/** Only for disk errors, because they also stop the program at every read of a socket. */
export const readRules: readonly StorageRule[] = Object.entries({
  read: 0,
  pread: 17,
  readv: 19,
  preadv: 295,
  preadv2: 327,
}).map(([name, call]) => ({ name, call, action: 'pass', effect: 'read', file: 0 }));
