/** The kind of a conflict, and the remedy that fits its statements. */
import { type Anomaly, anomalies } from '../../checker/anomaly.ts';
import { constantOf } from '../../report/sql-outline.ts';
import { type Action, affects, cellOf, hasEffect, incrementOf, isRecomputed, rowCountOf } from './actions.ts';
import { type Conflict, columnOf } from './conflict.ts';

type Code = (name: string) => string;

/** The outcome alone cannot distinguish an overwritten value from one that was changed once too often. */
export function kindOf(guess: Anomaly, { reads, writes, columns }: Conflict): Anomaly {
  if (guess !== 'lost update' || reads.length === 0 || writes.length === 0) return guess;
  const overwrites = (write: Action): boolean =>
    write.sql?.verb !== 'delete' &&
    (write.sql?.verb !== 'insert' || write.sql.has('update')) &&
    incrementOf(write, columnOf(write, columns)) === undefined;
  return writes.some(overwrites) ? guess : 'check-then-act';
}

const mutualExclusion =
  'make the requests take turns: hold one lock, which all instances share, from the first check to the last write';

const withOutdatedRead: readonly Anomaly[] = [
  'lost update',
  'check-then-act',
  'write skew',
  'wrong later read',
  'broken invariant',
];

export function remedyOf(anomaly: Anomaly, conflict: Conflict, code: Code): string | undefined {
  const { shown, writes } = conflict;
  const usual: readonly string[] = anomalies[anomaly].remedies;
  const isRedis = shown.length > 0 && shown.every(({ protocol }) => protocol === 'redis');
  const calls = writes.some(({ protocol }) => protocol === 'http');
  if (withOutdatedRead.includes(anomaly))
    return (
      forOutdatedRead(anomaly, conflict, code) ??
      (new Set(shown.map(({ lane }) => lane)).size > 1 ? mutualExclusion : undefined)
    );
  if (calls && (anomaly === 'partial write' || anomaly === 'duplicate effect'))
    return 'pass the same idempotency key to the outside API in every attempt, and store the pending call first, so that a worker can complete it';
  if (isRedis && anomaly === 'duplicate effect')
    return 'store an idempotency key with SET … NX, in one script with the write';
  if (isRedis && /^(mixed writes|partial write|inconsistent read)$/.test(anomaly))
    return 'send the commands that belong together in one MULTI … EXEC or script';
  if (anomaly === 'mixed writes') return 'put the writes of each request in one transaction';
  if (anomaly === 'inconsistent read' && writes.some(({ end }) => end?.isRollback))
    return 'read at READ COMMITTED or above';
  return usual[0] ?? knownError(shown.findLast(({ reply }) => reply?.isError)?.reply?.summary)?.remedy;
}

function forOutdatedRead(
  anomaly: Anomaly,
  { shown, reads, writes, columns }: Conflict,
  code: Code,
): string | undefined {
  const [recount, another] = writes.filter((write) => isRecomputed(write, columnOf(write, columns)));
  if (recount?.target !== undefined && another?.target === recount.target)
    return `lock the row of ${code(recount.target)} with SELECT … FOR UPDATE at the start of both transactions; a subquery does not see what another transaction has yet to commit`;
  for (const write of writes.toSorted((a, b) => b.repliedAt - a.repliedAt)) {
    const read = reads.find(({ lane, line }) => lane === write.lane && line < write.line);
    const rival = read && [...writes, ...shown].find((other) => affects(other, read));
    if (read?.target === undefined || rival?.target === undefined || read.protocol === 'http') continue;
    if (read.protocol === 'redis') return forRedis(anomaly, read, write);
    const own = shown.find(({ lane, shape }) => lane === read.lane && shape === rival.shape);
    if (rival.sql?.verb === 'insert') return forInsert(read, own, code);
    // FOR UPDATE locks nothing if the read finds no row.
    if (rowCountOf(read) === 0) return forInsert(read, undefined, code);
    if (rival.sql?.verb === 'delete' && own !== undefined && !hasEffect(own))
      return `check how many rows the DELETE from ${code(rival.target)} removed, and stop if it removed none`;
    const lock = `read ${code(rival.target)} with SELECT … FOR UPDATE, in the same transaction as the write`;
    if (read.kind === 'lock')
      return `hold the lock on ${code(read.target)} until the write is committed: both must be in one transaction, on one connection`;
    if (anomaly === 'write skew')
      return `lock all rows of ${code(rival.target)} that the check depends on with SELECT … FOR UPDATE, or use SERIALIZABLE and retry`;
    if (rival.sql?.verb === 'delete')
      return `${lock}${write.sql?.verb === 'insert' && write.target !== rival.target ? ', or add a foreign key to it' : ''}`;
    if (anomaly === 'lost update')
      return [lock, ...forOverwrite(read, write, columnOf(write, columns), code)].join('; or ');
    return own === undefined || anomaly === 'wrong later read'
      ? lock
      : `${lock}; or first run the UPDATE with the check in its WHERE clause, and stop if it changes no row`;
  }
  return undefined;
}

