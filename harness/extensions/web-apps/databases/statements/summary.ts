/** Summaries are redacted later, by name and by value, so they never contain a substantial part of a value. */
import { isUtf8 } from 'node:buffer';
import type { Json } from '../../../../../system-under-test/contract/json.ts';
import type { Reply, Row } from './exchange.ts';

const maxLength = { summary: 120, value: 48, shortened: 6, error: 300 };

export const hexOf = (bytes: Buffer): string => `\\x${bytes.toString('hex')}`;
export const textOrHex = (bytes: Buffer): string =>
  isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : hexOf(bytes);
export const integerOf = (value: bigint): Json => (Number.isSafeInteger(Number(value)) ? Number(value) : String(value));
export const floatOf = (value: number): Json => (Number.isFinite(value) ? value : String(value));
export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export const success = (summary: string): Reply => ({ summary, isError: false });

export function failure(message: string): Reply {
  const line = message.slice(0, maxLength.error).replaceAll(/\s+/g, ' ');
  return { summary: message.length > maxLength.error ? line.replace(/\S*$/, '…') : line, isError: true };
}

/** A value with a separator in it is shortened too, because redaction could not find its end. */
export function shortValue(value: Json): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  if (text.length <= maxLength.value && !/, |[\r\n]/.test(text)) return text;
  return `${text
    .slice(0, maxLength.shortened)
    .split(/[,\r\n]/)[0]!
    .toWellFormed()}…`;
}

export function listed(prefix: string, items: readonly string[]): string {
  let line = prefix;
  for (const [at, item] of items.entries()) {
    if (at > 0) line += ', ';
    if (at > 0 && line.length + item.length > maxLength.summary) return `${line}…`;
    line += item;
  }
  return line;
}

export const rowsReply = (count: number, row?: Row): Reply => ({
  ...success(rowsSummary(count, row)),
  ...(row && { row }),
});

function rowsSummary(count: number, first: Row = []): string {
  const cells = first.map(([name, value]) => `${name.replaceAll(/\s+/g, ' ')}=${shortValue(value)}`);
  return listed(counted(count, 'row') + (cells.length === 0 ? '' : count === 1 ? ': ' : ', first: '), cells);
}
