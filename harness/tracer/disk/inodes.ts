/**
 * Holds files open, so that they can be found after a rename, and read after their removal. Paths are in Latin-1, which
 * keeps every byte.
 */
import fs from 'node:fs';

export interface Inode {
  readonly kind: 'file' | 'directory' | 'symlink';
  readonly number: bigint;
  /** Of a symlink. */
  readonly target: Buffer | undefined;
  /** Replaced when a power loss brings back a removed inode. */
  descriptor: number;
}

const O_PATH = 0o10000000;

export const raw = (path: string): Buffer => Buffer.from(path, 'latin1');
export const openPath = (path: string): number => fs.openSync(raw(path), O_PATH | fs.constants.O_NOFOLLOW);
/** Leads to the inode itself, whatever has become of its names. */
export const handleOf = ({ descriptor }: Inode): string => `/proc/self/fd/${descriptor}`;
export const currentPathOf = (inode: Inode): string => fs.readlinkSync(handleOf(inode), 'latin1');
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

  /** `directory` is a real path. */
  constructor(directory: string) {
    this.root = Buffer.from(directory).toString('latin1');
  }

  get open(): Inode[] {
    return [...this.#open.values()];
  }

  get count(): number {
    return this.#open.size;
  }

  contains(realPath: string): boolean {
    return realPath === this.root || realPath.startsWith(`${this.root}/`);
  }

  /** For reports. */
  nameOf(path: string): string {
    return raw(this.contains(path) ? path.slice(this.root.length + 1) || '.' : path)
      .toString()
      .replace(/ \(deleted\)$/, '');
  }

  known(number: bigint): Inode | undefined {
    return this.#open.get(number);
  }

  /** Does not follow a final symlink. Undefined for sockets, pipes and devices. */
  at(path: string): Inode | undefined {
    return this.#register(
      path,
      ifExists(() => openPath(path)),
    );
  }

  /** The file of a thread's descriptor, if it is or was in the directory. */
  openedBy(thread: number, descriptor: number): Inode | undefined {
    const handle = `/proc/${thread}/fd/${descriptor}`;
    if (!this.contains(ifExists(() => fs.readlinkSync(handle, 'latin1')) ?? '')) return undefined;
    return this.#register(
      handle,
      ifExists(() => fs.openSync(handle, O_PATH)),
    );
  }

  #register(path: string, descriptor: number | undefined): Inode | undefined {
    if (descriptor === undefined) return undefined;
    const stats = fs.fstatSync(descriptor, { bigint: true });
    const kind = kindOf(stats);
    if (kind === undefined || this.#open.has(stats.ino)) fs.closeSync(descriptor);
    else {
      const target = kind === 'symlink' ? fs.readlinkSync(raw(path), 'buffer') : undefined;
      this.#open.set(stats.ino, { kind, number: stats.ino, target, descriptor });
    }
    return this.#open.get(stats.ino);
  }

  /** Everything below the root, parents first, without following links. No process of the node may be running. */
  list(directory = this.root): { readonly path: string; readonly stats: fs.BigIntStats }[] {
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
