/** Copies the tables of an SQL database without triggers, which a test's own database cannot be given. */
import { createHash } from 'node:crypto';
import { defined } from '../../../../support/defined.ts';
import type { Query } from '../statements/exchange.ts';
import { type Buckets, type ContentReader, type Contents, maxCopiedRows, TooManyRows } from '../tracking/contents.ts';
import type { Table } from './table.ts';

export interface ReadSession {
  readonly query: Query;
  close(): Promise<void>;
}

export interface ReadDialect {
  connect(database: string | undefined): ReadSession;
  /** Makes a query print images as the log does, and keeps its errors and settings from the open transaction. */
  isolate(query: Query): Query;
}

/** A larger table is compared by checksums in the server, and only the buckets that differ are read. */
const maxSmallRows = 300;
const bucketCount = 256;
/** They describe the schema, which is always that of the application. */
const migrationTable =
  /migrations?(_lock|_versions)?"?$|alembic_version|ar_internal_metadata|schema_?version|sequelizemeta/i;

export class SqlContentReader implements ContentReader {
  readonly unreadable = new Map<string, string>();
  readonly #tables: readonly Table[];
  readonly #dialect: ReadDialect;
  readonly #database: string | undefined;
  /** Of the large tables, by bucket. */
  readonly #checksums = new Map<Table, ReadonlyMap<string, string>>();
  /** By digest. A rollback brings back the same rows. */
  readonly #buckets = new Map<string, readonly string[]>();
  readonly #images = new Map<string, string>();
  #contents = new Map<string, Buckets>();
  #session: ReadSession | undefined;

  constructor(tables: readonly Table[], dialect: ReadDialect, database?: string) {
    this.#tables = tables.filter(({ name }) => !migrationTable.test(name));
    this.#dialect = dialect;
    this.#database = database;
  }

  async read(changed: ReadonlySet<string>, inTransaction?: Query): Promise<Contents> {
    const tables = this.#tables.filter(({ name }) => changed.has('*') || changed.has(name));
    if (tables.length === 0) return this.#contents;
    this.#session ??= this.#dialect.connect(this.#database);
    const query = inTransaction ? this.#dialect.isolate(inTransaction) : this.#session.query;
    this.#contents = new Map(this.#contents);
    const usual = tables.filter(({ name }) => !this.unreadable.has(name));
    const isRead = await this.#tryToRead(usual, query);
    for (const table of tables) if (!isRead || !usual.includes(table)) await this.#tryToRead([table], query);
    return this.#contents;
  }

  async disconnect(): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    await session?.close();
  }

  async #tryToRead(tables: readonly Table[], query: Query): Promise<boolean> {
    try {
      await this.#readSmall(
        tables.filter((table) => !this.#checksums.has(table)),
        query,
      );
      for (const table of tables) if (this.#checksums.has(table)) await this.#readLarge(table, query);
      for (const { name } of tables) this.unreadable.delete(name);
      return true;
    } catch (error) {
      const { message } = error as Error;
      if (!/does(n't| not) exist|unknown column/i.test(message)) throw error;
      for (const { name } of tables) this.unreadable.set(name, message);
      return false;
    }
  }

  async #readSmall(tables: readonly Table[], query: Query): Promise<void> {
    if (tables.length === 0) return;
    const selects = tables.map(
      ({ copy }, at) => `(SELECT '${at}', ${copy.image} FROM ${copy.from} LIMIT ${maxSmallRows + 1})`,
    );
    const byTable = Map.groupBy(await query(selects.join(' UNION ALL ')), ([at]) => Number(at));
    for (const [at, table] of tables.entries()) {
      const rows = byTable.get(at) ?? [];
      if (rows.length > maxSmallRows) this.#checksums.set(table, new Map());
      else this.#contents.set(table.copy.name, [this.#bucketOf(rows)]);
    }
  }

  async #readLarge(table: Table, query: Query): Promise<void> {
    const { name, from, image, place, checksum } = table.copy;
    const bucket = `(${place} & ${bucketCount - 1})`;
    const groups = await query(`SELECT ${bucket}, count(*), sum(${checksum}) FROM ${from} GROUP BY 1`);
    const elsewhere = [...this.#contents].flatMap(([other, buckets]) => (other === name ? [] : buckets));
    const sizes = [...groups.map(([, count]) => Number(count)), ...elsewhere.map(({ length }) => length)];
    if (sizes.reduce((sum, size) => sum + size, 0) > maxCopiedRows) throw new TooManyRows();
    const checksums = new Map(groups.map(([at, count, sum]) => [at!, `${count} ${sum}`]));
    const changed = [...checksums.keys()].filter(
      (at) => checksums.get(at) !== defined(this.#checksums.get(table), 'every table has checksums').get(at),
    );
    const rows =
      changed.length === 0
        ? []
        : await query(`SELECT ${bucket}, ${image} FROM ${from} WHERE ${bucket} IN (${changed})`);
    const byBucket = Map.groupBy(rows, ([at]) => Number(at));
    const empty = this.#bucketOf([]);
    const buckets = Array.from({ length: bucketCount }, (_, at) => {
      if (changed.includes(`${at}`)) return this.#bucketOf(byBucket.get(at) ?? []);
      return checksums.has(`${at}`) ? this.#contents.get(name)![at]! : empty;
    });
    this.#contents.set(name, buckets);
    this.#checksums.set(table, checksums);
  }

  #bucketOf(rows: readonly string[][]): readonly string[] {
    const images = rows.map(([, image]) => shared(this.#images, image!, image!));
    return shared(this.#buckets, createHash('sha256').update(images.join('\0')).digest('base64'), images);
  }
}

function shared<Value>(known: Map<string, Value>, key: string, value: Value): Value {
  if (!known.has(key)) known.set(key, value);
  return known.get(key)!;
}
