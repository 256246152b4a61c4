/** The undo log of one PostgreSQL database. */
import pg from 'pg';
import type { Sequence } from '../../sql/sequences.ts';
import { requireSameTables, type Table, untrackable } from '../../sql/table.ts';
import type { Deltas } from '../../sql/tracked-sql.ts';
import { AdminSession, lockTimeoutSeconds, type TrackedServer } from '../../tracking/admin-session.ts';
import type { Message } from '../../tracking/messages.ts';
import { blockedSessions } from './blocked.ts';
import {
  type CatalogRelation,
  type Definitions,
  definitionsQuery,
  relationsQuery,
  sequencesQuery,
  tableOf,
} from './catalog.ts';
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

const sessionSettings = [
  ...['session_replication_role = replica', "default_transaction_isolation = 'read committed'", 'jit = off'],
  ...['synchronous_commit = off', 'statement_timeout = 0', `lock_timeout = '${lockTimeoutSeconds}s'`],
].map((setting) => `SET ${setting}`);
const entriesPerVacuum = 1000;

async function prepare(client: pg.Client): Promise<void> {
  const { rows } = await client.query('SHOW is_superuser');
  if (rows[0].is_superuser !== 'on') throw new Error(`expected a superuser, but '${client.user}' is not one`);
  await client.query([...textSettings, ...sessionSettings].join(';'));
}

export class PostgresDatabase {
  relations: readonly CatalogRelation[] = [];
  definitions!: Definitions;
  /** The ids of the transactions that have written since the last undo. */
  readonly transactions = new Set<string>();
  /** Empty for the run's first database, whose tables are named without it. */
  readonly name: string;
  readonly #session: AdminSession<pg.Client>;
  readonly #tables = new Map<number, Table>();
  readonly #channels = new Set<string>();
  #hasLostMessages = false;
  #tableDefinitions: ReadonlyMap<string, string> | undefined;
  /** The next call deletes them, so that a lost reply loses no entry. */
  #counted: readonly Entry[] = [];
  #deadEntries = 0;

