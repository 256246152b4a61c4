/** Recognizes the statements of job queues that have no known worker. This only words what a pass left out, and never affects a verdict. */

import { nameOf } from '../../../../environments/services/drivers/sql-tokens.ts';
import { readSql, type Sql } from '../../databases/sql/reader.ts';
import type { Protocol, Statement } from '../../databases/statements/exchange.ts';
import { isNamedLikeQueue } from '../queues/formats/custom-table.ts';

export interface QueueUse {
  /**
   * - `enqueue`: it adds a job, in the format of a known library;
   * - `offer`: it adds something that a consumer may be waiting for;
   * - `await`: it waits or polls for work;
   * - `read`: it treats a list as plain data.
   */
  readonly kind: 'enqueue' | 'offer' | 'await' | 'read';
  /** A table, function, key or channel. */
  readonly name: string;
}

export const queueUses = (statement: Statement, protocol: Protocol): QueueUse[] =>
  protocol === 'http'
    ? []
    : protocol === 'redis'
      ? redisUses(statement)
      : sqlUses(readSql(statement.text, protocol), statement);

/** The messages of Sidekiq and of Celery. */
const jobPayload = /"(jid|delivery_tag)"\s*:/;

function redisUses({ text, parameters }: Statement): QueueUse[] {
  const values = parameters.map(String);
  const [name = ''] = values;
  if (text.startsWith('EVAL')) return scriptUses(values.slice(2, 2 + Number(values[1])));
  if (/^B[LZ]MPOP$/.test(text)) return [{ kind: 'await', name: values[2] ?? '' }];
  if (/^(B[LRZ]|[PS]?SUBSCRIBE)/.test(text)) return [{ kind: 'await', name: name.replace(/:marker$/, '') }];
  if (text.startsWith('XREAD'))
    return [{ kind: 'await', name: values[values.findIndex((value) => /^streams$/i.test(value)) + 1] ?? '' }];
  if (/^(LRANGE|LTRIM|LINDEX|[LR]POP|X(REV)?RANGE)$/.test(text)) return [{ kind: 'read', name }];
  if (!/^([LR]PUSH|[XZ]ADD|S?PUBLISH)$/.test(text)) return [];
  if (values.some((value) => jobPayload.test(value))) return [{ kind: 'enqueue', name }];
  return text !== 'ZADD' || isNamedLikeQueue(name) ? [{ kind: 'offer', name }] : [];
}

/** Bull and BullMQ pass the counter of a queue's ids only to the scripts that add a job. */
function scriptUses(keys: readonly string[]): QueueUse[] {
  const queue = keys.find((key) => /:meta(-paused)?$/.test(key))?.replace(/:[^:]+$/, '');
  if (queue !== undefined && keys.includes(`${queue}:id`)) return [{ kind: 'enqueue', name: queue }];
  const name = keys.find((key) => isNamedLikeQueue(key));
  return queue === undefined && name !== undefined ? [{ kind: 'offer', name }] : [];
}

const libraryTable = /^pgboss\.j|\b((delayed|good|oban|que|solid_queue)_jobs|river_job|django_q_ormq)$/;
const queueColumn = /\b(run_?at|run_?after|available_?at|next_?attempt\w*|max_?attempts|queue(_?name)?)\b/i;
const enqueueFunction = /^(graphile_worker(?=\.add_job)|procrastinate(?=_defer_job)|pgmq(?=\.send))/;

function sqlUses(sql: Sql, { parameters }: Statement): QueueUse[] {
  const { tokens, tables, verb } = sql;
  const uses: QueueUse[] = [];
  const add = (kind: QueueUse['kind'], name: string | undefined): void => void (name && uses.push({ kind, name }));
  if (verb === 'notify' || verb === 'listen')
    add(verb === 'notify' ? 'offer' : 'await', tokens[1] && nameOf(tokens[1], sql.syntax));
  for (const [at, { text }] of tokens.entries()) {
    const argument = tokens[at + 2];
    add('enqueue', enqueueFunction.exec(`${text}${tokens[at + 1]?.text}${argument?.text}`)?.[1]);
    if (text === 'pg_notify' && argument !== undefined)
      add('offer', (argument.value ?? parameters[Number(argument.text.slice(1)) - 1])?.toString());
  }
  if (sql.has('skip locked') && verb !== 'insert') add('await', tables[0]?.name);
  for (const { name, columns = [] } of tables.filter((table) => table.verb === 'insert')) {
    const isTask = /task/i.test(name) && columns.some((column) => ['payload', 'args', 'attempts'].includes(column));
    if (libraryTable.test(name)) add('enqueue', name);
    else if (isNamedLikeQueue(name) || columns.some((column) => queueColumn.test(column)) || isTask) add('offer', name);
  }
  return uses;
}