function forRedis(anomaly: Anomaly, read: Action, write: Action): string {
  if (write.protocol !== 'redis')
    return 'claim the key in one command, such as SET … NX or GETDEL, and continue only if that succeeds';
  const atomic = `run the ${read.text} and the ${write.text} in one script, or WATCH the key and retry`;
  const isNumber = /^H?GET$/.test(read.text) && /^-?\d+$/.test(read.reply?.summary ?? '');
  return anomaly === 'lost update' && isNumber
    ? `${atomic}; for a counter, use ${read.text.replace('GET', 'INCRBY')}`
    : atomic;
}

function forInsert(read: Action, own: Action | undefined, code: Code): string {
  if (own !== undefined && rowCountOf(own) === 0)
    return `run the INSERT into ${code(own.target!)} first, and stop if it inserts no row`;
  const keys = [...read.sql!.filter.keys()];
  const isLookup =
    own !== undefined && rowCountOf(read) === 0 && keys.length > 0 && !read.sql!.has('<', '>', 'between');
  const hasOtherConditions = read.sql!.text.split(/ and /i).length > keys.length;
  const scope = hasOtherConditions ? ' for the rows that the check covers (a partial index)' : '';
  return isLookup
    ? `add a unique constraint on ${code(`${read.target} (${keys.join(', ')})`)}${scope}, and treat its violation as "already exists"`
    : `before reading ${code(read.target!)}, lock a row that both need, such as the parent row, with SELECT … FOR UPDATE; or use SERIALIZABLE and retry`;
}

function forOverwrite(read: Action, { sql }: Action, column: string | undefined, code: Code): string[] {
  if (column === undefined) return [];
  const seen = cellOf(read, column)?.[1];
  const written = constantOf(sql!.assigned.get(column)!, sql!.values);
  if (seen === undefined || written === undefined) return [];
  if (String(seen) === String(written) && sql!.assigned.size > 1)
    return [`write only the changed columns, since this UPDATE writes the old ${code(column)} back`];
  if (![seen, written].every((value) => /^-?[\d.]+$/.test(String(value)))) return [];
  return [
    `let the database compute it, as in ${code(`SET ${column} = ${column} ${Number(written) < Number(seen) ? '-' : '+'} …`)}, with any check in the WHERE clause`,
  ];
}

/** By the codes of PostgreSQL and MySQL. */
const errors = [
  {
    codes: ['23505', '1062'],
    name: 'a unique constraint',
    remedy:
      'catch the duplicate key error, and respond as when the row already exists; if the application computes the key, retry or use a sequence',
  },
  {
    codes: ['40P01', '1213'],
    name: 'a deadlock',
    remedy: 'lock the rows first, in the same order in every transaction, such as by id; or retry the transaction',
  },
  {
    codes: ['40001', '1020'],
    name: 'a serialization failure',
    remedy: 'retry the whole transaction; at this isolation level, the database expects that',
  },
  {
    codes: ['23503', '1451', '1452'],
    name: 'a foreign key',
    remedy:
      'lock the parent row with SELECT … FOR UPDATE in both transactions; or catch the error, and respond with 404 or 409',
  },
  {
    codes: ['23514', '3819', '4025'],
    name: 'a check constraint',
    remedy: 'catch the error, and respond as when your own check fails',
  },
];

export const knownError = (message = '') =>
  errors.find(({ codes }) => codes.some((one) => message.endsWith(`(${one})`)));
