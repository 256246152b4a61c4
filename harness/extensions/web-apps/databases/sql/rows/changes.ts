/** Reads which rows and columns an INSERT, an UPDATE or a DELETE changes in its one table. */

import { wordOf } from '../../../../../environments/services/drivers/sql-tokens.ts';
import { wordSet } from '../../../../../support/word-set.ts';
import type { Reply } from '../../statements/exchange.ts';
import { pathOf, split, type Terms, Unsupported } from './clauses.ts';
import { comparableOf } from './layout.ts';
import { columnOf, restrict, type Source, sourceOf, type TableLookup, uniqueClausesOf, valuesOf } from './sources.ts';

export interface Change {
  readonly kind: 'insert' | 'update' | 'delete';
  readonly target: Source;
  /** Those that an update assigns. */
  readonly columns?: readonly string[];
  /** Those that an insert leaves to their sequences. */
  readonly drawn?: readonly string[];
}

const changeKeywords = wordSet('set from using where returning order limit');
const insertKeywords = wordSet('into values on returning');

/** Undefined for a query. @throws Unsupported */
export function changeOf([verb, ...terms]: Terms, reply: Reply | undefined, lookUp: TableLookup): Change | undefined {
  const kind = wordOf(verb);
  if (kind === 'select') return undefined;
  if (kind === 'insert') return insertOf(terms, reply, lookUp);
  const clauses = uniqueClausesOf(terms, changeKeywords);
  const isDelete = kind === 'delete' && clauses.get('')!.length === 0;
  const isUpdate = kind === 'update' && !clauses.has('from');
  if (clauses.has('using') || !(isDelete || isUpdate)) throw new Unsupported();
  const target = sourceOf(clauses.get(isDelete ? 'from' : '') ?? [], lookUp);
  restrict(target, clauses.get('where') ?? [], []);
  return isDelete ? { kind: 'delete', target } : updateOf(target, clauses.get('set') ?? []);
}

function updateOf(target: Source, assignments: Terms): Change {
  const { filter, layout } = target;
  const columns = layout.columns.filter(({ isAutomatic }) => isAutomatic).map(({ name }) => name);
  for (const name of columns) filter.delete(name);
  for (const assignment of split(assignments, ',')) {
    const [left = []] = split(assignment, '=');
    const column = columnOf(target, left);
    if (column === undefined) throw new Unsupported();
    columns.push(column.name);
    const before = filter.get(column.name);
    const after = valuesOf([assignment.slice(left.length + 1)], column);
    if (before && after) filter.set(column.name, [...before, ...after]);
    else filter.delete(column.name);
  }
  return { kind: 'update', target, columns };
}

function insertOf(terms: Terms, reply: Reply | undefined, lookUp: TableLookup): Change {
  const clauses = uniqueClausesOf(terms, insertKeywords);
  const into = clauses.get('into') ?? [];
  const names = into.at(-1)?.inner;
  const mayUpdate = terms.some((term) => wordOf(term) === 'update');
  if (names === undefined || mayUpdate || clauses.get('')!.length > 0) throw new Unsupported();
  const target = sourceOf(into.slice(0, -1), lookUp);
  const listed = split(names, ',').map((name) => columnOf(target, name));
  const rows = split(clauses.get('values') ?? [], ',').map(([row, extra]) => {
    if (row?.inner === undefined || extra !== undefined) throw new Unsupported();
    return split(row.inner, ',');
  });
  const isPlain = split(clauses.get('returning') ?? [], ',').every((one) => pathOf(one) || one.length === 1);
  const returned = new Map(isPlain ? reply?.row?.map(([name, value]) => [name.toLowerCase(), value]) : []);
  const drawn: string[] = [];
  for (const column of target.layout.columns) {
    const cells = rows.map((row) => row[listed.indexOf(column)] ?? []);
    const isDrawn = column.isSerial && cells.every((cell) => cell.every((term) => wordOf(term) === 'default'));
    if (isDrawn) drawn.push(column.name);
    const stored = comparableOf(returned.get(column.name) ?? (isDrawn ? reply?.insertId : undefined), column);
    const values = rows.length === 1 && stored !== undefined ? [stored] : valuesOf(cells, column);
    // MySQL replaces a 0 with the next id.
    if (values !== undefined && !(column.isSerial && values.includes('0'))) target.filter.set(column.name, values);
  }
  return { kind: 'insert', target, drawn };
}
