import type { Names } from '../../sql/access.ts';
import type { Layout } from '../../sql/rows/layout.ts';
import type { Column, Table } from '../../sql/table.ts';
import { type Codec, cellsOf, codecOf, imageOf, jsonInText } from './columns.ts';
import { type MysqlSession, quoted } from './session.ts';

export interface MysqlTable extends Table {
  readonly database: string;
  readonly columns: readonly (Column & Codec & { readonly type: string; readonly isAutomatic: boolean })[];
}

/** A foreign key whose action changes the child. */
export interface Cascade {
  readonly parent: MysqlTable;
  readonly child: MysqlTable;
  readonly columns: readonly { readonly inParent: number; readonly inChild: number }[];
}

export type Trigger = Readonly<Record<'db' | 'tab' | 'name' | 'timing' | 'event' | 'definer', string>>;

export interface Catalog extends Names {
  readonly tables: readonly MysqlTable[];
  readonly cascades: readonly Cascade[];
  /** The user's, in the order in which they fire. */
  readonly triggers: readonly Trigger[];
  /** MariaDB's. */
  readonly sequences: readonly string[];
  readonly definitions: ReadonlyMap<string, string>;
}

export interface Scope {
  /** Its tables are named without it. */
  readonly database: string;
  /** The end of a condition on the name of a database. */
  readonly isTracked: string;
  readonly isMariaDb: boolean;
}

type Located = Readonly<Record<'db' | 'tab', string>>;

const idOf = ({ db, tab }: Located): string => quoted(db, tab);
const isOurs = (name: string): boolean => name.startsWith('faultline_undo');

