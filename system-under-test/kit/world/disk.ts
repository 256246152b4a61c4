import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Disk, IsIntact } from '../../contract/world.ts';
import { DamagedLogError, encodeRecord, scanRecords } from './record.ts';

/**
 * Logs and whole files in one directory, with the durability that `world.ts` specifies. Appends stay in this process's
 * memory until `sync` writes and fdatasyncs them, so killing the process loses exactly the unsynced data.
 *
 * After any write or fsync error the state of the page cache is unknown (Rebello et al., USENIX ATC 2020): every later
 * sync rejects too, and the node must stop.
 */
export class FileDisk implements Disk {
  readonly #directory: string;
  readonly #logs = new Map<string, LogFile>();
  /** Serializes all work on logs. Whole files have their own queues, so that they do not delay syncs. */
  #logQueue: Promise<void> = Promise.resolve();
  readonly #fileQueues = new Map<string, Promise<void>>();
  #group: Group | undefined;
  #syncing = false;
  #failure: Error | undefined;
  readonly #durations = new RecentDurations();
  #slowMs = 0;
  /** Simulates a full disk. */
  full = false;

  constructor(directory: string) {
    fs.mkdirSync(directory, { recursive: true });
    this.#directory = directory;
  }

  async readLog(name: string, isIntact?: IsIntact): Promise<readonly unknown[]> {
    return this.#log(name).recover(isIntact);
  }

  append(name: string, record: unknown): void {
    this.#currentGroup().add(name, encodeRecord(record));
  }

