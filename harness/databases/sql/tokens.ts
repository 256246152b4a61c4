export type Syntax = 'postgres' | 'mysql';

export interface Token {
  /** In lower case, without quotes. A string is just `'`. */
  readonly text: string;
  readonly isQuoted: boolean;
  /** The content of a string without escapes. */
  readonly value?: string | undefined;
}

const word = String.raw`[\w\x80-\uffff][\w$\x80-\uffff]*`;
const escaped = (quote: string): string =>
  String.raw`${quote}[^${quote}\\]*(?:(?:\\.|${quote}${quote})[^${quote}\\]*)*${quote}`;
const patterns: Readonly<Record<Syntax, RegExp>> = {
  postgres: new RegExp(
    String.raw`(?<space>\s+|--[^\r\n]*)|(?<string>[eE]${escaped("'")}|'[^']*'|(?<tag>\$(?!\d)[\w\x80-\uffff]*\$).*?\k<tag>)|(?<name>(?:"[^"]*")+)|/\*|[uU]&"|${word}|.`,
    'sy',
  ),
  // MySQL executes comments that start with `!`. Double quotes enclose a name under ANSI_QUOTES.
  mysql: new RegExp(
    String.raw`(?<space>\s+|(?:#|--(?=\s|$))[^\n]*|/\*M?!\d*|/\*.*?\*/)|(?<string>${escaped("'")})|(?<name>(?:\x60[^\x60]*\x60)+|${escaped('"')})|\$?${word}|.`,
    'sy',
  ),
};

/** The tokens of each statement. Undefined if a quote is not closed, or a name has Unicode escapes. */
export function tokenize(sql: string, syntax: Syntax): Token[][] | undefined {
  const pattern = patterns[syntax];
  const statements: Token[][] = [[]];
  const add = (text: string, isQuoted = false) => statements.at(-1)!.push({ text: text.toLowerCase(), isQuoted });
  pattern.lastIndex = 0;
  for (let match = pattern.exec(sql); match !== null; match = pattern.exec(sql)) {
    const { space, string, name } = match.groups!;
    if (space) continue;
    if (string) statements.at(-1)!.push({ text: "'", isQuoted: false, value: /^'([^'\\]*)'$/.exec(string)?.[1] });
    else if (name) add(name.slice(1, -1).replaceAll(name[0]!.repeat(2), name[0]!), true);
    else if (match[0] === '/*') pattern.lastIndex = endOfNestedComment(sql, pattern.lastIndex);
    else if (match[0] === ';') statements.push([]);
    else if (/['"`]/.test(match[0])) return undefined;
    else add(match[0]);
  }
  return statements.filter((tokens) => tokens.length > 0);
}

function endOfNestedComment(sql: string, start: number): number {
  let depth = 1;
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return start + index + 2;
  }
  return sql.length;
}
