/** Finds the tables of a query, and the values to which its conditions limit their columns. */

import { wordOf } from '../../../../../environments/services/drivers/sql-tokens.ts';
import { wordSet } from '../../../../../support/word-set.ts';
import { clausesOf, conjunctsOf, constantOf, pathOf, split, type Terms, Unsupported } from './clauses.ts';
import { comparableOf, type Layout, type LayoutColumn } from './layout.ts';

export interface KnownTable {
  readonly name: string;
  readonly layout: Layout;
}

/** One occurrence of a table. */
export interface Source extends KnownTable {
  readonly alias: string;
  /** The terms that name it and its alias. */
  readonly declaration: Terms;
  readonly filter: Map<string, readonly string[]>;
}

/** @throws Unsupported if the word does not name exactly one table */
export type TableLookup = (word: string) => KnownTable;

const queryKeywords = wordSet('from where group having order limit offset fetch for lock');
const joinKinds = wordSet('inner left outer cross');

/** Takes `schema.table AS alias`, or less. */
export function sourceOf(declaration: Terms, lookUp: TableLookup): Source {
  const terms = declaration.filter((term) => wordOf(term) !== 'as');
  const path = pathOf(terms) ?? (pathOf(terms.slice(-1)) && pathOf(terms.slice(0, -1)));
  if (path === undefined) throw new Unsupported();
  return { ...lookUp(path.at(-1)!), alias: terms.at(-1)!.text, declaration, filter: new Map() };
}

/** Of all queries in the terms, at any depth. */
export function sourcesIn(terms: Terms, lookUp: TableLookup): Source[] {
  const queries = clausesOf(terms, wordSet('select union intersect except')).filter(([word]) => word === 'select');
  return [
    ...queries.flatMap(([, query]) => sourcesOfQuery(query, lookUp)),
    ...terms.flatMap(({ inner }) => (inner === undefined ? [] : sourcesIn(inner, lookUp))),
  ];
}

function sourcesOfQuery(query: Terms, lookUp: TableLookup): Source[] {
  const clauses = uniqueClausesOf(query, queryKeywords);
  const from = clauses.get('from');
  if (from === undefined) return [];
  const plain = from.filter((term, at) => !joinKinds.has(wordOf(term)) || from[at + 1]?.inner !== undefined);
  const joins = split(plain, 'join', ',').flatMap((item) => {
    const [declaration = [], condition = []] = split(item, 'on');
    const isSubquery = wordOf(declaration[0]?.inner?.[0]) === 'select';
    return isSubquery ? [] : [{ source: sourceOf(declaration, lookUp), condition }];
  });
  const sources = joins.map(({ source }) => source);
  for (const source of sources) restrict(source, clauses.get('where') ?? [], []);
  // The condition of a left join limits only the table that it joins.
  for (const [at, { source, condition }] of joins.entries()) restrict(source, condition, sources.slice(0, at));
  return sources;
}

/** The first clause has the empty keyword. */
export function uniqueClausesOf(terms: Terms, keywords: ReadonlySet<string>): Map<string, Terms> {
  const clauses = clausesOf(terms, keywords);
  const byKeyword = new Map(clauses);
  // Some keywords are also valid names of columns. The rest of a condition would then be lost.
  const afterWhere = clauses
    .slice(clauses.findIndex(([word]) => word === 'where') + 1)
    .find(() => byKeyword.has('where'));
  const isCut = afterWhere?.[0] !== 'having' && afterWhere?.[1].some((term) => /^(or|xor|\|)$/.test(wordOf(term)));
  if (byKeyword.size < clauses.length || isCut) throw new Unsupported();
  return byKeyword;
}

export function columnOf({ alias, layout }: Source, terms: Terms): LayoutColumn | undefined {
  const [name, table = alias] = pathOf(terms)?.reverse() ?? [];
  return table === alias ? layout.columns.find((column) => column.name === name) : undefined;
}

/** Undefined unless all of the expressions are constants that can be compared. */
export function valuesOf(expressions: readonly Terms[], column: LayoutColumn): string[] | undefined {
  const values = expressions.map((terms) => comparableOf(constantOf(terms), column));
  return values.every((value) => value !== undefined) ? values : undefined;
}

/** Adds the conditions `column = value`, `column IN (values)` and `column = joined.column` to the source's filter. */
export function restrict(source: Source, condition: Terms, joined: readonly Source[]): void {
  function add(left: Terms, right: readonly Terms[]): void {
    const column = columnOf(source, left);
    const values = column && (valuesOf(right, column) ?? joinedValues(right, column, joined));
    if (values !== undefined) source.filter.set(column!.name, values);
  }
  for (const conjunct of conjunctsOf(condition)) {
    const sides = split(conjunct, '=');
    const list = wordOf(conjunct.at(-2)) === 'in' ? conjunct.at(-1)!.inner : undefined;
    if (list !== undefined) add(conjunct.slice(0, -2), split(list, ','));
    if (sides.length !== 2) continue;
    add(sides[0]!, [sides[1]!]);
    add(sides[1]!, [sides[0]!]);
  }
}

function joinedValues(
  [terms = [], extra]: readonly Terms[],
  { type }: LayoutColumn,
  joined: readonly Source[],
): readonly string[] | undefined {
  if (extra !== undefined || terms.length === 1) return undefined;
  for (const source of joined) {
    const column = columnOf(source, terms);
    if (column?.type === type) return source.filter.get(column.name);
  }
  return undefined;
}