  /** Group commit: while one sync is in flight, all others wait for the next one together. */
  sync(): Promise<void> {
    const group = this.#currentGroup();
    group.syncRequested = true;
    if (!this.#syncing) this.#startSyncing();
    return group.durable;
  }

  rewriteLog(name: string, records: readonly unknown[]): Promise<void> {
    // Appends with a pending sync are written first; the others are dropped along with the old log.
    if (this.#group?.syncRequested) this.#startSyncing();
    this.#group?.drop(name);
    return this.#enqueue(() => this.#log(name).replace(Buffer.concat(records.map(encodeRecord))));
  }

  async readFile(name: string): Promise<unknown> {
    const file = this.#path(`${name}.file`);
    if (!fs.existsSync(file)) return undefined;
    const { values, intactBytes } = scanRecords(await fs.promises.readFile(file));
    const length = (await fs.promises.stat(file)).size;
    if (values.length === 1 && intactBytes === length) return values[0];
    throw new DamagedLogError(
      `the file ${name} is damaged: it was replaced atomically, so a crash cannot be the cause`,
    );
  }

  writeFile(name: string, content: unknown): Promise<void> {
    const before = this.#fileQueues.get(name) ?? Promise.resolve();
    const done = before.then(() => this.#guard(() => replaceFile(this.#path(`${name}.file`), encodeRecord(content))));
    this.#fileQueues.set(name, ignoringFailure(done));
    return done;
  }

  /**
   * Makes each sync take at least this long, like a slow device; 0 heals. Resets the latency samples and starts a sync
   * immediately, so that even an idle node reports the slow disk.
   */
  slowSync(delayMs: number): void {
    if (delayMs === this.#slowMs) return;
    this.#durations.forget();
    this.#slowMs = delayMs;
    if (delayMs === 0) return;
    this.append('slowness', delayMs);
    void ignoringFailure(this.sync());
  }

  /** Median duration of the recent syncs, milliseconds; 0 before the first. */
  get syncMs(): number {
    return this.#durations.median();
  }

  /** Closes the files; what was not synced is lost, as in a crash. */
  close(): void {
    for (const log of this.#logs.values()) log.close();
    this.#failure ??= new Error('the disk is closed');
  }

  #currentGroup(): Group {
    this.#group ??= new Group();
    return this.#group;
  }

  /** Closes the current group and queues it. Once it is durable, the group that accumulated in the meantime follows. */
  #startSyncing(): void {
    const group = this.#group;
    if (!group) return;
    this.#group = undefined;
    this.#syncing = true;
    this.#enqueue(() => this.#writeGroup(group)).then(
      () => {
        this.#continueSyncing();
        group.resolve();
      },
      (error: Error) => {
        this.#continueSyncing();
        group.reject(error);
      },
    );
  }

  #continueSyncing(): void {
    this.#syncing = false;
    if (this.#group?.syncRequested) this.#startSyncing();
  }

  async #writeGroup(group: Group): Promise<void> {
    const startedMs = performance.now();
    if (this.full) {
      const [first] = group.records;
      // A full disk accepts half a record. Space that is freed later does not complete it.
      if (first !== undefined) await this.#log(first[0]).write([first[1][0]!.subarray(0, first[1][0]!.length >>> 1)]);
      throw new Error('no space left');
    }
    // In parallel, so that several logs take no longer than one.
    await Promise.all([...group.records].map(([name, records]) => this.#log(name).write(records)));
    // Timers may fire up to a millisecond early, but the delay is a guaranteed minimum.
    const leftMs = (): number => this.#slowMs - (performance.now() - startedMs);
    while (leftMs() > 0) await sleep(leftMs());
    if (group.records.size > 0) this.#durations.note(performance.now() - startedMs);
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    const done = this.#logQueue.then(() => this.#guard(work));
    this.#logQueue = ignoringFailure(done);
    return done;
  }

  async #guard(work: () => Promise<void>): Promise<void> {
    if (this.#failure) throw this.#failure;
    try {
      await work();
      if (this.full) throw new Error('no space left');
    } catch (cause) {
      this.#failure ??= new Error(`the disk failed, so its contents are unknown: ${String(cause)}`, { cause });
      throw this.#failure;
    }
  }

  #log(name: string): LogFile {
    let log = this.#logs.get(name);
    if (!log) {
      log = new LogFile(this.#path(`${name}.log`));
      this.#logs.set(name, log);
    }
    return log;
  }

  #path(file: string): string {
    if (!/^[a-z0-9-]+\.(log|file)$/.test(file))
      throw new Error(`a file name may contain only lower case letters, digits and hyphens, not "${file}"`);
    return path.join(this.#directory, file);
  }
}

/** Appends that become durable together. */
class Group {
  readonly records = new Map<string, Buffer[]>();
  syncRequested = false;
  readonly durable: Promise<void>;
  resolve: () => void = () => {};
  reject: (error: Error) => void = () => {};

  constructor() {
    this.durable = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
  }

  add(name: string, record: Buffer): void {
    const records = this.records.get(name);
    if (records) records.push(record);
    else this.records.set(name, [record]);
  }

  drop(name: string): void {
    this.records.delete(name);
  }
}

/** One append-only file. Its owner calls one method at a time. */
class LogFile {
  readonly #file: string;
  #descriptor: number | undefined;
  #length = 0;

  constructor(file: string) {
    this.#file = file;
  }

  async recover(isIntact: IsIntact | undefined): Promise<readonly unknown[]> {
    const descriptor = this.#open();
    const { values, intactBytes } = scanRecords(await fs.promises.readFile(this.#file), isIntact);
    if (intactBytes < fs.fstatSync(descriptor).size) {
      fs.ftruncateSync(descriptor, intactBytes);
      fs.fsyncSync(descriptor);
    }
    this.#length = intactBytes;
    return values;
  }

  async write(records: readonly Buffer[]): Promise<void> {
    const descriptor = this.#open();
    const bytes = records.length === 1 ? (records[0] as Buffer) : Buffer.concat(records);
    // Into the page cache at once: a second trip through the thread pool would cost more than the copy.
    for (let written = 0; written < bytes.length; ) {
      written += fs.writeSync(descriptor, bytes, written, bytes.length - written, this.#length + written);
    }
    this.#length += bytes.length;
    await dataSync(descriptor);
  }

  async replace(bytes: Buffer): Promise<void> {
    this.close();
    await replaceFile(this.#file, bytes);
    this.#open();
  }

  close(): void {
    if (this.#descriptor !== undefined) fs.closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  #open(): number {
    if (this.#descriptor !== undefined) return this.#descriptor;
    const isNew = !fs.existsSync(this.#file);
    this.#descriptor = fs.openSync(this.#file, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o644);
    if (isNew) syncDirectory(path.dirname(this.#file));
    this.#length = fs.fstatSync(this.#descriptor).size;
    return this.#descriptor;
  }
}

/** Temporary file, fsync, rename, fsync of the directory; the last step is the one etcd issue 6368 missed. */
async function replaceFile(file: string, bytes: Buffer): Promise<void> {
  const temporary = `${file}.new`;
  const handle = await fs.promises.open(temporary, 'w', 0o644);
  try {
    await handle.writeFile(bytes);
    // The file handles of Yarn's Plug'n'Play cannot sync.
    await promisify(fs.fsync)(handle.fd);
  } finally {
    await handle.close();
  }
  await fs.promises.rename(temporary, file);
  syncDirectory(path.dirname(file));
}

function syncDirectory(directory: string): void {
  const descriptor = fs.openSync(directory, 'r');
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

function dataSync(descriptor: number): Promise<void> {
  return new Promise((resolve, reject) => {
    fs.fdatasync(descriptor, (error) => (error ? reject(error) : resolve()));
  });
}

function ignoringFailure(done: Promise<void>): Promise<void> {
  return done.catch(() => {}); // the caller that queued the work sees the failure
}

class RecentDurations {
  readonly #kept: number[] = [];
  #next = 0;

  forget(): void {
    this.#kept.length = 0;
    this.#next = 0;
  }

  note(durationMs: number): void {
    this.#kept[this.#next] = durationMs;
    this.#next = (this.#next + 1) % 32;
  }

  median(): number {
    const sorted = this.#kept.toSorted((left, right) => left - right);
    return sorted[sorted.length >> 1] ?? 0;
  }
}
