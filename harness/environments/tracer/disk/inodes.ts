/**
 * Holds files open, so that they can be found after a rename, and read after their removal. Paths are in Latin-1, which
 * keeps every byte.
 */
import fs from 'node:fs';
import { dirname } from 'node:path';
import type { FileView } from '../file-view.ts';

export interface Inode {
  readonly kind: 'file' | 'directory' | 'symlink';
  /** See `identityOf`. It changes when an overlay copies the file to its upper layer. */
  number: bigint;
  /** Of a symlink. */
  readonly target: Buffer | undefined;
  /** Replaced when a power loss brings back a removed inode. */
  descriptor: number;
}

export interface Listed {
  readonly path: string;
  readonly stats: fs.BigIntStats;
}

const O_PATH = 0o10000000;

/** Inode numbers repeat across mounts. native/files.c has the same function. */
export const identityOf = ({ ino, dev }: fs.BigIntStats): bigint => BigInt.asUintN(64, ino + dev * 0x9e3779b97f4a7c15n);
const isBelow = (path: string, directory: string): boolean => path === directory || path.startsWith(`${directory}/`);

export const raw = (path: string): Buffer => Buffer.from(path, 'latin1');
export const openPath = (path: string): number => fs.openSync(raw(path), O_PATH | fs.constants.O_NOFOLLOW);
/** Leads to the inode itself, whatever has become of its names. */
export const handleOf = ({ descriptor }: Inode): string => `/proc/self/fd/${descriptor}`;
export const currentPathOf = (inode: Inode): string => fs.readlinkSync(handleOf(inode), 'latin1');
export const withoutDeleted = (path: string): string => path.replace(/ \(deleted\)$/, '');
export const statsOf = ({ descriptor }: Inode): fs.Stats => fs.fstatSync(descriptor);

/** Undefined where the program's own call on that path fails too, or its thread has been killed. */
export function ifExists<Result>(act: () => Result): Result | undefined {
  try {
    return act();
  } catch (error) {
    if (/^(ENOENT|ENOTDIR|ELOOP|ENAMETOOLONG|EACCES|ESRCH)$/.test((error as NodeJS.ErrnoException).code ?? ''))
      return undefined;
    throw error;
  }
}

/** Empty if the process has ended. */
export const readProc = (path: string): string => ifExists(() => fs.readFileSync(`/proc/${path}`, 'latin1')) ?? '';

export class Inodes {
  readonly root: string;
  /** It makes the calls on files that Node.js lacks. Known once a node has started. */
  tracerProgram: string | undefined;
  readonly #open = new Map<bigint, Inode>();
  readonly #view: FileView | undefined;
  /** The paths under which open inodes were found outside the root. */
  readonly #outside = new Map<Inode, Set<string>>();
  /** The open inodes that are older than the run, and so may be in the lower layer of an overlay. */
  readonly #older = new Set<Inode>();
  readonly #createdMs = Date.now();

  /** `directory` is a real path. With a view, its private files are on the disk too. */
  constructor(directory: string, view?: FileView) {
    this.root = Buffer.from(directory).toString('latin1');
    this.#view = view;
  }

