/**
 * Narrows a statement from its tables to rows and columns. It recognizes only the plain forms that ORMs send, in both
 * dialects, and gives up on anything else. A condition that it cannot read admits every row.
 */

import { type Syntax, type Token, wordOf } from '../../../../../environments/services/drivers/sql-tokens.ts';
import { wordSet } from '../../../../../support/word-set.ts';
import type { Reply, Statement } from '../../statements/exchange.ts';
import { anyRow, type RowUse } from '../../tracking/row-use.ts';
import { readSql } from '../reader.ts';
import { type Change, changeOf } from './changes.ts';
import { termsOf, Unsupported } from './clauses.ts';
import type { Layout } from './layout.ts';
import { type KnownTable, type Source, sourcesIn } from './sources.ts';

export interface NamedLayout extends KnownTable {
  /** As in SQL, without a schema or quotes. */
  readonly word: string;
}

const unsupported = wordSet('table natural right full straight_join lateral recursive xmin xmax ctid');
const changedNothing = /^((UPDATE|DELETE) 0|0 rows( affected)?)$/;
/** The literals of longer statements are bulk data. */
const maxLength = 100_000;

export class RowAnalysis {
  readonly #syntax: Syntax;
  readonly #tables: readonly NamedLayout[];
  readonly #byWord: ReadonlyMap<string, readonly NamedLayout[]>;

  constructor(syntax: Syntax, tables: readonly NamedLayout[]) {
    this.#syntax = syntax;
    this.#tables = tables;
    this.#byWord = Map.groupBy(tables, ({ word }) => word.toLowerCase());
  }

  /** Undefined if the statement may use any row of its tables. */
  usesOf({ text, parameters }: Statement, reply: Reply | undefined): RowUse[] | undefined {
    const [tokens, another] = (text.length <= maxLength && readSql(text, this.#syntax).statements) || [];
    if (tokens === undefined || another !== undefined) return undefined;
    const words = tokens.map(wordOf);
    if (words.some((word, at) => unsupported.has(word) || (word === 'with' && words[at + 1] !== 'time')))
      return undefined;
    try {
      const terms = termsOf(tokens, parameters, this.#syntax);
      const change = changeOf(terms, reply, this.#lookUp);
      if (change === undefined && words.includes('into')) return undefined;
      const locksRanges = this.#syntax === 'mysql';
      const locks = words.includes('for') || words.includes('lock') || (locksRanges && change !== undefined);
      const sources = sourcesIn(terms, this.#lookUp);
      const uses = [
        ...sources.map((source) => useOfSource(source, locks, tokens, sources)),
        ...(change === undefined ? [] : this.#usesOfChange(change, reply)),
      ];
      return uses.map((use) => ({ ...use, locksRanges }));
    } catch (error) {
      if (error instanceof Unsupported) return undefined;
      throw error;
    }
  }

  readonly #lookUp = (word: string): KnownTable => {
    const [table, namesake] = this.#byWord.get(word) ?? [];
    const names = table?.layout.columns.map(({ name }) => name) ?? [];
    if (table === undefined || namesake !== undefined || new Set(names).size < names.length) throw new Unsupported();
    return table;
  };

  #usesOfChange(change: Change, reply: Reply | undefined): RowUse[] {
    const { kind, columns, target } = change;
    const { name: table, filter, layout } = target;
    if (kind !== 'insert' && changedNothing.test(reply?.summary ?? '')) return [{ table, kind: 'lock', filter }];
    // PostgreSQL checks all foreign keys of a row that its transaction updates for the second time.
    const checked = kind === 'delete' ? [] : layout.references;
    return [
      { table, kind, filter, columns, keys: keysOf(change) },
      ...checked.map((reference) => useOfParent(reference, target)),
      ...(kind === 'insert' ? [] : this.#cascadesOf(change)),
    ];
  }

  /** The rows that refer to a changed key are checked, changed or deleted. */
  #cascadesOf(change: Change): RowUse[] {
    const childrenOf = (table: string, isChanged: (key: readonly string[]) => boolean): KnownTable[] =>
      this.#tables.filter(({ layout }) =>
        layout.references.some(({ parent, parentColumns }) => parent === table && isChanged(parentColumns)),
      );
    const reached = new Set(childrenOf(change.target.name, (key) => affects(change, key)));
    for (const { name } of reached) for (const child of childrenOf(name, () => true)) reached.add(child);
    return Array.from(reached, ({ name }) => ({ table: name, kind: 'delete', filter: anyRow }));
  }
}

const affects = ({ columns }: Change, key: readonly string[]): boolean =>
  columns === undefined || key.length === 0 || key.some((column) => columns.includes(column));

function keysOf(change: Change): NonNullable<RowUse['keys']> {
  const { target, drawn = [] } = change;
  const keys = target.layout.keys.filter((key) => affects(change, key) && !key.some((one) => drawn.includes(one)));
  return new Map(keys.map((key) => [key.join(), key]));
}

function useOfParent({ parent, columns, parentColumns }: Layout['references'][number], child: Source): RowUse {
  const filter = new Map<string, readonly string[]>();
  for (const [at, column] of columns.entries())
    if (child.filter.has(column)) filter.set(parentColumns[at]!, child.filter.get(column)!);
  return { table: parent, kind: 'reference', filter, columns: parentColumns };
}

/** Any word that is the name of a column counts as that column. */
function useOfSource(source: Source, locks: boolean, tokens: readonly Token[], all: readonly Source[]): RowUse {
  const { name: table, filter, alias, layout } = source;
  if (locks) return { table, kind: 'lock', filter };
  const usesWholeRow = tokens.some((token, at) =>
    wordOf(token) === '*'
      ? `${wordOf(tokens[at - 2])}${wordOf(tokens[at - 1])}` !== 'count('
      : token.text === alias &&
        wordOf(tokens[at + 1]) !== '.' &&
        !all.some(({ declaration }) => declaration.includes(token)),
  );
  const words = new Set(tokens.map(({ text }) => text));
  const columns = layout.columns.map(({ name }) => name).filter((name) => words.has(name));
  return { table, kind: 'read', filter, columns: usesWholeRow ? undefined : columns };
}
