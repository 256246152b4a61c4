/** Recognizes the calls that would change a database file of the developer. */
import { closeSync, constants, existsSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { type StorageRule, storageRules } from '../../../../../../environments/tracer/disk/calls.ts';
import { openFlagsOf, pathOf } from '../../../../../../environments/tracer/disk/changes.ts';
import type { TraceEvent } from '../../../../../../environments/tracer/protocol.ts';
import { defined } from '../../../../../../support/defined.ts';
import { isWithin } from '../../../../../../support/paths.ts';

const { O_WRONLY, O_RDWR, O_CREAT, O_TRUNC, O_EXCL, O_APPEND, O_NOFOLLOW } = constants;
const writes = O_WRONLY | O_RDWR | O_CREAT | O_TRUNC;
/** SQLite opens a database with these flags, whatever its name is. See `unixOpen` in its os_unix.c. */
const sqliteFlags = O_RDWR | O_CREAT | O_NOFOLLOW;
const sqliteHeader = 'SQLite format 3\0';

const databaseName = /\.(sqlite3?|db3?|s3db|duckdb)$/i;
/** SQLite creates these for a reader too. */
const sidecarName = /-(wal|shm|journal)$/;
/** Locking libraries use SQLite's flags. */
const lockName = /[./](lock|lck|pid)$/;
/** Development tools keep their own state in SQLite. */
const toolState = /\/(node_modules|\.nx|\.\w+_cache)\/|\/\.(coverage|testmondata)[^/]*$/;

/** The calls that open a file for writing, or that remove or replace one. */
export const fileRules: readonly StorageRule[] = storageRules
  .filter(({ name }) => /^(open|creat|truncate|rename|unlink)/.test(name))
  .map((rule) => ({
    ...rule,
    action: 'pass',
    ...(rule.when && { when: [{ argument: rule.detail!, mask: writes }] }),
  }));

export class DatabaseFiles {
  readonly #folder: string;
  readonly #project: string;
  readonly #own: string | undefined;
  readonly #temporary = [tmpdir(), '/tmp'].filter((path) => existsSync(path)).map((path) => realpathSync(path));
  /** The databases that were refused. SQLite then opens them for reading. */
  readonly #found = new Set<string>();

  /** The commands run in `folder`. `own` has the data of the run. */
  constructor(folder: string, own: string | undefined) {
    this.#folder = realpathSync(folder);
    this.#project = repositoryOf(this.#folder) ?? this.#folder;
    this.#own = own && realpathSync(own);
  }

  /** The database that a call of `fileRules` would change, if any, relative to the folder. */
  changedBy(event: TraceEvent): string | undefined {
    const rule = defined(
      fileRules.find(({ call }) => call === event.call),
      'only calls with a rule are intercepted',
    );
    const flags = rule.effect === 'open' ? openFlagsOf(event, rule) : undefined;
    if (flags !== undefined && (flags & writes) === 0) return undefined;
    const found = rule
      .paths!.map((argument) => Buffer.from(pathOf(event, argument, rule.effect !== 'name'), 'latin1').toString())
      .find((path) => this.#isProtected(path) && this.#isDatabase(path, flags));
    if (found === undefined) return undefined;
    this.#found.add(found);
    return relative(this.#folder, found);
  }

  #isProtected(path: string): boolean {
    if (path === '' || (this.#own !== undefined && isWithin(path, this.#own))) return false;
    if (isWithin(path, this.#project)) return !toolState.test(`/${relative(this.#project, path)}`);
    const isScratch = [...this.#temporary, '/var/tmp', '/dev', '/proc'].some((one) => isWithin(path, one));
    // Package managers keep their indexes in the hidden directories of the home.
    return !isScratch && !toolState.test(path) && !path.startsWith(`${homedir()}/.`);
  }

  /** `flags` are undefined unless the call opens the file. */
  #isDatabase(path: string, flags: number | undefined): boolean {
    if (sidecarName.test(path)) return this.#found.has(path.replace(sidecarName, ''));
    const header = headerOf(path);
    if (header === sqliteHeader) return true;
    if (header === undefined && flags === undefined) return false;
    if (databaseName.test(path)) return true;
    const isLikeSqlite = ((flags ?? 0) & (writes | O_EXCL | O_APPEND | O_NOFOLLOW)) === sqliteFlags;
    return !header && isLikeSqlite && !lockName.test(path);
  }
}

function repositoryOf(directory: string): string | undefined {
  // A home that is under version control is no project.
  if (directory === homedir() || directory === '/') return undefined;
  return existsSync(join(directory, '.git')) ? directory : repositoryOf(dirname(directory));
}

/** Undefined unless the path is a readable regular file. */
function headerOf(path: string): string | undefined {
  let file: number | undefined;
  try {
    if (!statSync(path).isFile()) return undefined;
    file = openSync(path, 'r');
    const bytes = Buffer.alloc(sqliteHeader.length);
    return bytes.toString('latin1', 0, readSync(file, bytes));
  } catch {
    return undefined;
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
