/** Finds what SQL may touch without parsing it: a word that is the name of a table counts as that table. */

import { type Syntax, type Token, wordOf } from '../../../../environments/services/drivers/sql-tokens.ts';
import { wordSet } from '../../../../support/word-set.ts';
import type { Reply, Statement } from '../statements/exchange.ts';
import { noAccess, readsAll, usesSession, writesAll } from '../tracking/access.ts';
import type { RowUse } from '../tracking/row-use.ts';
import type { Access } from '../tracking/tracked-database.ts';
import { codeOf, readSql, type Sql } from './reader.ts';
import { type NamedLayout, RowAnalysis } from './rows/row-analysis.ts';

/** `name` is as in `RowChange.table`. */
export interface Relation extends NamedLayout {
  /** Any use may touch other tables, as with a view, rules or row security. */
  readonly isOpaque: boolean;
  /** A write runs the user's code. */
  readonly hasTriggers: boolean;
}

export interface Names {
  readonly relations: readonly Relation[];
  /** The user's functions that may touch tables. */
  readonly functions: readonly string[];
  /** Without a schema or quotes. */
  readonly sequenceNames: readonly string[];
  /** The default isolation levels of the server, its databases and its accounts. */
  readonly isolation?: string;
}

const inert = wordSet('savepoint release listen unlisten deallocate discard show close');
const ending = wordSet('commit rollback end abort');
const queries = wordSet('select with values table set explain describe desc declare');
const changing = wordSet('insert update delete replace merge');
const catalogs = wordSet('pg_catalog information_schema performance_schema');
const opaqueFunction =
  /^(setval|lo_\w+|lo(read|write)|\w+_to_xml\w*|dblink\w*|crosstab\d?|ts_stat|pg_notify|pg_(terminate|cancel)_backend)$/;
