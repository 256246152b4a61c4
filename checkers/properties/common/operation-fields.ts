import { CannotCheck } from '../../framework/budget.ts';
import { ABSENT, type History } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';

const MAX_QUOTED_LENGTH = 120;

export const inputOf = (history: History, op: number): Value | undefined =>
  history.input[op] === ABSENT ? undefined : history.values.get(history.input[op]!);

export const outputOf = (history: History, op: number): Value | undefined =>
  history.output[op] === ABSENT ? undefined : history.values.get(history.output[op]!);

/** `put at index 7` */
export const placeOf = (history: History, op: number): string =>
  `${history.names.get(history.f[op]!)} at index ${history.index(op)}`;

export const isRecord = (value: Value | undefined): value is { readonly [name: string]: Value } =>
  typeof value === 'object' && value !== null && !isList(value);

/** The error for an operation that a checker cannot parse. */
export function malformed(history: History, op: number, expected: string, found: Value | undefined): CannotCheck {
  const text = found === undefined ? 'nothing' : canonical(found);
  const quoted = text.length > MAX_QUOTED_LENGTH ? `${text.slice(0, MAX_QUOTED_LENGTH)}…` : text;
  return new CannotCheck(`${placeOf(history, op)}: expected ${expected}, found ${quoted}`);
}

/** The key as text, for comparison with names that occur in values. @throws CannotCheck if there is none */
export function keyNameOf(history: History, op: number): string {
  const key = history.key[op]!;
  if (key === ABSENT) throw malformed(history, op, 'a key', undefined);
  return nameOf(history.keys.get(key));
}

/** The field of a value, if that is an object which has it. */
export function field(value: Value, name: string): Value | undefined {
  return isRecord(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** Converts an account to its name. As with object keys, 1 and "1" are the same. */
export const nameOf = (account: Value): string =>
  typeof account === 'string' || typeof account === 'number' ? String(account) : canonical(account);
