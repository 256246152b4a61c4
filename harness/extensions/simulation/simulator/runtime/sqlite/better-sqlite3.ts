/** Wraps the addon of better-sqlite3. The package's JavaScript runs unchanged in each process. */
import { dlopen, env } from 'node:process';
import type { AnyFunction } from '../builtins/copies.ts';
import { outsideSimulation } from '../current.ts';
import type { Descriptors } from '../fs/descriptors.ts';
import { Connection, intercept } from './connection.ts';
import { type Original, originalsOf } from './functions.ts';

interface NativeStatement {
  all(): object[];
  get(): unknown;
  safeIntegers(): this;
}

interface NativeDatabase {
  readonly open: boolean;
  readonly inTransaction: boolean;
  prepare(sql: string, owner: object, isPragma: boolean, explains: boolean): NativeStatement;
  exec(sql: string): void;
  function(call: unknown, name: string, arity: number, bigints: 1, isDeterministic: boolean, isDirect: boolean): void;
  close(): void;
}

type OpenArguments = [
  name: string,
  givenName: string,
  isAnonymous: boolean,
  isReadOnly: boolean,
  mustExist: boolean,
  timeoutMs: number,
  logger: AnyFunction | null,
  serialized: unknown,
  ...descriptors: unknown[],
];

interface Addon {
  readonly Database: { new (...args: OpenArguments): NativeDatabase; readonly prototype: NativeDatabase };
  /** Since version 13. Its first argument is also the class of errors. */
  readonly initialize?: AnyFunction;
  readonly setErrorConstructor?: AnyFunction;
}

interface Library {
  readonly addon: Addon;
  readonly original: Original;
  /** The arguments with which the addon was last initialized. */
  setup?: readonly unknown[];
}

/** An addon cannot be unloaded, so all processes of a thread share one instance. */
const libraries = new Map<string, Library>();

function load(file: string): Library {
  const module = { exports: {} as Addon };
  outsideSimulation(() => dlopen(module, file));
  const addon = module.exports;
  let plain: NativeDatabase | undefined;
  const original = originalsOf((sql) => {
    plain ??= new addon.Database(':memory:', '', true, false, false, 0, null, null, null, null);
    return plain.prepare(sql, {}, false, false).safeIntegers();
  });
  return { addon, original };
}

function openDatabase(files: Descriptors, library: Library, setup: readonly unknown[], args: OpenArguments): object {
  const [name, givenName, isAnonymous, isReadOnly, mustExist, timeoutMs, logger, ...rest] = args;
  if (typeof rest[1] === 'number') files.process.refuse('opens a database by a file descriptor', 'pass its path');
  const { addon, original } = library;
  const native = addon.Database.prototype;
  let database!: NativeDatabase;
  const connection = new Connection(files, {
    library: 'better-sqlite3',
    hasUris: env.SQLITE_USE_URI === '1',
    original,
    enter() {
      if (library.setup !== setup) (addon.initialize ?? addon.setErrorConstructor)!(...setup);
      library.setup = setup;
    },
    exec: (sql) => native.exec.call(database, sql),
    prepare: (sql) => native.prepare.call(database, sql, {}, false, false),
    define: ({ call, name, arity, isDeterministic }) => database.function(call, name, arity, 1, isDeterministic, false),
    isInTransaction: () => database.inTransaction,
    close: () => native.close.call(database),
    codeOf: (error) => String(Reflect.get(error, 'code')),
    diskFullError: (message) => Reflect.construct(setup[0] as AnyFunction, [message, 'SQLITE_FULL']),
  });
  const log = logger && ((sql: unknown) => connection.isInternal || logger(sql));
  connection.open(name, !isReadOnly && !mustExist, timeoutMs, (hostName) => {
    database = new addon.Database(hostName, givenName, isAnonymous, isReadOnly, mustExist, 0, log, ...rest);
  });
  intercept(database, 'close', () => connection.close());
  intercept(database, 'loadExtension', () => connection.refuseExtension());
  intercept(database, 'exec', (exec, [sql]) => (typeof sql === 'string' ? connection.exec(sql) : exec(sql)));
  intercept(database, 'prepare', (prepare, [sql, ...options]) =>
    typeof sql === 'string' ? connection.prepare(sql, (text) => prepare(text, ...options) as object) : prepare(sql),
  );
  intercept(database, 'backup', (start, [owner, schema, target, isNew]) => {
    if (!database.open) return start(owner, schema, '', false);
    const [hostName, release] = connection.openTarget(target as string);
    const backup = connection.run({}, () => start(owner, schema, hostName, isNew)) as object;
    intercept(backup, 'transfer', (transfer, [pages]) => connection.run({ writes: true }, () => transfer(pages)));
    intercept(backup, 'close', (close) => {
      close();
      release();
    });
    return backup;
  });
  return database;
}

export function betterSqliteAddonOf(files: Descriptors, file: string): object {
  if (!libraries.has(file)) libraries.set(file, load(file));
  const library = libraries.get(file)!;
  let setup: readonly unknown[] = [];
  return {
    ...library.addon,
    [library.addon.initialize ? 'initialize' : 'setErrorConstructor'](...args: unknown[]): void {
      setup = args;
    },
    Database: function Database(...args: OpenArguments): object {
      return openDatabase(files, library, setup, args);
    },
  };
}
