import type { SimulatedProcess } from '../simulated-process.ts';
import { fail } from './errors.ts';
import { toVolumePath } from './host-files.ts';
import { Directory, type Inode, RegularFile, Symlink } from './inodes.ts';
import type { Entry } from './journal.ts';
import type { Volume } from './volume.ts';

/** The last component of a path, which may not exist. */
export interface Place {
  readonly directory: Directory;
  readonly name: string;
  readonly inode: Inode | undefined;
  /** The path ends with a slash, so it must name a directory. */
  readonly hasSlash: boolean;
}

const maxSymlinks = 40;
const maxNameBytes = 255;
const umask = 0o022;

const isDots = (name: string): boolean => name === '.' || name === '..';

/** The system calls that take a path, with the errors of Linux in its order. Permissions are not checked. */
export class Namespace {
  readonly cwd: () => string;
  readonly #process: SimulatedProcess;
  readonly #volume: Volume;

  constructor(process: SimulatedProcess, volume: Volume, cwd: () => string) {
    this.#process = process;
    this.#volume = volume;
    this.cwd = cwd;
  }

  get nowMs(): number {
    return this.#process.readWallMs();
  }

  /** Resolves all components but the last, and that too if it is a symbolic link and `follows`. */
  locate(given: string, follows: boolean, start?: Directory, symlinks = { count: 0 }): Place {
    if (given === '') fail('ENOENT');
    let path = toVolumePath(given);
    if (start === undefined && path[0] !== '/') path = `${toVolumePath(this.cwd())}/${path}`;
    let directory = path[0] === '/' ? this.#volume.root : start!;
    const names = path.split('/').filter(Boolean);
    const last = names.pop() ?? '.';
    const follow = ({ target }: Symlink): Place =>
      ++symlinks.count > maxSymlinks ? fail('ELOOP') : this.locate(target, true, directory, symlinks);
    for (const name of names) {
      let next = directory.get(name);
      if (next?.kind === 'symlink') next = follow(next).inode;
      directory = next?.kind === 'directory' ? next : fail(next === undefined ? 'ENOENT' : 'ENOTDIR');
    }
    if (Buffer.byteLength(last) > maxNameBytes) fail('ENAMETOOLONG');
    const inode = directory.get(last);
    const hasSlash = path.endsWith('/');
    if (!follows || inode?.kind !== 'symlink') return { directory, name: last, inode, hasSlash };
    const target = follow(inode);
    return hasSlash ? { ...target, hasSlash } : target;
  }

  find(path: string, follows = true): Inode {
    const { inode = fail('ENOENT'), hasSlash } = this.locate(path, follows || path.endsWith('/'));
    return hasSlash && inode.kind !== 'directory' ? fail('ENOTDIR') : inode;
  }

  findDirectory(path: string): Directory {
    const inode = this.find(path);
    return inode.kind === 'directory' ? inode : fail('ENOTDIR');
  }

  realpath(path: string): string {
    const inode = this.find(path);
    const { directory, name } = this.locate(path, true);
    return inode.kind === 'directory' ? inode.path : directory.pathOf(name);
  }

  createFile(place: Place, mode: number): RegularFile {
    return this.#add(place, new RegularFile(this.#volume.nextIno(), mode & 0o7777 & ~umask, this.nowMs));
  }

  mkdir(path: string, mode: number): void {
    this.#add(this.locate(path, false), new Directory(this.#volume.nextIno(), mode & 0o1777 & ~umask, this.nowMs));
  }

  symlink(target: string, path: string): void {
    if (target === '') fail('ENOENT');
    this.#add(this.locate(path, false), new Symlink(this.#volume.nextIno(), 0o777, this.nowMs)).target = target;
  }

  link(existing: string, path: string): void {
    const inode = this.find(existing, false);
    const place = this.locate(path, false);
    if (inode.kind === 'directory' && place.inode === undefined) fail(place.hasSlash ? 'ENOENT' : 'EPERM');
    this.#add(place, inode);
  }

  unlink(path: string): void {
    const { directory, name, inode = fail('ENOENT'), hasSlash } = this.locate(path, false);
    if (inode.kind === 'directory') fail('EISDIR');
    if (hasSlash) fail('ENOTDIR');
    this.#change(inode, [directory, name, undefined]);
  }

  rmdir(path: string): void {
    const { directory, name, inode = fail('ENOENT') } = this.locate(path, false);
    if (isDots(name)) fail(name === '.' ? 'EINVAL' : 'ENOTEMPTY');
    if (inode.kind !== 'directory') fail('ENOTDIR');
    if (inode.names().length > 0) fail('ENOTEMPTY');
    this.#change(inode, [directory, name, undefined]);
  }

  rename(oldPath: string, newPath: string): void {
    const [from, to] = [this.locate(oldPath, false), this.locate(newPath, false)];
    if (isDots(from.name) || isDots(to.name)) fail('EBUSY');
    const inode = from.inode ?? fail('ENOENT');
    if (inode.kind !== 'directory' && (from.hasSlash || to.hasSlash)) fail('ENOTDIR');
    if (isWithin(to.directory, inode)) fail('EINVAL');
    if (isWithin(from.directory, to.inode)) fail('ENOTEMPTY');
    if (inode === to.inode) return;
    if (to.inode?.kind === 'directory') {
      if (inode.kind !== 'directory') fail('EISDIR');
      if (to.inode.names().length > 0) fail('ENOTEMPTY');
    } else if (to.inode !== undefined && inode.kind === 'directory') fail('ENOTDIR');
    this.#change(inode, [from.directory, from.name, undefined], [to.directory, to.name, inode]);
  }

  #add<T extends Inode>(place: Place, inode: T): T {
    if (place.inode !== undefined) fail('EEXIST');
    if (place.hasSlash && inode.kind !== 'directory') fail('ENOENT');
    if (this.#volume.isFull) fail('ENOSPC');
    this.#change(inode, [place.directory, place.name, inode]);
    return inode;
  }

  #change(inode: Inode, ...entries: Entry[]): void {
    this.#volume.journal.setEntries(...entries);
    inode.ctimeMs = this.nowMs;
    for (const [directory] of entries) directory.touch(inode.ctimeMs);
  }
}

const isWithin = (directory: Directory, ancestor: Inode | undefined): boolean =>
  directory === ancestor || (directory.parent !== directory && isWithin(directory.parent, ancestor));
