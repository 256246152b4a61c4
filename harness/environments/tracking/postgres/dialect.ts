import pg from 'pg';
import { AdminSession, lockTimeoutSeconds, type TrackedServer } from '../admin-session.ts';
import { SqlAccess } from '../sql/access.ts';
import type { Sequence } from '../sql/sequences.ts';
import { requireSameTables, type Table, untrackable } from '../sql/table.ts';
import { type Deltas, type Dialect, TrackedSql } from '../sql/tracked-sql.ts';
import { blockedSessions } from './blocked.ts';
import { type CatalogRelation, functionsQuery, relationsQuery, sequencesQuery, tableOf } from './catalog.ts';
import {
  createLog,
  deleteEntries,
  type Entry,
  logDdl,
  logRowsOf,
  readLog,
  textSettings,
  vacuumLog,
} from './undo-log.ts';

export const track = (server: TrackedServer): TrackedSql => new TrackedSql(server.role, new Postgres(server));

const sessionSettings = [
  ...['session_replication_role = replica', "default_transaction_isolation = 'read committed'", 'jit = off'],
  ...['synchronous_commit = off', 'statement_timeout = 0', `lock_timeout = '${lockTimeoutSeconds}s'`],
].map((setting) => `SET ${setting}`);
const tuning = [
  'ALTER SYSTEM SET synchronous_commit = off',
  "ALTER SYSTEM SET deadlock_timeout = '1ms'",
  'SELECT pg_reload_conf()',
];
const entriesPerVacuum = 1000;

async function prepare(client: pg.Client): Promise<void> {
  const { rows } = await client.query('SHOW is_superuser');
  if (rows[0].is_superuser !== 'on') throw new Error(`expected a superuser, but '${client.user}' is not one`);
  await client.query([...textSettings, ...sessionSettings].join(';'));
}

class Postgres implements Dialect {
  access!: SqlAccess;
  readonly #isOwn: boolean;
  readonly #session: AdminSession<pg.Client>;
  readonly #tables = new Map<number, Table>();
  #relations: readonly CatalogRelation[] = [];
  #withHooks: readonly CatalogRelation[] = [];
  #definitions: ReadonlyMap<string, string> | undefined;
  /** The next call deletes them, so that a lost reply loses no entry. */
  #counted: readonly Entry[] = [];
  #deadEntries = 0;

  constructor(server: TrackedServer) {
    this.#isOwn = server.isOwn;
    this.#session = new AdminSession(server, prepare);
  }

  async install(): Promise<void> {
    for (const statement of [...(this.#isOwn ? tuning : []), createLog]) await this.#query(statement);
    // One transaction for all tables could deadlock with background work.
    for (const relation of await this.#query<CatalogRelation>(relationsQuery)) {
      if (!relation.hasRows) continue;
      await this.#query(logRowsOf(relation.sql));
      this.#tables.set(relation.oid, tableOf(relation));
    }
    await this.#query(logDdl.join(';'));
    await this.#readCatalog();
  }

  async sync({ recent }: Deltas, statements: readonly string[]): Promise<void> {
    if (this.#deadEntries > entriesPerVacuum) {
      await this.#query(vacuumLog);
      this.#deadEntries = 0;
    }
    const hooked = this.#withHooks.filter(
      ({ oid }) => statements.length > 0 && recent.counts.has(this.#tables.get(oid)!),
    );
    const alter = (action: (hook: string) => string): string[] =>
      hooked.map(({ sql, replicated }) => `ALTER TABLE ${sql} ${replicated.map(action)}`);
    const undo = [
      ...alter((hook) => hook.replace(/\w+/, 'DISABLE')),
      ...statements,
      ...alter((hook) => `ENABLE ${hook}`),
    ];
    const entries = await this.#query<Entry>([deleteEntries(this.#counted), ...undo, readLog].join(';'));
    // DDL is often harmless, as with a temporary table or `IF NOT EXISTS` after a restart.
    if (entries.some(({ relation }) => relation === null)) await this.#readCatalog();
    for (const { relation, event } of entries) {
      const changed = event && this.#relations.find(({ oid }) => oid === relation);
      if (changed) throw untrackable(changed.name, event);
    }
    for (const { relation, before, after } of entries) {
      recent.add(this.#tables.get(relation!)!, before, -1);
      recent.add(this.#tables.get(relation!)!, after, 1);
    }
    this.#deadEntries += this.#counted.length;
    this.#counted = entries;
  }

  isConflict(error: unknown): boolean {
    return error instanceof pg.DatabaseError && /^(23|40)/.test(error.code ?? '');
  }

  blocked(sessions: readonly number[]): Promise<number[]> {
    return this.#session.use((client) => blockedSessions(client, sessions));
  }

  async sequences(): Promise<Sequence[]> {
    const all = await this.#query<{ sql: string; increment: number; max: number | string }>(sequencesQuery);
    const values = all.map(
      ({ sql, increment }) => `(SELECT last_value::numeric + is_called::int * ${increment} FROM ${sql})`,
    );
    const [row] = await this.#query<{ next: string[] }>(`SELECT ARRAY[${values}]::text[] AS next`);
    return all.map(({ sql, increment, max }, at) => ({
      ...{ sql, next: BigInt(row!.next[at]!) },
      ...{ increment: BigInt(increment), max: BigInt(max) },
    }));
  }

  async setSequences(sequences: readonly Sequence[]): Promise<void> {
    const calls = sequences.map(({ sql, next, increment, max }) => {
      const isExhausted = next > max;
      return `SELECT setval(${pg.escapeLiteral(sql)}, ${isExhausted ? next - increment : next}, ${isExhausted})`;
    });
    await this.#query(calls.join(';'));
  }

  close(): Promise<void> {
    return this.#session.close();
  }

  async #readCatalog(): Promise<void> {
    const relations = await this.#query<CatalogRelation>(relationsQuery);
    const definitions = new Map(relations.filter(({ hasRows }) => hasRows).map((one) => [one.sql, definitionOf(one)]));
    this.#definitions ??= definitions;
    requireSameTables(this.#definitions, definitions);
    const missed = relations.find(({ oid, hasRows }) => hasRows && !this.#tables.has(oid));
    if (missed !== undefined) throw untrackable(missed.name, 'created');
    const functions = (await this.#query<{ name: string }>(functionsQuery)).map(({ name }) => name);
    this.access = new SqlAccess('postgres', { relations, functions });
    this.#relations = relations;
    this.#withHooks = relations.filter(({ replicated }) => replicated.length > 0);
  }

  /** Resolves to the rows of the last statement. All run in one transaction. */
  #query<Row>(text: string): Promise<Row[]> {
    return this.#session.use(async (client) => [await client.query(text)].flat().at(-1)!.rows);
  }
}

const definitionOf = ({ oid, name, columns, logTriggers }: CatalogRelation): string =>
  JSON.stringify([oid, name, columns, logTriggers]);
