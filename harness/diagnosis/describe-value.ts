/** Formats values so that different ones never look the same. */
import type { Value } from '../../checkers/history/operation.ts';

const maxValueLength = 48;

/** A string without quotes, unless it could then be mistaken for another value. Anything else as JSON. */
export function plainText(value: Value | undefined): string {
  if (typeof value !== 'string') return visibleJson(value ?? null);
  const json = visibleJson(value);
  const isClear = json === JSON.stringify(value) && !unclear.test(value);
  return shortened(isClear ? value : json, maxValueLength);
}

/** Like `plainText`, but also shortens lists and objects. */
export const formatValue = (value: Value): string => shortened(plainText(value), maxValueLength);

/** Formats a key, in quotes if it could be mistaken for a word of the sentence. */
export const formatKey = (key: Value | undefined): string =>
  typeof key === 'string' && /^\p{L}{2,40}$/u.test(key) ? `"${key}"` : plainText(key);

/** Empty, padded, with control characters, or like the JSON of another value. */
const unclear = /^$|^[ "[{]| $|[\p{Cc}\p{Cs}]|^(?:null|true|false|-?\d+(?:\.\d+)?(?:e[+-]\d+)?)$/u;
/** Terminals and pages drop these characters, or show them as a space. */
const invisible = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}]|[^\S ]|(?<= ) /gu;

function visibleJson(value: Value): string {
  const json = JSON.stringify(value).replaceAll(invisible, escaped);
  return json === json.normalize() ? json : json.replaceAll(/[^ -~]/gu, escaped);
}

const escaped = (character: string): string =>
  character
    .split('')
    .map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .join('');

/** Replaces the middle of a long text with a checksum of it: `https://exa…#1k3f9az…v1.png`. */
export function shortened(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const room = maxLength - '…#1234567…'.length;
  const head = text.slice(0, Math.ceil(0.6 * room)).replace(/\p{Cs}$/u, '');
  const tail = text.slice(text.length - Math.floor(0.4 * room)).replace(/^\p{Cs}/u, '');
  return `${head}…#${checksumOf(text.slice(head.length, text.length - tail.length))}…${tail}`;
}

/** FNV-1a with 32 bits. */
export function checksumOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return (hash >>> 0).toString(36).padStart(7, '0');
}
