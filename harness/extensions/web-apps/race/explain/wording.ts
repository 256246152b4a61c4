/** Puts single statements into words and into short lines. Every value passes through the redactor. */
import type { Redactor } from '../../../../../system-under-test/contract/application.ts';
import type { RaceLine } from '../../../../store/race-record.ts';
import { counted } from '../../../../support/format.ts';
import { constantOf, shortened, shortSql, valueText } from '../../report/sql-outline.ts';
import { type Action, aimsAt, cellOf, incrementOf, isRecomputed, rowCountOf } from './actions.ts';
import { type Conflict, columnOf } from './conflict.ts';

const maxCells = 3;
const maxNameLength = 60;

export const code = (name: string, redactor: Redactor): string =>
  `\`${shortened(redactor.text(name), maxNameLength)}\``;

/** The name of a field shows whether its value is a credential. */
export function redactedField(name: string, value: unknown, redactor: Redactor): unknown {
  const shown = redactor.value({ [name]: value });
  return typeof shown === 'string' ? shown.slice(shown.indexOf('":') + 2) : Object.values(shown!)[0];
}

export class Wording {
  readonly #redactor: Redactor;
  readonly #shown: readonly Action[];
  readonly #columns: ReadonlySet<string>;

  constructor(redactor: Redactor, { columns, shown }: Conflict) {
    this.#shown = shown;
    this.#redactor = redactor;
    this.#columns = columns;
    // Only a whole statement shows which of its values are credentials.
    for (const { text, parameters, reply } of shown) redactor.statement({ text, parameters, result: reply?.summary });
  }

  /** As in "subtracted 1 from `stock`". */
  phrase(action: Action): string {
    const { sql, protocol, text, target, enqueues, reply } = action;
    if (enqueues) return 'enqueued a job';
    if (protocol === 'http') return `called ${this.#code(text)}`;
    if (sql === undefined) return this.#command(action);
    const isPlain = ['select', 'insert', 'update', 'delete'].includes(sql.verb) && !sql.text.includes(';');
    if (target === undefined || !isPlain) return `sent ${this.#code(this.brief(action)!.text)}`;
    const table = this.#code(target);
    if (reply?.isError)
      return `failed to ${{ insert: 'insert into', delete: 'delete from', update: 'update' }[sql.verb] ?? 'read'} ${table}`;
    if (!action.isWrite) return this.#read(action, sql.has('join') ? `a join on ${table}` : table) + this.#row(action);
    return this.#write(action, table) + this.#row(action) + (action.end?.isRollback ? ' (later rolled back)' : '');
  }

  /** As in "`accounts` (id 1)". */
  place(action: Action): string {
    return action.target === undefined ? 'a lock' : this.#code(action.target) + this.#row(action);
  }

  brief(action: Action): RaceLine['brief'] {
    const { sql, reply } = action;
    if (sql === undefined) return undefined;
    this.#redactor.statement({ text: action.text, parameters: action.parameters });
    const text = shortSql(sql, this.#columns, {
      value: (value) => this.#redactor.value(value),
      text: (whole) =>
        whole
          .split(/(\$\d+)/)
          .map((part, at) => (at % 2 ? part : this.#redactor.text(part)))
          .join(''),
    });
    if (reply?.row === undefined) return { text };
    const count = rowCountOf(action)!;
    if (sql.verb === 'update' || sql.verb === 'delete')
      return { text, result: `${counted(count, 'row')} ${sql.verb}d` };
    if (reply.row.length <= maxCells) return { text };
    const cells = this.#cells(action).map(([name, value]) => `${this.#redactor.text(name)}=${this.#cell(name, value)}`);
    return {
      text,
      result:
        counted(count, 'row') + (cells.length === 0 ? '' : `${count > 1 ? ', first' : ''}: ${cells.join(', ')}, …`),
    };
  }

  /** Empty unless the statements concern different rows of its table. */
  #row(action: Action): string {
    const peers = this.#shown.filter(({ target, sql }) => target === action.target && sql?.verb !== 'insert');
    const key = [...(action.sql?.filter ?? [])].find(([column, value]) =>
      peers.some(({ sql }) => valueText(sql?.filter.get(column) ?? value) !== valueText(value)),
    );
    return key === undefined ? '' : ` (${this.#redactor.text(key[0])} ${this.#cell(...key)})`;
  }

