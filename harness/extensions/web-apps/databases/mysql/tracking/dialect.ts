import mysql from 'mysql2';
import { defined } from '../../../../../support/defined.ts';
import { SqlAccess } from '../../sql/access.ts';
import type { ReadDialect } from '../../sql/content-reader.ts';
import type { Delta } from '../../sql/delta.ts';
import type { Sequence } from '../../sql/sequences.ts';
import { requireSameTables, type Table, untrackable } from '../../sql/table.ts';
import { type Deltas, type Dialect, TrackedSql } from '../../sql/tracked-sql.ts';
import type { Statement } from '../../statements/exchange.ts';
import { startTimeoutMs, type TrackedServer } from '../../tracking/admin-session.ts';
import type { Access } from '../../tracking/tracked-database.ts';
import { blockedSessions } from './blocked.ts';
import { type Catalog, readCatalog, type Scope, storageIds } from './catalog.ts';
import { oversized } from './columns.ts';
import { Copies } from './copies.ts';
import { readCounters, setCounters } from './counters.ts';
import { MysqlSession, mysqlReading, quoted } from './session.ts';
import { createLog, type Entry, guardTriggers, logRowsOf } from './triggers.ts';

export const track = (server: TrackedServer): TrackedSql => new TrackedSql(server.role, new Mysql(server));

const ddlCommands = [
  ...['create_table', 'alter_table', 'drop_table', 'rename_table', 'truncate', 'create_index', 'drop_index', 'drop_db'],
  ...['create_trigger', 'drop_trigger', 'create_view', 'create_function'],
];
/** MySQL has no triggers on DDL, and reading the catalog takes too long to do every time. */
const countDdl = `SHOW GLOBAL STATUS WHERE Variable_name IN (${ddlCommands.map((name) => `'Com_${name}'`)})`;
const notSystem = "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'faultline_undo')";

/** By the server's error code. */
const remedies: Readonly<Record<string, string>> = {
  ER_LOCK_WAIT_TIMEOUT: 'the idle application must not keep a transaction open',
  ER_BINLOG_CREATE_ROUTINE_NEED_SUPER:
    "grant SUPER to the account in 'url', or run SET GLOBAL log_bin_trust_function_creators = 1 on the server",
  ER_TABLEACCESS_DENIED_ERROR: "grant ALL on `faultline\\_%`.* to the account in 'url'",
  ER_SPECIFIC_ACCESS_DENIED_ERROR: "grant that privilege on *.* to the account in 'url'",
};

const explain = (what: string) => (cause: Error & { code?: string }) => {
  const remedy = remedies[cause.code ?? ''];
  throw new Error(`${what} failed: ${cause.message}${remedy === undefined ? '' : `; ${remedy}`}`, { cause });
};

class Mysql implements Dialect {
  #access!: SqlAccess;
  readonly #server: TrackedServer;
  readonly #session: MysqlSession;
  #scope!: Scope;
  #catalog!: Catalog;
  #copies!: Copies;
  /** In the order of the catalog's tables. */
  #logs: readonly string[] = [];
  /** On an existing server. */
  #databases: readonly string[] | undefined;
  /** The range that `UUID_SHORT()` has covered, which the ids of the entries show. */
  #issued = { first: 0n, last: 0n };
  #definitions: ReadonlyMap<string, string> | undefined;
  #storageIds: ReadonlyMap<string, string> | undefined;
  #version = '';
  #ddlCounts = '';
  #hasSeenReplace = false;
  /** The next call deletes these entries, so that a lost reply loses none. */
  #counted: readonly Entry[] = [];

  constructor(server: TrackedServer) {
    this.#server = server;
    this.#session = new MysqlSession(server);
  }

  get tables(): Table[] {
    return this.#catalog.tables.filter(({ database }) => database === this.#scope.database);
  }

