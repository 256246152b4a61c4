/** Interprets a call that syncs files. */
import fs from 'node:fs';
import type { TraceEvent } from '../protocol.ts';
import type { StorageRule } from './calls.ts';
import type { Completion } from './changes.ts';
import { type Range, wholeFile } from './file-changes.ts';
import { type Inode, type Inodes, ifExists, raw, readProc } from './inodes.ts';
import type { PageCache } from './page-cache.ts';

const btrfsType = 0x9123683e;

export interface FilePart extends Pick<TraceEvent, 'inode' | 'path'> {
  /** By default, the whole file. */
  readonly range?: Range;
}

/**
 * The parts of files that the shared mappings at the address and length of a call can change. Its thread must be waiting.
 * A mapping of a read-only descriptor cannot, and `msync` ignores it.
 */
export function mappedParts(inodes: Inodes, { thread, args: [address = 0, length = 0] }: TraceEvent): FilePart[] {
  return [...readProc(`${thread}/maps`).matchAll(/^(\w+)-(\w+) ...s (\w+) \S+ (\d+) +(.*)$/gm)].flatMap((match) => {
    const [from = 0, to = 0, offset = 0] = match.slice(1, 4).map((hex) => Number(`0x${hex}`));
    const path = match[5]!;
    const range = {
      start: offset + Math.max(from, address) - from,
      end: offset + Math.min(to, address + length) - from,
    };
    if (range.start >= range.end || !inodes.contains(path)) return [];
    const mayWrite = / .w.s /.test(match[0]) || flagsOfMapping(thread, match[0]).includes('mw');
    if (!mayWrite) return [];
    // The path comes first, because on overlayfs older kernels list the number of the underlying inode.
    const file = inodes.at(path) ?? fileWithNumber(inodes, BigInt(match[4]!));
    return { inode: file?.number ?? 0n, path, range };
  });
}

/** For a file that has lost the name under which it was mapped. */
function fileWithNumber(inodes: Inodes, ino: bigint): Inode | undefined {
  const open = inodes.open.find(({ descriptor }) => fs.fstatSync(descriptor, { bigint: true }).ino === ino);
  return open ?? inodes.at(inodes.list().find(({ stats }) => stats.ino === ino)?.path ?? '');
}

/** `line` is its line in `maps`. See proc_pid_smaps(5). */
function flagsOfMapping(thread: number, line: string): string[] {
  const [, details = ''] = readProc(`${thread}/smaps`).split(line);
  return /VmFlags:(.*)/.exec(details)?.[1]?.split(' ') ?? [];
}

/** `syncfs` stores only the file system of its descriptor. Its thread must be waiting. */
export function syncsOtherFileSystem(inodes: Inodes, { thread, args }: TraceEvent, { name }: StorageRule): boolean {
  if (name !== 'syncfs') return false;
  const handle = `/proc/${thread}/fd/${args[0]! | 0}`;
  if (inodes.contains(ifExists(() => fs.readlinkSync(handle, 'latin1')) ?? '')) return false;
  // The subvolumes of btrfs have devices of their own.
  const identify = (path: Buffer): number | undefined => {
    const { type } = fs.statfsSync(path);
    return type === btrfsType ? -1 : fs.statSync(path).dev;
  };
  return ifExists(() => identify(raw(handle))) !== identify(raw(inodes.root));
}

/** While the thread waits, so that the sync covers exactly the writes before it. */
export function prepareSync(cache: PageCache, { effect }: StorageRule, parts: readonly FilePart[]): void {
  if (effect === 'sync-all') cache.recordMappedWrites();
  for (const { inode, range } of parts) {
    const file = cache.inodes.known(inode);
    if (file !== undefined) cache.beforeSync(file, range);
  }
}

/** A sync covers the changes before its entry, and counts once it has succeeded. */
export function beginSync(cache: PageCache, { name, effect }: StorageRule, parts: readonly FilePart[]): Completion {
  const { inodes, unsynced } = cache;
  const { order } = unsynced;
  return (result) => {
    if (result !== 0 || parts.length === 0) return;
    if (effect === 'sync-all') unsynced.syncAll(order);
    for (const { inode, range = wholeFile } of parts) {
      const known = inodes.known(inode);
      if (known !== undefined)
        unsynced.sync(known, { order, range, isDataOnly: name !== 'fsync' && known.kind === 'file' });
    }
  };
}

export function failSync(cache: PageCache, parts: readonly FilePart[]): void {
  for (const { inode, range } of parts) {
    const file = cache.inodes.known(inode);
    if (file !== undefined) cache.failSync(file, range);
  }
}
