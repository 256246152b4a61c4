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

/** Formats a value for messages, truncated to 200 characters. */
export function brief(value: Json): string {
  const text = JSON.stringify(value);
  return text.length <= 200 ? text : `${text.slice(0, 200)}…`;
}
