/** Recognizes the statements that the simulation must intercept. SQLite itself parses them. */

export interface Sql {
  /** In `ATTACH` and `VACUUM INTO`, the file name is wrapped in a call of `fileFunction`. */
  readonly text: string;
  /** It needs space on the disk. */
  readonly writes: boolean;
  /** It opens or closes a file. */
  readonly changesFiles: boolean;
  /** Its result may have file names. */
  readonly listsFiles: boolean;
  /** SQLite would reject rows for this schema, but does not with the replaced functions. */
  readonly hasClockInSchema: boolean;
  readonly pragma: string | undefined;
}

interface Token {
  /** In lower case. */
  readonly word: string;
  readonly start: number;
  readonly end: number;
}

export const fileFunction = 'faultline_file';
const tokenPattern =
  /(--[^\n]*|\/\*.*?(?:\*\/|$)|\ufeff)|'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|[:@]?[\w$\x80-\uffff]+|\S/gs;
const writePattern =
  /^(with .*\b)?(insert|update|delete|replace into) |^(alter|vacuum|reindex)\b|^(create|drop) (?!.*\bif )/s;

const clockCall = String.raw`(date|time|julianday|unixepoch)\s*\([^()]*'(now|localtime|utc)'`;
const clockInSchema = new RegExp(
  String.raw`\bcreate\s+(unique\s+)?index\b.*${clockCall}|\b(create|alter)\s+table\b.*\b(check|as)\s*\(([^()]|\([^()]*\))*${clockCall}`,
  'is',
);

const wordsOf = (tokens: readonly Token[]): string =>
  tokens.map(({ word }) => (/^\w/.test(word) ? word : '?')).join(' ');

/** A trigger's body has semicolons, and ends with `; END`. */
const isInTrigger = (tokens: readonly Token[]): boolean =>
  /^(explain (query plan )?)?create (temp\w* )?trigger /.test(wordsOf(tokens.slice(0, 7))) &&
  !(tokens.at(-1)?.word === 'end' && tokens.at(-2)?.word === ';');

/** The tokens of the expression that names a file. */
function fileNameOf(tokens: readonly Token[]): readonly Token[] {
  const indexOf = (wanted: string): number => tokens.findIndex(({ word }) => word === wanted);
  if (tokens[0]?.word === 'attach') return tokens.slice(tokens[1]?.word === 'database' ? 2 : 1, indexOf('as'));
  return tokens[0]?.word === 'vacuum' && indexOf('into') > 0 ? tokens.slice(indexOf('into') + 1) : [];
}

function describe(source: string, start: number, end: number, tokens: readonly Token[]): Sql {
  let text = source.slice(start, end);
  const name = fileNameOf(tokens);
  if (name.length > 0) {
    const from = name[0]!.start;
    const to = name.at(-1)!.end;
    let expression = source.slice(from, to);
    // ATTACH reads an identifier as a string.
    if (tokens[0]!.word === 'attach' && name.length === 1 && /^["`[a-z_]/i.test(expression))
      expression = `'${unquote(expression).replaceAll("'", "''")}'`;
    text = `${source.slice(start, from)} ${fileFunction}(${expression})${source.slice(to, end)}`;
  }
  const pragma = tokens[0]?.word === 'pragma' ? tokens[tokens[2]?.word === '.' ? 3 : 1] : undefined;
  return {
    text,
    writes: writePattern.test(wordsOf(tokens)),
    changesFiles: name.length > 0 || tokens[0]?.word === 'detach',
    listsFiles: /database_list/i.test(text),
    hasClockInSchema: /^(create|alter)$/.test(tokens[0]?.word ?? '') && clockInSchema.test(text),
    pragma: pragma && unquote(pragma.word),
  };
}

const unquote = (word: string): string => (/^["'`[]/.test(word) ? word.slice(1, -1) : word);

/** Returns at least one statement. Together they cover the source. */
export function splitSql(source: string): Sql[] {
  const statements: Sql[] = [];
  /** Those outside parentheses. */
  let tokens: Token[] = [];
  let start = 0;
  let depth = 0;
  for (const { 0: text, 1: comment, index } of source.matchAll(tokenPattern)) {
    if (comment !== undefined || (text === ';' && tokens.length === 0)) continue;
    const end = index + text.length;
    if (text === ';' && !isInTrigger(tokens)) {
      statements.push(describe(source, start, end, tokens));
      tokens = [];
      start = end;
      depth = 0;
      continue;
    }
    if (text === ')') depth--;
    if (depth <= 0) tokens.push({ word: text.toLowerCase(), start: index, end });
    if (text === '(') depth++;
  }
  if (start < source.length || start === 0) statements.push(describe(source, start, source.length, tokens));
  return statements;
}
