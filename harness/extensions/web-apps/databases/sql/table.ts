import type { Data } from '../../checker/outcome.ts';

/** The exact values of a row, in the encoding of its dialect. */
export type Cells = readonly (string | null)[];

export interface Column {
  readonly name: string;
  readonly sql: string;
  readonly isKey: boolean;
  /** An update might collide with another row, or be refused. */
  readonly isConstrained: boolean;
  readonly isComputed: boolean;
  readonly isSerial: boolean;
  literal(cell: string): string;
  data(cell: string): Data;
  /** The cell as a system file states it. Default: the same. */
  toText?(cell: string): string;
  fromText?(text: string): string;
}

/** How the rows of a table are read from any database that has it. All but `name` are SQL. */
export interface TableCopy {
  /** Each partition has its own. */
  readonly name: string;
  readonly from: string;
  readonly image: string;
  /** An integer that stays the same while the row does. */
  readonly place: string;
  /** An integer that changes with the row. */
  readonly checksum: string;
}

/** An image is one text with all values of a row. It is the same in every session. */
export interface Table {
  /** As in `RowChange.table`. Partitions share it. */
  readonly name: string;
  /** As the target of an update or a delete. */
  readonly sql: string;
  readonly columns: readonly Column[];
  readonly copy: TableCopy;
  cellsOf(image: string): Cells;
  insert(columns: string, rows: string): string;
  /** For a table without a key. */
  deleteOne(image: string): string;
}

export const literalOf = (column: Column, cell: string | null): string =>
  cell === null ? 'NULL' : column.literal(cell);

/** Empty if the table has no key. */
export const keyCondition = ({ columns }: Table, cells: Cells): string =>
  columns
    .flatMap((column, at) => (column.isKey ? `${column.sql} = ${literalOf(column, cells[at]!)}` : []))
    .join(' AND ');

/** Takes the definitions of the tables by name. @throws if they differ */
export function requireSameTables(known: ReadonlyMap<string, string>, found: ReadonlyMap<string, string>): void {
  for (const name of [...known.keys(), ...found.keys()]) {
    if (known.get(name) === found.get(name)) continue;
    throw untrackable(name, !known.has(name) ? 'created' : found.has(name) ? 'altered or recreated' : 'dropped');
  }
}

export const untrackable = (name: string, what: string, kind = 'table'): Error =>
  new Error(
    `the ${kind} ${name} was ${what} after the application's first start, which cannot be undone; do that in a migration that runs once`,
  );
