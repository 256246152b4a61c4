/** The system calls that change or sync files. */

import { constants } from 'node:fs';
import type { Rule } from '../protocol.ts';
import { type CallName, calls } from '../system-calls.ts';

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
const naming = (name: CallName, ...paths: PathArgument[]): StorageRule => ({
  name,
  call: calls[name],
  action: 'change',
  effect: 'name',
  paths,
});

export const storageRules: readonly StorageRule[] = [
  { name: 'write', call: calls.write, ...write },
  { name: 'writev', call: calls.writev, ...write, isArray: true },
  { name: 'pwrite', call: calls.pwrite64, ...write, operand: 3 },
  { name: 'pwritev', call: calls.pwritev, ...write, operand: 3, isArray: true },
  { name: 'pwritev2', call: calls.pwritev2, ...write, operand: 3, isArray: true },
  { name: 'sendfile', call: calls.sendfile, ...copy, file: 0, detail: 3 },
  { name: 'splice', call: calls.splice, ...copy, file: 2, operand: 3, detail: 4 },
  { name: 'copy_file_range', call: calls.copy_file_range, ...copy, file: 2, operand: 3, detail: 4 },
  { name: 'ioctl', call: calls.ioctl, action: 'change', effect: 'clone', file: 0, when: [isClone] },
  { name: 'fallocate', call: calls.fallocate, action: 'change', effect: 'allocate', file: 0 },
  { name: 'ftruncate', call: calls.ftruncate, action: 'change', effect: 'truncate', file: 0 },
  { name: 'truncate', call: calls.truncate, action: 'change', effect: 'truncate', paths: [[0]] },
  { name: 'mmap', call: calls.mmap, action: 'change', effect: 'map', file: 4, when: [isSharedFile] },
  { name: 'mprotect', call: calls.mprotect, action: 'pass', effect: 'protect', when: [isWritable] },
  { name: 'pkey_mprotect', call: calls.pkey_mprotect, action: 'pass', effect: 'protect', when: [isWritable] },
  { name: 'sync_file_range', call: calls.sync_file_range, action: 'change', effect: 'write-out', file: 0 },
  { name: 'open', call: calls.open, ...open, paths: [[0]], detail: 1, when: createsOrTruncates(1) },
  { name: 'openat', call: calls.openat, ...open, paths: [[1, 0]], detail: 2, when: createsOrTruncates(2) },
  { name: 'openat2', call: calls.openat2, ...open, paths: [[1, 0]], detail: 2 },
  { name: 'creat', call: calls.creat, ...open, paths: [[0]] },
  naming('rename', [0], [1]),
  naming('renameat', [1, 0], [3, 2]),
  naming('renameat2', [1, 0], [3, 2]),
  naming('mkdir', [0]),
  naming('mkdirat', [1, 0]),
  naming('mknod', [0]),
  naming('mknodat', [1, 0]),
  naming('rmdir', [0]),
  naming('link', [1]),
  naming('linkat', [3, 2]),
  naming('symlink', [1]),
  naming('symlinkat', [2, 1]),
  naming('unlink', [0]),
  naming('unlinkat', [1, 0]),
  { name: 'fsync', call: calls.fsync, action: 'sync', effect: 'sync', file: 0 },
  { name: 'fdatasync', call: calls.fdatasync, action: 'sync', effect: 'sync', file: 0 },
  { name: 'sync', call: calls.sync, action: 'sync', effect: 'sync-all' },
  { name: 'syncfs', call: calls.syncfs, action: 'sync', effect: 'sync-all' },
  { name: 'msync', call: calls.msync, action: 'sync', effect: 'sync-map', when: [isMsSync] },
  // Their writes and syncs cannot be observed. They fail as on a kernel without them.
  { name: 'io_uring', call: calls.io_uring_setup, action: 'pass', effect: 'refused' },
  { name: 'Linux AIO', call: calls.io_setup, action: 'pass', effect: 'refused' },
];

/** Only for disk errors, because they also stop the program at every read of a socket. */
export const readRules: readonly StorageRule[] = Object.entries({
  read: calls.read,
  pread: calls.pread64,
  readv: calls.readv,
  preadv: calls.preadv,
  preadv2: calls.preadv2,
}).map(([name, call]) => ({ name, call, action: 'pass', effect: 'read', file: 0 }));
