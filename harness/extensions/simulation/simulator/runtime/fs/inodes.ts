import { epochMs } from '../../core/simulation.ts';
import { user } from '../builtins/machine.ts';

/** A growable array of bytes. Whatever lies between the end of the buffer and `size` is zero. */
export class Bytes {
  size: number;
  #buffer: Buffer;

  constructor(initial: Uint8Array = new Uint8Array()) {
    this.#buffer = Buffer.alloc(initial.length);
    this.#buffer.set(initial);
    this.size = initial.length;
  }

  read(into: Uint8Array, position: number): number {
    const length = Math.max(0, Math.min(into.length, this.size - position));
    const stored = this.#buffer.subarray(position, position + length);
    into.set(stored);
    into.fill(0, stored.length, length);
    return length;
  }

  slice(start = 0, end = this.size): Buffer {
    const copy = Buffer.allocUnsafeSlow(Math.max(0, Math.min(end, this.size) - start));
    this.read(copy, start);
    return copy;
  }

  write(bytes: Uint8Array, position: number): void {
    if (bytes.length === 0) return;
    const end = position + bytes.length;
    if (end > this.#buffer.length) {
      const grown = Buffer.alloc(Math.max(end, 2 * this.#buffer.length));
      grown.set(this.#buffer);
      this.#buffer = grown;
    }
    this.#buffer.set(bytes, position);
    this.size = Math.max(this.size, end);
  }

  truncate(size: number): void {
    this.#buffer.subarray(size, this.size).fill(0);
    this.size = size;
  }
}

/** Attributes other than the size are durable at once. */
abstract class Attributes {
  readonly ino: number;
  permissions: number;
  links = 0;
  /** The entry that was last linked to it. The root has none. */
  entry: readonly [directory: Directory, name: string] | undefined;
  uid = user.uid;
  gid = user.gid;
  atimeMs: number;
  mtimeMs: number;
  ctimeMs: number;
  readonly birthtimeMs: number;

  constructor(ino: number, permissions: number, nowMs = epochMs) {
    this.ino = ino;
    this.permissions = permissions;
    this.atimeMs = this.mtimeMs = this.ctimeMs = this.birthtimeMs = nowMs;
  }

  get path(): string {
    return this.entry?.[0].pathOf(this.entry[1]) ?? '/';
  }

  touch(nowMs: number): void {
    this.mtimeMs = this.ctimeMs = nowMs;
  }
}

export class RegularFile extends Attributes {
  readonly kind = 'file';
  /** The host's file, which is read on first use. */
  lower: { readonly path?: string; readonly size: number; read(): Uint8Array } | undefined;
  /** Set while SQLite has the file open, and so owns its data. */
  database: { onSync(): void } | undefined;
  #cached: Bytes | undefined;
  #durable: Bytes | undefined;

  get size(): number {
    return this.#cached?.size ?? this.#durable?.size ?? this.lower?.size ?? 0;
  }

  /** What programs see. */
  get cached(): Bytes {
    this.#cached ??= new Bytes(this.durable.slice());
    return this.#cached;
  }

  get durable(): Bytes {
    this.#durable ??= new Bytes(this.lower?.read());
    return this.#durable;
  }

  /** Replaces the data durably. The journal must have no changes of it. */
  reset(lower: RegularFile['lower']): void {
    this.lower = lower;
    this.#cached = this.#durable = undefined;
  }

  dropCache(): void {
    this.#cached = undefined;
  }
}

/** The host's directory below one of the volume. */
export interface LowerDirectory {
  names(): readonly string[];
  load(name: string): Inode | undefined;
}

export class Directory extends Attributes {
  readonly kind = 'directory';
  readonly size = 4096;
  /** Undefined is a whiteout: it hides the host's entry. */
  cached = new Map<string, Inode | undefined>();
  readonly durable = new Map<string, Inode | undefined>();
  lower: LowerDirectory | undefined;

  get parent(): Directory {
    return this.entry?.[0] ?? this;
  }

  pathOf(name: string): string {
    return `${this.parent === this ? '' : this.path}/${name}`;
  }

  get(name: string): Inode | undefined {
    if (name === '.') return this;
    if (name === '..') return this.parent;
    if (this.lower !== undefined && !this.cached.has(name)) this.install(name, this.lower.load(name));
    return this.cached.get(name);
  }

  names(): string[] {
    for (const name of this.lower?.names() ?? []) this.get(name);
    return [...this.cached.keys()].filter((name) => this.cached.get(name) !== undefined).sort();
  }

  set(name: string, inode: Inode | undefined): void {
    const replaced = this.cached.get(name);
    if (replaced !== undefined) replaced.links--;
    this.#put(this.cached, name, inode);
    if (inode === undefined) return;
    inode.links++;
    inode.entry = [this, name];
  }

  setDurable(name: string, inode: Inode | undefined): void {
    this.#put(this.durable, name, inode);
  }

  /** Adds an entry that has always been on the disk. */
  install(name: string, inode: Inode | undefined): void {
    this.set(name, inode);
    this.setDurable(name, inode);
  }

  #put(entries: Map<string, Inode | undefined>, name: string, inode: Inode | undefined): void {
    if (inode === undefined && this.lower === undefined) entries.delete(name);
    else entries.set(name, inode);
  }
}

export class Symlink extends Attributes {
  readonly kind = 'symlink';
  target = '';

  get size(): number {
    return Buffer.byteLength(this.target);
  }
}

export const deviceNames = ['stdin', 'stdout', 'stderr', 'null', 'zero', 'random', 'urandom'] as const;

export class Device extends Attributes {
  readonly kind = 'device';
  readonly size = 0;
  name: (typeof deviceNames)[number] = 'null';
}

export type Inode = RegularFile | Directory | Symlink | Device;
