import type { Value } from '../operation.ts';
import { isList } from '../tables/values.ts';

/**
 * Namespaced fields by which an export keeps what Jepsen's conventions cannot express. Other checkers ignore them.
 */
export interface EdnExtensions {
  /** The value is `[key, value]`. Jepsen's tuples have no notation that every EDN reader accepts. */
  readonly 'faultline/keyed'?: true;
  /** The invocation had no value, which differs from nil. */
  readonly 'faultline/no-value'?: true;
  /** The event was an `ok` with exactly these fields, before it became a `fail` or got the value of its invocation. */
  readonly 'faultline/ok'?: { readonly value?: Value; readonly result?: Value; readonly error?: Value };
}

export const extensionFields = ['faultline/keyed', 'faultline/no-value', 'faultline/ok'] as const;

/** Restores an exported record to its original form. Other records are returned unchanged. */
export function withoutExtensions(record: Value): Value {
  if (!isMap(record) || !extensionFields.some((field) => field in record)) return record;
  const { 'faultline/keyed': keyed, 'faultline/no-value': isAbsent, 'faultline/ok': ok, ...fields } = record;
  const { value } = fields;
  const isPair = keyed === true && isList(value) && value.length === 2;
  const event: Record<string, Value> = isPair ? { ...fields, key: value[0]!, value: value[1]! } : fields;
  const { value: _value, error: _error, ...rest } = event;
  if (isAbsent === true) return rest;
  if (!isMap(ok)) return event;
  return { ...rest, ...ok, type: 'ok' };
}

const isMap = (value: Value | undefined): value is { readonly [name: string]: Value } =>
  typeof value === 'object' && value !== null && !isList(value);
