/**
 * Undoing changes must leave no trace in the modes, owners, times and extended attributes of files. Until they are
 * restored, the owner has access to every file, which a user other than root needs.
 */

import fs from 'node:fs';
import { unlockedMode } from '../../../support/locked-files.ts';
import { handleOf, type Inode, type Inodes, identityOf, openPath, statsOf } from './inodes.ts';
import { linkTo, runTracerCommand } from './tracer-commands.ts';

/** In the order of native/attributes.c. */
export const attributeNames = ['mode', 'uid', 'gid', 'atimeNs', 'mtimeNs'] as const;
export type Attributes = Pick<fs.BigIntStats, (typeof attributeNames)[number]>;
export type PreviousAttributes = readonly [Inode, Partial<Attributes>];

export function attributesOf({ descriptor }: Inode): Attributes {
  const { mode, uid, gid, atimeNs, mtimeNs } = fs.fstatSync(descriptor, { bigint: true });
  return { mode, uid, gid, atimeNs, mtimeNs };
}

/** Before a change of a file's size or a directory's entries, which the journal stores together with the new time. */
export const previousTimeOf = (inode: Inode): PreviousAttributes => [inode, { mtimeNs: attributesOf(inode).mtimeNs }];

export class KeptAttributes {
  readonly #inodes: Inodes;
  readonly #kept = new Map<Inode, Attributes>();
  /** The descriptors of the removed inodes that copies have replaced. */
  readonly #originals = new Map<Inode, number>();

  private constructor(inodes: Inodes) {
    this.#inodes = inodes;
  }

  /** `undo` may change the inodes that are open. No process of the node may be running. */
  static during<Result>(inodes: Inodes, undo: (kept: KeptAttributes) => Result): Result {
    const kept = new KeptAttributes(inodes);
    try {
      kept.#keep(inodes.at(inodes.root));
      for (const inode of inodes.open) kept.#keep(inode);
      // The way to another name of a file may lead through any directory.
      for (const { path, stats } of inodes.list())
        if (stats.isDirectory() && (stats.mode & 0o100n) === 0n) kept.#keep(inodes.at(path));
      return undo(kept);
    } finally {
      kept.#restore();
    }
  }

  /** Takes back an unsynced change. The latest one must be the first. */
  rewind([inode, previous]: PreviousAttributes): void {
    this.#kept.set(inode, { ...this.#kept.get(inode)!, ...previous });
  }

  /** From now on, the link or copy at this path stands for the inode. */
  replace(inode: Inode, path: string): void {
    const descriptor = openPath(path);
    const [copy, original] = [descriptor, inode.descriptor].map((one) =>
      identityOf(fs.fstatSync(one, { bigint: true })),
    );
    if (copy === original || this.#originals.has(inode)) fs.closeSync(inode.descriptor);
    else this.#originals.set(inode, inode.descriptor);
    inode.descriptor = descriptor;
  }

  #keep(inode: Inode | undefined): void {
    if (inode === undefined || this.#kept.has(inode)) return;
    this.#kept.set(inode, attributesOf(inode));
    const stats = statsOf(inode);
    if (stats.uid === process.getuid!() && unlockedMode(stats) !== stats.mode)
      fs.chmodSync(handleOf(inode), unlockedMode(stats));
  }

  #restore(): void {
    const lines = [...this.#kept].flatMap(([inode, kept]) => {
      const now = attributesOf(inode);
      const original = this.#originals.get(inode);
      const differs = attributeNames.some((name) => name !== 'atimeNs' && now[name] !== kept[name]);
      // Such as a directory for the temporary files of all users.
      const isForeign = ![0, Number(now.uid)].includes(process.getuid!());
      if (isForeign || (original === undefined && !differs)) return [];
      const values = attributeNames.map((name) => kept[name]);
      return [linkTo(inode.descriptor), linkTo(original ?? inode.descriptor), ...values].join(' ');
    });
    try {
      if (lines.length > 0) runTracerCommand(this.#inodes, ['attributes'], lines.join('\n'));
    } finally {
      for (const original of this.#originals.values()) fs.closeSync(original);
    }
  }
}