const namedLock = / (pg_(try_)?advisory_\w+|get_lock|release_(lock|all_locks)|is_(free|used)_lock) \(| pg_locks /;
const rowLock = / for (no key |key )?(update|share)(?= )| lock in share mode(?= )/g;
const counterViews = wordSet('pg_sequences pg_sequence_last_value auto_increment');
const transactionSetting = /^ set (session |@ @ (session \. )?)?(transaction |characteristics |autocommit = \w+ $)/;
const sessionState =
  /^ set | (set_config|current_setting|currval|lastval|last_insert_id|found_rows|row_count) \(| previous value for |(?<!@) @ [\w"']| @ @ (identity|last_insert_id) /;
const byStrength = ['write', 'lock', 'read', 'end', 'session'] as const;

const levelsIn = (text: string): string[] => text.toLowerCase().match(/serializable|repeatable|uncommitted/g) ?? [];

const parentsOf = ({ layout }: Relation): string[] => layout.references.map(({ parent }) => parent);

/** For a query that names no known table. */
function mayReadTemporaryTable(tokens: readonly Token[]): boolean {
  const texts = tokens.map(({ text }) => text);
  if (texts.some((text) => catalogs.has(text) || /^(pg_(?!temp)|dual$|mysql$)/.test(text))) return false;
  return texts.some((text, at) => (text === 'from' || text === 'table') && !texts.slice(at, at + 3).includes('('));
}

export class SqlAccess {
  /** The isolation levels above or below read committed that a default or a statement has named. */
  readonly levels: Set<string>;
  readonly #syntax: Syntax;
  readonly #relations: readonly Relation[];
  readonly #byWord: ReadonlyMap<string, readonly Relation[]>;
  readonly #functions: ReadonlySet<string>;
  readonly #counters: ReadonlySet<string>;
  readonly #cache = new WeakMap<Sql, Access>();
  readonly #rows: RowAnalysis;

  constructor(syntax: Syntax, { relations, functions, sequenceNames, isolation = '' }: Names, previous?: SqlAccess) {
    this.#rows = new RowAnalysis(syntax, relations);
    this.levels = new Set([...levelsIn(isolation), ...(previous?.levels ?? [])]);
    this.#syntax = syntax;
    this.#relations = relations;
    this.#byWord = Map.groupBy(relations, ({ word }) => word.toLowerCase());
    this.#counters = new Set([...counterViews, ...sequenceNames.map((name) => name.toLowerCase())]);
    this.#functions = new Set(functions.map((name) => name.toLowerCase()));
  }

  withRows(statement: Statement): Access {
    const access = this.of(statement.text);
    const sql = readSql(statement.text, this.#syntax);
    if (sql.tokens.some(({ source }) => /isolation|set_config/i.test(source)))
      for (const level of levelsIn(`${sql.text} ${statement.parameters}`)) this.levels.add(level);
    const names = [...access.reads, ...access.writes];
    if (names.length === 0 || names.some((name) => /^[*(]/.test(name))) return access;
    return { ...access, rows: (reply) => this.#usesOf(statement, reply) };
  }

  #usesOf(statement: Statement, reply: Reply | undefined): RowUse[] | undefined {
    // At these levels, a plain read takes locks or sees uncommitted writes.
    if (this.levels.has('serializable') || this.levels.has('uncommitted')) return undefined;
    const isReadCommitted = this.#syntax === 'postgres' && this.levels.size === 0;
    return this.#rows.usesOf(statement, reply)?.map((use) => ({ ...use, isReadCommitted }));
  }

  of(text: string): Access {
    const sql = readSql(text, this.#syntax);
    const cached = this.#cache.get(sql);
    if (cached !== undefined) return cached;
    const parts = sql.statements?.map((tokens) => this.#ofStatement(tokens)) ?? [writesAll];
    const access: Access = {
      kind: byStrength.find((kind) => parts.some((part) => part.kind === kind)) ?? 'none',
      reads: [...new Set(parts.flatMap(({ reads }) => reads))],
      writes: [...new Set(parts.flatMap(({ writes }) => writes))],
    };
    this.#cache.set(sql, access);
    return access;
  }

  #ofStatement(tokens: readonly Token[]): Access {
    const words = tokens.map(wordOf);
    const code = codeOf(tokens);
    const verb = words.find((word) => word !== '(') ?? '';
    if (/^ (\w+ prepared|begin not|set (constraints|global|persist|statement)) /.test(code)) return writesAll;
    if (/^ (begin|start transaction) /.test(code)) return code.includes(' consistent snapshot ') ? readsAll : noAccess;
    if (code.startsWith(' show table status ')) return readsAll;
    if (inert.has(verb) || transactionSetting.test(code)) return noAccess;
    if (verb === 'reset' || verb === 'use') return usesSession;
    // The declaration of a cursor accounts for its locks and writes.
    if (verb === 'fetch' || verb === 'move') return readsAll;
    if (ending.has(verb)) return { ...noAccess, kind: 'end' };
    if (!(queries.has(verb) || changing.has(verb)) || this.#callsOpaqueFunction(tokens)) return writesAll;

    const unlocked = code.replaceAll(rowLock, '');
    const isWrite = changing.has(verb) || / (update|delete|into(?! @)) /.test(unlocked);
    const from = isWrite ? 0 : words.findIndex((word) => word === 'from' || word === 'table');
    const named = from < 0 ? [] : this.#relationsIn(tokens.slice(from));
    if (named.some(({ isOpaque }) => isOpaque)) return writesAll;
    const reads = named.map(({ name }) => name);
    const locks = namedLock.test(code) ? ['(named locks)'] : [];
    if (/ nextval | next value for /.test(code)) locks.push('(sequences)');
    // An insert into any table may advance a sequence.
    const counters = tokens.some(({ text }) => this.#counters.has(text)) ? ['*'] : [];
    if (!isWrite) {
      const writes = unlocked === code ? locks : [...locks, ...reads];
      if (writes.length + reads.length + counters.length === 0)
        return sessionState.test(code) || mayReadTemporaryTable(tokens) ? usesSession : noAccess;
      return { kind: writes.length > 0 ? 'lock' : 'read', reads: [...reads, ...counters], writes };
    }
    const written = this.#written(reads, verb === 'replace' || / (update|delete) /.test(unlocked));
    if (written.length === 0 || written.some((one) => one.hasTriggers || one.isOpaque)) return writesAll;
    return {
      kind: 'write',
      reads: [...reads, ...counters, ...written.flatMap(parentsOf)],
      writes: [...locks, ...written.map(({ name }) => name)],
    };
  }

  #callsOpaqueFunction(tokens: readonly Token[]): boolean {
    return tokens.some(
      ({ text }, at) => tokens[at + 1]?.text === '(' && (this.#functions.has(text) || opaqueFunction.test(text)),
    );
  }

  #relationsIn(tokens: readonly Token[]): Relation[] {
    return tokens.flatMap(({ text }, at) => {
      if (tokens[at - 1]?.text === '.' && catalogs.has(tokens[at - 2]?.text ?? '')) return [];
      // PostgreSQL truncates longer names.
      return this.#byWord.get(text) ?? this.#byWord.get(text.slice(0, 63)) ?? [];
    });
  }

  #written(targets: readonly string[], cascades: boolean): Relation[] {
    const names = new Set(targets);
    for (const parent of cascades ? names : [])
      for (const child of this.#relations) if (parentsOf(child).includes(parent)) names.add(child.name);
    return this.#relations.filter(({ name }) => names.has(name));
  }
}
