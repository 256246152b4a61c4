/** Takes back changes to real files. No process of the node may be running. */

import fs from 'node:fs';
import type { Content, EntryChange } from '../../cluster/durability.ts';
import { defined } from '../../support/defined.ts';
import { removeTree } from '../../support/locked-files.ts';
import { currentPathOf, handleOf, type Inode, type Inodes, raw, statsOf } from './inodes.ts';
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

/** Undoes the changes, the latest first. */
export function undoEntries(inodes: Inodes, changes: readonly UndoableEntries[], kept: KeptAttributes): void {
  if (changes.length === 0) return;
  undoXattrs(inodes, changes);
  const attic = fs.mkdtempSync(raw(`${inodes.root}/.faultline-`) as never, 'latin1');
  let count = 0;
  for (const { entries } of changes.toReversed()) {
    if (!entries.every(([directory]) => inodes.contains(currentPathOf(directory)))) continue;
    const moved = new Map<Inode, Buffer>();
    for (const [directory, name, , after] of entries) {
      if (after === undefined) continue;
      const inAttic = raw(`${attic}/${count++}`);
      moved.set(after, inAttic);
      fs.renameSync(raw(`${handleOf(directory)}/${name}`), inAttic);
    }
    for (const [directory, name, before] of entries) {
      if (before === undefined) continue;
      const path = `${handleOf(directory)}/${name}`;
      // A socket or a pipe may have taken the name.
      fs.rmSync(raw(path), { force: true });
      const inAttic = moved.get(before);
      if (inAttic !== undefined) fs.renameSync(inAttic, raw(path));
      else {
        recreate(inodes, before, path);
        kept.replace(before, path);
      }
    }
  }
  removeTree(raw(attic).toString());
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
  const { ino, nlink } = fs.fstatSync(inode.descriptor, { bigint: true });
  const otherName = nlink > 0 ? inodes.list().find(({ stats }) => stats.ino === ino) : undefined;
  if (otherName !== undefined) fs.linkSync(raw(otherName.path), raw(path));
  else if (inode.kind === 'file') fs.copyFileSync(handleOf(inode), raw(path), fs.constants.COPYFILE_EXCL);
  else if (inode.kind === 'directory') fs.mkdirSync(raw(path));
  else
    fs.symlinkSync(defined(inode.target, 'an inode that is no file or directory is a link with a target'), raw(path));
}
