import type { Value } from '../../../history/operation.ts';
import { isList } from '../../../history/tables/values.ts';
import { same } from '../../../models/value.ts';
import { redundantWriters } from './cells.ts';
import { type Classified, operationsOf } from './laws.ts';

/** The fields of the input type in `models/kv.ts` that matter here. */
interface KvInput {
  readonly kind: 'read' | 'write' | 'cas' | 'delete' | 'compare-and-delete' | 'append' | 'add';
  readonly value?: Value;
}

/**
 * If a key is only read and appended to, every read returns the initial value followed by a suffix of appended values.
 * An indeterminate append whose value is in no such suffix comes after all definite reads. If a read does not extend
 * the initial value, no order is legal with or without the append.
 */
export function redundantInKv(classified: Classified): number[] {
  const { definite, unknown } = operationsOf(classified);
  const inputOf = (op: number) => classified.inputs[classified.classOf[op]!] as KvInput;
  const kinds = new Set([...definite, ...unknown].map((op) => inputOf(op).kind));
  if (!kinds.has('append')) return redundantWriters(classified);
  if ([...kinds].some((kind) => kind !== 'read' && kind !== 'append')) return [];
  const initialValue = classified.subproblem.initial as Value;
  const reads = definite.filter((op) => inputOf(op).kind === 'read');
  const suffixes = reads.map((op) => suffixOf(classified.seen[classified.classOf[op]!] as Value, initialValue));
  return unknown.filter((op) => !suffixes.some((rest) => includes(rest, inputOf(op).value!)));
}

/** The suffix that extends `initialValue` to `found`; empty if `initialValue` is not a prefix of it. */
function suffixOf(found: Value, initialValue: Value): string | readonly Value[] {
  if (typeof found === 'string' && typeof initialValue === 'string')
    return found.startsWith(initialValue) ? found.slice(initialValue.length) : '';
  const before = initialValue === null ? [] : initialValue;
  if (!isList(found) || !isList(before)) return [];
  return before.every((value, i) => i < found.length && same(value, found[i]!)) ? found.slice(before.length) : [];
}

const includes = (rest: string | readonly Value[], value: Value): boolean =>
  typeof rest === 'string' ? typeof value === 'string' && rest.includes(value) : rest.some((item) => same(item, value));
