/** Interprets a call at its entry: saves what it is about to destroy, and records its change once it has happened. */
import fs from 'node:fs';
import { basename, dirname } from 'node:path';
import { defined } from '../../../support/defined.ts';
import type { TraceEvent } from '../protocol.ts';
import { readMemory } from '../tracer.ts';
import { O_TMPFILE, type PathArgument, PROT_WRITE, type StorageRule } from './calls.ts';
import { type Inode, type Inodes, readRange, statsOf } from './inodes.ts';
import { previousTimeOf } from './kept-attributes.ts';
import { maxCopyBytes } from './mapped-file.ts';
import type { PageCache } from './page-cache.ts';
import { type Reach, realPathOf } from './real-path.ts';
import type { Entry } from './undo.ts';

/**
 * `result` is undefined if the thread was killed during the call. A synchronous write calls `maySync` between its two
 * parts.
 */
export type Completion = (result: number | undefined, maySync?: () => boolean) => void;

export const AT_FDCWD = -100;
const PATH_MAX = 4096;
const fallocateModes = { keepSize: 0x1, zeroes: 0x12, shifts: 0x28 };
/** The part of O_SYNC that also waits for the names. */
const fullSyncFlag = fs.constants.O_SYNC & ~fs.constants.O_DSYNC;

export const isSynchronous = ({ flags }: TraceEvent): boolean => (flags & fs.constants.O_DSYNC) !== 0;

/** Undefined if the call changes nothing on the disk. */
export function beginChange(cache: PageCache, event: TraceEvent, rule: StorageRule): Completion | undefined {
  if (rule.paths !== undefined) return beginOnPaths(cache, event, rule);
  const { args, thread } = event;
  // The event of a write is read late, but any later change of its path, or link to it, waits for the harness.
  const file =
    cache.inodes.known(event.inode) ??
    cache.inodes.at(event.path) ??
    cache.inodes.openedBy(thread, args[defined(rule.file, 'a rule has either paths or a descriptor')]! | 0);
  if (file?.number !== event.inode || file.kind !== 'file') return undefined;
  if (rule.effect === 'write') return beginWrite(cache, file, event);
  if (rule.effect === 'truncate') return beginResize(cache, file, args[1]!, event.length);
  if (rule.effect === 'map') return args[2]! & PROT_WRITE ? () => cache.map(file) : undefined;
  if (rule.effect === 'write-out') return void writeOut(cache, file, args[1]!, args[2]!);
  cache.recordMappedWrites(file);
  if (rule.effect === 'allocate') return beginAllocation(cache, file, event);
  if (rule.effect === 'clone') {
    const write = beginWrite(cache, file, withPreviousBytes(file, { ...event, flags: 0 }, 0, event.size));
    return (result) => write(result || statsOf(file).size);
  }
  const position = integerAt(event, rule.operand) ?? event.position;
  return beginWrite(cache, file, withPreviousBytes(file, event, position, lengthOfCopy(event, rule)));
}

/** A call transfers less than 2 GiB, whatever it asks for. */
export function lengthOfCopy({ args }: TraceEvent, { detail }: StorageRule): number {
  const length = args[defined(detail, 'the rule of a copy names the argument with its length')]!;
  return length < 0 ? 2 ** 31 : length;
}

function beginWrite(cache: PageCache, file: Inode, event: TraceEvent): Completion {
  const { position: start, size: previousSize, data } = event;
  return (result, maySync = () => true) => {
    const length = result ?? Math.min(event.length, statsOf(file).size - start);
    if (length <= 0) return;
    const range = { start, end: start + length };
    if (data.length < Math.min(length, previousSize - start))
      return cache.addUnmodeled(file, `an overwrite that is unreadable or exceeds ${maxCopyBytes / 2 ** 20} MiB`);
    cache.addWrite(file, { kind: 'write', ...range, previous: data.subarray(0, length), previousSize });
    if (result === undefined || !isSynchronous(event) || !maySync()) return;
    cache.unsynced.sync(file, { order: cache.unsynced.order, range, isDataOnly: !(event.flags & fullSyncFlag) });
  };
}

function withPreviousBytes(file: Inode, event: TraceEvent, position: number, length: number): TraceEvent {
  const end = position < 0 ? position : Math.min(event.size, position + Math.min(length, maxCopyBytes));
  return { ...event, position, length, data: readRange(file, position, end) };
}

/** The file ends in a hole of `holeBytes`, which is not read. That of a preallocated log is most of the file. */
function beginResize(cache: PageCache, file: Inode, size: number, holeBytes = 0): Completion | undefined {
  const previousSize = statsOf(file).size;
  if (size < 0 || (size === previousSize && !cache.unsynced.files.has(file))) return undefined;
  cache.recordMappedWrites(file);
  const previousAttributes = [previousTimeOf(file)];
  const dataEnd = previousSize - holeBytes;
  const previous = readRange(file, size, dataEnd - size > maxCopyBytes ? size : dataEnd);
  return (result = 0) => {
    if (result >= 0 && statsOf(file).size === size)
      cache.addResize(file, { kind: 'resize', size, previous, previousSize, previousAttributes }, dataEnd);
  };
}

/** A length of 0 means the rest of the file. */
function writeOut(cache: PageCache, file: Inode, start: number, length: number): void {
  const range = { start, end: length === 0 ? Infinity : start + length };
  cache.recordMappedWrites(file, range);
  cache.unsynced.writeOut(file, range);
}

