/** Reads each SQL text once. Everything that depends on what a statement says asks its `Sql`, never its text. */

import {
  contentOf,
  joined,
  type Syntax,
  type Token,
  tokensOf,
  wordOf,
} from '../../../../environments/services/drivers/sql-tokens.ts';
import { shapeOf } from './shape.ts';
import { type TableUse, TableUses } from './table-uses.ts';

export interface Literal {
  /** The content of a string, or the digits of a number. */
  readonly value: string;
  readonly isString: boolean;
  /** The keyword or symbol before it. */
  readonly before: string;
}

/** A text of one or more statements. No field depends on its comments. */
export class Sql {
  readonly syntax: Syntax;
  /** Including the semicolons. */
  readonly tokens: readonly Token[];
  /** The tokens of each statement. Undefined if a quote is not closed, or a name has Unicode escapes. */
  readonly statements: readonly (readonly Token[])[] | undefined;
  /** Of the first statement, in lower case: its first word, or after WITH that of the main statement. */
  readonly verb: string;
  /** The tables that its queries and changes name, in the order of the text. `SqlAccess` knows what it may touch. */
  readonly tables: readonly TableUse[];
  /** Without its values, which is the same in every execution. */
  readonly shape: string;
  readonly #code: string;
  #text: string | undefined;

  constructor(text: string, syntax: Syntax) {
    this.syntax = syntax;
    this.tokens = [...tokensOf(text, syntax)];
    const statements = statementsOf(this.tokens);
    const uses = statements.map((tokens) => new TableUses(tokens, syntax));
    this.statements = this.tokens.some(({ isUnreadable }) => isUnreadable) ? undefined : statements;
    this.verb = uses[0]?.verb ?? '';
    this.tables = uses.flatMap(({ all }) => all);
    this.shape = shapeOf(this.tokens, syntax);
    this.#code = codeOf(this.tokens);
  }

  /** Without comments, and with single spaces between tokens that had any. */
  get text(): string {
    this.#text ??= joined(this.tokens, ({ source }) => source);
    return this.#text;
  }

  get literals(): Literal[] {
    return this.tokens.flatMap((token, at) => {
      const word = wordOf(token);
      const before = wordOf(this.tokens[at - 1]);
      if (token.isUnreadable) return [];
      if (word === "'") return { value: contentOf(token, this.syntax), isString: true, before };
      return /^[\d.]*\d$/.test(word) ? { value: word, isString: false, before } : [];
    });
  }

  get strings(): string[] {
    return this.literals.flatMap(({ value, isString }) => (isString ? value : []));
  }

  /** It begins a transaction, or sets the properties of one. */
  get opensTransaction(): boolean {
    return this.startsWith('begin', 'start transaction', 'set transaction');
  }

  /** Whether it has one of the phrases outside its strings and quoted names. A phrase is as in `skip locked` or `now (`. */
  has(...phrases: string[]): boolean {
    return phrases.some((phrase) => this.#code.includes(` ${phrase} `));
  }

  startsWith(...phrases: string[]): boolean {
    return phrases.some((phrase) => this.#code.startsWith(` ${phrase} `));
  }

  /** Whether one of its names, quoted or not, is this one in any case. */
  mentions(name: string): boolean {
    const text = name.toLowerCase();
    return this.tokens.some((token) => token.text === text);
  }
}

/** The tokens with a space on both sides of each. A quoted name is just `"`. */
export const codeOf = (tokens: readonly Token[]): string =>
  ` ${tokens.map(({ text, isQuoted }) => (isQuoted ? '"' : text)).join(' ')} `;

function statementsOf(tokens: readonly Token[]): Token[][] {
  const statements: Token[][] = [[]];
  for (const token of tokens) {
    if (token.source === ';') statements.push([]);
    else statements.at(-1)!.push(token);
  }
  return statements.filter((statement) => statement.length > 0);
}

const maxCachedLength = 1_000_000;
const cache = new Map<string, Sql>();
let cachedLength = 0;

/** Returns the same object for a text that it has read recently. */
export function readSql(text: string, syntax: Syntax): Sql {
  const cached = cache.get(text);
  if (cached?.syntax === syntax) return cached;
  cachedLength += text.length;
  if (cachedLength > maxCachedLength) {
    cache.clear();
    cachedLength = 0;
  }
  const sql = new Sql(text, syntax);
  cache.set(text, sql);
  return sql;
}

/** Undefined for a Redis command or an HTTP call. */
export const sqlOf = ({ text }: { readonly text: string }, protocol: string): Sql | undefined =>
  protocol === 'postgres' || protocol === 'mysql' ? readSql(text, protocol) : undefined;
