import type { Disk, IsIntact } from '../../../../../system-under-test/contract/world.ts';
import { tornLog } from '../../../../../system-under-test/kit/world/damage.ts';
import type { DiskContents } from './disk-contents.ts';

export interface SimulatedDiskContext {
  /** Schedules a callback within the node's current incarnation. It is deferred while the node is paused. */
  after(delayMs: number, run: () => void): void;
  /** Draws the duration of the next sync. */
  syncMs(): number;
  nowMs(): number;
}

/** The number of syncs in the median that a node's status reports. */
const recentSyncs = 32;

/**
 * Appended records become durable when a later sync completes; a crash loses the rest. Operations complete in the order
 * they were issued, as on a file with a single writer.
 */
export class SimulatedDisk implements Disk {
  readonly #contents: DiskContents;
  readonly #context: SimulatedDiskContext;
  #buffered = new Map<string, unknown[]>();
  readonly #recent: number[] = [];
  #slowMs = 0;
  #freeAtMs = 0;
  full = false;

  constructor(contents: DiskContents, context: SimulatedDiskContext) {
    this.#contents = contents;
    this.#context = context;
  }

  /** Median duration of the recent syncs, milliseconds. */
  get syncMs(): number {
    const sorted = this.#recent.toSorted((a, b) => a - b);
    return sorted[sorted.length >>> 1] ?? 0;
  }

  /** Adds `delayMs` to each sync; 0 heals. Clears the recent samples, and starts a sync to get a new one. */
  slowSync(delayMs: number): void {
    this.#slowMs = delayMs;
    this.#recent.length = 0;
    if (delayMs > 0) this.sync().catch(() => undefined);
  }

  async readLog(name: string, isIntact?: IsIntact): Promise<readonly unknown[]> {
    return this.#contents.readLog(name, isIntact);
  }

  append(name: string, record: unknown): void {
    const records = this.#buffered.get(name);
    if (records === undefined) this.#buffered.set(name, [record]);
    else records.push(record);
  }

  sync(): Promise<void> {
    const batch = this.#buffered;
    this.#buffered = new Map();
    return this.#write(() => {
      for (const [name, records] of batch) {
        // On a full disk, the last write leaves half a record.
        if (this.full) this.#contents.tear(name, (log) => tornLog(log, 0.5));
        else this.#contents.add(name, records);
      }
    });
  }

  rewriteLog(name: string, records: readonly unknown[]): Promise<void> {
    this.#buffered.delete(name);
    return this.#write(() => this.full || this.#contents.replace(name, records));
  }

  async readFile(name: string): Promise<unknown> {
    return this.#contents.files.get(name);
  }

  writeFile(name: string, content: unknown): Promise<void> {
    return this.#write(() => this.full || this.#contents.files.set(name, content));
  }

  #write(write: () => void): Promise<void> {
    const issuedMs = this.#context.nowMs();
    this.#freeAtMs = Math.max(issuedMs, this.#freeAtMs) + this.#context.syncMs() + this.#slowMs;
    return new Promise((resolve, reject) => {
      this.#context.after(this.#freeAtMs - issuedMs, () => {
        write();
        if (this.full) {
          reject(new Error('no space left on the disk'));
          return;
        }
        this.#recent.push(this.#context.nowMs() - issuedMs);
        if (this.#recent.length > recentSyncs) this.#recent.shift();
        resolve();
      });
    });
  }
}
