/** Finds the databases that SQL names. All names are in lower case. */

import { type Syntax, type Token, wordOf } from '../../../../environments/services/drivers/sql-tokens.ts';
import { wordSet } from '../../../../support/word-set.ts';
import { readSql } from './reader.ts';

export interface NamedDatabases {
  /** Used, created, altered or dropped. It may contain other names too, but never that of a table or column. */
  readonly used: string[];
  readonly created: string[];
  readonly dropped: string[];
}

const beforeDatabase = wordSet('create alter drop replace');
const beforeObject = wordSet(
  'table tables into join exists view to references procedure function trigger event call truncate',
);
const dynamicVerbs = wordSet('alter call create delete drop insert rename replace select truncate update');

/** Such a statement makes PostgreSQL open a connection of its own. */
export function opensConnection(text: string): boolean {
  const sql = readSql(text, 'postgres');
  const callsDblink = sql.tokens.some(({ text }, at) => text.startsWith('dblink') && sql.tokens[at + 1]?.text === '(');
  if (callsDblink || sql.has('create server', 'alter server', 'create subscription', 'alter subscription')) return true;
  // A string may be the body of DO or of a function.
  return sql.strings.some(opensConnection);
}

/** Undefined if the text cannot be read. */
export function namedDatabases(text: string, syntax: Syntax): NamedDatabases | undefined {
  const sql = readSql(text, syntax);
  const { statements } = sql;
  if (statements === undefined) return undefined;
  const named: NamedDatabases = { used: [], created: [], dropped: [] };
  for (const tokens of statements) {
    addSubjects(tokens, syntax, named);
    if (syntax === 'mysql') named.used.push(...new Set(qualifiers(tokens)));
  }
  if (syntax === 'mysql' && sql.has('prepare', 'execute immediate', 'set @'))
    for (const value of sql.strings)
      if (dynamicVerbs.has(readSql(value, syntax).verb))
        named.used.push(...(namedDatabases(value, syntax)?.used ?? []));
  return named;
}

export const inConnectionStrings = (text: string): string[] =>
  Array.from(text.matchAll(/(?:\bdbname[\s=']+|\bpostgres(?:ql)?:\/\/[^/\s]*\/)([^\s'"?]+)/gi), ([, name]) =>
    name!.toLowerCase(),
  );

/** The subjects of `USE`, and of statements about a whole database. */
function addSubjects(tokens: readonly Token[], syntax: Syntax, { used, created, dropped }: NamedDatabases): void {
  const words = tokens.map(wordOf);
  if (words[0] === 'use' && tokens[1]) used.push(tokens[1].text);
  for (const [at, word] of words.entries()) {
    if (word !== 'database' && (word !== 'schema' || syntax !== 'mysql')) continue;
    const verb = words[at - 1] ?? '';
    if (!beforeDatabase.has(verb) && verb !== 'on') continue;
    let next = at + 1;
    while (['if', 'not', 'exists'].includes(words[next]!)) next++;
    const name = tokens[next]?.text;
    if (name === undefined) continue;
    used.push(name);
    if (verb === 'drop') dropped.push(name);
    if (words[0] === 'create' && (verb === 'create' || verb === 'replace')) created.push(name);
    if (words[next + 1] === 'rename' && tokens[next + 3]) created.push(tokens[next + 3]!.text);
  }
}

/** In `a.b`, `a` is a database where a table is expected, or if the statement has no table or alias of that name. */
function qualifiers(tokens: readonly Token[]): string[] {
  const words = tokens.map(wordOf);
  const unqualified = new Set(tokens.filter((_, at) => words[at + 1] !== '.').map(({ text }) => text));
  if (words.includes('trigger')) unqualified.add('old').add('new');
  return tokens.flatMap(({ text }, at) => {
    const before = words[at - 1] ?? '';
    if (words[at + 1] !== '.' || before === '.' || before === '@' || /^\d+$/.test(words[at]!)) return [];
    const expectsTable =
      beforeObject.has(before) ||
      (before === 'update' && words[at - 2] !== 'key') ||
      // In EXTRACT and TRIM, a column follows FROM.
      (before === 'from' && words[at + 3] !== ')');
    return expectsTable || words[at + 3] === '.' || !unqualified.has(text) ? [text] : [];
  });
}

const sessionCommands = wordSet('begin start commit end rollback savepoint release set reset show discard deallocate');
const sharedObjects = wordSet('database role user group');
const beforeRelation = wordSet('from join only table . ,');
const writes = wordSet('insert update delete merge truncate into table schema extension');

/**
 * Clients connect to PostgreSQL's database `postgres` to create databases and roles, but it may also hold data. Returns
 * whether the text leaves that data alone. `objects` are its tables and functions.
 */
export function onlyAdministers(sql: string, objects: ReadonlySet<string>): boolean {
  const isHarmless = (tokens: readonly Token[]): boolean => {
    const words = tokens.map(wordOf);
    const [first = '', second = ''] = words;
    if (sessionCommands.has(first)) return true;
    if (beforeDatabase.has(first)) return sharedObjects.has(second);
    if (['grant', 'revoke', 'comment'].includes(first))
      return !words.includes('on') || sharedObjects.has(words[words.indexOf('on') + 1]!);
    if (first === 'do')
      return (sql.toLowerCase().match(/\w+/g) ?? []).every((one) => !writes.has(one) && !objects.has(one));
    const usesObject = ({ text }: Token, at: number): boolean =>
      objects.has(text) && (beforeRelation.has(words[at - 1]!) || words[at + 1] === '(');
    const isWrite = (word: string, at: number): boolean => writes.has(word) && words[at - 1] !== 'as';
    return ['select', 'with'].includes(first) && !words.some(isWrite) && !tokens.some(usesObject);
  };
  return readSql(sql, 'postgres').statements?.every(isHarmless) ?? false;
}
