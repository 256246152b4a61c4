import { CannotCheck } from '../../framework/budget.ts';
import type { Notes } from '../../framework/notes.ts';
import { checkReadResult, whyRefusedInValue } from '../../framework/results.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { inputOf } from '../../linearizability/search/recorded.ts';

export const counterOperations = { writes: ['add'], reads: ['read'] } as const;

/** The amount of an `add`, of either sign. @throws CannotCheck */
export function deltaOf(history: History, op: number, notes: Notes): number {
  const input = inputOf(history, op);
  const output = history.output[op]!;
  const delta = numberOf(history, op, valueAt(history, input), 'the amount of the add');
  const refusal = whyRefusedInValue(history, op);
  if (refusal !== undefined) throw new CannotCheck(refusal);
  if (history.outcome[op] === OK && output !== input && (valueAt(history, output) ?? null) !== null)
    notes.add('response', () => ['an add returned a "value" other than its amount, which was ignored', op]);
  return delta;
}

/** The total that a read returned; a counter that was never written to may read null. @throws CannotCheck */
export function totalRead(history: History, op: number, initial: number): number {
  checkReadResult(history, op);
  const total = valueAt(history, history.output[op]!);
  return total === null ? initial : numberOf(history, op, total, 'the value of the read');
}

/** The total that an `add` returned, if any. @throws CannotCheck */
export function totalAdded(history: History, op: number): number | undefined {
  const total = valueAt(history, history.result[op]!) ?? null;
  return total === null || total === true ? undefined : numberOf(history, op, total, 'the result of the add');
}

const valueAt = (history: History, id: number): Value | undefined =>
  id === ABSENT ? undefined : history.values.get(id);

function numberOf(history: History, op: number, value: Value | undefined, what: string): number {
  if (typeof value === 'number') return value;
  const found = value === undefined ? 'nothing' : canonical(value).slice(0, 60);
  throw new CannotCheck(`expected a number as ${what} at index ${history.index(op)}, found ${found}`);
}
