/** Takes back changes to real files. No process of the node may be running. */

import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import { defined } from '../../../support/defined.ts';
import { removeTree } from '../../../support/locked-files.ts';
import type { Content, EntryChange } from '../../cluster/durability.ts';
import { currentPathOf, handleOf, type Inode, type Inodes, identityOf, raw, statsOf } from './inodes.ts';
import type { KeptAttributes, PreviousAttributes } from './kept-attributes.ts';
import { linkTo, runTracerCommand } from './tracer-commands.ts';

export type Entry = readonly [directory: Inode, name: string, before: Inode | undefined, after: Inode | undefined];

export interface UndoableEntries extends EntryChange<Inode> {
  readonly entries: readonly Entry[];
  /** As in "rename a.tmp a". */
  readonly what: string;
  readonly createsFile: boolean;
  /** A change such as `chmod` has only these, and no entries. */
  readonly previousAttributes?: readonly PreviousAttributes[];
  readonly previousXattr?: { readonly inode: Inode; readonly name: string; readonly value: Buffer | undefined };
}

export class OpenFile implements Content {
  readonly #descriptor: number;

  /** The program may have made the file read-only after it wrote it. */
  constructor(file: Inode) {
    const { mode } = statsOf(file);
    fs.chmodSync(handleOf(file), mode | 0o600);
    this.#descriptor = fs.openSync(handleOf(file), 'r+');
    fs.fchmodSync(this.#descriptor, mode);
  }

  get size(): number {
    return fs.fstatSync(this.#descriptor).size;
  }

  slice(start: number, end: number): Buffer {
    const bytes = Buffer.allocUnsafe(end - start);
    return bytes.subarray(0, fs.readSync(this.#descriptor, bytes, 0, bytes.length, start));
  }

  write(bytes: Uint8Array, position: number): void {
    for (let done = 0; done < bytes.length; )
      done += fs.writeSync(this.#descriptor, bytes, done, bytes.length - done, position + done);
  }

  truncate(size: number): void {
    fs.ftruncateSync(this.#descriptor, size);
  }

  close(): void {
    fs.closeSync(this.#descriptor);
  }
}

/** Undoes the changes, the latest first. Returns those that it has undone. */
export function undoEntries(
  inodes: Inodes,
  changes: readonly UndoableEntries[],
  kept: KeptAttributes,
): UndoableEntries[] {
  undoXattrs(inodes, changes);
  const undone: UndoableEntries[] = [];
  for (const change of changes.toReversed()) {
    if (!change.entries.every((entry) => canUndo(inodes, entry, change))) continue;
    undoChange(inodes, change, kept);
    undone.push(change);
  }
  return undone.reverse();
}

/** Outside the node's directory, another process may have replaced the entry, or put its own files below it. */
function canUndo(inodes: Inodes, [directory, name, , after]: Entry, { entries }: UndoableEntries): boolean {
  const parent = currentPathOf(directory);
  if (inodes.isInRoot(parent)) return true;
  if (!inodes.contains(parent) || statsOf(directory).nlink === 0) return false;
  const path = raw(`${handleOf(directory)}/${name}`);
  const now = fs.lstatSync(path, { bigint: true, throwIfNoEntry: false });
  if (now === undefined || after === undefined) return now === undefined && after === undefined;
  if (identityOf(now) !== identityOf(fs.fstatSync(after.descriptor, { bigint: true }))) return false;
  const isMoved = entries.some(([, , before]) => before === after);
  return isMoved || after.kind !== 'directory' || fs.readdirSync(path).length === 0;
}

function undoChange(inodes: Inodes, { entries }: UndoableEntries, kept: KeptAttributes): void {
  // Each stays in its own directory, since a rename cannot cross mounts.
  const aside = new Map<Inode, string>();
  for (const [directory, name, , after] of entries) {
    if (after === undefined) continue;
    const temporary = `${handleOf(directory)}/.faultline-${randomUUID()}`;
    aside.set(after, temporary);
    fs.renameSync(raw(`${handleOf(directory)}/${name}`), temporary);
  }
  for (const [directory, name, before] of entries) {
    if (before === undefined) continue;
    const path = `${handleOf(directory)}/${name}`;
    // A socket or a pipe may have taken the name.
    fs.rmSync(raw(path), { force: true });
    const temporary = aside.get(before);
    if (temporary !== undefined) fs.renameSync(temporary, raw(path));
    else {
      recreate(inodes, before, path);
      kept.replace(before, path);
    }
    aside.delete(before);
  }
  for (const [{ kind }, temporary] of aside) {
    if (kind === 'directory') removeTree(temporary);
    else fs.unlinkSync(temporary);
  }
}

/** Before a removed inode is copied. See native/xattr.c. */
function undoXattrs(inodes: Inodes, changes: readonly UndoableEntries[]): void {
  const records = changes
    .flatMap(({ previousXattr }) => previousXattr ?? [])
    .map(({ inode, name, value }) => {
      const head = raw(`${linkTo(inode.descriptor)} ${name.length} ${value?.length ?? -1}:${name}`);
      return Buffer.concat(value === undefined ? [head] : [head, value]);
    });
  if (records.length > 0) runTracerCommand(inodes, ['xattrs'], Buffer.concat(records.reverse()));
}

/** Linux cannot link a removed inode again. A hidden link that prevented its removal would show in its link count. */
function recreate(inodes: Inodes, inode: Inode, path: string): void {
  const own = fs.fstatSync(inode.descriptor, { bigint: true });
  const otherName =
    own.nlink > 0 ? inodes.names().find(({ stats }) => identityOf(stats) === identityOf(own)) : undefined;
  if (otherName !== undefined) fs.linkSync(raw(inodes.reach(otherName.path)), raw(path));
  else if (inode.kind === 'file') fs.copyFileSync(handleOf(inode), raw(path), fs.constants.COPYFILE_EXCL);
  else if (inode.kind === 'directory') fs.mkdirSync(raw(path));
  else
    fs.symlinkSync(defined(inode.target, 'an inode that is no file or directory is a link with a target'), raw(path));
}
