/** Tracks all of the run's databases on a PostgreSQL server. Each needs its own connection and its own log. */

import pg from 'pg';
import { SqlAccess } from '../../sql/access.ts';
import type { ReadDialect } from '../../sql/content-reader.ts';
import type { Sequence } from '../../sql/sequences.ts';
import { type Table, untrackable } from '../../sql/table.ts';
import { type Deltas, type Dialect, TrackedSql } from '../../sql/tracked-sql.ts';
import type { Statement } from '../../statements/exchange.ts';
import type { TrackedServer } from '../../tracking/admin-session.ts';
import type { Message } from '../../tracking/messages.ts';
import type { Access } from '../../tracking/tracked-database.ts';
import { channelsIn } from './channels.ts';
import { PostgresDatabase } from './database.ts';
import { postgresReading } from './reading.ts';

export const track = (server: TrackedServer): TrackedSql => new TrackedSql(server.role, new Postgres(server));

const tuning = [
  'ALTER SYSTEM SET synchronous_commit = off',
  "ALTER SYSTEM SET deadlock_timeout = '1ms'",
  'SELECT pg_reload_conf()',
];

class Postgres implements Dialect {
  readonly messages: Message[] = [];
  readonly #server: TrackedServer;
  readonly #first: PostgresDatabase;
  readonly #databases: PostgresDatabase[];
  /** The databases of an existing server that are not the run's. */
  readonly #foreign = new Set<string>();
  /** By channel. */
  readonly #listening = new Map<string, Promise<unknown>>();
  #access!: SqlAccess;
  /** The catalogs from which `#access` was built. */
  #known: readonly PostgresDatabase['relations'][] = [];
  #computesChannels = false;
  #usesTransactionIds = false;

  constructor(server: TrackedServer) {
    this.#server = server;
    this.#first = new PostgresDatabase(server, '', this.messages);
    this.#databases = [this.#first];
  }

  get tables(): Table[] {
    return this.#first.tables;
  }

  get reading(): ReadDialect {
    return postgresReading(this.#server);
  }

  insert(statements: readonly string[]): Promise<void> {
    return this.#first.insert(statements);
  }

  async install(): Promise<void> {
    for (const statement of this.#server.isOwn ? tuning : []) await this.#first.query(statement);
    for (const name of await this.#untracked())
      this.#databases.push(new PostgresDatabase(this.#server, name, this.messages));
    await this.#each((database) => database.install());
    await this.#mergeCatalogs();
  }

  /** A name stands for the tables of all databases that have it. */
  accessOf(statement: Statement): Access {
    const access = this.#access.withRows(statement);
    const channels = this.#inspect(statement);
    return channels.length === 0 ? access : { ...access, ready: this.#listen(channels) };
  }

  limits(): string[] {
    return this.#computesChannels ? ['notifications on a channel whose name is computed in SQL were not compared'] : [];
  }

  async sync(deltas: Deltas, undoes: boolean): Promise<void> {
    await this.#each((database) => database.sync(deltas, undoes));
    const [created] = undoes ? [] : await this.#untracked();
    if (created !== undefined) throw untrackable(created, 'created', 'database');
    await this.#mergeCatalogs();
  }

  async dropCreated(): Promise<void> {
    for (const name of await this.#untracked()) await this.#first.query(`DROP DATABASE ${pg.escapeIdentifier(name)}`);
    await this.#each((database) => database.dropCreated());
  }

  /** Transaction ids are small numbers, which other values equal by chance. */
  hasIssued(value: bigint): boolean {
    return this.#usesTransactionIds && this.#databases.some(({ transactions }) => transactions.has(String(value)));
  }

  isConflict(error: unknown): boolean {
    return error instanceof pg.DatabaseError && /^(23|40)/.test(error.code ?? '');
  }

  blocked(sessions: readonly number[]): Promise<number[]> {
    return this.#first.blocked(sessions);
  }

  async sequences(): Promise<Sequence[]> {
    return (await this.#each((database) => database.sequences())).flat();
  }

  async setSequences(sequences: readonly Sequence[]): Promise<void> {
    await this.#each((database) => database.setSequences(sequences));
  }

  async close(): Promise<void> {
    await this.#each((database) => database.close());
  }

  async #untracked(): Promise<string[]> {
    const others = await this.#first.query<{ name: string }>(`
      SELECT datname AS name FROM pg_database WHERE datallowconn AND NOT datistemplate
        AND datname <> current_database() ORDER BY 1`);
    const known = new Set([...this.#foreign, ...this.#databases.map(({ name }) => name)]);
    const names = others.map(({ name }) => name).filter((name) => !known.has(name));
    if (names.length === 0 || this.#server.databases === undefined) return names;
    const own = await this.#server.databases();
    for (const name of names) if (!own.includes(name)) this.#foreign.add(name);
    return names.filter((name) => own.includes(name));
  }

  async #mergeCatalogs(): Promise<void> {
    if (this.#databases.every(({ relations }, at) => relations === this.#known[at])) return;
    this.#known = this.#databases.map(({ relations }) => relations);
    const all = this.#databases.map(({ definitions }) => definitions);
    this.#access = new SqlAccess(
      'postgres',
      {
        relations: this.#known.flat(),
        functions: all.flatMap(({ functions }) => functions),
        sequenceNames: all.flatMap(({ sequenceNames }) => sequenceNames),
        isolation: all.map(({ isolation }) => isolation).join(),
      },
      this.#access,
    );
    for (const { sources, channels } of all)
      await this.#listen([...channels, ...sources.flatMap((text) => this.#inspect({ text, parameters: [] }))]);
  }

  /** Notes what the code uses, and returns the channels that it may notify. */
  #inspect(statement: Statement): string[] {
    const channels = channelsIn(statement);
    this.#computesChannels ||= channels.includes(undefined);
    this.#usesTransactionIds ||= /txid_current|pg_current_xact_id/i.test(statement.text);
    return channels.filter((channel) => channel !== undefined);
  }

  async #listen(channels: readonly string[]): Promise<void> {
    const added = channels.filter((channel) => channel !== '' && !this.#listening.has(channel));
    if (added.length > 0) {
      const listening = this.#each((database) => database.listen(added));
      for (const channel of added) this.#listening.set(channel, listening);
    }
    await Promise.all(channels.map((channel) => this.#listening.get(channel)));
  }

  /** Waits for all databases even if one fails, so that the next call overlaps with none. */
  async #each<Result>(work: (database: PostgresDatabase) => Promise<Result>): Promise<Result[]> {
    const results = this.#databases.map(work);
    await Promise.allSettled(results);
    return Promise.all(results);
  }
}
