/** Validates JSON values in bytes, without building them. Functions return the offset after the value, or `ABSENT`. */
import { ABSENT } from '../absent.ts';
import { skipSpaces } from '../tables/cells.ts';

const codeOf = (character: string): number => character.charCodeAt(0);

export const QUOTE = codeOf('"');
export const COMMA = codeOf(',');
const COLON = codeOf(':');
export const OPEN_OBJECT = codeOf('{');
export const CLOSE_OBJECT = codeOf('}');
export const ZERO = codeOf('0');
const NINE = codeOf('9');
export const OPEN_LIST = codeOf('[');
const CLOSE_LIST = codeOf(']');
const BACKSLASH = codeOf('\\');
const MINUS = codeOf('-');
const POINT = codeOf('.');

const escapes = Array.from('"\\/bfnrt', codeOf);
const literals = ['null', 'true', 'false'].map((word) => Array.from(word, codeOf));
const maxDepth = 8;

/** Does not recognize exponents, or characters beyond ASCII. */
export function skipValue(bytes: Uint8Array, at: number, depth = 0): number {
  const first = bytes[at]!;
  if (first === QUOTE) return skipString(bytes, at);
  if (first === OPEN_OBJECT || first === OPEN_LIST)
    return depth === maxDepth ? ABSENT : skipItems(bytes, at, depth + 1);
  if (first <= NINE) return skipNumber(bytes, first === MINUS ? at + 1 : at);
  const literal = literals.find((word) => word.every((code, offset) => bytes[at + offset] === code));
  return literal === undefined ? ABSENT : at + literal.length;
}

function skipString(bytes: Uint8Array, from: number): number {
  if (bytes[from] !== QUOTE) return ABSENT;
  for (let at = from + 1; ; at++) {
    const code = bytes[at]!;
    if (code === QUOTE) return at + 1;
    if (code < 32 || code > 127 || (code === BACKSLASH && !escapes.includes(bytes[++at]!))) return ABSENT;
  }
}

export function skipDigits(bytes: Uint8Array, from: number): number {
  let at = from;
  while (bytes[at]! >= ZERO && bytes[at]! <= NINE) at++;
  return at === from ? ABSENT : at;
}

function skipNumber(bytes: Uint8Array, from: number): number {
  const at = bytes[from] === ZERO ? from + 1 : skipDigits(bytes, from);
  return at !== ABSENT && bytes[at] === POINT ? skipDigits(bytes, at + 1) : at;
}

function skipItems(bytes: Uint8Array, from: number, depth: number): number {
  const close = bytes[from] === OPEN_OBJECT ? CLOSE_OBJECT : CLOSE_LIST;
  let at = skipSpaces(bytes, from + 1);
  if (bytes[at] === close) return at + 1;
  for (;;) {
    if (close === CLOSE_OBJECT) at = skipColon(bytes, skipString(bytes, at));
    if (at !== ABSENT) at = skipValue(bytes, at, depth);
    if (at === ABSENT) return ABSENT;
    at = skipSpaces(bytes, at);
    if (bytes[at] !== COMMA) return bytes[at] === close ? at + 1 : ABSENT;
    at = skipSpaces(bytes, at + 1);
  }
}

/** With the spaces around it. `from` may be `ABSENT`. */
export function skipColon(bytes: Uint8Array, from: number): number {
  if (from === ABSENT) return ABSENT;
  const at = skipSpaces(bytes, from);
  return bytes[at] === COLON ? skipSpaces(bytes, at + 1) : ABSENT;
}
