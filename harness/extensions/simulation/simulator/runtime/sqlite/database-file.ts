/**
 * While a database is open, SQLite works on a scratch copy of it and its journals, and the volume's inodes mirror that
 * copy. The last connection returns the data to the volume. A killed process does so before it closes, so that SQLite's
 * own recovery runs at the next start. Data that SQLite has not synced then goes through the volume's journal.
 */
import { closeSync, openSync, readFileSync, readSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeBackMs } from '../../../../../environments/cluster/durability.ts';
import { outsideSimulation } from '../current.ts';
import type { Descriptors } from '../fs/descriptors.ts';
import { type Directory, RegularFile } from '../fs/inodes.ts';
import type { Volume } from '../fs/volume.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { createScratch, removeScratch } from './scratch.ts';

interface Part {
  readonly name: string;
  readonly scratch: string;
  inode?: RegularFile | undefined;
  /** The data that survives a power loss. Undefined if all of it does. */
  durable?: Buffer | undefined;
}

export interface DatabaseUser {
  readonly process: SimulatedProcess;
  readonly library: string;
  readonly mayHoldLock: boolean;
}

/** The values of `PRAGMA synchronous`. */
const off = 0;
const normal = 1;
const walHeaderBytes = 32;

export class DatabaseFile {
  readonly path: string;
  readonly users = new Set<DatabaseUser>();
  readonly #volume: Volume;
  readonly #directory: Directory;
  readonly #scratch: string;
  readonly #parts: readonly [main: Part, wal: Part, ...others: Part[]];
  #durableAtMs: number;

