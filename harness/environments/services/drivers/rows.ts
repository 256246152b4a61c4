/** What the drivers share: their limits, and how values become JSON. */
import { isUtf8 } from 'node:buffer';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Row } from '../../../../system-under-test/contract/role-state.ts';

export const queryTimeoutMs = 5000;
export const maxRows = 100_000;

export const tooManyRows = (): Error =>
  new Error(`expected at most ${maxRows} rows: select only the offending ones, or aggregate them`);

export const notAQuery = (found: string): Error => new Error(`expected a query such as SELECT, got ${found}`);

/** A repeated column name gets a suffix, as in `id_2`, so that no value is lost. */
export function rowsOf(columns: readonly string[], rows: readonly (readonly Json[])[]): Row[] {
  const names = new Set<string>();
  for (const column of columns) {
    let name = column;
    for (let count = 2; names.has(name); count++) name = `${column}_${count}`;
    names.add(name);
  }
  const keys = [...names];
  return rows.map((values) => Object.fromEntries(keys.map((key, at) => [key, values[at] ?? null])));
}

/** A decimal stays text if a number would print other digits. */
export function exactNumber(text: string): number | string {
  const number = Number(text);
  if (!(Math.abs(number) <= Number.MAX_SAFE_INTEGER)) return text;
  const digitsOf = (decimal: string): string => decimal.replace(/e.*|\D/g, '').replace(/^0+|0+$/g, '');
  return digitsOf(String(number)) === digitsOf(text) ? number : text;
}

/** As `toISOString` prints it, but with microseconds if there are any. A time without a zone is taken as UTC. */
export function isoTime(text: string): string {
  const [, day, time, fraction = '', hours = '+00', minutes = '00'] =
    /^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d)(?:\.(\d+))?(?:([+-]\d\d)(?::(\d\d))?)?$/.exec(text) ?? [];
  const date = new Date(`${day}T${time}${hours}:${minutes}`);
  if (Number.isNaN(date.getTime())) return text;
  return `${date.toISOString().slice(0, -4)}${fraction.replace(/0+$/, '').padEnd(3, '0')}Z`;
}

/** Bytes that are not UTF-8 become `\x` and hexadecimal digits, so that different values stay different. */
export const bytesAsText = (bytes: Buffer): string =>
  isUtf8(bytes) ? bytes.toString() : `\\x${bytes.toString('hex')}`;
