/** An image is a list of hexadecimal values, in which `N` is NULL. That depends on no character set or SQL mode. */
import type { Data } from '../../../../checkers/races/outcome.ts';
import { bytesAsText, exactNumber, isoTime } from '../../services/rows.ts';
import type { Cells, Column } from '../sql/table.ts';

export interface Codec extends Pick<Column, 'literal' | 'data'> {
  /** The SQL for the bytes of a value. */
  bytes(value: string): string;
}

const textOf = (cell: string): string => Buffer.from(cell, 'hex').toString();
const utf8 = (value: string): string => `CONVERT(${value} USING utf8mb4)`;
const text = (parse: (text: string) => Data): Codec => ({
  bytes: utf8,
  literal: (cell) => `_utf8mb4 X'${cell}'`,
  data: (cell) => parse(textOf(cell)),
});
const number = (zero: string, parse: (text: string) => Data): Codec => ({
  ...text(parse),
  bytes: (value) => utf8(`${value} + ${zero}`),
  literal: textOf,
});
const binary: Codec = {
  bytes: (value) => value,
  literal: (cell) => `X'${cell}'`,
  data: (cell) => bytesAsText(Buffer.from(cell, 'hex')),
};

function utcTime(unixTime: string): string {
  const [seconds, fraction = '0'] = unixTime.split('.');
  if (Number(unixTime) === 0) return '0000-00-00 00:00:00';
  return `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19).replace('T', ' ')}.${fraction}`;
}

const timestamp: Codec = {
  bytes: (value) => utf8(`IF(${value} IS NULL, NULL, IFNULL(UNIX_TIMESTAMP(${value}), 0))`),
  literal: (cell) => `'${utcTime(textOf(cell))}'`,
  data: (cell) => isoTime(utcTime(textOf(cell))),
};

export function codecOf(type: string): Codec {
  if (/binary|blob|geom|point|linestring|polygon|vector/.test(type)) return binary;
  if (/int$|decimal|bit|year/.test(type)) return number('0', exactNumber);
  // A FLOAT by itself is printed with only six digits.
  if (/float|double/.test(type)) return number('0e0', Number);
  if (type === 'timestamp') return timestamp;
  return text(type === 'json' ? JSON.parse : type === 'datetime' ? isoTime : String);
}

/** `prefix` is `OLD.`, `NEW.` or empty. */
export const imageOf = (columns: readonly (Column & Codec)[], prefix = ''): string =>
  `CONCAT_WS(',', ${columns.map(({ sql, bytes }) => `IFNULL(HEX(${bytes(prefix + sql)}), 'N')`)})`;

export const cellsOf = (image: string): Cells => image.split(',').map((cell) => (cell === 'N' ? null : cell));
