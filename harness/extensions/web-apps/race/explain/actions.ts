/** What a statement does to which rows and columns, as far as its text and its reply show. */

import { wordSet } from '../../../../support/word-set.ts';
import { sqlOf } from '../../databases/sql/reader.ts';
import { constantOf, outlineOf, type SqlOutline } from '../../report/sql-outline.ts';
import type { Move } from './moves.ts';

export interface Action extends Move {
  readonly sql: SqlOutline | undefined;
  /** A table without its schema, a key, or the path of a call. */
  readonly target: string | undefined;
  readonly isWrite: boolean;
  /** The words of its SQL, or its keys. */
  readonly words: ReadonlySet<string>;
}

const transactionControl = wordSet('MULTI EXEC WATCH UNWATCH BEGIN COMMIT');
const redisRead = /^([HM]*GET(ALL)?|H?EXISTS|[SZ]CARD|[HLX]LEN|S(IS)?MEMBERS?|[LZX](REV)?RANGE|ZSCORE|P?TTL)$/;

export function actionsOf(moves: readonly Move[]): Action[] {
  return moves.flatMap((move): Action[] => {
    const { protocol, text, parameters, kind, role } = move;
    const read = sqlOf(move, protocol);
    const isControl = transactionControl.has(read?.text.toUpperCase() ?? text);
    if (!['read', 'lock', 'write'].includes(kind) || isControl) return [];
    if (protocol === 'http' || move.enqueues)
      return [{ ...move, sql: undefined, target: text, isWrite: kind === 'write', words: new Set([text]) }];
    if (read === undefined) {
      const names = new Set([...move.reads, ...move.writes]);
      const keys = parameters.map(String).filter((word) => names.has(`${role}/${word}`));
      return [
        {
          ...move,
          sql: undefined,
          target: keys[0],
          isWrite: kind === 'write' && !redisRead.test(text),
          words: new Set(keys),
        },
      ];
    }
    const sql = withReturnedId(outlineOf(read, parameters), move);
    const isWrite = kind === 'write' && (sql.verb !== 'select' || sql.table === undefined);
    const words = new Set([...sql.tables, ...(sql.text.match(/\w+|(?<!\()\*/g) ?? [])]);
    return [{ ...move, sql, target: sql.table, isWrite, words }];
  });
}

function withReturnedId(sql: SqlOutline, move: Move): SqlOutline {
  const id = sql.verb === 'insert' && rowCountOf(move) === 1 && move.reply!.row?.find(([name]) => name === 'id');
  return id ? { ...sql, filter: new Map([...sql.filter, id]) } : sql;
}

/** The rows that it returned or changed. */
export function rowCountOf({ reply, protocol }: Move): number | undefined {
  const count = /^(?:(\d+) rows?\b|[A-Z]+ (\d+)$)/.exec(protocol === 'redis' ? '' : (reply?.summary ?? ''));
  return count ? Number(count[1] ?? count[2]) : undefined;
}

export const hasEffect = (action: Action): boolean =>
  action.isWrite && !action.reply?.isError && rowCountOf(action) !== 0;

/** A boolean has several spellings. */
const areDistinct = (a: unknown, b: unknown): boolean =>
  typeof a !== 'boolean' &&
  typeof b !== 'boolean' &&
  JSON.stringify(a).replaceAll('"', '') !== JSON.stringify(b).replaceAll('"', '');

export function maySharePlace(write: Action, other: Action): boolean {
  if (write.role !== other.role || write.target === undefined || !other.words.has(write.target)) return false;
  if (write.sql === undefined || other.sql === undefined || write.target !== other.target) return true;
  const { filter, assigned, verb } = write.sql;
  return [...other.sql.filter].every(
    ([column, value]) =>
      !filter.has(column) || (verb === 'update' && assigned.has(column)) || !areDistinct(filter.get(column), value),
  );
}

/** Whether the write of one lane may change the result of another lane's statement. */
export const affects = (write: Action, read: Action): boolean => aimsAt(write, read) && hasEffect(write);

/** Likewise, but the write may have come too late to change anything. */
export function aimsAt(write: Action, read: Action): boolean {
  if (write.lane === read.lane || !write.isWrite || !maySharePlace(write, read)) return false;
  return write.sql?.verb !== 'update' || ['*', ...write.sql.assigned.keys()].some((column) => read.words.has(column));
}

/** The amount in `SET n = n - 1` or `INCRBY`. */
export function incrementOf({ sql, text, parameters }: Action, column = ''): number | undefined {
  if (sql === undefined)
    return /^(INCR|DECR)(BY)?$/.test(text) ? Number(parameters[1] ?? 1) * (text[0] === 'D' ? -1 : 1) : undefined;
  const [, name, sign, operand = ''] =
    /^\(?(?:\w+\.)*(\w+) ?([+-]) ?([$\w:]+)\)?$/.exec(sql.assigned.get(column) ?? '') ?? [];
  const amount = Number(constantOf(operand, sql.values) ?? Number.NaN);
  return name === column && Math.abs(amount) <= Number.MAX_SAFE_INTEGER ? amount * (sign === '-' ? -1 : 1) : undefined;
}

export const isRecomputed = ({ sql }: Action, column = ''): boolean =>
  /^\(+ ?select /i.test(sql?.assigned.get(column) ?? '');

/** An ORM may prefix the column with an alias of its table. */
export function cellOf({ reply, sql }: Action, column: string) {
  const alias = /^\w+$/.test(column) && new RegExp(`\\.${column} as (\\w+)`, 'i').exec(sql?.text ?? '')?.[1];
  return reply?.row?.find(([name]) => name === column || name === alias);
}
