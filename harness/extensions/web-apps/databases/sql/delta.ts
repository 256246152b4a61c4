import type { Fields, RowChange } from '../../checker/outcome.ts';
import { type Cells, keyCondition, literalOf, type Table } from './table.ts';

interface Pair {
  before?: Cells;
  after?: Cells;
  image?: string;
}

/**
 * The difference between two states, as the number of copies that each row has gained or lost. Sums do not depend on the
 * order of the log's entries, so the log needs no counter that transactions would share.
 */
export class Delta {
  readonly counts = new Map<Table, Map<string, number>>();

  add(table: Table, image: string | null, count: number): void {
    if (image === null) return;
    const rows = this.counts.get(table) ?? new Map<string, number>();
    const sum = (rows.get(image) ?? 0) + count;
    if (sum === 0) rows.delete(image);
    else rows.set(image, sum);
    if (rows.size === 0) this.counts.delete(table);
    else this.counts.set(table, rows);
  }

  moveTo(other: Delta): void {
    for (const [table, rows] of this.counts) for (const [image, count] of rows) other.add(table, image, count);
    this.counts.clear();
  }

  changes(role: string): RowChange[] {
    return [...this.counts.keys()].flatMap((table) => {
      const generated = table.columns.filter(({ isSerial }) => isSerial).map(({ name }) => name);
      return this.#pairs(table).map(({ before, after }) => ({
        role,
        table: table.name,
        ...(before ? { before: fieldsOf(table, before) } : generated.length > 0 && { generated }),
        ...(after && { after: fieldsOf(table, after) }),
      }));
    });
  }

  /** The statements that undo the changes of a table, if foreign keys and triggers are off. */
  undo(table: Table): string[] {
    return undo(table, this.#pairs(table));
  }

  #pairs(table: Table): Pair[] {
    const pairs = new Map<string | number, Pair>();
    for (const [image, count] of this.counts.get(table)!) {
      const cells = table.cellsOf(image);
      for (let copy = 0; copy < Math.abs(count); copy++) {
        const key = keyCondition(table, cells) || pairs.size;
        pairs.set(key, { ...pairs.get(key), ...(count < 0 ? { before: cells } : { after: cells, image }) });
      }
    }
    return [...pairs.values()];
  }
}

const fieldsOf = ({ columns }: Table, cells: Cells): Fields =>
  Object.fromEntries(columns.map(({ name, data }, at) => [name, cells[at] === null ? null : data(cells[at]!)]));

/** Prefers an update, because a concurrent statement of background work would miss a row that is replaced. */
function undo(table: Table, pairs: readonly Pair[]): string[] {
  const { columns, sql } = table;
  const statements: string[] = [];
  const rows: string[] = [];
  for (const { before, after, image } of pairs) {
    const key = after && keyCondition(table, after);
    if (before && after && columns.every(({ isConstrained }, at) => !isConstrained || before[at] === after[at])) {
      // Assigning a column to itself keeps its exact value, and prevents MySQL's ON UPDATE.
      const values = columns.flatMap((column, at) => {
        if (column.isConstrained || column.isComputed) return [];
        return `${column.sql} = ${before[at] === after[at] ? column.sql : literalOf(column, before[at]!)}`;
      });
      statements.push(`UPDATE ${sql} SET ${values} WHERE ${key}`);
      continue;
    }
    if (after) statements.push(key ? `DELETE FROM ${sql} WHERE ${key}` : table.deleteOne(image!));
    if (before) rows.push(`(${columns.map((one, at) => (one.isComputed ? 'DEFAULT' : literalOf(one, before[at]!)))})`);
  }
  if (rows.length > 0) statements.push(table.insert(columns.map((column) => column.sql).join(), rows.join()));
  return statements;
}
