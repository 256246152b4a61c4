/** A team's own queue or outbox in a table. The states of its jobs are read from the usual names of columns. */
import type { Data, Fields } from '../../../../checkers/races/outcome.ts';
import type { Statement } from '../../../databases/statements/exchange.ts';
import { shapeOf } from '../../traffic/step.ts';
import { isDueSoon, type Job, literalsIn, parsed, type QueueFormat, timeIn } from '../format.ts';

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

const maxTextLength = 20_000;
const codeOf = ({ text }: Statement): string =>
  text
    .slice(0, maxTextLength)
    .replaceAll(/["`]|'[^']*'|\/\*.*?\*\//gs, '')
    .replaceAll(/\bpublic\./g, '');

function tablesIn(statement: Statement): string[] {
  const code = codeOf(statement).replaceAll(/\b(for|do|key)\s+update\b/gi, '');
  const aliases = Array.from(code.matchAll(/(\w+)\s+as\s+(?:materialized\s+)?\(/gi), ([, name]) => name);
  const names = Array.from(code.matchAll(/\b(?:from|update|into|join)\s+([\w.]+)/gi), ([, name]) => name!);
  return names.filter((name) => !aliases.includes(name));
}

/** The table in which the statement may be looking for work. */
export function polledTable(statement: Statement): string | undefined {
  const code = codeOf(statement);
  const mayFetch = /^\s*(select|with)\b/i.test(code) || /^\s*(update|delete)\b.*\b(returning|limit)\b/is.test(code);
  return mayFetch ? tablesIn(statement)[0] : undefined;
}

export interface TableOptions {
  readonly table: string;
  /** The shapes of its polls. More may be added. */
  readonly polls: ReadonlySet<string>;
  /** It holds nothing but jobs. Otherwise its rows are compared, and the worker's statements on it are steps. */
  readonly isDedicated: boolean;
}

export const customTable = ({ table, polls, isDedicated }: TableOptions): QueueFormat => ({
  name: table,
  showsEnd: false,
  custom: 'table',
  settings: { poll: "the worker's sleep between polls", retry: 'its delay before a retry, or its lease' },
  owns: (name) => isDedicated && name === table,
  useOf(statement) {
    const tables = tablesIn(statement);
    if (!tables.includes(table)) return undefined;
    if (polls.has(shapeOf(statement, 'postgres'))) return 'fetch';
    if (/\binsert\b/i.test(codeOf(statement))) return 'enqueue';
    return isDedicated && tables.every((name) => name === table) ? 'other' : undefined;
  },
  channelsOf: ({ text, parameters }) => [
    ...literalsIn(text),
    ...parameters.flatMap((value) => String(value).split(/[{}",]/)),
  ],
  jobsIn: (data) =>
    data.map(({ row }) => ({
      id: String(row.id ?? valueIn(row, /id$/i) ?? Object.values(row)[0]),
      name: (isDedicated ? jobNameIn(row) : undefined) ?? table,
      payload: parsed(valueIn(row, columns.payload) ?? row),
      channel: [...polls].every((poll) => /\bwhere\b.*\bqueue(_?name)?\W? ?(=|in\b)/i.test(poll))
        ? valueIn(row, columns.channel)?.toString()
        : undefined,
      dueMs: timeIn(valueIn(row, columns.due)),
      state: stateOf(row),
    })),
});
