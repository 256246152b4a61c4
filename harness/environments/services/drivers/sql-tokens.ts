/** The only lexer for the SQL of PostgreSQL and MySQL. No comment gets past it. */

export type Syntax = 'postgres' | 'mysql';

export interface Token {
  /** In lower case, without quotes. A string is just `'`. */
  readonly text: string;
  readonly isQuoted: boolean;
  /** The content of a string without escapes. */
  readonly value?: string | undefined;
  /** As it was written. */
  readonly source: string;
  /** White space precedes it. */
  readonly isSpaced: boolean;
  /** Its quote is not closed, or it is a name with Unicode escapes. */
  readonly isUnreadable: boolean;
}

/** Empty for a quoted name, which is never a keyword. */
export const wordOf = (token: Pick<Token, 'text' | 'isQuoted'> | undefined): string =>
  token === undefined || token.isQuoted ? '' : token.text;

const word = String.raw`[\w\x80-\uffff][\w$\x80-\uffff]*`;
const escaped = (quote: string): string =>
  String.raw`${quote}[^${quote}\\]*(?:(?:\\.|${quote}${quote})[^${quote}\\]*)*${quote}`;

const patternOf = (...alternatives: string[]): RegExp => new RegExp(alternatives.join('|'), 'sy');

const patterns: Readonly<Record<Syntax, RegExp>> = {
  postgres: patternOf(
    String.raw`(?<space>\s+)`,
    String.raw`(?<comment>--[^\r\n]*)`,
    String.raw`(?<nested>/\*)`,
    String.raw`(?<string>[eE]${escaped("'")}|(?:'[^']*')+|(?<tag>\$(?!\d)[\w\x80-\uffff]*\$).*?\k<tag>)`,
    '(?<name>(?:"[^"]*")+)',
    `(?<unreadable>[uU]&(?:"[^"]*")+|(?:[eE]?'|").*)`,
    String.raw`\$\d+|\d+\.\d+|${word}|.`,
  ),
  mysql: patternOf(
    String.raw`(?<space>\s+)`,
    // MySQL executes the content of a comment that starts with `!`.
    String.raw`(?<executed>/\*M?!(?:\d{5,6})?)`,
    String.raw`(?<comment>(?:#|--(?=\s|$))[^\n]*|/\*.*?(?:\*/|$))`,
    `(?<string>${escaped("'")})`,
    // Double quotes enclose a name under ANSI_QUOTES.
    String.raw`(?<name>(?:\x60[^\x60]*\x60)+|${escaped('"')})`,
    String.raw`(?<unreadable>['"\x60].*)`,
    String.raw`\d+\.\d+|\$?${word}|.`,
  ),
};

const isSymbol = (source: string): boolean => /^[^\w?\x80-\uffff]$/.test(source);

/** Includes the semicolons. It is lazy, for callers that need only the start of a long text. */
export function* tokensOf(sql: string, syntax: Syntax): Generator<Token, undefined> {
  const pattern = patterns[syntax];
  let offset = 0;
  let previous: string | undefined;
  let hasSpace = false;
  let hasComment = false;
  let isExecuted = false;
  while (offset < sql.length) {
    pattern.lastIndex = offset;
    const { 0: source, groups } = pattern.exec(sql)!;
    const { space, comment, nested, executed } = groups!;
    const endsExecuted: boolean = isExecuted && sql.startsWith('*/', offset);
    offset = nested ? endOfNestedComment(sql, offset + 2) : offset + (endsExecuted ? 2 : source.length);
    if (executed || endsExecuted) isExecuted = !endsExecuted;
    if (space) hasSpace = true;
    else if (comment || nested || executed || endsExecuted) hasComment = true;
    else {
      const separates = hasComment && !isSymbol(source) && !isSymbol(previous ?? '');
      // Tracing libraries insert a space and their comment before the semicolon.
      const isSpaced = previous !== undefined && (hasSpace || separates) && !(hasComment && source === ';');
      yield tokenOf(source, groups!, isSpaced);
      previous = source;
      hasSpace = false;
      hasComment = false;
    }
  }
}

function tokenOf(source: string, { string, name, unreadable }: Record<string, string>, isSpaced: boolean): Token {
  let text = source.toLowerCase();
  if (string || unreadable) text = "'";
  else if (name) text = text.slice(1, -1).replaceAll(name[0]!.repeat(2), name[0]!);
  return {
    text,
    isQuoted: name !== undefined,
    value: string && /^'([^'\\]*)'$/.exec(string)?.[1],
    source,
    isSpaced,
    isUnreadable: unreadable !== undefined,
  };
}

function endOfNestedComment(sql: string, start: number): number {
  let depth = 1;
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return start + index + 2;
  }
  return sql.length;
}

/** Undefined if the text has no statement. */
export function firstWordOf(sql: string, syntax: Syntax): string | undefined {
  for (const { source, text } of tokensOf(sql, syntax)) if (source !== '(' && source !== ';') return text;
  return undefined;
}

/** The tokens as a text on one line, each as `show` returns it. */
export const joined = (tokens: readonly Token[], show: (token: Token) => string): string =>
  tokens.map((token) => (token.isSpaced ? ` ${show(token)}` : show(token))).join('');

/** The content of a string. Of the escapes, only those of quotes and of the backslash are resolved. */
export function contentOf({ source }: Token, syntax: Syntax): string {
  if (source.startsWith('$')) {
    const tagLength = source.indexOf('$', 1) + 1;
    return source.slice(tagLength, -tagLength);
  }
  const escapes = syntax === 'mysql' || /^e/i.test(source) ? /['\\](['"\\])/g : /'(')/g;
  return source.replaceAll(/^e?'|'$/gi, '').replaceAll(escapes, '$1');
}

/** Without quotes, and in the case in which the server looks it up. */
export function nameOf({ text, source, isQuoted }: Token, syntax: Syntax): string {
  if (isQuoted) return source.slice(1, -1).replaceAll(source[0]!.repeat(2), source[0]!);
  return syntax === 'mysql' ? source : text;
}
