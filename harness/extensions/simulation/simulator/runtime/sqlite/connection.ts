/** Runs one connection of a native SQLite library on a process's volume, clock and randomness. */
import { randomUUID } from 'node:crypto';
import { devNull } from 'node:os';
import { unescape as decode } from 'node:querystring';
import { pathToFileURL } from 'node:url';
import type { AnyFunction } from '../builtins/copies.ts';
import { outsideSimulation } from '../current.ts';
import type { Descriptors } from '../fs/descriptors.ts';
import { Errno, fail } from '../fs/errors.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { DatabaseFile, type DatabaseUser, refuseHostError } from './database-file.ts';
import { type Original, type SqlFunction, simulatedFunctions } from './functions.ts';
import { fileFunction, type Sql, splitSql } from './sql.ts';

/** The differences between the libraries. Its functions bypass the simulation. */
export interface Driver {
  readonly library: string;
  /** Whether a name that starts with `file:` is a URI. */
  readonly hasUris: boolean;
  readonly original: Original;
  /** Called before each use of the native connection. */
  enter?(): void;
  exec(sql: string): void;
  prepare(sql: string): { all(): object[] };
  define(definition: SqlFunction): void;
  isInTransaction(): boolean;
  close(): void;
  /** Such as `SQLITE_BUSY`. */
  codeOf(error: object): string | undefined;
  diskFullError(message: string): Error;
}

/** Makes SQLite report its own error for a file that the volume cannot open. */
const impossiblePath = `${devNull}/missing`;
/**
 * The values that SQLite really has. A busy timeout would sleep in real time, and an untrusted schema could not call
 * the replaced functions. Both take effect when they are prepared.
 */
const fixedPragmas: Readonly<Record<string, number>> = { busy_timeout: 0, trusted_schema: 1 };

/** Named in-memory databases are global to the host's process. */
const memorySuffixOf = (): string => outsideSimulation(randomUUID);

function openConnectionsOf(process: SimulatedProcess): Set<Connection> {
  const connections = new Set<Connection>();
  process.onExit(() => {
    for (const connection of connections) connection.kill();
  });
  return connections;
}

/** Overrides a method of one native object, if its version has it. */
export function intercept(
  target: object,
  name: string,
  replace: (real: AnyFunction, args: unknown[]) => unknown,
): void {
  const method = Reflect.get(target, name) as AnyFunction | undefined;
  if (method === undefined) return;
  const value = (...args: unknown[]): unknown => replace(method.bind(target), args);
  Object.defineProperty(target, name, { value, writable: true, configurable: true });
}

export class Connection implements DatabaseUser {
  readonly process: SimulatedProcess;
  readonly library: string;
  /** True during the simulation's own statements, which the program's logger and authorizer must not see. */
  isInternal = false;
  readonly #files: Descriptors;
  readonly #driver: Driver;
  /** The schema of each file. The target of a backup has none. */
  readonly #schemas = new Map<DatabaseFile, string | undefined>();
  readonly #iterators = new Set<() => void>();
  /** The program's values of `fixedPragmas`. */
  readonly #pragmas = { ...fixedPragmas };
  #isOpen = false;
  #depth = 0;
  /** The path that was last opened, for SQLite's message if that fails. */
  #lastPath = '';
  #nowMs: number | undefined;

  constructor(files: Descriptors, driver: Driver) {
    this.process = files.process;
    this.library = driver.library;
    this.#files = files;
    this.#driver = driver;
  }

