/**
 * The actions of foreign keys fire no triggers, and `UPDATE IGNORE` fires them for rows that it skips. A trigger that
 * checked the rows would add locks. So each table is copied once, and the rows in doubt are compared with the copy.
 */
import type { Delta } from '../../sql/delta.ts';
import { keyCondition, literalOf } from '../../sql/table.ts';
import type { Deltas } from '../../sql/tracked-sql.ts';
import type { Cascade, Catalog, MysqlTable } from './catalog.ts';
import { cellsOf, imageOf } from './columns.ts';
import { quoted } from './session.ts';
import type { Entry } from './triggers.ts';

export interface Comparison {
  /** Returns entries without an id. */
  readonly query: string;
  apply(rows: readonly Entry[]): void;
}

const rowOf = (table: MysqlTable, image: string): string => keyCondition(table, cellsOf(image)) || 'TRUE';

export class Copies {
  readonly #byParent: ReadonlyMap<MysqlTable, readonly Cascade[]>;
  readonly #copies: ReadonlyMap<MysqlTable, string>;
  /** By table, the conditions for the rows that are yet to be compared. */
  readonly #suspects = new Map<MysqlTable, Set<string>>();
  /** The tables that a cascade has reached, with the rows from which it has been followed further. */
  readonly #reached = new Map<MysqlTable, Set<string>>();

  constructor({ tables, cascades }: Catalog, database: string) {
    this.#byParent = Map.groupBy(cascades, ({ parent }) => parent);
    this.#copies = new Map(tables.map((table, at) => [table, quoted(database, `faultline_undo_copy_${at}`)]));
  }

  get isSettled(): boolean {
    return this.#suspects.size === 0;
  }

  /** The lock keeps writes from falling between the copy and the creation of the triggers. */
  withCopy(table: MysqlTable, createTriggers: readonly string[]): string[] {
    const copy = this.#copies.get(table);
    const names = table.columns.filter(({ isComputed }) => !isComputed).map(({ sql }) => sql);
    return [
      `CREATE TABLE ${copy} LIKE ${table.sql}`,
      `LOCK TABLES ${table.sql} WRITE, ${copy} WRITE`,
      `INSERT INTO ${copy} (${names}) SELECT ${names} FROM ${table.sql}`,
      ...createTriggers,
      'UNLOCK TABLES',
    ];
  }

  /** The same undo for the copies. */
  undo(delta: Delta): string[] {
    return [...this.#copies]
      .filter(([table]) => delta.counts.has(table))
      .flatMap(([table, copy]) => delta.undo(table).map((statement) => statement.replace(table.sql, () => copy)));
  }

  noticeUpdate(table: MysqlTable, before: string, after: string): void {
    const old = cellsOf(before);
    const now = cellsOf(after);
    const changed = table.columns.filter((_, at) => old[at] !== now[at]);
    // If an update changes nothing, MariaDB shows the trigger an `ON UPDATE` time that it does not store.
    const mayBeUnchanged = changed.length > 0 && changed.every(({ isAutomatic }) => isAutomatic);
    if (mayBeUnchanged || changed.some(({ isConstrained }) => isConstrained))
      for (const image of [before, after]) this.#suspect(table, rowOf(table, image));
  }

  noticeCascades(parent: MysqlTable, before: string, after: string | null): void {
    for (const { child, columns } of this.#byParent.get(parent) ?? []) {
      const conditions = (after === null ? [before] : [before, after]).map(cellsOf).map((cells) => {
        const value = (at: number): string => literalOf(parent.columns[at]!, cells[at]!);
        return columns
          .map(({ inParent, inChild }) => `${child.columns[inChild]!.sql} = ${value(inParent)}`)
          .join(' AND ');
      });
      if (conditions[0] === conditions[1]) continue;
      if (!this.#reached.has(child)) this.#reached.set(child, new Set());
      for (const condition of conditions) this.#suspect(child, condition);
    }
  }

  next({ earlier, recent }: Deltas): Comparison | undefined {
    const [first] = this.#suspects;
    if (first === undefined) return undefined;
    const table = first[0];
    const suspects = [...first[1]];
    const known = [earlier, recent].flatMap(({ counts }) => [...(counts.get(table)?.keys() ?? [])]);
    const conditions = new Set([...suspects, ...known.map((one) => rowOf(table, one))]);
    const image = imageOf(table.columns);
    const where = [...conditions].join(' OR ');
    return {
      query: `SELECT NULL, NULL, ${image}, NULL, NULL FROM ${this.#copies.get(table)} WHERE ${where}
        UNION ALL SELECT NULL, NULL, NULL, ${image}, NULL FROM ${table.sql} WHERE ${where}`,
      apply: (rows) => {
        for (const condition of suspects) first[1].delete(condition);
        if (first[1].size === 0) this.#suspects.delete(table);
        const counts = new Map(known.map((one) => [one, 0]));
        for (const { removed, added } of rows)
          counts.set((added ?? removed)!, (counts.get((added ?? removed)!) ?? 0) + (added === null ? -1 : 1));
        for (const [one, count] of counts) {
          const missed = count - (earlier.counts.get(table)?.get(one) ?? 0) - (recent.counts.get(table)?.get(one) ?? 0);
          // A row that looks unchanged may have taken the place of an equal one, whose children are gone.
          const followed = this.#reached.get(table);
          if (followed !== undefined && (missed !== 0 || !followed.has(one))) this.noticeCascades(table, one, null);
          followed?.add(one);
          if (missed === 0) continue;
          recent.add(table, one, missed);
          // After SET NULL, only its own key finds the row.
          if (!conditions.has(rowOf(table, one))) this.#suspect(table, rowOf(table, one));
        }
        if (this.isSettled) this.#reached.clear();
      },
    };
  }

  #suspect(table: MysqlTable, condition: string): void {
    this.#suspects.set(table, (this.#suspects.get(table) ?? new Set<string>()).add(condition));
  }
}
