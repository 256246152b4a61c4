import { StringDecoder } from 'node:string_decoder';
import type { Random } from '../../../../../support/random.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { constants } from './constants.ts';
import { fail } from './errors.ts';
import { Device, deviceNames, type Inode, type RegularFile } from './inodes.ts';
import { Namespace } from './namespace.ts';
import type { ChangeKind } from './shared-paths.ts';
import type { Volume } from './volume.ts';

interface OpenFile {
  readonly inode: Inode;
  readonly flags: number;
  position: number;
}

export type WriteStandardStream = (fd: 1 | 2, text: string) => void;

const { O_RDONLY, O_WRONLY, O_RDWR, O_CREAT, O_EXCL, O_TRUNC, O_APPEND, O_DIRECTORY, O_NOFOLLOW } = constants;
const accessModeOf = (flags: number): number => flags & (O_WRONLY | O_RDWR);
const changeKindOf = (flags: number): ChangeKind => (flags & O_APPEND ? 'append' : 'write');
/** Node's own descriptors come before this one. */
const firstFd = 17;
const maxFileBytes = 2 ** 30;

/** The threads of a process share it. */
const descriptorTable = (): Map<number, OpenFile> =>
  new Map(
    deviceNames
      .slice(0, 3)
      .map((name, fd) => [fd, { inode: Object.assign(new Device(1, 0o666), { name }), flags: O_RDWR, position: 0 }]),
  );

/** A process's open files, and the system calls on them. */
export class Descriptors {
  readonly process: SimulatedProcess;
  readonly volume: Volume;
  readonly paths: Namespace;
  readonly random: Random;
  readonly #open: Map<number, OpenFile>;
  readonly #writeStandardStream: WriteStandardStream;
  readonly #decoders = { 1: new StringDecoder(), 2: new StringDecoder() };

  constructor(process: SimulatedProcess, volume: Volume, cwd: () => string, writeStandardStream: WriteStandardStream) {
    this.process = process;
    this.volume = volume;
    this.paths = new Namespace(process, volume, cwd);
    this.random = process.random('files');
    this.#writeStandardStream = writeStandardStream;
    this.#open = process.mainThread.local(descriptorTable);
  }

  get(fd: number): OpenFile {
    return this.#open.get(fd) ?? fail('EBADF');
  }

  open(path: string, flags: number, mode: number): number {
    const access = accessModeOf(flags) === O_WRONLY ? 'checks' : 'reads';
    const { inode, isNew } =
      flags & O_CREAT
        ? this.#findOrCreate(path, flags, mode)
        : { inode: this.paths.find(path, !(flags & O_NOFOLLOW), access), isNew: false };
    if (flags & O_DIRECTORY && inode.kind !== 'directory') fail('ENOTDIR');
    if (inode.kind === 'symlink') fail('ELOOP');
    if (inode.kind === 'directory' && flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) fail('EISDIR');
    if (inode.kind === 'file' && flags & O_TRUNC && !isNew) this.#resize(inode, 0);
    if (inode.kind === 'file' && flags & O_APPEND) this.volume.shared.record(this.process, inode.path, 'append', inode);
    let fd = firstFd;
    while (this.#open.has(fd)) fd++;
    this.#open.set(fd, { inode, flags, position: 0 });
    return fd;
  }

  close(fd: number): void {
    if (!this.#open.delete(fd)) fail('EBADF');
  }

  /** Without a position, reads at the descriptor's own and advances it. */
  read(fd: number, into: Uint8Array, position?: number): number {
    const file = this.get(fd);
    const { inode } = file;
    if (accessModeOf(file.flags) === O_WRONLY) fail('EBADF');
    if (inode.kind === 'device') return this.#readDevice(inode, into);
    if (inode.kind !== 'file') fail('EISDIR');
    this.volume.shared.check(this.process, 'reads', inode.path);
    const length = inode.cached.read(into, position ?? file.position);
    if (position === undefined) file.position += length;
    return length;
  }

  write(fd: number, bytes: Uint8Array, position?: number): number {
    const file = this.get(fd);
    const { inode, flags } = file;
    if (accessModeOf(flags) === O_RDONLY) fail('EBADF');
    if (inode.kind === 'device' && (inode.name === 'stdout' || inode.name === 'stderr')) {
      const stream = inode.name === 'stdout' ? 1 : 2;
      this.#writeStandardStream(stream, this.#decoders[stream].write(bytes));
    }
    if (inode.kind !== 'file' || bytes.length === 0) return bytes.length;
    // Linux appends even if a position is given.
    const start = flags & O_APPEND ? inode.size : (position ?? file.position);
    const end = start + bytes.length;
    if (end > inode.size && this.volume.refusesWrite()) fail('ENOSPC');
    if (end > maxFileBytes) this.process.refuse('writes a file larger than 1 GiB', 'configure smaller files');
    this.#beforeChange(inode, changeKindOf(flags));
    this.volume.journal.setData(inode, start, bytes);
    if (position === undefined) file.position = end;
    return bytes.length;
  }

  truncate(fd: number, size: number): void {
    const { inode, flags } = this.get(fd);
    if (inode.kind !== 'file' || accessModeOf(flags) === O_RDONLY) fail('EINVAL');
    if (size > maxFileBytes) this.process.refuse('extends a file to more than 1 GiB', 'configure smaller files');
    this.#resize(inode, size);
  }

  #resize(file: RegularFile, size: number): void {
    this.#beforeChange(file, 'write');
    if (size !== file.size) this.volume.journal.setData(file, size);
  }

  #beforeChange(file: RegularFile, kind: ChangeKind): void {
    if (file.database !== undefined)
      this.process.refuse(`writes ${file.path} while SQLite has it open`, 'close the database first');
    if (file.links > 0) this.volume.shared.record(this.process, file.path, kind, file);
    this.volume.notify('data', file);
    file.touch(this.paths.nowMs);
  }

  #findOrCreate(path: string, flags: number, mode: number): { inode: Inode; isNew: boolean } {
    const follows = !(flags & O_NOFOLLOW) && !path.endsWith('/');
    const place = flags & O_EXCL ? this.paths.observe('locks', path, false) : this.paths.locate(path, follows);
    if (place.hasSlash) fail('EISDIR');
    if (place.inode === undefined)
      return { inode: this.paths.createFile(place, mode, changeKindOf(flags)), isNew: true };
    return flags & O_EXCL ? fail('EEXIST') : { inode: place.inode, isNew: false };
  }

  #readDevice({ name }: Device, into: Uint8Array): number {
    if (name !== 'zero' && !name.endsWith('random')) return 0;
    for (let at = 0; at < into.length; at++) into[at] = name === 'zero' ? 0 : this.random() * 256;
    return into.length;
  }
}
