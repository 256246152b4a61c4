/** Replaces the rows of the tracked tables, at a cost that follows the difference to the rows that they had. */
import type { NamedRow, NamedRows } from '../../../../../system-under-test/contract/role-state.ts';
import { unknownName } from '../../../../support/errors.ts';
import {
  type Buckets,
  type ContentAccess,
  type Contents,
  isContents,
  onlyIn,
  type StartData,
} from '../tracking/contents.ts';
import { type ReadDialect, SqlContentReader } from './content-reader.ts';
import type { Delta } from './delta.ts';
import { literalOf, type Table } from './table.ts';

export class LoadedContents implements ContentAccess {
  readonly #tables: ReadonlyMap<string, Table>;
  readonly #dialect: ReadDialect;
  #migrated: Contents | undefined;
  #loaded: Contents = new Map();
  #previous: Contents = new Map();

  constructor(tables: readonly Table[], dialect: ReadDialect) {
    this.#tables = new Map(tables.map((table) => [table.copy.name, table]));
    this.#dialect = dialect;
  }

  reader(database?: string): SqlContentReader {
    return new SqlContentReader([...this.#tables.values()], this.#dialect, database);
  }

  namedRow(name: string, image: string): NamedRow {
    const { columns, cellsOf } = this.#tableNamed(name);
    const entries = cellsOf(image).flatMap((cell, at) => {
      const { name, isComputed, toText = String } = columns[at]!;
      return isComputed ? [] : [[name, cell === null ? null : toText(cell)]];
    });
    return Object.fromEntries(entries);
  }

  /** All changes must have been undone. Fills `delta` so that its undo leads to `data`, except for `inserts`. */
  async plan(data: StartData = new Map(), delta: Delta): Promise<void> {
    const wanted = isContents(data) ? data : new Map(Object.keys(data).map((name): [string, Buckets] => [name, []]));
    const tables = Array.from(new Set([...wanted.keys(), ...this.#loaded.keys()]), (name) => this.#tableNamed(name));
    if (tables.length === 0) return;
    this.#migrated ??= await this.#readAll();
    for (const table of tables) {
      const { name } = table.copy;
      const migrated = this.#migrated.get(name) ?? [];
      const now = this.#loaded.get(name) ?? migrated;
      const next = wanted.get(name) ?? migrated;
      for (const image of onlyIn(now, next)) delta.add(table, image, 1);
      for (const image of onlyIn(next, now)) delta.add(table, image, -1);
    }
    this.#previous = this.#loaded;
    this.#loaded = wanted;
  }

  cancelPlan(): void {
    this.#loaded = this.#previous;
  }

  /** A column that a row does not name gets its default, so that a saved race outlives most migrations. */
  inserts(data: NamedRows): string[] {
    return Object.entries(data).flatMap(([name, rows]) => rows.map((row) => insertOf(this.#tableNamed(name), row)));
  }

  #readAll(): Promise<Contents> {
    const reader = this.reader();
    return reader.read(new Set(['*'])).finally(() => reader.disconnect());
  }

  #tableNamed(name: string): Table {
    const table = this.#tables.get(name);
    if (table === undefined) throw unknownName("table in 'rows'", name, [...this.#tables.keys()]);
    return table;
  }
}

function insertOf(table: Table, row: NamedRow): string {
  const names = table.columns.map(({ name }) => name);
  const unknown = Object.keys(row).find((name) => !names.includes(name));
  if (unknown !== undefined) throw unknownName(`column of ${table.name} in 'rows'`, unknown, names);
  const columns = table.columns.filter(({ name }) => Object.hasOwn(row, name));
  const values = columns.map((column) => {
    const { name, fromText = String } = column;
    const value = typeof row[name] === 'boolean' ? Number(row[name]) : row[name];
    return literalOf(column, value === null ? null : fromText(String(value)));
  });
  return table.insert(columns.map(({ sql }) => sql).join(), `(${values})`);
}
