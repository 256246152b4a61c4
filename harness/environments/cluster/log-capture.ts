/**
 * The only writer of the logs in a run's directory. A process appends its output to a file that has no name, so it never
 * waits for the harness, and the kernel discards that file however the run ends. Verdicts, triggers and exit messages read
 * it without delay. The stored log is a redacted copy.
 */
import {
  appendFileSync,
  closeSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';

export interface LogRedactor {
  text(text: string): string;
  /** Changes when it has learned a secret. */
  readonly revision: number;
}

const copyIntervalMs = 250;
/** Per log and interval, because the event loop also orders the history. The end of the run copies the rest. */
const maxLiveBytes = 64 * 1024;
const blockBytes = 4 * 2 ** 20;
const newline = 0x0a;
const unfinishedKey = /-----BEGIN [A-Z ]*PRIVATE KEY-----(?:(?!-----END )[\s\S]){0,16384}$/;

class CapturedLog {
  /** On macOS, all users of a descriptor share its mode, so each mode has its own. */
  readonly appending: number;
  readonly seeking: number;
  readonly #path: string;
  readonly #redactor: LogRedactor;
  #copiedBytes = 0;
  #seenBytes = 0;
  #revision: number;

  constructor(path: string, redactor: LogRedactor) {
    const temporary = `${path}.${process.pid}.tmp`;
    this.appending = openSync(temporary, 'ax');
    try {
      this.seeking = openSync(temporary, 'r+');
    } finally {
      unlinkSync(temporary);
    }
    // A resumed command continues its logs.
    appendFileSync(this.appending, readFileSync(path, { flag: 'a+' }));
    this.#copiedBytes = fstatSync(this.seeking).size;
    this.#path = path;
    this.#redactor = redactor;
    this.#revision = redactor.revision;
  }

  /** Stays one interval behind, because a node may log a credential before its response shows it to the harness. */
  copySome(): void {
    const { size } = fstatSync(this.seeking);
    const end = Math.min(this.#seenBytes, size);
    this.#seenBytes = size;
    const isOutdated = this.#revision !== this.#redactor.revision && this.#copiedBytes <= maxLiveBytes;
    // A log that has reached its size limit shrinks.
    if (isOutdated || size < this.#copiedBytes) this.#restart();
    this.#append(completePart(this.#read(Math.min(end - this.#copiedBytes, maxLiveBytes))));
  }

  /** Starts again, with all the secrets of the run. */
  copyAll(): void {
    this.#restart();
    const { size } = fstatSync(this.seeking);
    while (this.#copiedBytes < size) {
      const rest = size - this.#copiedBytes;
      const block = rest > blockBytes ? completePart(this.#read(blockBytes)) : undefined;
      const bytes = block?.length ? block : this.#read(rest);
      if (bytes.length === 0) return;
      this.#append(bytes);
    }
  }

  close(): void {
    closeSync(this.appending);
    closeSync(this.seeking);
  }

  #restart(): void {
    writeFileSync(this.#path, '');
    this.#copiedBytes = 0;
    this.#revision = this.#redactor.revision;
  }

  #read(length: number): Buffer {
    const buffer = Buffer.allocUnsafe(Math.max(length, 0));
    return buffer.subarray(0, readSync(this.seeking, buffer, 0, buffer.length, this.#copiedBytes));
  }

  #append(bytes: Buffer): void {
    if (bytes.length === 0) return;
    const text = bytes.toString();
    const redacted = this.#redactor.text(text);
    appendFileSync(this.#path, redacted === text ? bytes : redacted);
    this.#copiedBytes += bytes.length;
  }
}

/** Whole lines and whole private keys, because a part of a secret would not be recognized. */
function completePart(bytes: Buffer): Buffer {
  const lines = bytes.subarray(0, bytes.lastIndexOf(newline) + 1);
  const key = unfinishedKey.exec(lines.toString('latin1'));
  return key === null ? lines : lines.subarray(0, lines.lastIndexOf(newline, key.index) + 1);
}

/** By directory. */
const captures = new Map<string, LogCapture>();

/** Captures the logs in a directory until it is disposed. */
export class LogCapture implements Disposable {
  readonly redactor: LogRedactor;
  readonly #directory: string;
  readonly #logs = new Map<string, CapturedLog>();
  #timer: NodeJS.Timeout | undefined;

  constructor(directory: string, redactor: LogRedactor) {
    this.#directory = directory;
    this.redactor = redactor;
    captures.set(directory, this);
  }

  /** Starts to copy new output, for a user who follows a log and for a run that is killed. */
  follow(): this {
    this.#timer ??= setInterval(() => {
      for (const log of this.#logs.values()) ignoringDiskErrors(() => log.copySome());
    }, copyIntervalMs).unref();
    return this;
  }

  find(path: string): CapturedLog | undefined {
    return this.#logs.get(path);
  }

  open(path: string): CapturedLog {
    const log = this.#logs.get(path) ?? new CapturedLog(path, this.redactor);
    this.#logs.set(path, log);
    return log;
  }

  /** Completes the stored logs. */
  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    captures.delete(this.#directory);
    for (const log of this.#logs.values()) {
      ignoringDiskErrors(() => log.copyAll());
      log.close();
    }
    this.#logs.clear();
  }
}

/** A log that cannot be stored must not hide a verdict. The writers of the run's records report a full disk. */
function ignoringDiskErrors(write: () => void): void {
  try {
    write();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
  }
}

/** The path at which this process appends output to a log. Without a capture, as inside a container, the log itself. */
export function outputPathOf(log: string): string {
  const captured = captures.get(dirname(log))?.open(log);
  return captured === undefined ? log : `/dev/fd/${captured.appending}`;
}

/** The path at which this process reads the complete and unredacted output. */
export function rawPathOf(log: string): string {
  const captured = captures.get(dirname(log))?.find(log);
  return captured === undefined ? log : `/dev/fd/${captured.seeking}`;
}

/** For a quotation of the raw output. */
export const redactedAsIn = (log: string, text: string): string =>
  captures.get(dirname(log))?.redactor.text(text) ?? text;