  constructor(server: TrackedServer, name: string, messages: Message[]) {
    this.name = name;
    this.#session = new AdminSession(
      { ...server, connect: () => server.connect(name || undefined) },
      async (client) => {
        await prepare(client);
        client.on('notification', ({ channel, payload = '' }) => messages.push({ channel, message: payload }));
        await client.query(listenTo([...this.#channels]));
      },
    );
  }

  get tables(): Table[] {
    return [...this.#tables.values()];
  }

  async insert(statements: readonly string[]): Promise<void> {
    const searchPath = `SET LOCAL search_path = ${this.definitions.schemas}`;
    await this.query([searchPath, ...statements, ...this.relations.flatMap(passIds)].join(';'));
  }

  async install(): Promise<void> {
    await this.query(createLog);
    // One transaction for all tables could deadlock with background work.
    for (const relation of await this.#readRelations()) {
      if (!relation.hasRows) continue;
      await this.query(logRowsOf(relation.sql));
      this.#tables.set(relation.oid, tableOf(relation));
    }
    await this.query(logDdl.join(';'));
    await this.#readCatalog();
  }

  /** The next `sync` reports a failure. */
  async listen(channels: readonly string[]): Promise<void> {
    for (const channel of channels) this.#channels.add(channel);
    await this.query(listenTo(channels)).catch(() => {
      this.#hasLostMessages = true;
    });
  }

  /** The server delivers the notifications of committed transactions before it completes the reply. */
  async sync({ recent }: Deltas, undoes: boolean): Promise<void> {
    if (this.#hasLostMessages) {
      this.#hasLostMessages = false;
      throw new Error('the connection that listens for notifications failed');
    }
    if (this.#deadEntries > entriesPerVacuum) {
      await this.query(vacuumLog);
      this.#deadEntries = 0;
    }
    const undone = undoes ? this.relations.filter(({ oid }) => recent.counts.has(this.#tables.get(oid)!)) : [];
    const hooked = undone.filter(({ replicated }) => replicated.length > 0);
    const alter = (action: (hook: string) => string): string[] =>
      hooked.map(({ sql, replicated }) => `ALTER TABLE ${sql} ${replicated.map(action)}`);
    const undo = [
      ...alter((hook) => hook.replace(/\w+/, 'DISABLE')),
      // The operators of a key, and the functions of indexes and checks, may be in any of the user's schemas.
      ...undone.flatMap(({ oid, schema }) => [
        `SET LOCAL search_path = ${schema}, ${this.definitions.schemas}`,
        ...recent.undo(this.#tables.get(oid)!),
      ]),
      ...alter((hook) => `ENABLE ${hook}`),
    ];
    const entries = await this.query<Entry>([deleteEntries(this.#counted), ...undo, readLog].join(';'));
    // DDL is often harmless, as with a temporary table or `IF NOT EXISTS` after a restart.
    if (entries.some(({ relation }) => relation === null)) await this.#readCatalog();
    for (const { relation, event } of entries) {
      const changed = event && this.relations.find(({ oid }) => oid === relation);
      if (changed) throw untrackable(changed.name, event);
    }
    for (const { relation, before, after, transaction } of entries) {
      this.transactions.add(transaction);
      recent.add(this.#tables.get(relation!)!, before, -1);
      recent.add(this.#tables.get(relation!)!, after, 1);
    }
    if (undoes) this.transactions.clear();
    this.#deadEntries += this.#counted.length;
    this.#counted = entries;
  }

  async dropCreated(): Promise<void> {
    const known = new Set(this.relations.map(({ sql }) => sql));
    for (const { oid, sql, hasRows } of await this.#readRelations())
      if (hasRows && !known.has(sql) && !this.#tables.has(oid)) await this.query(`DROP TABLE IF EXISTS ${sql} CASCADE`);
  }

  blocked(sessions: readonly number[]): Promise<number[]> {
    return this.#session.use((client) => blockedSessions(client, sessions));
  }

  async sequences(): Promise<Sequence[]> {
    const all = await this.query<{ sql: string; increment: number; max: number | string }>(sequencesQuery);
    const values = all.map(({ sql }) => `(SELECT json_build_array(last_value::text, is_called) FROM ${sql})`);
    const [row] = await this.query<{ states: [string, boolean][] }>(`SELECT ARRAY[${values}]::json[] AS states`);
    return all.map(({ sql, increment, max }, at) => {
      const [last, isCalled] = row!.states[at]!;
      const next = BigInt(last) + BigInt(isCalled ? increment : 0);
      return { database: this.name, sql, next, isCalled, increment: BigInt(increment), max: BigInt(max) };
    });
  }

  async setSequences(sequences: readonly Sequence[]): Promise<void> {
    const calls = sequences
      .filter(({ database }) => database === this.name)
      .map(
        ({ sql, next, increment, isCalled }) =>
          `SELECT setval(${pg.escapeLiteral(sql)}, ${isCalled ? next - increment : next}, ${isCalled})`,
      );
    await this.query(calls.join(';'));
  }

  close(): Promise<void> {
    return this.#session.close();
  }

  async #readCatalog(): Promise<void> {
    const relations = await this.#readRelations();
    const definitions = new Map(relations.filter(({ hasRows }) => hasRows).map((one) => [one.sql, definitionOf(one)]));
    this.#tableDefinitions ??= definitions;
    const unlogged = relations.find(({ oid, logTriggers }) => this.#tables.has(oid) && logTriggers < 2);
    if (unlogged !== undefined)
      throw new Error(
        `the application disabled the triggers that record the changes of ${unlogged.name}; make it disable only its own, by name`,
      );
    requireSameTables(this.#tableDefinitions, definitions);
    const missed = relations.find(({ oid, hasRows }) => hasRows && !this.#tables.has(oid));
    if (missed !== undefined) throw untrackable(missed.name, 'created');
    this.definitions = (await this.query<Definitions>(definitionsQuery))[0]!;
    this.relations = relations;
  }

  async #readRelations(): Promise<CatalogRelation[]> {
    const qualified = (table: string): string => (this.name === '' ? table : `${this.name}.${table}`);
    const relations = await this.query<CatalogRelation>(relationsQuery);
    return relations.map(({ name, layout, ...rest }) => {
      const references = layout.references.map((one) => ({ ...one, parent: qualified(one.parent) }));
      return { ...rest, name: qualified(name), layout: { ...layout, references } };
    });
  }

  /** Resolves to the rows of the last statement. All run in one transaction. */
  query<Row>(text: string): Promise<Row[]> {
    return this.#session.use(async (client) => [await client.query(text)].flat().at(-1)!.rows);
  }
}

/** Moves the sequences that a table owns past its ids. */
const passIds = ({ sql: table, columns }: CatalogRelation): string[] =>
  columns
    .filter(({ isSerial, typeName }) => isSerial && /int/.test(typeName))
    .map(({ name, sql }) => {
      const sequence = `pg_get_serial_sequence(${pg.escapeLiteral(table)}, ${pg.escapeLiteral(name)})`;
      return `SELECT setval(${sequence}, greatest(max(${sql}), nextval(${sequence}))) FROM ${table} HAVING max(${sql}) > 0`;
    });

const listenTo = (channels: readonly string[]): string =>
  channels.map((channel) => `LISTEN ${pg.escapeIdentifier(channel)}`).join(';');

const definitionOf = ({ oid, name, columns }: CatalogRelation): string => JSON.stringify([oid, name, columns]);
