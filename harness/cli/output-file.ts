/** Writes to the paths that the user names. An existing file is changed only if it is an earlier output of faultline. */
import {
  closeSync,
  existsSync,
  lstatSync,
  openSync,
  readSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { temporaryBeside, writeFileAtomic } from '../store/atomic-file.ts';
import { UsageError } from '../support/errors.ts';
import { makeWritable } from '../support/host.ts';
import { type Args, text } from './command.ts';

interface Format {
  /** Completes "is not". */
  readonly name: string;
  /** `start` is the beginning of the file. */
  accepts(start: string, path: string): boolean;
  readonly appends?: true;
}

/** See `htmlDocument` and `selfContained`. */
const pageStart =
  /^<!doctype html>\n<html lang="en"><head>.*<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:"/s;

const formats = {
  page: { name: 'a page that faultline wrote', accepts: (start) => pageStart.test(start) },
  junit: {
    name: 'a JUnit file that faultline wrote',
    accepts: (start) => /^<\?xml [^>]*>\n<testsuites name="faultline[ "]/.test(start),
  },
  // Appending keeps the text of other tools, but would damage a file of another format.
  summary: {
    name: 'a Markdown file',
    accepts: (start, path) =>
      start.startsWith('### faultline') || /\.(md|markdown)$/i.test(path) || path === process.env.GITHUB_STEP_SUMMARY,
    appends: true,
  },
} satisfies Record<string, Format>;

type FormatName = keyof typeof formats;

const startBytes = 8192;

export class OutputFile {
  readonly path: string;
  readonly #format: Format;
  readonly #origin: string;

  /** Creates the directory. `origin` begins each message. @throws UsageError, so that no work is done in vain */
  constructor(path: string, format: FormatName, origin: string) {
    this.path = path;
    this.#format = formats[format];
    this.#origin = origin;
    try {
      if (isStream(path)) return;
      const target = this.#target();
      makeWritable(dirname(target));
      const probe = temporaryBeside(target);
      writeFileSync(probe, '');
      rmSync(probe);
    } catch (error) {
      if (error instanceof UsageError) throw error;
      throw new UsageError(`${origin}: cannot write '${path}': ${(error as Error).message}`, { cause: error });
    }
  }

  /** Undefined if the option is not given. @throws UsageError */
  static of(args: Args, option: string, format: FormatName): OutputFile | undefined {
    const path = text(args, option);
    if (path === '') throw new UsageError(`--${option}: expected the path of a file`);
    return path === undefined ? undefined : new OutputFile(path, format, `--${option}`);
  }

  /** @throws UsageError if another file has taken the path meanwhile; a disk error */
  async write(contents: string): Promise<void> {
    if (isStream(this.path)) return appendFile(this.path, contents);
    const write = this.#format.appends ? appendFile : writeFileAtomic;
    await write(this.#target(), contents);
  }

  /** The file behind any links, which a rename would replace. @throws UsageError */
  #target(): string {
    const { path } = this;
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return path;
    if (!existsSync(path)) throw new UsageError(`${this.#origin}: '${path}' is a broken link; name another file`);
    if (statSync(path).isDirectory())
      throw new UsageError(`${this.#origin}: expected a file, but '${path}' is a directory`);
    if (!isReplaceable(path, this.#format))
      throw new UsageError(
        `${this.#origin}: '${path}' exists, and is not ${this.#format.name}; name another file, or delete this one`,
      );
    return realpathSync(path);
  }
}

/** For a page that other code writes. @throws UsageError */
export const requireOwnPage = (path: string): void => void new OutputFile(path, 'page', 'cannot write the report');

/** An empty file, as from `mktemp`, has nothing to lose. */
function isReplaceable(path: string, format: Format): boolean {
  if (!statSync(path).isFile()) return false;
  const file = openSync(path, 'r');
  try {
    const start = Buffer.alloc(startBytes);
    const length = readSync(file, start);
    return length === 0 || format.accepts(start.toString('utf8', 0, length), path);
  } finally {
    closeSync(file);
  }
}

/** A pipe, a terminal, or a descriptor such as `/dev/stdout`, even if the shell has redirected that to a file. */
function isStream(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  return stats.isFIFO() || stats.isCharacterDevice() || /^\/dev\/(std(out|err)|fd\/\d+)$/.test(resolve(path));
}
