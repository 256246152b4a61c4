/** Extracts the values of rows and requests, each with the words that say what it identifies. */
import type { Value } from '../../../history/operation.ts';
import { isList } from '../../../history/tables/values.ts';
import { type Exchange, fieldsIn } from './requests.ts';

export interface NamedValue {
  /** Numbers and strings compare as text, because paths and many database drivers have only text. */
  readonly text: string;
  /** The name of the field or column, or the preceding path segment; empty if there is none. */
  readonly name: string;
  /** What the value belongs to, for a name such as `id`: the enclosing field, the path's resource, or the query. */
  readonly context: string;
}

/** A value that occurs in a list of a thousand says nothing about the request. */
const maxValues = 200;

function collect(value: Value | undefined, name: string, context: string, into: NamedValue[]): void {
  if (into.length >= maxValues) return;
  if (typeof value === 'number' || (typeof value === 'string' && value !== '' && value !== '***'))
    into.push({ text: String(value), name, context });
  else if (isList(value)) for (const item of value) collect(item, name, context, into);
  else
    for (const [field, content] of Object.entries(fieldsIn(value)))
      collect(content, field, /^(?:|body|data|value|variables)$/.test(name) ? context : name, into);
}

/** `source` is the invariant's SQL or condition. A key such as `order:17` also yields its parts. */
export function valuesOfRow(row: Value, source: string): NamedValue[] {
  const tables = Array.from(source.matchAll(/\b(?:from|join)\s+([\w."`]+)/gi), ([, table]) => table);
  const values: NamedValue[] = [];
  collect(row, '', tables.length > 0 ? tables.join(' ') : source, values);
  return values.flatMap((value) => {
    const parts = /^[a-z][\w-]*(?:[:/][\w-]+)+$/i.test(value.text) ? value.text.split(/[:/]/) : [];
    return [value, ...parts.slice(1).map((text, at) => ({ text, name: parts[at]!, context: '' }))];
  });
}

/** `name` is that of the request, such as `book`, which may be the only link to a table such as `bookings`. */
export function valuesOfExchange({ path, headers, body, response }: Exchange, name: string): NamedValue[] {
  const [route = '', query = ''] = path.split('?');
  const segments = route.split('/').filter(Boolean).map(decoded);
  // The `id` in the response to /seats/7 is not that of a seat, or else the path has it too.
  const resource = `${segments.at(-1)?.replace(/.*\d.*/, '') ?? ''} ${name}`;
  const values = segments.map((text, at): NamedValue => ({ text, name: segments[at - 1] ?? '', context: '' }));
  collect(formFields(query), '', resource, values);
  collect(headers, '', '', values);
  for (const content of [body, response])
    collect(typeof content === 'string' ? fieldsInText(content) : content, '', resource, values);
  return values;
}

/** Reads a form, or what is left of shortened JSON. */
function fieldsInText(text: string): Value {
  if (/^[^\s=&"]+=\S*$/.test(text)) return formFields(text);
  const fields = Array.from(text.matchAll(/"([\w-]+)":\s*(?:"([^"\\]*)"|(-?[\d.]+)(?=\s*[,}]))/g));
  return fields.length === 0 ? text : fields.map(([, name, string, number]) => ({ [name!]: string ?? number! }));
}

const formFields = (text: string): Value =>
  text.split('&').map((pair) => {
    const [name = '', value = ''] = pair.replaceAll('+', ' ').split('=').map(decoded);
    return { [name]: value };
  });

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

const genericWords = new Set(['id', 'uuid', 'key', 'no', 'number', 'value']);

/** `orderIds` and `order_id` both yield `order` and `id`. */
const wordsOf = (name: string): string[] =>
  (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? []).map((word) =>
    word.toLowerCase().replace(/ies$/, 'y').replace(/s$/, ''),
  );

const ownWords = (name: string): string[] => wordsOf(name).filter((word) => !genericWords.has(word));

/** How likely two equal values with these names are to mean the same thing. */
export const likeness = { same: 1, generic: 0.7, unrelated: 0.15, none: 0 } as const;

export function likenessOf(ofRow: NamedValue, ofRequest: NamedValue): number {
  const column = ownWords(ofRow.name);
  const field = ownWords(ofRequest.name);
  const rowWords = column.length > 0 ? column : ownWords(ofRow.context);
  const requestWords = field.length > 0 ? field : ownWords(ofRequest.context);
  const isStem = (stem: string, word: string): boolean =>
    field.length === 0 && stem.length > 3 && word.startsWith(stem);
  if (rowWords.some((word) => requestWords.some((other) => other === word || isStem(other, word))))
    return likeness.same;
  // Requests do not carry the results of aggregate functions.
  if (/^(?:count|sum|total|min|max|avg|n|times|copies)\b/i.test(ofRow.name)) return likeness.none;
  return field.length === 0 && ofRequest.name !== '' && (column.length === 0 || /id$/i.test(ofRow.name))
    ? likeness.generic
    : likeness.unrelated;
}

export const isGeneric = ({ name }: NamedValue): boolean => name !== '' && ownWords(name).length === 0;

/** A UUID or a long generated id does not recur by chance, whatever its field is called. */
export const isDistinctive = (text: string): boolean => text.length >= 8 && /\d/.test(text);
