import { startTimeoutMs, type TrackedServer } from '../admin-session.ts';
import { SqlAccess } from '../sql/access.ts';
import type { Sequence } from '../sql/sequences.ts';
import { requireSameTables, untrackable } from '../sql/table.ts';
import { type Deltas, type Dialect, TrackedSql } from '../sql/tracked-sql.ts';
import { blockedSessions } from './blocked.ts';
import { type Catalog, readCatalog, type Scope, storageIds } from './catalog.ts';
import { Copies } from './copies.ts';
import { readCounters, setCounters } from './counters.ts';
import { MysqlSession, quoted } from './session.ts';
import { createLog, type Entry, guardTriggers, logRowsOf } from './triggers.ts';

export const track = (server: TrackedServer): TrackedSql => new TrackedSql(server.role, new Mysql(server));

const ddlCommands = [
  ...['create_table', 'alter_table', 'drop_table', 'rename_table', 'truncate', 'create_index', 'drop_index', 'drop_db'],
  ...['create_trigger', 'drop_trigger', 'create_view', 'create_function'],
];
/** MySQL has no triggers on DDL, and reading the catalog takes too long to do every time. */
const countDdl = `SHOW GLOBAL STATUS WHERE Variable_name IN (${ddlCommands.map((name) => `'Com_${name}'`)})`;
const notSystem = "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'faultline_undo')";

class Mysql implements Dialect {
  access!: SqlAccess;
  readonly #isOwn: boolean;
  readonly #session: MysqlSession;
  #scope!: Scope;
  #catalog!: Catalog;
  #copies!: Copies;
  #log = '';
  #definitions: ReadonlyMap<string, string> | undefined;
  #storageIds: ReadonlyMap<string, string> | undefined;
  #ddlCounts = '';
  /** The next call deletes these entries, so that a lost reply loses none. */
  #counted: readonly string[] = [];

  constructor(server: TrackedServer) {
    this.#isOwn = server.isOwn;
    this.#session = new MysqlSession(server);
  }

  async install(): Promise<void> {
    const session = this.#session;
    const { db, version } = (await session.rows<'db' | 'version'>('SELECT DATABASE() AS db, VERSION() AS version'))[0]!;
    // On an existing server, nothing may outlive the run's database.
    const home = this.#isOwn ? 'faultline_undo' : db;
    this.#scope = {
      database: db,
      isTracked: this.#isOwn ? notSystem : `= '${db}'`,
      isMariaDb: /MariaDB/.test(version),
    };
    this.#log = quoted(home, 'faultline_undo_log');
    if (this.#isOwn)
      await session.batch([
        'SET GLOBAL innodb_flush_log_at_trx_commit = 0, GLOBAL sync_binlog = 0',
        `CREATE DATABASE ${home}`,
      ]);
    await session.batch([createLog(this.#log)]);
    this.#catalog = await readCatalog(session, this.#scope);
    this.#copies = new Copies(this.#catalog, home);
    for (const [at, table] of this.#catalog.tables.entries())
      await session
        .batch(this.#copies.withCopy(table, logRowsOf(table, at, this.#log)), startTimeoutMs)
        .catch((cause: Error) => {
          const hint = /Lock wait/.test(cause.message) ? '; the idle application must not keep a transaction open' : '';
          throw new Error(`adding triggers to ${table.name} failed: ${cause.message}${hint}`, { cause });
        });
    await this.#checkCatalog(await session.rows(countDdl));
  }

  async sync(deltas: Deltas, statements: readonly string[]): Promise<void> {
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
    const log = this.#log;
    const comparison = this.#copies.next(deltas);
    const [rows, ddlCounts] = await this.#session.batch<[Entry[], unknown[]]>([
      'BEGIN',
      // A scan would wait for the entries of open transactions. With a list of ids, MariaDB scans despite FORCE INDEX.
      ...this.#counted.map((id) => `DELETE ${log} FROM ${log} WHERE id = ${id}`),
      ...statements,
      // One statement sees the log and the tables in the same snapshot.
      `SELECT * FROM ${log} ${comparison ? `UNION ALL ${comparison.query}` : ''}`,
      'COMMIT',
      ...(checksDdl ? [countDdl] : []),
    ]);
    if (checksDdl) await this.#checkCatalog(ddlCounts);
    const entries = rows.filter(({ id }) => id !== null);
    for (const { tab, removed, added, cascades } of entries) {
      const table = this.#catalog.tables[tab]!;
      deltas.recent.add(table, removed, -1);
      deltas.recent.add(table, added, 1);
      if (Number(cascades) === 1 && removed !== null) this.#copies.noticeCascades(table, removed, added);
      if (removed !== null && added !== null) this.#copies.noticeUpdate(table, removed, added);
    }
    this.#counted = entries.map(({ id }) => id);
    comparison?.apply(rows.filter(({ id }) => id === null));
  }

  async #checkCatalog(ddlCounts: readonly unknown[]): Promise<void> {
    if (JSON.stringify(ddlCounts) === this.#ddlCounts) return;
    const catalog = await readCatalog(this.#session, this.#scope);
    this.#definitions ??= new Map(this.#catalog.tables.map(({ name }) => [name, catalog.definitions.get(name) ?? '']));
    requireSameTables(this.#definitions, catalog.definitions);
    const ids = await storageIds(this.#session, this.#scope);
    this.#storageIds ??= ids;
    for (const [name, id] of this.#storageIds)
      if (ids.get(name) !== id) throw untrackable(name, 'truncated or rebuilt');
    await guardTriggers(this.#session, catalog.triggers);
    this.access = new SqlAccess('mysql', catalog);
    this.#ddlCounts = JSON.stringify(ddlCounts);
  }
}
