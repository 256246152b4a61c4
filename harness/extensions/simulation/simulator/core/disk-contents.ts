import type { IsIntact } from '../../../../../system-under-test/contract/world.ts';
import { encodeRecord, scanRecords } from '../../../../../system-under-test/kit/world/record.ts';

/** A log whose tail has been serialized to its on-disk format. */
interface DamagedLog {
  readonly intact: readonly unknown[];
  readonly end: Buffer;
}

/**
 * The part of a node's disk that survives a crash. Written values are immutable, so they are stored by reference. Only
 * data that is about to be corrupted is serialized, and later parsed again.
 */
export class DiskContents {
  readonly files = new Map<string, unknown>();
  readonly #logs = new Map<string, unknown[]>();
  /** Corrupted logs that have not been read since. */
  readonly #damaged = new Map<string, DamagedLog>();
  /** The originals of logs in which a bit was flipped. */
  readonly #unflipped = new Map<string, DamagedLog>();

  /** Truncates a torn tail. Any other corruption throws, on this and every later read. */
  readLog(name: string, isIntact?: IsIntact): readonly unknown[] {
    const damaged = this.#damaged.get(name);
    if (damaged !== undefined) {
      this.#logs.set(name, [...damaged.intact, ...scanRecords(damaged.end, isIntact).values]);
      this.#damaged.delete(name);
    }
    return this.#logs.get(name)?.slice() ?? [];
  }

  hasLog(name: string): boolean {
    return this.#logs.has(name);
  }

  add(name: string, records: readonly unknown[]): void {
    const log = this.#logs.get(name);
    if (log === undefined) this.#logs.set(name, [...records]);
    else for (const record of records) log.push(record);
  }

  replace(name: string, records: readonly unknown[]): void {
    this.#logs.set(name, [...records]);
  }

  /** `change` receives the last record. */
  tear(name: string, change: (end: Buffer) => Buffer): void {
    const { intact, end } = this.#damaged.get(name) ?? this.#asBytes(name, 1);
    this.#damaged.set(name, { intact, end: change(end) });
  }

  /** Returns false, and leaves the log unchanged, if `change` returns undefined. */
  flip(name: string, change: (log: Buffer) => Buffer | undefined): boolean {
    const { intact, end } = this.#damaged.get(name) ?? this.#asBytes(name, Number.POSITIVE_INFINITY);
    const log = Buffer.concat([...intact.map(encodeRecord), end]);
    const flipped = change(log);
    if (flipped === undefined) return false;
    this.#damaged.set(name, { intact: [], end: flipped });
    this.#unflipped.set(name, { intact, end });
    return true;
  }

  /** Like `flip`, but permanent. */
  rot(name: string, change: (log: Buffer) => Buffer | undefined): boolean {
    const { intact, end } = this.#damaged.get(name) ?? this.#asBytes(name, Number.POSITIVE_INFINITY);
    const rotten = change(Buffer.concat([...intact.map(encodeRecord), end]));
    if (rotten !== undefined) this.#damaged.set(name, { intact: [], end: rotten });
    return rotten !== undefined;
  }

  /** Undoes `flip`. */
  restore(name: string): void {
    const log = this.#unflipped.get(name);
    if (log !== undefined) this.#damaged.set(name, log);
    this.#unflipped.delete(name);
  }

  #asBytes(name: string, last: number): DamagedLog {
    const records = this.#logs.get(name) ?? [];
    const from = Math.max(0, records.length - last);
    return { intact: records.slice(0, from), end: Buffer.concat(records.slice(from).map(encodeRecord)) };
  }
}