  get open(): Inode[] {
    return [...this.#open.values()];
  }

  get count(): number {
    return this.#open.size;
  }

  /** The open inodes that other nodes can reach, because they were found outside the root. */
  get outside(): Inode[] {
    return [...this.#outside.keys()];
  }

  /** Whether the path is on the node's disk. */
  contains(realPath: string): boolean {
    if (this.isInRoot(realPath)) return true;
    return realPath.startsWith('/') && this.#view?.isPrivate(raw(realPath).toString()) === true;
  }

  isInRoot(realPath: string): boolean {
    return isBelow(realPath, this.root);
  }

  /** The path by which the harness opens what the node sees at a real path. The root's parent is the same for both. */
  readonly reach = (realPath: string): string => {
    const isSame = this.#view === undefined || isBelow(realPath, dirname(this.root)) || isBelow(realPath, '/proc');
    return isSame ? realPath : this.#view.reach(realPath);
  };

  /** For reports and crash points, so it omits the parent of the root, which differs in each run. */
  nameOf(path: string): string {
    const parent = dirname(this.root);
    const name = this.isInRoot(path)
      ? path.slice(this.root.length + 1) || '.'
      : isBelow(path, parent) && this.contains(path)
        ? `..${path.slice(parent.length)}`
        : path;
    return withoutDeleted(raw(name).toString());
  }

  /** The paths that an inode has had outside the root. */
  outsidePathsOf(inode: Inode): string[] {
    const found = this.#outside.get(inode);
    return found === undefined ? [] : [...new Set([...found, withoutDeleted(currentPathOf(inode))])];
  }

  known(number: bigint): Inode | undefined {
    if (!this.#open.has(number)) this.#renumber();
    return this.#open.get(number);
  }

  /** Does not follow a final symlink. Undefined for sockets, pipes and devices, and for what is not on the disk. */
  at(path: string): Inode | undefined {
    if (!this.contains(path)) return undefined;
    const descriptor = ifExists(() => (this.isInRoot(path) ? openPath(path) : this.#openWithoutLinks(path)));
    return this.#register(path, descriptor);
  }

  /** Another node may have replaced a directory with a symlink, which would lead out of the view. */
  #openWithoutLinks(path: string): number {
    const parent = dirname(this.root);
    const start = isBelow(path, parent) ? parent : '/';
    let descriptor = fs.openSync(raw(this.reach(start)), O_PATH);
    for (const name of path.slice(start.length).split('/').filter(Boolean)) {
      const directory = descriptor;
      try {
        descriptor = openPath(`/proc/self/fd/${directory}/${name}`);
      } finally {
        fs.closeSync(directory);
      }
    }
    return descriptor;
  }

  /** The file of a thread's descriptor, if it is or was on the disk. */
  openedBy(thread: number, descriptor: number): Inode | undefined {
    const handle = `/proc/${thread}/fd/${descriptor}`;
    const path = ifExists(() => fs.readlinkSync(handle, 'latin1')) ?? '';
    if (!this.contains(path)) return undefined;
    return this.#register(
      path,
      ifExists(() => fs.openSync(handle, O_PATH)),
    );
  }

  #register(path: string, descriptor: number | undefined): Inode | undefined {
    if (descriptor === undefined) return undefined;
    const stats = fs.fstatSync(descriptor, { bigint: true });
    const kind = kindOf(stats);
    const number = identityOf(stats);
    const isOutside = !this.isInRoot(path);
    if (kind === undefined || this.known(number) !== undefined) fs.closeSync(descriptor);
    else {
      const target = kind === 'symlink' ? fs.readlinkSync(raw(this.reach(path)), 'buffer') : undefined;
      const found = { kind, number, target, descriptor };
      this.#open.set(number, found);
      if (isOutside && stats.birthtimeMs <= this.#createdMs) this.#older.add(found);
    }
    const inode = this.#open.get(number);
    if (inode !== undefined && isOutside) this.#outside.set(inode, (this.#outside.get(inode) ?? new Set()).add(path));
    return inode;
  }

  #renumber(): void {
    for (const inode of this.#older) {
      const number = identityOf(fs.fstatSync(inode.descriptor, { bigint: true }));
      if (this.#open.has(number)) continue;
      this.#open.delete(inode.number);
      inode.number = number;
      this.#open.set(number, inode);
    }
  }

  /** The names below the root, and those of the open inodes elsewhere. No process of the node may be running. */
  names(): Listed[] {
    const paths = new Set(this.outside.flatMap((inode) => this.outsidePathsOf(inode)));
    const elsewhere = [...paths].flatMap((path) => {
      const stats = this.isInRoot(path) ? undefined : this.statsAt(path);
      return stats === undefined ? [] : { path, stats };
    });
    return [...this.list(), ...elsewhere];
  }

  /** Does not follow a final symlink. */
  statsAt(realPath: string): fs.BigIntStats | undefined {
    return ifExists(() => fs.lstatSync(raw(this.reach(realPath)), { bigint: true, throwIfNoEntry: false }));
  }

  /** Everything below the root, parents first, without following links. No process of the node may be running. */
  list(directory = this.root): Listed[] {
    return whileReadable(directory, () =>
      (ifExists(() => fs.readdirSync(raw(directory), 'latin1')) ?? []).flatMap((name) => {
        const path = `${directory}/${name}`;
        const stats = ifExists(() => fs.lstatSync(raw(path), { bigint: true }));
        return stats === undefined ? [] : [{ path, stats }, ...(stats.isDirectory() ? this.list(path) : [])];
      }),
    );
  }

  closeAllExcept(needed: ReadonlySet<Inode> = new Set()): void {
    for (const inode of this.#open.values()) {
      if (needed.has(inode)) continue;
      fs.closeSync(inode.descriptor);
      this.#open.delete(inode.number);
      this.#outside.delete(inode);
      this.#older.delete(inode);
    }
  }
}

function whileReadable<Result>(directory: string, act: () => Result): Result {
  const stats = ifExists(() => fs.statSync(raw(directory)));
  if (stats?.uid !== process.getuid!() || (stats.mode & 0o500) === 0o500) return act();
  fs.chmodSync(raw(directory), stats.mode | 0o500);
  try {
    return act();
  } finally {
    fs.chmodSync(raw(directory), stats.mode);
  }
}

function kindOf(stats: fs.BigIntStats): Inode['kind'] | undefined {
  if (stats.isFile()) return 'file';
  if (stats.isDirectory()) return 'directory';
  return stats.isSymbolicLink() ? 'symlink' : undefined;
}

/** The bytes that the file has in this range. Shorter if they cannot be read. */
export function readRange(file: Inode, start: number, end: number): Buffer {
  const bytes = Buffer.allocUnsafe(Math.max(0, end - start));
  const descriptor = bytes.length === 0 ? undefined : ifExists(() => fs.openSync(handleOf(file), 'r'));
  if (descriptor === undefined) return Buffer.alloc(0);
  try {
    return bytes.subarray(0, fs.readSync(descriptor, bytes, 0, bytes.length, start));
  } finally {
    fs.closeSync(descriptor);
  }
}
