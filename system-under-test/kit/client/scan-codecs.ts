import { fieldsIn, isList, type Json } from '../../contract/json.ts';
import type { Codec } from './codec.ts';

/** `[key, value]`, or `[key]` if the listing has no values. */
function decodeEntry(entry: Json): Json | undefined {
  if (typeof entry === 'string') return [entry];
  const { key, value, ...others } = fieldsIn(entry);
  if (typeof key !== 'string' || Object.keys(others).length > 0) return undefined;
  return value === undefined ? [key] : [key, value];
}

/** A misnamed cursor would look like the end of the scan, so no other field is accepted. */
const decodePage: Codec['decode'] = (page) => {
  const { entries: given, cursor = null, ...others } = fieldsIn(page);
  if (given === undefined || Object.keys(others).length > 0) return undefined;
  const entries = (isList(given) ? given : given === null ? [] : [given]).map(decodeEntry);
  if (entries.includes(undefined)) return undefined;
  return { value: entries as Json, result: { cursor: cursor === '' ? null : cursor } };
};

const scan = (name: string, bounds: readonly string[]): Codec => ({
  encode({ value }) {
    const given = fieldsIn(value);
    return [name, Object.fromEntries([...bounds, 'limit', 'cursor'].map((field) => [field, given[field] ?? null]))];
  },
  decode: decodePage,
});

/** The operations that return one page of a listing. */
export const scanCodecs: Readonly<Record<string, Codec>> = {
  'scan-prefix': scan('scan-prefix', ['prefix']),
  'scan-range': scan('scan-range', ['from', 'to']),
};
