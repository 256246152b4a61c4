/** Any JSON value. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

export const isList = (value: unknown): value is readonly Json[] => Array.isArray(value);

/** Deep equality that ignores the order of object fields. */
export function equalJson(left: Json, right: Json): boolean {
  if (left === right) return true;
  if (typeof left !== 'object' || typeof right !== 'object' || left === null || right === null) return false;
  if (isList(left) || isList(right)) {
    if (!isList(left) || !isList(right) || left.length !== right.length) return false;
    return left.every((element, at) => equalJson(element, right[at] as Json));
  }
  const names = Object.keys(left);
  if (names.length !== Object.keys(right).length) return false;
  return names.every((name) => Object.hasOwn(right, name) && equalJson(left[name] as Json, right[name] as Json));
}

/** The fields of an object; empty for any other value. */
export const fieldsIn = (value: Json | undefined): { readonly [name: string]: Json | undefined } =>
  typeof value === 'object' && value !== null && !isList(value) ? (value as { readonly [name: string]: Json }) : {};

/**
 * An escape, a quote or a numeral. A pattern for whole strings would overflow the stack on long ones. A numeral includes
 * a following colon, so that quotes cannot turn it into a valid key.
 */
const jsonToken = /\\.|"|-?\d[\d.eE+-]*(?:\s*:)?/g;

/** Puts the integers beyond 2^53 of a JSON text in quotes. As doubles, two 64-bit ids could be equal. */
export function quoteLargeIntegers(json: string): string {
  if (!/\d{16}/.test(json)) return json;
  let isInString = false;
  return json.replaceAll(jsonToken, (token) => {
    if (token === '"') isInString = !isInString;
    const isLarge = !isInString && /^-?[1-9]\d*$/.test(token) && !Number.isSafeInteger(Number(token));
    return isLarge ? `"${token}"` : token;
  });
}

/** Formats a value for messages, truncated to 200 characters. */
export function brief(value: Json): string {
  const text = JSON.stringify(value);
  return text.length <= 200 ? text : `${text.slice(0, 200)}…`;
}
