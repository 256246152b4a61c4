/** Finds the verb of a statement and the tables that it names, from the positions of its tokens. It needs no catalog. */

import { nameOf, type Syntax, type Token, wordOf } from '../../../../environments/services/drivers/sql-tokens.ts';
import { wordSet } from '../../../../support/word-set.ts';

export interface TableUse {
  /** Without quotes, with its schema if the statement names one. PostgreSQL's unquoted names are in lower case. */
  readonly name: string;
  readonly verb: 'select' | 'insert' | 'replace' | 'update' | 'delete' | 'merge' | 'truncate';
  /** It is in parentheses, as in a subquery or in a query of WITH. */
  readonly isNested: boolean;
  /** Of an insert: the columns that it lists, in lower case. */
  readonly columns?: readonly string[];
}

/** A statement, or the inside of a pair of brackets. */
interface Scope {
  /** Empty in an expression, where FROM is part of EXTRACT, TRIM or the like. */
  verb: string;
  /** What the statement does to the tables of the current list. Undefined outside such a list. */
  list?: TableUse['verb'] | undefined;
  expectsTable?: boolean;
  /** The names that WITH has defined for this scope. */
  readonly queries: Set<string>;
  /** The query that is being defined. Within its own definition, its name is still that of a table. */
  defining?: string | undefined;
  /** After WITH RECURSIVE: the number of uses before it. Its queries may refer to themselves and to later ones. */
  recursiveFrom?: number;
}

const changing = wordSet('insert replace update delete merge truncate');
/** Another statement follows these. */
const prefixes = wordSet('with explain prepare');
const beforeTable: Readonly<Record<Syntax, ReadonlySet<string>>> = {
  postgres: wordSet('into only lateral table'),
  mysql: wordSet('into lateral table low_priority high_priority delayed ignore'),
};
const beforeNewTable = wordSet('local global temp temporary unlogged');
const afterList = wordSet(
  'where group having window order limit offset fetch for union intersect except returning set into when conflict duplicate',
);
const beforeQuery = wordSet('union intersect except all distinct');
const startsQuery = wordSet('select with values table');
const isName = (token: Token | undefined): boolean =>
  token !== undefined && (token.isQuoted || /^[\w$]*[a-z_\x80-\uffff]/.test(token.text));

export class TableUses {
  /** In the order of the text. */
  readonly all: TableUse[] = [];
  /** The first word, or after WITH that of the main statement. */
  readonly verb: string;
  readonly #tokens: readonly Token[];
  readonly #syntax: Syntax;
  readonly #scopes: Scope[] = [{ verb: '', queries: new Set() }];
  #at = 0;
  /** The verb of the outermost statement, if it changes a table. */
  #change: string | undefined;

