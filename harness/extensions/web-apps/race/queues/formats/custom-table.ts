/** A team's own queue or outbox in a table. The states of its jobs are read from the usual names of columns. */

import { type Syntax, wordOf } from '../../../../../environments/services/drivers/sql-tokens.ts';
import type { Data, Fields } from '../../../checker/outcome.ts';
import { readSql, type Sql } from '../../../databases/sql/reader.ts';
import { isDueSoon, type Job, parsed, type QueueFormat, timeIn } from '../format.ts';

const columns = {
  name: /^((job|task|event)_?)?(name|type|kind|class)$|^(job|task|event|topic|queue_?name)$/i,
  channel: /^queue(_?name)?$/i,
  payload: /^(payload|data|args|arguments|params|body|message)$/i,
  status: /^(status|state)$/i,
  due: /^(due|(run|due|available|scheduled|next_?attempt|process|start)_?(at|after))$/i,
};
/** Each matches the value of a status, or the name of a flag or time that is set. */
const stateWords = [
  ['failed', /^(is_?)?(failed|dead|discarded)(_?at)?$/i],
  ['done', /^(is_?)?(done|sent|processed|published|delivered|completed?|finished|succeeded|cancell?ed)(_?at)?$/i],
  ['active', /^(running|processing|executing|in_?progress|locked|claimed)(_?(at|by))?$/i],
] as const;

const valueIn = (row: Fields, column: RegExp): Data | undefined =>
  Object.entries(row).find(([name]) => column.test(name))?.[1];

export function jobNameIn(row: Fields): string | undefined {
  const name = valueIn(row, columns.name);
  return typeof name === 'string' && /^\D{1,60}\d?$/.test(name) ? name : undefined;
}

function stateOf(row: Fields): Job['state'] {
  const words = [String(valueIn(row, columns.status)), ...Object.keys(row).filter((name) => row[name])];
  const state = stateWords.find(([, pattern]) => words.some((word) => pattern.test(word)))?.[0];
  return state ?? (isDueSoon(valueIn(row, columns.due)) ? 'ready' : 'delayed');
}

export const isNamedLikeQueue = (name: string): boolean =>
  /(^|[^a-z])(jobs?|queues?|outbox)([^a-z]|$)/i.test(name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_'));

/** As in a `RowChange`. */
const tablesIn = ({ tables }: Sql): string[] => tables.map(({ name }) => name.replace(/^public\./, ''));

/** The table in which the statement may be looking for work. */
export function polledTable(sql: Sql): string | undefined {
  const returnsRows = sql.startsWith('update', 'delete') && sql.has('returning', 'limit');
  return sql.verb === 'select' || sql.startsWith('with') || returnsRows ? tablesIn(sql)[0] : undefined;
}

function selectsChannel({ tokens }: Sql): boolean {
  const whereAt = tokens.findIndex((token) => wordOf(token) === 'where');
  const condition = whereAt < 0 ? [] : tokens.slice(whereAt);
  return condition.some(
    ({ text }, at) => columns.channel.test(text) && ['=', 'in'].includes(wordOf(condition[at + 1])),
  );
}

export interface TableOptions {
  readonly table: string;
  readonly syntax: Syntax;
  /** By shape. More may be added. */
  readonly polls: ReadonlyMap<string, Sql>;
  /** It holds nothing but jobs. Otherwise its rows are compared, and the worker's statements on it are steps. */
  readonly isDedicated: boolean;
}

export const customTable = ({ table, syntax, polls, isDedicated }: TableOptions): QueueFormat => ({
  name: table,
  showsEnd: false,
  custom: 'table',
  settings: { poll: "the worker's sleep between polls", retry: 'its delay before a retry, or its lease' },
  owns: (name) => isDedicated && name === table,
  useOf({ text }) {
    const sql = readSql(text, syntax);
    const tables = tablesIn(sql);
    if (!tables.includes(table)) return undefined;
    if (polls.has(sql.shape)) return 'fetch';
    if (sql.tables.some(({ verb }) => verb === 'insert')) return 'enqueue';
    return isDedicated && tables.every((name) => name === table) ? 'other' : undefined;
  },
  channelsOf: ({ text, parameters }) => [
    ...readSql(text, syntax).strings,
    ...parameters.flatMap((value) => String(value).split(/[{}",]/)),
  ],
  jobsIn: (data) =>
    data.map(({ row }) => ({
      id: String(row.id ?? valueIn(row, /id$/i) ?? Object.values(row)[0]),
      name: (isDedicated ? jobNameIn(row) : undefined) ?? table,
      payload: parsed(valueIn(row, columns.payload) ?? row),
      channel: [...polls.values()].every(selectsChannel) ? valueIn(row, columns.channel)?.toString() : undefined,
      dueMs: timeIn(valueIn(row, columns.due)),
      state: stateOf(row),
    })),
});
