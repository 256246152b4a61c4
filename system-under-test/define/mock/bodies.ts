/** Parses the bodies and query strings that a mock receives. */
import { parseWithExactIntegers } from '../../../checkers/history/tables/exact-number.ts';
import type { Json } from '../../contract/json.ts';

/** A form or JSON, and otherwise the text. An empty body is null. */
export function parseBody(text: string, contentType = ''): Json {
  if (text === '') return null;
  // Clients such as curl and Python's urllib label JSON as a form by default.
  const isForm = /^application\/x-www-form-urlencoded\b/i.test(contentType) && !/^\s*[[{]/.test(text);
  if (isForm) return parseForm(text);
  try {
    return parseWithExactIntegers(text) as Json;
  } catch {
    return text;
  }
}

type Fields = { [name: string]: string | string[] | Fields };

/** `a[b]=1` is `{ a: { b: '1' } }`, as Stripe's clients mean it. `a[]=1` and a repeated name are lists. */
export function parseForm(text: string): Json {
  const form: Fields = Object.create(null);
  for (const [name, value] of new URLSearchParams(text)) {
    const isList = name.endsWith('[]');
    const whole = isList ? name.slice(0, -2) : name;
    const path = /^[^[\]]+(\[[^[\]]+\])+$/.test(whole) ? whole.replaceAll(']', '').split('[') : [whole];
    if (!addField(form, path, value, isList)) addField(form, [name], value, isList);
  }
  return JSON.parse(JSON.stringify(form));
}

const isFields = (value: Fields[string] | undefined): value is Fields =>
  typeof value === 'object' && !Array.isArray(value);

/** False if a name has both a value and fields. */
function addField(fields: Fields, [name, ...rest]: readonly string[], value: string, isList: boolean): boolean {
  if (rest.length > 0) fields[name!] ??= Object.create(null);
  const known = fields[name!];
  if (isFields(known)) return rest.length > 0 && addField(known, rest, value, isList);
  if (rest.length > 0) return false;
  fields[name!] = known === undefined && !isList ? value : [known ?? [], value].flat();
  return true;
}