export async function readCatalog(session: MysqlSession, { database, isTracked, isMariaDb }: Scope): Promise<Catalog> {
  async function read<Name extends string>(view: string, fields: Record<Name, string>, rest = '') {
    const all = { db: 'table_schema', tab: 'table_name', ...fields };
    const list = Object.entries(all).map(([name, field]) => `${field} AS ${quoted(name)}`);
    const query = `SELECT ${list} FROM information_schema.${view} WHERE ${all.db} ${isTracked} ${rest}`;
    const rows = (await session.rows<Name | 'db' | 'tab'>(query)).filter(({ tab }) => !isOurs(tab));
    const byTable = Map.groupBy(rows, idOf);
    return { rows, of: (table: Located) => byTable.get(idOf(table)) ?? [] };
  }
  const relations = await read('tables', { type: 'table_type', engine: 'engine' }, 'ORDER BY 1, 2');
  const columns = await read(
    'columns',
    { name: 'column_name', kind: 'data_type', type: 'column_type', key: 'column_key', extra: 'extra' },
    'ORDER BY ordinal_position',
  );
  const unique = await read(
    'statistics',
    { name: 'column_name', key: 'index_name', prefix: 'sub_part' },
    'AND non_unique = 0',
  );
  const references = await read(
    'key_column_usage',
    {
      key: 'constraint_name',
      name: 'column_name',
      target: 'referenced_column_name',
      parentDb: 'referenced_table_schema',
      parent: 'referenced_table_name',
    },
    'AND referenced_table_name IS NOT NULL',
  );
  const actions = await read(
    'referential_constraints',
    { db: 'constraint_schema', key: 'constraint_name' },
    "AND CONCAT(update_rule, delete_rule) REGEXP 'CASCADE|SET'",
  );
  const triggers = await read(
    'triggers',
    {
      db: 'event_object_schema',
      tab: 'event_object_table',
      name: 'trigger_name',
      timing: 'action_timing',
      event: 'event_manipulation',
      definer: 'definer',
    },
    'ORDER BY action_order',
  );
  const routines = await read('routines', { db: 'routine_schema', tab: 'routine_name' });
  // In MariaDB, JSON is text with a check.
  const checks = isMariaDb
    ? await read('check_constraints', { db: 'constraint_schema', sql: 'check_clause' })
    : undefined;
  const isolation = await session.rows<'Value'>("SHOW GLOBAL VARIABLES LIKE 't%_isolation'");
  const nameOf = ({ db, tab }: Located): string => (db === database ? tab : `${db}.${tab}`);

  function columnsOf(table: Located): MysqlTable['columns'] {
    const stored = columns.of(table).filter(({ extra }) => !extra.includes('VIRTUAL'));
    const uniqueNames = unique.of(table).map(({ name }) => name);
    const hasUniqueExpression = uniqueNames.some((name) => !stored.some((column) => column.name === name));
    return stored.map(({ name, kind, type, key, extra }) => ({
      ...(checks?.of(table).some(({ sql }) => sql === `json_valid(${quoted(name)})`) ? jsonInText : codecOf(kind)),
      name,
      type,
      sql: quoted(name),
      isKey: key === 'PRI',
      isComputed: extra.includes('STORED'),
      isSerial: extra.includes('auto_increment'),
      isAutomatic: /on update|STORED/i.test(extra),
      isConstrained:
        hasUniqueExpression || uniqueNames.includes(name) || references.of(table).some((one) => one.name === name),
    }));
  }

  function layoutOf(table: Located): Layout {
    const byKey = <Part extends { key: string }>(parts: Part[]): Part[][] => [
      ...Map.groupBy(parts, ({ key }) => key).values(),
    ];
    return {
      columns: columns.of(table).map(({ name, type, extra }) => ({
        name: name.toLowerCase(),
        type,
        isSerial: extra.includes('auto_increment'),
        isAutomatic: /on update|STORED|VIRTUAL/i.test(extra),
      })),
      keys: byKey(unique.of(table)).map((parts) =>
        parts.every(({ name, prefix }) => name && !prefix) ? parts.map(({ name }) => name.toLowerCase()) : [],
      ),
      references: byKey(references.of(table)).map((parts) => ({
        parent: nameOf({ db: parts[0]!.parentDb, tab: parts[0]!.parent }),
        columns: parts.map(({ name }) => name.toLowerCase()),
        parentColumns: parts.map(({ target }) => target.toLowerCase()),
      })),
    };
  }

  const tables = new Map<string, MysqlTable>();
  for (const row of relations.rows.filter(({ type }) => !/VIEW|SEQUENCE|TEMPORARY/.test(type))) {
    const kind = row.type === 'BASE TABLE' ? row.engine : row.type;
    if (kind !== 'InnoDB')
      throw new Error(
        `expected plain InnoDB tables, but ${nameOf(row)} is ${kind}; convert it in a migration, as with ENGINE = InnoDB`,
      );
    tables.set(idOf(row), tableOf(nameOf(row), row, columnsOf(row)));
  }
  const cascades = actions.rows.flatMap((action): Cascade[] => {
    const parts = references.of(action).filter(({ key }) => key === action.key);
    const child = tables.get(idOf(action))!;
    const parent = tables.get(quoted(parts[0]!.parentDb, parts[0]!.parent));
    if (parent === undefined) return [];
    const pairs = parts.map(({ name, target }) => ({
      inParent: indexIn(parent, target),
      inChild: indexIn(child, name),
    }));
    return [{ parent, child, columns: pairs }];
  });
  function definitionOf(table: MysqlTable): string {
    const keys = cascades
      .filter(({ child }) => child === table)
      .map((key) => JSON.stringify([key.parent.sql, key.columns]));
    return JSON.stringify([table.columns, [...new Set(keys)].sort(), logged.get(table.sql)?.length]);
  }
  const logged = Map.groupBy(
    triggers.rows.filter(({ name }) => isOurs(name)),
    idOf,
  );
  return {
    tables: [...tables.values()],
    cascades,
    functions: routines.rows.map(({ tab }) => tab),
    triggers: triggers.rows.filter(({ name }) => !isOurs(name)),
    isolation: isolation.map(({ Value }) => Value).join(),
    sequences: relations.rows.filter(({ type }) => type === 'SEQUENCE').map(idOf),
    sequenceNames: relations.rows.filter(({ type }) => type === 'SEQUENCE').map(({ tab }) => tab),
    definitions: new Map(Array.from(tables.values(), (table) => [table.name, definitionOf(table)])),
    relations: relations.rows.map((row) => ({
      word: row.tab,
      name: nameOf(row),
      isOpaque: row.type === 'VIEW',
      hasTriggers: triggers.of(row).some(({ name }) => !isOurs(name)),
      layout: layoutOf(row),
    })),
  };
}

const indexIn = ({ columns }: Table, column: string): number =>
  columns.findIndex(({ name }) => name.toLowerCase() === column.toLowerCase());

const tableOf = (name: string, table: Located, columns: MysqlTable['columns']): MysqlTable => ({
  name,
  database: table.db,
  sql: idOf(table),
  columns,
  cellsOf,
  copy: {
    name,
    from: quoted(table.tab),
    image: `CONVERT(${imageOf(columns)} USING ascii)`,
    place: `CRC32(CONCAT_WS(',', '', ${columns.find(({ isKey }) => isKey)?.sql ?? imageOf(columns)}))`,
    checksum: `CRC32(${imageOf(columns)})`,
  },
  insert: (names, rows) => `INSERT INTO ${idOf(table)} (${names}) VALUES ${rows}`,
  deleteOne: (image) => `DELETE FROM ${idOf(table)} WHERE ${imageOf(columns)} = '${image}' LIMIT 1`,
});

/** By the name of a table's file. `TRUNCATE` fires no trigger, but it changes this id. */
export async function storageIds(session: MysqlSession, { isTracked, isMariaDb }: Scope): Promise<Map<string, string>> {
  const rows = await session.rows<'name' | 'id'>(`
    SELECT name AS name, table_id AS id FROM information_schema.innodb_${isMariaDb ? 'sys_' : ''}tables
    WHERE SUBSTRING_INDEX(name, '/', 1) ${isTracked} AND name NOT LIKE '%#sql%'`);
  return new Map(rows.map(({ name, id }) => [name.replace('/', '.'), id]));
}
