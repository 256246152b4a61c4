import { posix } from 'node:path';
import type { SimulatedProcess } from '../simulated-process.ts';
import { Errno, fail } from './errors.ts';
import { toVolumePath } from './host-files.ts';
import { Directory, type Inode, RegularFile, Symlink } from './inodes.ts';
import type { Entry } from './journal.ts';
import type { Access, ChangeKind } from './shared-paths.ts';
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

  /** Like `locate`, for a call whose result another node could have influenced if they shared a disk. */
  observe(access: Access, path: string, follows: boolean): Place {
    try {
      const place = this.locate(path, follows);
      this.#volume.shared.check(this.#process, access, place.directory.pathOf(place.name));
      return place;
    } catch (error) {
      if (error instanceof Errno)
        this.#volume.shared.check(this.#process, access, posix.resolve(toVolumePath(this.cwd()), toVolumePath(path)));
      throw error;
    }
  }

  find(path: string, follows = true, access: Access = 'checks'): Inode {
    const { inode = fail('ENOENT'), hasSlash } = this.observe(access, path, follows || path.endsWith('/'));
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

  createFile(place: Place, mode: number, kind: ChangeKind = 'write'): RegularFile {
    return this.#add(place, new RegularFile(this.#volume.nextIno(), mode & 0o7777 & ~umask, this.nowMs), kind);
  }

  mkdir(path: string, mode: number): void {
    const place = this.observe(/[^a-z]lock$/i.test(path) ? 'locks' : 'checks', path, false);
    this.#add(place, new Directory(this.#volume.nextIno(), mode & 0o1777 & ~umask, this.nowMs), 'mkdir');
  }

  symlink(target: string, path: string): void {
    if (target === '') fail('ENOENT');
    const place = this.observe('locks', path, false);
    this.#add(place, new Symlink(this.#volume.nextIno(), 0o777, this.nowMs)).target = target;
  }

  link(existing: string, path: string): void {
    const inode = this.find(existing, false);
    const place = this.observe('locks', path, false);
    if (inode.kind === 'directory' && place.inode === undefined) fail(place.hasSlash ? 'ENOENT' : 'EPERM');
    this.#add(place, inode);
  }

  unlink(path: string): void {
    const { directory, name, inode = fail('ENOENT'), hasSlash } = this.#locateExisting(path);
    if (inode.kind === 'directory') fail('EISDIR');
    if (hasSlash) fail('ENOTDIR');
    this.#change(inode, 'write', [directory, name, undefined]);
    this.#volume.notify('removed', inode, [directory, name]);
  }

  rmdir(path: string): void {
    const { directory, name, inode = fail('ENOENT') } = this.#locateExisting(path);
    if (isDots(name)) fail(name === '.' ? 'EINVAL' : 'ENOTEMPTY');
    if (inode.kind !== 'directory') fail('ENOTDIR');
    if (inode.names().length > 0) fail('ENOTEMPTY');
    this.#change(inode, 'write', [directory, name, undefined]);
    this.#volume.notify('removed', inode, [directory, name]);
  }

  rename(oldPath: string, newPath: string): void {
    const from = this.#locateExisting(oldPath);
    const to = this.locate(newPath, false);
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
    this.#change(inode, 'write', [from.directory, from.name, undefined], [to.directory, to.name, inode]);
    this.#volume.notify('left', inode, [from.directory, from.name]);
    this.#volume.notify('arrived', inode);
    if (to.inode !== undefined) this.#volume.notify('replaced', to.inode);
    this.#recordContents(inode);
  }

  /** The files in a renamed directory have new paths. */
  #recordContents(inode: Inode | undefined): void {
    if (inode?.kind !== 'directory') return;
    for (const [name, child] of inode.cached) {
      this.#volume.shared.record(this.#process, inode.pathOf(name), 'write', child);
      this.#recordContents(child);
    }
  }

  /** A node may remove or rename its own file of a common name, such as a pid file. */
  #locateExisting(path: string): Place {
    const place = this.locate(path, false);
    return place.inode === undefined ? this.observe('checks', path, false) : place;
  }

  #add<T extends Inode>(place: Place, inode: T, kind: ChangeKind = 'write'): T {
    if (place.inode !== undefined) fail('EEXIST');
    if (place.hasSlash && inode.kind !== 'directory') fail('ENOENT');
    if (this.#volume.refusesWrite()) fail('ENOSPC');
    this.#change(inode, kind, [place.directory, place.name, inode]);
    this.#volume.notify('created', inode);
    return inode;
  }

  #change(inode: Inode, kind: ChangeKind, ...entries: Entry[]): void {
    this.#volume.journal.setEntries(...entries);
    inode.ctimeMs = this.nowMs;
    for (const [directory, name, linked] of entries) {
      directory.touch(inode.ctimeMs);
      this.#volume.shared.record(this.#process, directory.pathOf(name), kind, linked);
    }
  }
}

export const isWithin = (directory: Directory, ancestor: Inode | undefined): boolean =>
  directory === ancestor || (directory.parent !== directory && isWithin(directory.parent, ancestor));
