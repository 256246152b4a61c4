import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import type { HistorySink } from './recorder.ts';

/** Far more than one event loop turn normally produces. Beyond it, a turn's events are written in several chunks. */
const bufferChars = 256 * 1024;

/**
 * The history file, appended to during the run. The events of one event loop turn are written together before the next
 * turn, so a killed harness loses nothing that a later event could depend on.
 *
 * A write error is reported once. Unwritten events stay in memory, so that the whole history can still be checked.
 */
export class HistoryFile implements HistorySink {
  readonly #path: string;
  readonly #file: number;
  readonly #onWriteError: (error: unknown) => void;
  readonly #write: typeof writeSync;
  readonly #unwritten: Uint8Array[] = [];
  #lines = '';
  #scheduled = false;
  #isClosed = false;

  constructor(path: string, onWriteError: (error: unknown) => void, write = writeSync) {
    this.#path = path;
    this.#file = openSync(path, 'ax');
    this.#onWriteError = onWriteError;
    this.#write = write;
  }

  append(line: string): void {
    this.#lines += `${line}\n`;
    if (this.#lines.length > bufferChars) this.flush();
    if (this.#scheduled) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      this.flush();
    });
  }

  flush(): void {
    if (this.#lines === '') return;
    const bytes = Buffer.from(this.#lines);
    this.#lines = '';
    let at = 0;
    try {
      while (this.#unwritten.length === 0 && at < bytes.length) at += this.#write(this.#file, bytes, at);
    } catch (error) {
      this.#onWriteError(error);
    }
    if (at < bytes.length) this.#unwritten.push(bytes.subarray(at));
  }

  /** Idempotent. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.flush();
    closeSync(this.#file);
  }

  /** The file's contents plus any unwritten events. This is the only input of the checkers. */
  readBack(): Uint8Array {
    this.flush();
    return this.#unwritten.length === 0
      ? readFileSync(this.#path)
      : Buffer.concat([readFileSync(this.#path), ...this.#unwritten]);
  }
}
