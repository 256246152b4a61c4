/** Finds the credentials among the values of a statement, which have no names of their own. */
import type { ShownStatement } from '../../contract/application.ts';
import type { Json } from '../../contract/json.ts';
import { isCredential, isSecretName, secretPathOf } from './secret-names.ts';

interface StatementValue {
  readonly value: Json | undefined;
  /** The column that it is compared with or written to. */
  readonly column: string | undefined;
}

const sqlToken = /'(?:[^'\\]|''|\\.)*(?:'|$)|\$\d+|\w+|<>|[!<>]=|[?(),=<>]/g;
const comparison = /^(<>|[!<>]?=|<|>|i?like|in)$/i;
const clause = /^(and|or|where|limit|offset|returning|from|select|set|on|order|group|having|then|else|when|values)$/i;
const tableName = /\b(?:from|into|update|join)\s+([\w."`]+)/gi;
/** Such a column may hold the credential that the statement mentions. */
const vagueColumn = /hash|salt|digest|(^|_)(key|value|code)$/i;
const reference = /_id$|[a-z]Id$/;
/** The number after their key is a duration or an amount. */
const takesAmount = /EXPIRE|SETEX|INCR|DECR/;

const isLong = (value: Json | undefined): boolean => typeof value === 'string' && /\S{20}/.test(value);
const mentionsSecret = (text: string): boolean => text.split(/[^\w-]+/).some(isSecretName);

/** As PostgreSQL and as MySQL read a literal without its quotes. */
export const readingsOf = (quoted: string): string[] => [
  quoted.replaceAll("''", "'"),
  quoted.replaceAll(/['\\](.)/g, '$1'),
];

/** `named` have a secret name. `suspected` are long values without a clear name, in a statement that mentions a credential. */
export function credentialsIn(statement: ShownStatement): { named: string[]; suspected: string[] } {
  return /^[A-Z]+$/.test(statement.text) ? inCommand(statement) : inSql(statement);
}

function inCommand({ text, parameters, result }: ShownStatement) {
  const pathOf = (name: Json | undefined): string | undefined =>
    typeof name === 'string' && /^[\w:.@+-]+$/.test(name) ? secretPathOf(name) : undefined;
  const named = parameters.filter(
    (value, at) => !(at === 1 && takesAmount.test(text)) && isCredential(value, pathOf(parameters[at - 1])),
  );
  if (text.includes('GET') && isCredential(result, pathOf(parameters[0]))) named.push(result!);
  const suspected = mentionsSecret(`${text} ${String(parameters[0]).slice(0, 2000)}`) ? parameters.filter(isLong) : [];
  return { named: named.map(String), suspected: suspected.map(String) };
}

function inSql({ text, parameters }: ShownStatement) {
  const values = mentionsSecret(text) ? valuesIn(text, parameters) : [];
  const isSecretTable = Array.from(text.matchAll(tableName)).some(([, name]) => mentionsSecret(name!));
  const mayHoldSecret = (column: string | undefined): boolean =>
    column === undefined ||
    vagueColumn.test(column) ||
    (isSecretTable && !reference.test(column) && secretPathOf(column, 'table') !== undefined);
  const named = values.filter(({ value, column }) => isCredential(value, column && secretPathOf(column)));
  const suspected = values.filter(({ value, column }) => isLong(value) && mayHoldSecret(column));
  return { named: named.map(({ value }) => String(value)), suspected: suspected.map(({ value }) => String(value)) };
}

function valuesIn(text: string, parameters: readonly Json[]): StatementValue[] {
  const tokens: readonly string[] = text.match(sqlToken) ?? [];
  const values: StatementValue[] = [];
  const used = new Set<number>();
  /** The columns of an insert, while its rows are read. */
  let columns: string[] = [];
  let columnAt = 0;
  let compared: { readonly column: string | undefined; readonly depth: number } | undefined;
  let depth = 0;
  for (const [at, token] of tokens.entries()) {
    const column = columns[columnAt] ?? compared?.column;
    if (token === '(') depth++;
    else if (token === ')') depth--;
    else if (token === ',') {
      columnAt = depth === 0 ? 0 : columnAt + Number(depth === 1);
      if (depth <= (compared?.depth ?? 0)) compared = undefined;
    } else if (clause.test(token)) {
      compared = undefined;
      columns = /^values$/i.test(token) && tokens[at - 1] === ')' ? listBefore(tokens, at) : [];
      columnAt = 0;
    } else if (comparison.test(token)) compared = { column: tokens[at - 1]?.match(/^[a-z_]\w*$/i)?.[0], depth };
    else if (token === '?' || token.startsWith('$')) {
      const position = token === '?' ? used.size : Number(token.slice(1)) - 1;
      used.add(position);
      values.push({ value: parameters[position], column });
    } else if (token.startsWith("'"))
      for (const value of readingsOf(token.replace(/^'|'$/g, ''))) values.push({ value, column });
    else if (/^\d+$/.test(token)) values.push({ value: token, column });
  }
  const unused = parameters.filter((_, at) => !used.has(at));
  return [...values, ...unused.map((value) => ({ value, column: undefined }))];
}

const listBefore = (tokens: readonly string[], end: number): string[] =>
  tokens.slice(tokens.lastIndexOf('(', end) + 1, end - 1).filter((token) => token !== ',');
