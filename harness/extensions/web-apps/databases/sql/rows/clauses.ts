/** Divides the tokens of a statement at its parentheses and keywords. */
import type { Json } from '../../../../../../system-under-test/contract/json.ts';
import { type Syntax, type Token, wordOf } from '../../../../../environments/services/drivers/sql-tokens.ts';

/** A token, or a pair of parentheses with its content. */
export interface Term extends Omit<Token, 'value'> {
  /** Of a literal or a placeholder. */
  readonly value?: Json | undefined;
  readonly inner?: Terms;
}

export type Terms = readonly Term[];

/** The statement is not understood well enough to name its rows. */
export class Unsupported extends Error {}

export function termsOf(tokens: readonly Token[], parameters: readonly Json[], syntax: Syntax): Terms {
  const open: Term[][] = [[]];
  let placeholders = 0;
  for (const token of tokens) {
    const terms = open.at(-1)!;
    const word = wordOf(token);
    if (word === '(') {
      open.push([]);
      terms.push({ ...token, inner: open.at(-1)! });
    } else if (word === ')' && open.length > 1) open.pop();
    else if (word === '?' && syntax === 'mysql') terms.push({ ...token, value: parameters[placeholders++] });
    else if (/^\$\d/.test(word) && syntax === 'postgres')
      terms.push({ ...token, value: parameters[Number(word.slice(1)) - 1] });
    else terms.push(/^\d+$/.test(word) ? { ...token, value: Number(word) } : token);
  }
  return open[0]!;
}

function isKeywordAt(terms: Terms, at: number, keywords: ReadonlySet<string>): boolean {
  const previous = wordOf(terms[at - 1]);
  const word = wordOf(terms[at]);
  return keywords.has(word) && previous !== '.' && previous !== 'as' && `${previous} ${word}` !== 'distinct from';
}

/** Each part has the keyword that starts it. That of the first one is empty. */
export function clausesOf(terms: Terms, keywords: ReadonlySet<string>): [keyword: string, terms: Terms][] {
  const clauses: [string, Term[]][] = [['', []]];
  let brackets = 0;
  for (const [at, term] of terms.entries()) {
    brackets += Number(wordOf(term) === '[') - Number(wordOf(term) === ']');
    if (brackets === 0 && isKeywordAt(terms, at, keywords)) clauses.push([term.text, []]);
    else clauses.at(-1)![1].push(term);
  }
  return clauses;
}

export const split = (terms: Terms, ...separators: string[]): Terms[] =>
  clausesOf(terms, new Set(separators)).map(([, part]) => part);

/** Some of the conditions that must all hold. */
export function conjunctsOf(terms: Terms): Terms[] {
  if (terms.some((term) => /^(or|xor|\||case|select|@)$/.test(wordOf(term)))) return [];
  return split(terms, 'and')
    .filter((_, at, parts) => !parts[at - 1]?.some((term) => wordOf(term) === 'between'))
    .flatMap((part) => (part.length === 1 && part[0]!.inner ? conjunctsOf(part[0]!.inner) : [part]));
}

/** Undefined unless the terms are one literal or placeholder, perhaps with a cast that keeps its value. */
export function constantOf([first, ...cast]: Terms): Json | undefined {
  const isHarmless = /^(::(uuid|text|varchar|(big)?int[48]?|integer))?$/.test(cast.map(({ text }) => text).join(''));
  return isHarmless ? first?.value : undefined;
}

/** The parts of `a` or `a.b.c`. Undefined for any other expression. */
export function pathOf(terms: Terms): string[] | undefined {
  const parts = split(terms, '.');
  const isName = ([term, extra]: Terms): boolean =>
    term !== undefined && extra === undefined && (term.isQuoted || /^[a-z_]/.test(term.text));
  return parts.every(isName) ? parts.map(([term]) => term!.text) : undefined;
}
