/** The values that operations put into a register or find there, as canonical text. */
import { isQuery } from '../history/formats/operation-names.ts';
import { ABSENT, type History, OK } from '../history/history.ts';
import { inputOf } from '../history/input.ts';
import { canonical, isList } from '../history/tables/values.ts';

/** `id` is that of the input or the output. */
export function valueWrittenBy(history: History, op: number, id = inputOf(history, op)): string | undefined {
  const name = history.names.get(history.f[op]!);
  if (isQuery(name) || id === ABSENT) return undefined;
  const value = history.values.get(id);
  return canonical(name === 'cas' && isList(value) ? (value.at(-1) ?? null) : value);
}

/** What a read returned, or what a compare-and-set expected and found. */
export function valueFoundBy(history: History, op: number): string | undefined {
  const name = history.names.get(history.f[op]!);
  const id = name === 'cas' ? inputOf(history, op) : history.output[op]!;
  if (history.outcome[op] !== OK || id === ABSENT) return undefined;
  const value = history.values.get(id);
  if (name !== 'cas') return isQuery(name) ? canonical(value) : undefined;
  const hasMatched = history.result[op] === ABSENT || history.values.get(history.result[op]!) !== false;
  return hasMatched && isList(value) ? canonical(value[0] ?? null) : undefined;
}