  get reading(): ReadDialect {
    return mysqlReading(this.#server);
  }

  /** `AUTO_INCREMENT` follows the ids by itself. */
  async insert(statements: readonly string[]): Promise<void> {
    await this.#session.batch(statements);
  }

  async rebase(delta: Delta): Promise<void> {
    await this.#session.batch(['BEGIN', ...this.#copies.undo(delta), 'COMMIT']);
  }

  async install(): Promise<void> {
    const session = this.#session;
    const { isOwn, databases } = this.#server;
    const { db, version } = (await session.rows<'db' | 'version'>('SELECT DATABASE() AS db, VERSION() AS version'))[0]!;
    // The application must not find our tables among its own. The prefix gets this database dropped with the run's.
    const home = isOwn ? 'faultline_undo' : `${db}_undo`;
    if (isOwn) await session.batch(['SET GLOBAL innodb_flush_log_at_trx_commit = 0, GLOBAL sync_binlog = 0']);
    await session.batch([`CREATE DATABASE ${home}`]);
    this.#databases = await databases?.();
    this.#version = version;
    this.#scope = {
      database: db,
      isTracked: this.#databases ? `IN (${this.#databases.map((name) => mysql.escape(name))})` : notSystem,
      isMariaDb: /MariaDB/.test(version),
    };
    this.#catalog = await readCatalog(session, this.#scope);
    this.#copies = new Copies(this.#catalog, home);
    this.#logs = this.#catalog.tables.map((_, at) => quoted(home, `faultline_undo_log_${at}`));
    for (const [at, table] of this.#catalog.tables.entries()) {
      const log = this.#logs[at]!;
      await session
        .batch([createLog(log), ...this.#copies.withCopy(table, logRowsOf(table, at, log))], startTimeoutMs)
        .catch(explain(`adding triggers to ${table.name}`));
    }
    await this.#checkCatalog(await session.rows(countDdl)).catch(explain('inspecting its tables and triggers'));
    this.#issued.first = BigInt((await session.rows<'id'>('SELECT UUID_SHORT() AS id'))[0]!.id);
  }

  accessOf(statement: Statement): Access {
    this.#hasSeenReplace ||= /^\s*replace\s|\breplace\s+into\b/i.test(statement.text);
    return this.#access.withRows(statement);
  }

  /** With a trigger on DELETE, the server really deletes the old row. */
  limits(): string[] {
    const limit = "because of faultline's triggers, a REPLACE with an equal row reports 2 affected rows instead of 1";
    const inCascades = 'in MySQL 9.6, a REPLACE that cascades can change unrelated rows, which are not tracked';
    if (!this.#hasSeenReplace) return [];
    return this.#version.startsWith('9.6.') && this.#catalog.cascades.length > 0 ? [limit, inCascades] : [limit];
  }

  hasIssued(value: bigint): boolean {
    return value > this.#issued.first && value < this.#issued.last;
  }

  async dropCreated(): Promise<void> {
    const known = new Set(this.#catalog.tables.map(({ sql }) => sql));
    const { tables } = await readCatalog(this.#session, this.#scope);
    await this.#session.batch(tables.flatMap(({ sql }) => (known.has(sql) ? [] : `DROP TABLE ${sql}`)));
  }

  async sync(deltas: Deltas, undoes: boolean): Promise<void> {
    const statements = undoes ? [...deltas.recent.counts.keys()].flatMap((table) => deltas.recent.undo(table)) : [];
    await this.#read(deltas, statements, statements.length === 0);
    while (!this.#copies.isSettled) await this.#read(deltas, [], false);
  }

  isConflict(error: unknown): boolean {
    return /^(23|40)/.test((error as { sqlState?: string }).sqlState ?? '');
  }

  blocked(sessions: readonly number[]): Promise<number[]> {
    return blockedSessions(this.#session, sessions);
  }

  sequences(): Promise<Sequence[]> {
    return readCounters(this.#session, this.#scope, this.#catalog);
  }

  setSequences(sequences: readonly Sequence[]): Promise<void> {
    return setCounters(this.#session, this.#scope, this.#catalog, sequences);
  }

  close(): Promise<void> {
    return this.#session.close();
  }

  async #read(deltas: Deltas, statements: readonly string[], checksDdl: boolean): Promise<void> {
    const logs = this.#logs;
    const comparison = this.#copies.next(deltas);
    const queries = [...logs.map((log) => `SELECT * FROM ${log}`), ...(comparison ? [comparison.query] : [])];
    const [rows, ddlCounts] = await this.#session.batch<[Entry[], unknown[]]>([
      'BEGIN',
      // A scan would wait for the entries of open transactions. With a list of ids, MariaDB scans despite FORCE INDEX.
      ...this.#counted.map(({ id, tab }) => `DELETE ${logs[tab]} FROM ${logs[tab]} WHERE id = ${id}`),
      ...statements,
      // One statement sees the logs and the tables in the same snapshot.
      queries.join(' UNION ALL ') || 'SELECT 1 LIMIT 0',
      'COMMIT',
      ...(checksDdl ? [countDdl] : []),
    ]);
    if (checksDdl) await this.#checkCatalog(ddlCounts);
    const entries = rows.filter(({ id }) => id !== null);
    const large = entries.find(({ removed, added }) => removed === oversized || added === oversized);
    if (large !== undefined)
      throw new Error(
        `a row of ${this.#catalog.tables[large.tab]!.name} is larger than half of max_allowed_packet; raise that setting`,
      );
    for (const { id, tab, removed, added, cascades } of entries) {
      if (BigInt(id) > this.#issued.last) this.#issued.last = BigInt(id);
      const table = this.#catalog.tables[tab]!;
      deltas.recent.add(table, removed, -1);
      deltas.recent.add(table, added, 1);
      if (Number(cascades) === 1 && removed !== null) this.#copies.noticeCascades(table, removed, added);
      if (removed !== null && added !== null) this.#copies.noticeUpdate(table, removed, added);
    }
    this.#counted = entries;
    comparison?.apply(rows.filter(({ id }) => id === null));
  }

  async #checkCatalog(ddlCounts: readonly unknown[]): Promise<void> {
    if (JSON.stringify(ddlCounts) === this.#ddlCounts) return;
    for (const name of (await this.#server.databases?.()) ?? [])
      if (!defined(this.#databases, 'the databases are listed before changes are read').includes(name))
        throw untrackable(name, 'created', 'database');
    const catalog = await readCatalog(this.#session, this.#scope);
    this.#definitions ??= new Map(this.#catalog.tables.map(({ name }) => [name, catalog.definitions.get(name) ?? '']));
    requireSameTables(this.#definitions, catalog.definitions);
    const ids = await storageIds(this.#session, this.#scope);
    this.#storageIds ??= ids;
    for (const [name, id] of this.#storageIds)
      if (ids.get(name) !== id) throw untrackable(name, 'truncated or rebuilt');
    await guardTriggers(this.#session, catalog.triggers);
    this.#access = new SqlAccess('mysql', catalog, this.#access);
    this.#ddlCounts = JSON.stringify(ddlCounts);
  }
}
