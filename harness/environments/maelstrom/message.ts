/** Parses the lines that Maelstrom nodes write. */
import { brief, fieldsIn, isList, type Json } from '../../../system-under-test/contract/json.ts';
import { isNestedTooDeeply, maxNesting } from '../../../system-under-test/contract/nesting.ts';

export type Body = { readonly [field: string]: Json | undefined };

export interface Message {
  readonly src: string;
  readonly dest: string;
  /** Large integers are marked strings, which `messageOf` and `withPlainIntegers` understand. */
  readonly body: Body;
  /** The line as it was written. It is forwarded unchanged, except that it gets an `id` if it has none. */
  readonly text: string;
  readonly hasId?: boolean;
}

/** A double cannot hold every 64-bit id or timestamp, so such integers are kept as strings with this prefix. */
const integerMark = '\uFDD0';
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const markedInteger = /"\uFDD0(-?\d+)"/g;

function parseExactly(text: string): Json {
  const parsed: Json = JSON.parse(text);
  if (!/\d{16}/.test(text)) return parsed;
  const isLarge = (token: string): boolean => /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));
  return JSON.parse(text.replaceAll(stringOrNumber, (token) => (isLarge(token) ? `"${integerMark}${token}"` : token)));
}

export const jsonText = (value: unknown): string => JSON.stringify(value).replaceAll(markedInteger, '$1');

export const messageOf = (src: string, dest: string, body: Body): Message => ({
  src,
  dest,
  body,
  text: jsonText({ src, dest, body }),
});

/** The body, with large integers as strings of their digits. */
export const withPlainIntegers = ({ body, text }: Message): Body =>
  /\d{16}/.test(text) ? JSON.parse(JSON.stringify(body).replaceAll(markedInteger, '"$1"')) : body;

const isObject = (value: Json | undefined): boolean => typeof value === 'object' && value !== null && !isList(value);

/** Returns the message, or what is wrong with the line. `exists` knows the nodes, clients and services. */
export function parseMessage(line: string, exists: (name: string) => boolean): Message | string {
  let parsed: Json;
  try {
    parsed = parseExactly(line);
  } catch {
    const hint = line.includes('}{') ? 'end each message with a newline' : 'write debug output to stderr';
    return `printed a line to stdout that is not a JSON message (${hint}): ${excerpt(line)}`;
  }
  const { src, dest, body, id } = fieldsIn(parsed);
  if (typeof src !== 'string' || typeof dest !== 'string' || !isObject(body))
    return `printed a line to stdout that lacks the strings src and dest or the object body (write debug output to stderr): ${excerpt(line)}`;
  if (line.length > 2 * maxNesting && isNestedTooDeeply(body))
    return `sent a message that is nested more than ${maxNesting} levels deep: ${excerpt(line)}`;
  const unknown = exists(src) ? (exists(dest) ? undefined : `dest ${brief(dest)}`) : `src ${brief(src)}`;
  if (unknown !== undefined) return `sent a message whose ${unknown} is no node, client or service: ${excerpt(line)}`;
  return { src, dest, body: body as Body, text: line, hasId: id !== undefined };
}

export const excerpt = (line: string): string => (line.length <= 300 ? line : `${line.slice(0, 300)}…`);