  #read(action: Action, table: string): string {
    const { reply, sql } = action;
    const count = rowCountOf(action);
    if (count === undefined) return `read ${table}`;
    if (count !== 1) return `found ${count === 0 ? 'no matching row' : `${count} rows`} in ${table}`;
    const [only] = reply!.row?.length === 1 ? reply!.row : [];
    if (only && /^select count\(\*\)(::\w+)?( as)?( \w+)? from (?!.*\b(join|group)\b)/i.test(sql!.text))
      return `counted ${counted(Number(only[1]), 'row')} in ${table}`;
    const isAggregate = /\b(count|sum|min|max|avg|exists|\w+_agg) ?\(/i.test(sql!.text);
    const contested = [...this.#columns].filter((column) =>
      this.#shown.some((write) => aimsAt(write, action) && columnOf(write, [column])),
    );
    const column = contested.find((name) => cellOf(action, name));
    const cell =
      isAggregate && only ? only : column === undefined ? undefined : ([column, cellOf(action, column)![1]] as const);
    if (cell === undefined) return isAggregate ? `read ${table}` : `found a row in ${table}`;
    return `read ${this.#code(cell[0])} = ${this.#cell(...cell)}${isAggregate ? ` from ${table}` : ''}`;
  }

  #write(action: Action, table: string): string {
    const { verb, assigned, values, has } = action.sql!;
    const count = rowCountOf(action);
    if (count === undefined) return `sent a write to ${table}`;
    const rows = count === 0 ? 'no row' : count === 1 ? 'a row' : `${count} rows`;
    if (verb === 'insert')
      return has('do update', 'key update') ? `upserted into ${table}` : `inserted ${rows} into ${table}`;
    if (verb === 'delete') return `deleted ${rows} from ${table}`;
    const column = columnOf(action, assigned.size === 1 ? assigned.keys() : this.#columns);
    if (column === undefined || count === 0) return `updated ${rows} in ${table}`;
    const name = this.#code(column);
    const amount = incrementOf(action, column);
    if (amount !== undefined) {
      const shown = this.#cell(column, Math.abs(amount));
      return amount < 0 ? `subtracted ${shown} from ${name}` : `added ${shown} to ${name}`;
    }
    if (isRecomputed(action, column)) return `recomputed ${name} with a subquery`;
    const value = constantOf(assigned.get(column)!, values);
    return value === undefined ? `updated ${name}` : `set ${name} to ${this.#cell(column, value)}`;
  }

  #command({ text, parameters: given, reply, target, isWrite }: Action): string {
    const { parameters, result } = this.#redactor.statement({ text, parameters: given, result: reply?.summary });
    const key = String(parameters[given.indexOf(target!)] ?? '');
    const command = this.#code(`${text} ${key}`.trim());
    if (result === undefined || reply!.isError || result === 'QUEUED') return `sent ${command}`;
    if (text === 'GET')
      return result === 'null' ? `found no key ${this.#code(key)}` : `read ${this.#code(key)} = ${valueText(result)}`;
    if (/^(SET|P?SETEX)$/.test(text) && result === 'OK')
      return `set the key ${this.#code(key)} to ${valueText(parameters[text === 'SET' ? 1 : 2])}`;
    return isWrite ? `sent ${command}` : `got ${valueText(result)} from ${command}`;
  }

  #cells(action: Action) {
    return [...this.#columns]
      .map((column) => cellOf(action, column))
      .filter((cell) => cell !== undefined)
      .slice(0, maxCells);
  }

  #cell(column: string, value: unknown): string {
    return valueText(redactedField(column, value, this.#redactor));
  }

  #code(name: string): string {
    return code(name, this.#redactor);
  }
}
