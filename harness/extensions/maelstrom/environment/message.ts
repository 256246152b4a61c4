/** Parses the lines that Maelstrom nodes write. */
import { brief, fieldsIn, isList, type Json } from '../../../../system-under-test/contract/json.ts';
import { isNestedTooDeeply, maxNesting } from '../../../../system-under-test/contract/nesting.ts';

export type Body = { readonly [field: string]: Json | undefined };

export interface Message {
  readonly src: string;
  readonly dest: string;
  /** Large integers are marked strings, which `messageOf` understands. */
  readonly body: Body;
  /** The line as it was written. It is forwarded unchanged, except for its `id`. */
  readonly text: string;
  readonly hasId?: boolean;
}

/** A double cannot hold every 64-bit id or timestamp, so such integers are kept as strings with this prefix. */
const integerMark = '\uFDD0';
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const markedInteger = /"\uFDD0(-?\d+)"/g;

const isLargeInteger = (token: string): boolean => /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));

function parseExactly(text: string): Json {
  const parsed: Json = JSON.parse(text);
  if (!/\d{16}/.test(text)) return parsed;
  return JSON.parse(
    text.replaceAll(stringOrNumber, (token) => (isLargeInteger(token) ? `"${integerMark}${token}"` : token)),
  );
}

export const jsonText = (value: unknown): string => JSON.stringify(value).replaceAll(markedInteger, '$1');

export const messageOf = (src: string, dest: string, body: Body): Message => ({
  src,
  dest,
  body,
  text: jsonText({ src, dest, body }),
});

const mayHaveInexactNumber = /\d{16}|[:,[]\s*-?\d+[.eE]/;

/**
 * The body of a reply to a client. A number that a double would confuse with another one becomes a string: an integer
 * beyond 2^53, and a float such as `1.0`, which Maelstrom neither accepts as an integer nor considers equal to 1.
 */
export function replyBodyOf({ body, text }: Message): Body {
  if (!mayHaveInexactNumber.test(text)) return body;
  const exact = text.replaceAll(stringOrNumber, (token) => {
    if (isLargeInteger(token)) return `"${token}"`;
    return /^-?\d+[.eE]/.test(token) && Number.isSafeInteger(Number(token)) ? `"${Number(token)}.0"` : token;
  });
  return JSON.parse(exact).body;
}

const idFieldOrNesting = /("id"\s*:\s*)([-+.\w]*)|"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g;

/** Finds the value of the envelope's `id` in a line. */
function findId(line: string): { readonly start: number; readonly token: string } | undefined {
  let depth = 0;
  for (const { 0: match, 1: field, 2: token, index } of line.matchAll(idFieldOrNesting)) {
    if (field !== undefined && depth === 1) return { start: index + field.length, token: token! };
    depth += Number(match === '{') - Number(match === '}');
  }
  return undefined;
}

/** The line that the receiver gets. The network numbers all messages, including those that a node has numbered. */
export function textWithId({ text, hasId }: Message, id: number): string {
  const own = hasId ? findId(text) : undefined;
  if (own === undefined) return `{"id":${id},${text.slice(1)}`;
  return `${text.slice(0, own.start)}${id}${text.slice(own.start + own.token.length)}`;
}

const isObject = (value: Json | undefined): boolean => typeof value === 'object' && value !== null && !isList(value);

const envelopeFields = new Set(['src', 'dest', 'body', 'id']);

/** Returns the message, or what is wrong with the line. `exists` knows the nodes, clients and services. */
export function parseMessage(line: string, exists: (name: string) => boolean): Message | string {
  if (line === '') return 'printed a line to stdout that is empty (end each message with exactly one newline)';
  let parsed: Json;
  try {
    parsed = parseExactly(line);
  } catch {
    return `printed a line to stdout that is not a JSON message (${syntaxHint(line)}): ${excerpt(line)}`;
  }
  const fields = fieldsIn(parsed);
  const { src, dest, body = null, id } = fields;
  if (typeof src !== 'string' || typeof dest !== 'string')
    return `printed a line to stdout that lacks the strings src and dest (write debug output to stderr): ${excerpt(line)}`;
  for (const name in fields)
    if (!envelopeFields.has(name))
      return `sent a message with the field ${brief(name)} outside its body (expected only src, dest, body and id): ${excerpt(line)}`;
  if (id !== undefined && !/^-?\d+$/.test(findId(line)?.token ?? String(id)))
    return `sent a message whose id is not an integer (it may be left out): ${excerpt(line)}`;
  if (body !== null && !isObject(body)) return `sent a message whose body is not an object: ${excerpt(line)}`;
  if (line.length > 2 * maxNesting && isNestedTooDeeply(body))
    return `sent a message that is nested more than ${maxNesting} levels deep: ${excerpt(line)}`;
  const unknown = exists(src) ? (exists(dest) ? undefined : `dest ${brief(dest)}`) : `src ${brief(src)}`;
  if (unknown !== undefined) return `sent a message whose ${unknown} is no node, client or service: ${excerpt(line)}`;
  // Maelstrom delivers a missing body as an empty one.
  if (body === null) return messageOf(src, dest, {});
  return { src, dest, body: body as Body, text: line, hasId: id !== undefined };
}

function syntaxHint(line: string): string {
  if (line.startsWith('\uFEFF')) return 'write UTF-8 without a byte order mark';
  return line.includes('}{') ? 'end each message with a newline' : 'write debug output to stderr';
}

export const excerpt = (line: string): string => (line.length <= 300 ? line : `${line.slice(0, 300)}…`);
