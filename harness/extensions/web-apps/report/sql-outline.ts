/** The clauses of common SQL statements, for display only. Any other statement has just its text and values. */

import { contentOf, joined } from '../../../environments/services/drivers/sql-tokens.ts';
import { readSql, type Sql } from '../databases/sql/reader.ts';

export interface SqlOutline {
  /** Without comments and the quotes of names. Each value is `$N`, an index into `values`. */
  readonly text: string;
  readonly values: readonly unknown[];
  readonly verb: string;
  /** The table that it writes, or the first one that it reads. */
  readonly table: string | undefined;
  /** All that it names, without their schemas. */
  readonly tables: readonly string[];
  readonly has: Sql['has'];
  /** By column: the expression that an UPDATE, or an INSERT of one row, stores. */
  readonly assigned: ReadonlyMap<string, string>;
  /** By column: the value that all of its rows have. */
  readonly filter: ReadonlyMap<string, unknown>;
}

const maxLength = { tokens: 20_000, list: 40, value: 40, statement: 200 };
const uuid = /\b([\da-f]{4})[\da-f]{4}(?:-[\da-f]{4}){3}-[\da-f]{8}([\da-f]{4})\b/g;
const minInsertedColumns = 3;

/** For display, where the protocol is unknown, as in a record. The text must then show its dialect. */
export const readInAnyDialect = (text: string): Sql =>
  readSql(text, !text.includes('$1') && /[`?]|^\s*#/.test(text) ? 'mysql' : 'postgres');

export function outlineOf(sql: Sql, parameters: readonly unknown[]): SqlOutline {
  const { text, values } = withoutValues(sql, parameters);
  // The clauses below are not those of a statement with WITH.
  const verb = sql.startsWith('with') ? 'with' : sql.verb;
  const tables = sql.tables.map(({ name }) => name.split('.').at(-1)!);
  const table = tables.find((_, at) => !sql.tables[at]!.isNested);
  const assigned = new Map(verb === 'update' ? listIn(text, setList).map(assignmentOf) : insertedBy(text));
  const filter = new Map<string, unknown>();
  for (const [column, expression] of verb === 'insert' ? assigned : equalitiesIn(text)) {
    const value = constantOf(expression, values);
    if (value !== undefined) filter.set(column, value);
  }
  return { text, values, verb, table, tables, assigned, filter, has: (...phrases) => sql.has(...phrases) };
}

/** Undefined unless the expression is a single value. */
export function constantOf(expression: string, values: readonly unknown[]): unknown {
  if (/^(true|false|null)$/i.test(expression)) return JSON.parse(expression.toLowerCase());
  return values[Number(/^\$(\d+)(::\w+)?$/.exec(expression)?.[1])];
}

function withoutValues({ tokens, syntax }: Sql, parameters: readonly unknown[]) {
  const values: unknown[] = [];
  const add = (value: unknown): string => `$${values.push(value) - 1}`;
  let next = 0;
  const text = joined(tokens.slice(0, maxLength.tokens), (token) => {
    const { source, isQuoted } = token;
    if (isQuoted) return /^.\w+.$/.test(source) ? source.slice(1, -1) : source;
    if (token.text === "'") return add(contentOf(token, syntax));
    if (source === '?') return syntax === 'mysql' ? add(parameters[next++]) : source;
    if (/^\$\d+$/.test(source)) return add(parameters[Number(source.slice(1)) - 1]);
    if (/^[\d.]*\d$/.test(source)) return add(String(Number(source)) === source ? Number(source) : source);
    return source;
  });
  return { text: text.replace(/ ?;$/, ''), values };
}

/** Blanks what is in brackets, and keeps the offsets. */
function topLevel(text: string): string {
  let depth = 0;
  return text.replaceAll(/[()[\]]|[^()[\]]+/g, (part) => {
    const isInside = '(['.includes(part) ? depth++ > 0 : ')]'.includes(part) ? --depth > 0 : depth > 0;
    return isInside ? '~'.repeat(part.length) : part;
  });
}

const joinCondition = /( on) (?:\([\w.]+ ?= ?[\w.]+\)|[\w.]+ ?= ?[\w.]+)/gi;
const selectList = /^select (?:distinct )?(.+?) from /di;
const setList = /^update .+? set (.+?)(?= where | from | returning |$)/di;
const returningList = / returning (.+)$/di;
const insertedColumns = /^insert [^(]+\((~+)\) ?values ?\(~+\)(?! ?,)/di;
const insertedValues = /^insert [^(]+\(~+\) ?values ?\((~+)\)(?! ?,)/di;

const spanOf = (text: string, list: RegExp) => list.exec(topLevel(text))?.indices?.[1];

function listIn(text: string, list: RegExp): string[] {
  const items = text.slice(...(spanOf(text, list) ?? [0, 0]));
  return Array.from(topLevel(items).matchAll(/[^,]+/g), ({ 0: item, index }) =>
    items.slice(index, index + item.length).trim(),
  );
}

function assignmentOf(item: string): [column: string, expression: string] {
  const [, column = item, expression = ''] = /^(?:\w+\.)*(\w+) ?= ?(.*)/.exec(item) ?? [];
  return [column, expression];
}

function insertedBy(text: string): [column: string, expression: string][] {
  const expressions = listIn(text, insertedValues);
  return listIn(text, insertedColumns).map((column, at) => [column, expressions[at] ?? '']);
}

function equalitiesIn(text: string): [column: string, expression: string][] {
  if (/.\b(or|not(?! null)|join|select|case)\b/i.test(text)) return [];
  const condition = / where (.*?)(?= (?:order|group|limit|for|returning) |$)/i.exec(text)?.[1] ?? '';
  return condition.split(/ and /i).map((term) => assignmentOf(term.replaceAll(/^\(+|\)+$/g, '')));
}

export const shortened = (text: string, length: number): string =>
  text.length > length ? `${text.slice(0, length - 1).toWellFormed()}…` : text;

/** Drivers send numbers as text, so those get no quotes. */
export function valueText(value: unknown, length = maxLength.value): string {
  if (typeof value !== 'string') return shortened(JSON.stringify(value) ?? '…', length);
  return /^(-?\d+(\.\d+)?$|[[{]|…$)/.test(value) ? shortened(value, length) : `'${shortened(value, length)}'`;
}

/** The statement with its values. Long lists keep only `columns`. */
export function shortSql(
  outline: SqlOutline,
  columns: ReadonlySet<string>,
  redact = { value: (value: unknown): unknown => value, text: (text: string): string => text },
): string {
  let text = outline.text.replaceAll(/\bpublic\./g, '');
  if (!/.\b(join|select|conflict)\b/i.test(text))
    text = text.replaceAll(/\b(\w+)\./g, (whole, name) => (name === outline.table ? '' : whole));
  if (text.length > maxLength.statement) text = text.replaceAll(joinCondition, '$1 …');
  function fold(list: RegExp, isKept: (item: string, at: number) => boolean): void {
    const span = spanOf(text, list);
    const items = listIn(text, list);
    const kept = items.filter(isKept);
    if (span && kept.length < items.length)
      text = text.slice(0, span[0]) + [...kept, '…'].join(', ') + text.slice(span[1]);
  }
  const matters = (item: string): boolean => columns.has(/^(?:\w+\.)*(\w*)/.exec(item)![1]!);
  for (const list of [selectList, setList, returningList]) {
    const items = listIn(text, list);
    const keepsFirst = list === setList && !items.some(matters);
    if (items.length > 1 && items.join().length > maxLength.list)
      fold(list, (item, at) => matters(item) || (keepsFirst && at === 0));
  }
  const inserted = listIn(text, insertedColumns);
  const kept = inserted.some(matters) ? inserted.filter(matters) : inserted.slice(0, minInsertedColumns);
  if (inserted.join().length > maxLength.list)
    for (const list of [insertedValues, insertedColumns]) fold(list, (_, at) => kept.includes(inserted[at]!));
  // A cut comes after the redaction, which would not recognize a part of a credential.
  const whole = shortened(redact.text(text), 2 * maxLength.statement).replaceAll(/\$(\d+)(?![\d…])/g, (_, at) =>
    outline.values[at] === undefined ? '…' : valueText(redact.value(outline.values[at])),
  );
  return shortened(whole.replaceAll(uuid, '$1…$2'), maxLength.statement);
}
