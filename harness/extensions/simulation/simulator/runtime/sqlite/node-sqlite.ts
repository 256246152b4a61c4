import type * as Sqlite from 'node:sqlite';
import { type AnyFunction, codedError, copyOf, refusing } from '../builtins/copies.ts';
import { toPath } from '../fs/arguments.ts';
import type { Descriptors } from '../fs/descriptors.ts';
import { descriptorsOf } from '../fs/fs-module.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { Connection, type Driver } from './connection.ts';
import { type Original, originalsOf } from './functions.ts';
import { type Sql, splitSql } from './sql.ts';

interface Session {
  readonly connection: Connection;
  readonly name: string;
  readonly options: Sqlite.DatabaseSyncOptions;
  /** The name on the host is known only while it is open, so each `open` creates a new one. */
  native: Sqlite.DatabaseSync;
}

const busy = 5;
const ioError = 10;
const full = 13;
let original: Original | undefined;

function originalsFor(real: typeof Sqlite): Original {
  const plain = new real.DatabaseSync(':memory:');
  return originalsOf((sql) => {
    const statement = plain.prepare(sql);
    statement.setReadBigInts(true);
    return statement;
  });
}

function driverOf(real: typeof Sqlite, native: () => Sqlite.DatabaseSync): Driver {
  original ??= originalsFor(real);
  return {
    library: 'node:sqlite',
    hasUris: true,
    original,
    exec: (sql) => native().exec(sql),
    prepare: (sql) => native().prepare(sql),
    define({ name, arity, isDeterministic, call }) {
      const options = { deterministic: isDeterministic, varargs: arity < 0, useBigIntArguments: true };
      native().function(name, options, Object.defineProperty(call, 'length', { value: arity }) as () => null);
    },
    isInTransaction: () => native().isTransaction,
    close: () => native().close(),
    codeOf({ errcode = 0 }: { errcode?: number }) {
      if ((errcode & 0xff) === ioError) return 'SQLITE_IOERR';
      return { [busy]: 'SQLITE_BUSY', [full]: 'SQLITE_FULL' }[errcode];
    },
    diskFullError: (errstr) => Object.assign(codedError(Error, 'ERR_SQLITE_ERROR', errstr), { errcode: full, errstr }),
  };
}

function open(real: typeof Sqlite, session: Session): void {
  const { connection, name, options } = session;
  // Throws Node's error.
  if (session.native.isOpen) session.native.open();
  connection.open(name, !options.readOnly, options.timeout ?? 0, (hostName) => {
    session.native = new real.DatabaseSync(hostName, { ...options, open: true, timeout: 0 });
  });
}

function taggedSql({ process }: Connection, strings: unknown): Sql {
  const sql = splitSql(Array.isArray(strings) ? strings.join('?') : '')[0]!;
  return sql.changesFiles ? process.refuse('opens a database file through a tag store', 'use prepare()') : sql;
}

/** A tag store's own `db` is the native connection, and cannot be redefined. */
const withDatabase = (store: object, db: object): object =>
  new Proxy(
    {},
    {
      get(_, key) {
        const value = key === 'db' ? db : Reflect.get(store, key);
        return typeof value === 'function' ? value.bind(store) : value;
      },
    },
  );

type Method = (connection: Connection, native: AnyFunction, args: unknown[]) => unknown;

const unchanged: Method = (_, native, args) => native(...args);
const methods: Readonly<Record<string, Method>> = {
  function: unchanged,
  aggregate: unchanged,
  createSession: unchanged,
  serialize: unchanged,
  enableLoadExtension: unchanged,
  enableDefensive: unchanged,
  close: (connection) => connection.close(),
  exec: (connection, exec, [sql]) => (typeof sql === 'string' ? connection.exec(sql) : exec(sql)),
  prepare: (connection, prepare, [sql, ...options]) =>
    typeof sql === 'string' ? connection.prepare(sql, (text) => prepare(text, ...options) as object) : prepare(sql),
  createTagStore: (connection, create, args) =>
    connection.adopt(create(...args) as object, ([strings]) => taggedSql(connection, strings)),
  applyChangeset: (connection, apply, args) => connection.run({ writes: true }, () => apply(...args)),
  deserialize: (connection, deserialize, args) => connection.run({ changesFiles: true }, () => deserialize(...args)),
  location: (connection, location, args) => connection.withVolumePaths(location(...args)),
  loadExtension: (connection) => connection.refuseExtension(),
  setAuthorizer: (connection, set, [check]) =>
    set(typeof check === 'function' ? (...args: unknown[]) => (connection.isInternal ? 0 : check(...args)) : check),
};

function databaseClassOf(files: Descriptors, real: typeof Sqlite): object {
  return class DatabaseSync {
    readonly #session: Session;

    constructor(...args: ConstructorParameters<typeof real.DatabaseSync>) {
      const [path, options = {}] = args;
      // Validates the arguments.
      const native = new real.DatabaseSync(path, { ...options, open: false });
      if (!('isTransaction' in native)) files.process.refuse('uses an early node:sqlite', 'use Node 22.16 or later');
      const driver = driverOf(real, () => this.#session.native);
      const name = path instanceof URL ? path.href : toPath(path);
      this.#session = { connection: new Connection(files, driver), name, options, native };
      for (const key of Reflect.ownKeys(native))
        Object.defineProperty(this, key, { enumerable: true, get: () => Reflect.get(this.#session.native, key) });
      if (options.open !== false) open(real, this.#session);
    }

    open(): void {
      open(real, this.#session);
    }

    [Symbol.dispose](): void {
      if (this.#session.native.isOpen) this.#session.connection.close();
    }

    static {
      for (const name of Object.getOwnPropertyNames(real.DatabaseSync.prototype)) {
        if (name in DatabaseSync.prototype) continue;
        const method: Method =
          methods[name] ?? refusing(files.process, `uses an unsupported method (DatabaseSync.${name})`);
        Reflect.set(DatabaseSync.prototype, name, function (this: DatabaseSync, ...args: unknown[]) {
          const { connection, native } = this.#session;
          const result = method(connection, Reflect.get(native, name).bind(native), args);
          return name === 'createTagStore' ? withDatabase(result as object, this) : result;
        });
      }
    }
  };
}

export function sqliteModuleOf(
  node: SimulatedProcess,
  builtin: (name: string) => unknown,
  real: typeof Sqlite,
): object {
  const DatabaseSync = databaseClassOf(descriptorsOf(builtin('fs'))!, real);
  return copyOf(real, {
    DatabaseSync,
    // Later versions of Node export the class under both names.
    ...(Reflect.get(real, 'Database') === real.DatabaseSync ? { Database: DatabaseSync } : {}),
    backup: refusing(node, 'copies a database in a native thread (sqlite.backup)', 'use VACUUM INTO'),
  });
}