  /** Takes the tokens of one statement. */
  constructor(tokens: readonly Token[], syntax: Syntax) {
    this.#tokens = tokens;
    this.#syntax = syntax;
    for (; this.#at < tokens.length; this.#at++) this.#read(this.#scopes.at(-1)!);
    const first = wordOf(tokens.find((token) => wordOf(token) !== '('));
    this.verb = first === 'with' ? (this.#change ?? 'select') : first;
  }

  #word(distance: number): string {
    return wordOf(this.#tokens[this.#at + distance]);
  }

  #read(scope: Scope): void {
    const word = this.#word(0);
    const before = this.#word(-1);
    if (word === '(' || word === '[') this.#open(scope);
    else if (word === ')' || word === ']') {
      if (this.#scopes.length > 1) this.#scopes.pop();
    } else if (scope.verb === 'with' && (before === 'with' || before === 'recursive' || before === ','))
      this.#define(scope);
    else if (scope.expectsTable) this.#readTable(scope);
    // A keyword is a valid name after a dot, and a valid alias after AS.
    else if (before !== '.' && (before !== 'as' || scope.verb === 'prepare' || this.#isQueryAfterAs(scope)))
      this.#readKeyword(scope, word, before);
  }

  /** As in CREATE VIEW. */
  #isQueryAfterAs(scope: Scope): boolean {
    return scope.verb === '' && startsQuery.has(this.#word(0));
  }

  #open(scope: Scope): void {
    // The main query after WITH may be in parentheses.
    if (this.#word(-1) === ')') endDefinition(scope);
    const isJoin = scope.expectsTable === true && !startsQuery.has(this.#word(1));
    const verb = isJoin ? 'join' : '';
    this.#scopes.push({ verb, list: isJoin ? scope.list : undefined, expectsTable: isJoin, queries: new Set() });
    scope.expectsTable = false;
  }

  #define(scope: Scope): void {
    endDefinition(scope);
    if (this.#word(0) === 'recursive') {
      scope.recursiveFrom = this.all.length;
      return;
    }
    const query = nameOf(this.#tokens[this.#at]!, this.#syntax);
    scope.defining = query;
    if (scope.recursiveFrom === undefined) return;
    scope.queries.add(query);
    for (const use of this.all.splice(scope.recursiveFrom))
      if (use.verb !== 'select' || use.name !== query) this.all.push(use);
  }

  #readKeyword(scope: Scope, word: string, before: string): void {
    const isFirst = this.#at === 0 || before === '(' || prefixes.has(scope.verb);
    // MySQL's index hints have FOR JOIN and FOR ORDER BY.
    if (word === 'for' && (before === 'index' || before === 'key')) this.#at++;
    else if (word === 'select' || (word === 'values' && (isFirst || scope.verb === 'insert'))) begin(scope, word);
    else if (word === 'with' && this.#definesQuery()) begin(scope, word);
    else if (this.#at === 0 && prefixes.has(word)) begin(scope, word);
    else if (isFirst && changing.has(word) && isName(this.#tokens[this.#at + 1])) {
      const verb = word as TableUse['verb'];
      begin(scope, verb);
      if (this.#scopes.length === 1) this.#change = verb;
      if (verb !== 'delete') expect(scope, verb);
    } else if (word === 'table' && (isFirst || scope.verb !== '' || beforeQuery.has(before))) {
      begin(scope, word);
      expect(scope, 'select');
    } else if (word === 'from') this.#readFrom(scope, before);
    else if (word === 'into' && scope.verb === 'select' && this.#syntax === 'postgres') expect(scope, 'insert');
    else if (scope.list === undefined) return;
    else if (word === ',' || word === 'join' || word === 'straight_join') scope.expectsTable = true;
    else if (word === 'using' && (scope.list === 'delete' || scope.list === 'merge')) {
      if (scope.list === 'merge' || !this.#listsColumns()) expect(scope, 'select');
    } else if (afterList.has(word)) scope.list = undefined;
  }

  /** Unlike WITH TIME ZONE, WITH ORDINALITY or WITH ROLLUP. */
  #definesQuery(): boolean {
    if (this.#word(1) === 'recursive' || this.#word(2) === '(') return true;
    return this.#word(2) === 'as' && ['(', 'not', 'materialized'].includes(this.#word(3));
  }

  /** After the USING of a join. That of DELETE has tables. */
  #listsColumns(): boolean {
    return this.#word(1) === '(' && (this.#word(3) === ')' || this.#word(3) === ',');
  }

  #readFrom(scope: Scope, before: string): void {
    const isComparison = before === 'distinct' && (this.#word(-2) === 'is' || this.#word(-2) === 'not');
    if (isComparison || !['select', 'update', 'delete'].includes(scope.verb)) return;
    expect(scope, scope.verb === 'delete' ? 'delete' : 'select');
  }

  #readTable(scope: Scope): void {
    const word = this.#word(0);
    const isNew = scope.verb === 'select' && scope.list === 'insert';
    if (beforeTable[this.#syntax].has(word) || (isNew && beforeNewTable.has(word))) return;
    scope.expectsTable = false;
    if (word === 'rows' && this.#word(1) === 'from') this.#at++;
    else if (isName(this.#tokens[this.#at])) this.#add(scope.list!, this.#readPath());
    if (scope.list === 'insert' || scope.list === 'replace') scope.list = undefined;
  }

  #readPath(): string {
    const parts = [this.#tokens[this.#at]!];
    for (; this.#word(1) === '.' && isName(this.#tokens[this.#at + 2]); this.#at += 2)
      parts.push(this.#tokens[this.#at + 2]!);
    return parts.map((part) => nameOf(part, this.#syntax)).join('.');
  }

  #add(verb: TableUse['verb'], name: string): void {
    const isNested = this.#scopes.length > 1;
    if (verb === 'insert' || verb === 'replace') {
      this.all.push({ name, verb, isNested, columns: this.#columns() });
      return;
    }
    const isQuery = verb === 'select' && this.#scopes.some(({ queries }) => queries.has(name));
    const isDual = this.#syntax === 'mysql' && this.#word(0) === 'dual';
    if (this.#word(1) !== '(' && !isQuery && !isDual) this.all.push({ name, verb, isNested });
  }

  #columns(): string[] {
    const columns: string[] = [];
    for (let distance = 2; this.#word(distance - 1) === (distance === 2 ? '(' : ','); distance += 2)
      if (!startsQuery.has(this.#word(distance))) columns.push(this.#tokens[this.#at + distance]?.text ?? '');
    return columns;
  }
}

function begin(scope: Scope, verb: string): void {
  scope.verb = verb;
  scope.list = undefined;
  endDefinition(scope);
}

function endDefinition(scope: Scope): void {
  if (scope.defining !== undefined) scope.queries.add(scope.defining);
  scope.defining = undefined;
}

function expect(scope: Scope, list: TableUse['verb']): void {
  scope.list = list;
  scope.expectsTable = true;
}