  constructor({ process, volume }: Descriptors, directory: Directory, name: string) {
    this.path = directory.pathOf(name);
    this.#volume = volume;
    this.#directory = directory;
    this.#durableAtMs = process.simulation.nowMs();
    this.#scratch = onHost(process, createScratch);
    const partOf = (suffix: string): Part => ({ name: name + suffix, scratch: join(this.#scratch, `db${suffix}`) });
    this.#parts = [partOf(''), partOf('-wal'), partOf('-shm'), partOf('-journal')];
    for (const part of this.#parts) {
      const inode = directory.get(part.name);
      if (inode?.kind !== 'file') continue;
      volume.journal.sync(inode, volume.journal.order);
      onHost(process, () => {
        writeFileSync(part.scratch, inode.cached.slice());
        utimesSync(part.scratch, 0, 0);
      });
      if (part === this.#parts[1]) part.durable = inode.cached.slice();
      inode.database = this;
      part.inode = inode;
    }
  }

  get scratchPath(): string {
    return this.#parts[0].scratch;
  }

  get #hasMoved(): boolean {
    return this.#parts.some(({ name, inode }) => inode !== undefined && this.#directory.get(name) !== inode);
  }

  onSync(): void {
    for (const part of this.#parts) part.durable = undefined;
  }

  /** Accounts for what SQLite has written and synced since the last call. */
  afterTransaction(process: SimulatedProcess, readSynchronous: () => number): void {
    const [main, wal] = this.#parts;
    this.#volume.shared.check(process, 'opens the database', this.path);
    const changed = this.#mirror(process);
    if (!changed.includes(main) && !(changed.includes(wal) && wal.inode?.size)) return;
    if (this.#hasMoved)
      process.refuse(`writes the database ${this.path} after it was renamed or removed`, 'close the database first');
    this.#volume.shared.record(process, this.path, 'write', main.inode);
    const level = readSynchronous();
    // In WAL mode, only a checkpoint changes the main file.
    const isSynced = level > normal || (level === normal && changed.includes(main));
    const nowMs = process.simulation.nowMs();
    if (isSynced) {
      const sync = this.#volume.startSync(main.inode!);
      process.loop.block(sync.durationMs);
      sync.complete();
    }
    if (isSynced || nowMs - this.#durableAtMs >= writeBackMs) {
      this.onSync();
      this.#durableAtMs = nowMs;
    }
    if (level === off) main.durable ??= main.inode?.cached.slice();
    if (level > normal || wal.inode === undefined) return;
    wal.durable ??= wal.inode.cached.slice();
    // SQLite syncs the header when it restarts the log.
    const header = onHost(process, () => readWalHeader(wal.scratch));
    if (!header.equals(wal.durable.subarray(0, walHeaderBytes))) wal.durable = header;
  }

  /** Ends a use. The returned function must be called once SQLite has closed the file. */
  release(user: DatabaseUser): () => void {
    if (!this.users.delete(user) || this.users.size > 0) return () => undefined;
    const { process } = user;
    const changed = this.#mirror(process);
    if (process.simulation.nowMs() - this.#durableAtMs >= writeBackMs) this.onSync();
    // A checkpoint by a connection that has closed has synced the log.
    if (changed.includes(this.#parts[0])) this.#parts[1].durable = undefined;
    for (const { inode, durable } of this.#parts) {
      if (inode === undefined) continue;
      const data = inode.cached.slice();
      inode.database = undefined;
      if (durable === undefined) continue;
      inode.reset({ size: durable.length, read: () => durable });
      this.#volume.journal.setData(inode, 0, data);
      if (data.length < durable.length) this.#volume.journal.setData(inode, data.length);
    }
    return () => outsideSimulation(() => removeScratch(this.#scratch));
  }

  /** Returns the parts that SQLite has written. It resets their times on the host, which makes the next write evident. */
  #mirror(process: SimulatedProcess): Part[] {
    const nowMs = Math.floor(process.clock.wallMs());
    return onHost(process, () =>
      this.#parts.filter((part) => {
        const stats = statSync(part.scratch, { throwIfNoEntry: false });
        if (stats === undefined) return this.#remove(part);
        const inode = part.inode ?? this.#create(part, nowMs);
        // The index is mapped into memory, so its time is unreliable. SQLite rebuilds it from the log.
        if (stats.mtimeMs === 0 || inode === undefined || part === this.#parts[2]) return false;
        utimesSync(part.scratch, 0, 0);
        inode.reset({ size: stats.size, read: () => onHost(process, () => readFileSync(part.scratch)) });
        inode.touch(nowMs);
        this.#volume.notify('data', inode);
        return true;
      }),
    );
  }

  #create(part: Part, nowMs: number): RegularFile | undefined {
    if (this.#hasMoved) return undefined;
    part.inode = new RegularFile(this.#volume.nextIno(), 0o644, nowMs);
    part.inode.database = this;
    this.#setEntry(part.name, part.inode, 'created');
    return part.inode;
  }

  #remove(part: Part): false {
    const { name, inode } = part;
    if (inode === undefined) return false;
    inode.reset(undefined);
    inode.database = part.inode = part.durable = undefined;
    if (this.#directory.get(name) === inode) this.#setEntry(name, inode, 'removed');
    return false;
  }

  #setEntry(name: string, inode: RegularFile, kind: 'created' | 'removed'): void {
    const { journal } = this.#volume;
    journal.setEntries([this.#directory, name, kind === 'created' ? inode : undefined]);
    journal.sync(inode, journal.order);
    this.#volume.notify(kind, inode);
  }
}

function readWalHeader(path: string): Buffer {
  const fd = openSync(path, 'r');
  const header = Buffer.alloc(walHeaderBytes);
  try {
    return header.subarray(0, readSync(fd, header));
  } finally {
    closeSync(fd);
  }
}

/** A failure of the host's disk must not look like one of the program. */
export const refuseHostError = (process: SimulatedProcess, error: unknown): never =>
  process.refuse(`needs a temporary copy of its database (${(error as Error).message})`, 'free some disk space');

function onHost<T>(process: SimulatedProcess, work: () => T): T {
  try {
    return outsideSimulation(work);
  } catch (error) {
    return refuseHostError(process, error);
  }
}