function beginAllocation(cache: PageCache, file: Inode, event: TraceEvent): Completion | undefined {
  const [, mode = 0, position = 0, length = 0] = event.args;
  if (mode & fallocateModes.shifts)
    return (result = 0) => void (result === 0 && cache.addUnmodeled(file, 'a collapsed or inserted range'));
  const range = { start: position, end: position + length };
  const setsSize = !(mode & fallocateModes.keepSize);
  if (setsSize && range.end <= event.size) cache.unsynced.allocate(file, range);
  const resize = setsSize && range.end > event.size ? beginResize(cache, file, range.end) : undefined;
  if (!(mode & fallocateModes.zeroes)) return resize;
  cache.unsynced.writeOut(file, range);
  // ext4 stores the size before it clears the end of a file.
  if (range.end >= event.size) cache.unsynced.allocate(file, { start: position, end: event.size });
  const write = beginWrite(cache, file, withPreviousBytes(file, { ...event, flags: 0 }, position, length));
  return (result) => {
    write(result || Math.min(length, event.size - position));
    resize?.(result);
  };
}

function beginOnPaths(cache: PageCache, event: TraceEvent, rule: StorageRule): Completion | undefined {
  const { inodes } = cache;
  const paths = pathsOf(event, rule, inodes.reach);
  if (rule.effect === 'open' && openFlagsOf(event, rule) & O_TMPFILE)
    return inodes.contains(paths[0]!) ? beginUnnamed(cache, event) : undefined;
  // A file can be on the disk although its directory is not.
  const isOfContents = (path: string): boolean => rule.effect !== 'name' && inodes.statsAt(path) !== undefined;
  const inside = paths.filter((path) => isEntryOnDisk(inodes, path) || (inodes.contains(path) && isOfContents(path)));
  // What has left the disk is out of reach, and the changes before it cannot be undone without it.
  const leaves = paths.includes(inodes.root) || (paths.length === 2 && inside.length === 1 && inside[0] === paths[0]);
  if (leaves && rule.effect === 'name') return (result = 0) => void (result === 0 && cache.unsynced.syncAll());
  if (inside.length === 0) return undefined;
  const before = inside.map((path) => inodes.at(path));
  if (rule.effect === 'name' || inodes.statsAt(inside[0]!) === undefined)
    return beginNaming(cache, rule, inside, before);
  if (before[0]?.kind !== 'file') return undefined;
  if (rule.effect === 'truncate') return beginResize(cache, before[0], event.args[1]!);
  return openFlagsOf(event, rule) & fs.constants.O_TRUNC ? beginResize(cache, before[0], 0) : undefined;
}

/** A file without a name can only be found through a descriptor, which a process that writes it may soon close. */
const beginUnnamed =
  ({ inodes }: PageCache, { thread }: TraceEvent): Completion =>
  (descriptor = -1) =>
    void inodes.openedBy(thread, descriptor);

/** Compares the entries, which also works if the thread is killed during its call. */
function beginNaming(
  cache: PageCache,
  rule: StorageRule,
  paths: readonly string[],
  before: readonly (Inode | undefined)[],
): Completion {
  const { inodes } = cache;
  const directories = paths.map((path) => inodes.at(dirname(path))!);
  const previousAttributes = directories.filter((directory) => directory !== undefined).map(previousTimeOf);
  const verb = rule.effect === 'open' || rule.name.startsWith('mknod') ? 'create' : rule.name.replace(/at2?$/, '');
  return () => {
    const entries = paths
      .map((path, at): Entry => [directories[at]!, basename(path), before[at], inodes.at(path)])
      .filter(([, , was, is]) => was !== is);
    const affected = entries.flatMap(([, , was, is]) => [was, is]).filter((inode) => inode !== undefined);
    const what = `${verb} ${paths.map((path) => inodes.nameOf(path)).join(' to ')}`;
    if (entries.length > 0)
      cache.addEntries({ entries, inodes: affected, previousAttributes, what, createsFile: verb === 'create' });
  };
}

export function openFlagsOf(event: TraceEvent, { name, detail }: StorageRule): number {
  if (detail === undefined) return fs.constants.O_TRUNC;
  return (name === 'openat2' ? integerAt(event, detail) : event.args[detail]) ?? 0;
}

/** The 64-bit integer that an argument points to. */
export function integerAt({ thread, args }: TraceEvent, argument = -1): number | undefined {
  const bytes = args[argument] ? readMemory(thread, args[argument], 8) : undefined;
  return bytes?.length === 8 ? Number(bytes.readBigInt64LE()) : undefined;
}

export const isEntryOnDisk = (inodes: Inodes, path: string): boolean =>
  inodes.contains(path) && inodes.contains(dirname(path));

export function pathsOf(event: TraceEvent, { paths, effect }: StorageRule, reach?: Reach): string[] {
  const pathArguments = defined(paths, 'the caller has checked that the rule has paths');
  return pathArguments.map((argument) => pathOf(event, argument, effect !== 'name', reach));
}

/** A real path, apart from a last component that is missing or not followed. Empty if the call will fail. */
export function pathOf(
  { thread, args }: TraceEvent,
  [path, directory]: PathArgument,
  followsLink: boolean,
  reach: Reach = (same) => same,
): string {
  const text = readMemory(thread, args[path]!, PATH_MAX).toString('latin1').split('\0', 1)[0]!;
  const descriptor = directory === undefined ? AT_FDCWD : args[directory]! | 0;
  const base = text.startsWith('/') ? 'root' : descriptor === AT_FDCWD ? 'cwd' : `fd/${descriptor}`;
  const given = `/proc/${thread}/${base}/${text.replace(/^\/proc\/self\b|^\/dev(?=\/fd\/)/, `/proc/${thread}`)}`;
  const resolve = (name: string) => realPathOf(name, reach);
  if (/^\.{0,2}$/.test(basename(text))) return (followsLink ? resolve(given) : undefined) ?? '';
  return (
    (followsLink ? resolve(given) : undefined) ??
    resolve(dirname(given))?.replace(/\/?$/, '/').concat(basename(given)) ??
    ''
  );
}
