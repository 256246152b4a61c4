/** Recognizes results that JSONata has distorted, and that would make a correct system look wrong. */
import { equalJson, isList, type Json } from '../../contract/json.ts';

type Matches = (part: Json) => boolean;

/** The first part of a value that matches, with the path to it. */
function findIn(value: Json | undefined, matches: Matches, path = ''): { part: Json; path: string } | undefined {
  if (value === undefined) return undefined;
  if (matches(value)) return { part: value, path };
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [name, inner] of Object.entries(value)) {
    const found = findIn(inner, matches, isList(value) ? path : `${path}.${name}`);
    if (found !== undefined) return found;
  }
  return undefined;
}

const hasOnlyEmptyItem: Matches = (part) =>
  isList(part) && part.length === 1 && (part[0] === null || equalJson(part[0] as Json, {}));

/** Go encodes a nil slice as null, which JSONata treats as a list of one item. */
export function nullListHint(result: Json | undefined, body: Json | undefined): string | undefined {
  const list = findIn(result, hasOnlyEmptyItem);
  if (list === undefined || findIn(body, hasOnlyEmptyItem) !== undefined) return undefined;
  const field = findIn(body, (part) => part === null, 'body')?.path;
  return (
    field &&
    `${JSON.stringify(list.part)}, because JSONata treats a null, such as ${field}, as one item: if it means an empty list, filter it with [$ != null]`
  );
}

/** For the result of an expression with `$number`, which returns the nearest double. */
export function roundedNumberHint(result: Json | undefined): string | undefined {
  const found = findIn(result, (part) => typeof part === 'number' && Math.abs(part) > Number.MAX_SAFE_INTEGER);
  return (
    found && `${found.part}, which is beyond 2^53, so $number may have rounded it: return the decimal string instead`
  );
}
