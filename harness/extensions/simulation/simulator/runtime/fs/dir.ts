import type { Dirent } from 'node:fs';
import type { SimulatedProcess } from '../simulated-process.ts';
import { toOptions, toPath } from './arguments.ts';
import type { Descriptors } from './descriptors.ts';
import { codedError } from './errors.ts';
import { listDirectory } from './path-calls.ts';
import { runAsPromise, runLater, runNow, type Steps } from './steps.ts';

type Callback<T> = (error: Error | null, result?: T) => void;

/** Node's `fs.Dir`. It lists the entries that existed when it was opened. */
export class Dir {
  readonly path: string;
  readonly #process: SimulatedProcess;
  #entries: Iterator<Dirent, undefined> | undefined;

  constructor(process: SimulatedProcess, path: string, entries: readonly Dirent[]) {
    this.#process = process;
    this.path = path;
    this.#entries = entries.values();
  }

  read(callback?: Callback<Dirent | null>): Promise<Dirent | null> | undefined {
    return this.#run(this.#read(), callback);
  }

  readSync(): Dirent | null {
    return runNow(this.#process, this.#read());
  }

  close(callback?: Callback<void>): Promise<void> | undefined {
    return this.#run(this.#close(), callback);
  }

  closeSync(): void {
    runNow(this.#process, this.#close());
  }

  async *entries(): AsyncGenerator<Dirent> {
    try {
      for (let entry = await this.read(); entry; entry = await this.read()) yield entry;
    } finally {
      await this.close();
    }
  }

  [Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    return this.entries();
  }

  [Symbol.dispose](): void {
    this.#entries = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#entries !== undefined) await this.close();
  }

  #run<T>(steps: Steps<T>, callback: Callback<T> | undefined): Promise<T> | undefined {
    return callback === undefined ? runAsPromise(this.#process, steps) : void runLater(this.#process, steps, callback);
  }

  get #openEntries(): Iterator<Dirent, undefined> {
    if (this.#entries === undefined) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed');
    return this.#entries;
  }

  *#read(): Steps<Dirent | null> {
    const entry = this.#openEntries.next().value ?? null;
    yield 0;
    return entry;
  }

  *#close(): Steps {
    yield 0;
    if (this.#openEntries) this.#entries = undefined;
  }
}

export function* opendir(files: Descriptors, path: unknown, options?: unknown): Steps<Dir> {
  const entries = yield* listDirectory(files, 'opendir', path, { ...toOptions(options), withFileTypes: true });
  return new Dir(files.process, toPath(path), entries as Dirent[]);
}