  /** `openNative` receives the name on the host, and must set no busy timeout. */
  open(name: string, creates: boolean, timeoutMs: number, openNative: (name: string) => void): void {
    const { process } = this;
    if (!process.isAlive) throw new Error('the process has exited');
    this.#driver.enter?.();
    try {
      openNative(this.#hostName(name, creates, 'main'));
    } catch (error) {
      this.#release([...this.#schemas.keys()]);
      throw error;
    }
    this.#isOpen = true;
    this.#pragmas.busy_timeout = timeoutMs;
    process.local(openConnectionsOf).add(this);
    const nowMs = (): number => (this.#nowMs ??= process.readWallMs());
    for (const definition of simulatedFunctions(process, this.#driver.original, nowMs)) this.#driver.define(definition);
    const call = (file: unknown) => (file === null ? null : this.#hostName(String(file), true, ''));
    this.#driver.define({ name: fileFunction, arity: 1, isDeterministic: false, call });
  }

  close(): void {
    this.#driver.close();
    this.#isOpen = false;
    this.process.local(openConnectionsOf).delete(this);
    this.#release([...this.#schemas.keys()]);
  }

  /** Leaves the files as they are, without a rollback or a checkpoint. */
  kill(): void {
    this.#isOpen = false;
    // A connection cannot be closed from within one of its callbacks.
    this.#release([...this.#schemas.keys()], () => this.#depth === 0 && this.#closeAbruptly());
  }

  exec(source: string): void {
    for (const sql of splitSql(source)) this.run(sql, () => this.#driver.exec(sql.text));
  }

  prepare<T extends object>(source: string, prepareNative: (text: string) => T): T {
    const statements = splitSql(source);
    const sql = statements[0]!;
    // Many pragmas take effect when they are prepared.
    const statement = this.run({ pragma: sql.pragma }, () =>
      prepareNative(statements.map(({ text }) => text).join('')),
    );
    return this.adopt(statement, () => sql);
  }

  /** Intercepts the methods that execute a statement. */
  adopt<T extends object>(statement: T, sqlOf: (args: unknown[]) => Sql): T {
    for (const name of ['run', 'get', 'all'])
      intercept(statement, name, (real, args) => this.run(sqlOf(args), () => real(...args)));
    intercept(statement, 'iterate', (real, args) => {
      const sql = sqlOf(args);
      const iterator = this.run({ writes: sql.writes }, () => real(...args)) as Iterator<unknown>;
      const finish = iterator.return!.bind(iterator);
      this.#iterators.add(finish);
      for (const name of ['next', 'return'])
        intercept(iterator, name, (step) => {
          const result = this.run({ ...sql, writes: false }, step) as IteratorResult<unknown>;
          if (result.done) this.#iterators.delete(finish);
          return result;
        });
      return iterator;
    });
    return statement;
  }

  /** Makes a native call that may read or write the database. */
  run<T>(sql: Partial<Sql>, call: () => T): T {
    this.#driver.enter?.();
    if (!this.#isOpen) return call();
    if (sql.hasClockInSchema)
      this.process.refuse(
        'reads the clock in an index, CHECK or generated column, which SQLite forbids',
        'use a trigger',
      );
    if (sql.writes && this.#schemas.size > 0 && this.#files.volume.refusesWrite())
      throw this.#driver.diskFullError('database or disk is full');
    if (this.#depth++ === 0) this.#nowMs = undefined;
    try {
      const result = this.#withPragma(sql.pragma, call);
      return sql.listsFiles ? this.withVolumePaths(result) : result;
    } catch (error) {
      this.#onError(error);
      throw error;
    } finally {
      if (--this.#depth === 0) this.#afterCall(sql);
    }
  }

  /** Returns the name on the host for the target of a backup, and a function to call once SQLite has closed it. */
  openTarget(name: string): [hostName: string, release: () => void] {
    const before = new Set(this.#schemas.keys());
    const hostName = this.#hostName(name, true, undefined);
    const added = [...this.#schemas.keys()].filter((file) => !before.has(file));
    return [hostName, () => this.#release(added)];
  }

  /** Replaces the names of scratch files in a value or, in place, in rows. */
  withVolumePaths<T>(value: T): T {
    for (const { scratchPath, path } of this.#schemas.keys()) if (value === scratchPath) return path as T;
    if (typeof value === 'object' && value !== null)
      for (const [key, inner] of Object.entries(value)) Reflect.set(value, key, this.withVolumePaths(inner));
    return value;
  }

  refuseExtension(): never {
    return this.process.refuse(
      'loads a native extension of SQLite (loadExtension)',
      'define its functions in JavaScript',
    );
  }

  #afterCall({ changesFiles }: Partial<Sql>): void {
    if (!this.process.isAlive) this.#closeAbruptly();
    if (!this.#isOpen) return;
    if (changesFiles) {
      const attached = new Map(this.#query('PRAGMA database_list').map(([, schema, path]) => [path, String(schema)]));
      for (const [file, schema] of this.#schemas)
        if (attached.has(file.scratchPath)) this.#schemas.set(file, attached.get(file.scratchPath));
        else if (schema !== undefined) this.#release([file]);
    }
    if (this.#driver.isInTransaction()) return;
    for (const [file, schema] of this.#schemas)
      if (schema !== undefined)
        file.afterTransaction(this.process, () => this.#readPragma(`"${schema.replaceAll('"', '""')}".synchronous`));
  }

  #withPragma<T>(pragma: string | undefined, call: () => T): T {
    if (pragma === undefined) return call();
    if (/_store_directory$|^hard_heap_limit$/.test(pragma))
      this.process.refuse(`configures SQLite for all nodes (PRAGMA ${pragma})`, 'remove the pragma');
    if (!Object.hasOwn(fixedPragmas, pragma)) return call();
    this.#internally(() => this.#driver.prepare(`PRAGMA ${pragma} = ${this.#pragmas[pragma]}`));
    try {
      return call();
    } finally {
      this.#pragmas[pragma] = this.#readPragma(pragma);
      this.#internally(() => this.#driver.prepare(`PRAGMA ${pragma} = ${fixedPragmas[pragma]}`));
    }
  }

  #onError(error: unknown): void {
    if (!(error instanceof Error)) return;
    if (error.message.endsWith(impossiblePath))
      error.message = error.message.replace(impossiblePath, () => this.#lastPath);
    const code = this.#driver.codeOf(error);
    const files = [...this.#schemas.keys()];
    if (code?.startsWith('SQLITE_IOERR') || (code === 'SQLITE_FULL' && this.#readPragma('max_page_count') > 1e9))
      refuseHostError(this.process, error);
    if (code !== 'SQLITE_BUSY' || this.#pragmas.busy_timeout === 0) return;
    // Another process could release its lock during the wait, but cannot run before this call returns.
    if (files.some(({ users }) => [...users].some((user) => user.process !== this.process && user.mayHoldLock)))
      this.process.refuse(
        'waits for a database lock that another process or thread holds',
        'end each transaction in the callback that begins it',
      );
    this.process.loop.block(this.#pragmas.busy_timeout!);
  }

  get mayHoldLock(): boolean {
    return this.#iterators.size > 0 || this.#driver.isInTransaction();
  }

  #hostName(name: string, creates: boolean, schema: string | undefined): string {
    if (name === '' || name === ':memory:') return name;
    const uri = this.#driver.hasUris ? /^file:(?:\/\/[^/]*)?([^?#]*)\??([^#]*)/.exec(name) : null;
    if (uri === null) return this.#acquire(name, creates, schema);
    const path = decode(uri[1]!);
    const query = new URLSearchParams(uri[2]);
    if (path === '') return name;
    if (path === ':memory:') query.set('mode', 'memory');
    if (query.get('mode') === 'memory' || query.get('vfs') === 'memdb')
      return `file:${uri[1]}-${this.process.local(memorySuffixOf)}?${query}`;
    return `${pathToFileURL(this.#acquire(path, creates && (query.get('mode') ?? 'rwc') === 'rwc', schema))}?${query}`;
  }

  #acquire(path: string, creates: boolean, schema: string | undefined): string {
    const { paths } = this.#files;
    this.#lastPath = path;
    try {
      const place = paths.observe('opens the database', path, true);
      const inode = place.inode ?? (creates ? paths.createFile(place, 0o644) : fail('ENOENT'));
      if (inode.kind !== 'file') return impossiblePath;
      const file =
        inode.database instanceof DatabaseFile
          ? inode.database
          : new DatabaseFile(this.#files, place.directory, place.name);
      // Two copies of SQLite in one real process do not see each other's locks.
      for (const { library } of file.users)
        if (library !== this.library)
          this.process.refuse(`opens ${file.path} with both ${library} and ${this.library}`, 'use one of them');
      file.users.add(this);
      if (!this.#schemas.has(file)) this.#schemas.set(file, schema);
      return file.scratchPath;
    } catch (error) {
      if (error instanceof Errno) return impossiblePath;
      throw error;
    }
  }

  #release(files: readonly DatabaseFile[], closeNative?: () => void): void {
    const removals = files.map((file) => file.release(this));
    for (const file of files) this.#schemas.delete(file);
    closeNative?.();
    for (const remove of removals) remove();
  }

  #closeAbruptly(): void {
    for (const finish of this.#iterators) {
      try {
        finish();
      } catch {
        // The program has already finalized its statement.
      }
    }
    this.#driver.close();
  }

  #internally<T>(work: () => T): T {
    this.isInternal = true;
    try {
      return work();
    } finally {
      this.isInternal = false;
    }
  }

  #query(sql: string): unknown[][] {
    return this.#internally(() => this.#driver.prepare(sql).all()).map(Object.values);
  }

  #readPragma(name: string): number {
    return Number(this.#query(`PRAGMA ${name}`)[0]![0]);
  }
}
