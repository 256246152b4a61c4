/** Replacements for the SQL functions that read the host's clock, time zone or randomness. */
import type { SimulatedProcess } from '../simulated-process.ts';

/** Integers are bigints, both as arguments and as results. */
export interface SqlFunction {
  readonly name: string;
  /** -1 for any number. */
  readonly arity: number;
  /** Only such a function may be part of an index or a generated column. */
  readonly isDeterministic: boolean;
  call(...args: unknown[]): unknown;
}

/** Calls one of SQLite's own functions. */
export type Original = (name: string, args: readonly unknown[]) => unknown;

/** `prepare` must use a connection without replacements. */
export function originalsOf(prepare: (sql: string) => { get(...args: never[]): unknown }): Original {
  const statements = new Map<string, ReturnType<typeof prepare>>();
  return (name, args) => {
    const sql = `SELECT ${name}(${args.map(() => '?').join()}) AS result`;
    if (!statements.has(sql)) statements.set(sql, prepare(sql));
    return (statements.get(sql)!.get(...(args as never[])) as { result: unknown }).result;
  };
}

const randomOf = (process: SimulatedProcess) => process.random('sqlite');
const keywordOf = (value: unknown): string =>
  typeof value === 'string' || value instanceof Uint8Array ? Buffer.from(value).toString().toLowerCase() : '';

/** Replaces the modifiers `localtime` and `utc` by the offset of the process's time zone. */
function withoutZones(original: Original, [time, ...modifiers]: readonly unknown[]): unknown[] {
  const args = [time];
  let zone = /:.*(z|[+-]\d\d:\d\d)\s*$/.test(keywordOf(time)) ? 'utc' : undefined;
  for (const modifier of modifiers) {
    const keyword = keywordOf(modifier);
    if (keyword !== 'localtime' && keyword !== 'utc') args.push(modifier);
    else if (keyword !== zone) {
      zone = keyword;
      const ms = Number(original('strftime', ['%s', ...args])) * 1000;
      const offset = new Date(ms).getTimezoneOffset();
      args.push(`${zone === 'utc' ? new Date(ms + offset * 60_000).getTimezoneOffset() : -offset} minutes`);
    }
  }
  return args;
}

/** `nowMs` must be constant during a statement. */
export function simulatedFunctions(process: SimulatedProcess, original: Original, nowMs: () => number): SqlFunction[] {
  const random = process.local(randomOf);
  const randomize = (bytes: Uint8Array): Buffer => Buffer.from(bytes.map(() => random() * 256));
  const timeOf = ([time = 'now', ...modifiers]: readonly unknown[]): unknown[] => {
    if (/^subsec(ond)?$/.test(keywordOf(time))) return timeOf(['now', time, ...modifiers]);
    return withoutZones(original, [keywordOf(time) === 'now' ? new Date(nowMs()).toISOString() : time, ...modifiers]);
  };
  const dated = (name: string, arity: number, convert: (args: unknown[]) => unknown[]): SqlFunction => ({
    name,
    arity,
    isDeterministic: true,
    call: (...args) => original(name, convert(args)),
  });
  const varying = (name: string, call: SqlFunction['call']) => ({
    name,
    arity: call.length,
    isDeterministic: false,
    call,
  });
  return [
    ...['date', 'time', 'datetime', 'julianday', 'unixepoch'].map((name) => dated(name, -1, timeOf)),
    dated('strftime', -1, ([format = null, ...time]) => [format, ...timeOf(time)]),
    dated('timediff', 2, (times) => times.map((time) => timeOf([time])[0])),
    varying('current_date', () => original('date', timeOf([]))),
    varying('current_time', () => original('time', timeOf([]))),
    varying('current_timestamp', () => original('datetime', timeOf([]))),
    varying('random', () => randomize(new Uint8Array(8)).readBigInt64LE()),
    varying('randomblob', (size) => randomize(original('randomblob', [size]) as Uint8Array)),
  ];
}
