/** An image is a list of hexadecimal values, in which `N` is NULL. That depends on no character set or SQL mode. */

import { exactNumber, isoTime } from '../../../../../environments/services/drivers/rows.ts';
import { jsonOrText } from '../../../../../support/exact-json.ts';
import type { Data } from '../../../checker/outcome.ts';
import type { Cells, Column } from '../../sql/table.ts';
import { dataOfBytes } from '../../tracking/values.ts';

export interface Codec extends Pick<Column, 'literal' | 'data' | 'toText' | 'fromText'> {
  /** The SQL for the bytes of a value. */
  bytes(value: string): string;
}

const textOf = (cell: string): string => Buffer.from(cell, 'hex').toString();
const cellOf = (text: string): string => Buffer.from(text).toString('hex');
const utf8 = (value: string): string => `CONVERT(${value} USING utf8mb4)`;
const text = (parse: (text: string) => Data): Codec => ({
  bytes: utf8,
  literal: (cell) => `_utf8mb4 X'${cell}'`,
  data: (cell) => parse(textOf(cell)),
  toText: textOf,
  fromText: cellOf,
});
const number = (zero: string, parse: (text: string) => Data): Codec => ({
  ...text(parse),
  bytes: (value) => utf8(`${value} + ${zero}`),
  literal: textOf,
  fromText: (text) => cellOf(matching(text, /^-?[\d.]+(e[+-]?\d+)?$/i, 'a number')),
});
const binary: Codec = {
  bytes: (value) => value,
  literal: (cell) => `X'${cell}'`,
  data: (cell) => dataOfBytes(Buffer.from(cell, 'hex')),
  fromText: (text) => matching(text, /^[\da-f]*$/i, 'hexadecimal bytes'),
};

function matching(text: string, pattern: RegExp, expected: string): string {
  if (!pattern.test(text)) throw new Error(`expected ${expected}, found '${text}'`);
  return text;
}

function utcTime(unixTime: string): string {
  const [seconds, fraction = '0'] = unixTime.split('.');
  if (Number(unixTime) === 0) return '0000-00-00 00:00:00';
  return `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19).replace('T', ' ')}.${fraction}`;
}

const timestamp: Codec = {
  bytes: (value) => utf8(`IF(${value} IS NULL, NULL, IFNULL(UNIX_TIMESTAMP(${value}), 0))`),
  literal: (cell) => `'${utcTime(textOf(cell))}'`,
  data: (cell) => isoTime(utcTime(textOf(cell))),
  toText: textOf,
  fromText: (text) => cellOf(matching(text, /^[\d.]+$/, 'a TIMESTAMP as seconds since 1970')),
};

/** The strings, numbers and structure of valid JSON. */
const jsonToken = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*|[{}[\]:]/gi;
const isJsonNumber = (token: string): boolean => /^[-\d]/.test(token);

const jsonSyntax: Readonly<Record<string, string>> = {
  '{': 'JSON_OBJECT(',
  '[': 'JSON_ARRAY(',
  '}': ')',
  ']': ')',
  ':': ',',
};

function sqlOfJsonToken(token: string): string {
  if (!isJsonNumber(token)) return jsonSyntax[token] ?? `_utf8mb4 X'${Buffer.from(JSON.parse(token)).toString('hex')}'`;
  const printsAsDouble = token === '-0.0' || String(Number(token)) === token.replace(/\.0$/, '');
  return /^-?\d{1,15}\.\d+$/.test(token) && printsAsDouble ? `${token}e0` : token;
}

/** MySQL's JSON holds decimals, but its parser turns 9.90 into the double 9.9. So such a document is built in SQL. */
const binaryJson: Codec = {
  ...text(jsonOrText),
  literal(cell) {
    const document = textOf(cell);
    if (!/\d[.e]|\d{19}/.test(document)) return `_utf8mb4 X'${cell}'`;
    return `JSON_EXTRACT(JSON_ARRAY(${document.replaceAll(jsonToken, sqlOfJsonToken)}), '$[0]')`;
  },
};

export const jsonInText = text(jsonOrText);

export function codecOf(type: string): Codec {
  if (type === 'json') return binaryJson;
  if (/binary|blob|geom|point|linestring|polygon|vector/.test(type)) return binary;
  if (/int$|decimal|bit|year/.test(type)) return number('0', exactNumber);
  // A FLOAT by itself is printed with only six digits.
  if (/float|double/.test(type)) return number('0e0', Number);
  if (type === 'timestamp') return timestamp;
  return text(type === 'datetime' ? isoTime : String);
}

/** The image of a row that exceeds `max_allowed_packet`. */
export const oversized = 'oversized';

/** `prefix` is `OLD.`, `NEW.` or empty. */
export const imageOf = (columns: readonly (Column & Codec)[], prefix = ''): string =>
  `IFNULL(CONCAT_WS(',', ${columns.map(({ sql, bytes }) => `IFNULL(HEX(${bytes(prefix + sql)}), 'N')`)}), '${oversized}')`;

export const cellsOf = (image: string): Cells => image.split(',').map((cell) => (cell === 'N' ? null : cell));
