import { ABSENT, FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import { inputOf } from '../../history/input.ts';
import type { Outcome } from '../../history/operation.ts';
import { type AnyModel, type Recorded, type Refusal, refused } from '../../models/model.ts';

const outcomes: readonly Outcome[] = ['ok', 'failed', 'unknown'];

export { inputOf };

/**
 * An operation as it is presented to a model. A failed compare-and-set is in a part only if it asserts a mismatch, so
 * it is presented as `ok` with the result `false`.
 */
export function recorded(history: History, op: number, outcome: number): Recorded {
  const value = (id: number) => (id === ABSENT ? undefined : history.values.get(id));
  const asserts = outcome === FAILED;
  const operation: { -readonly [Field in keyof Recorded]: Recorded[Field] } = {
    f: history.names.get(history.f[op]!),
    process: history.processName(op),
    outcome: asserts ? 'ok' : outcomes[outcome]!,
    input: value(inputOf(history, op)),
    output: outcome === OK ? value(history.output[op]!) : undefined,
    result: asserts ? false : outcome === OK ? value(history.result[op]!) : undefined,
    invokedNs: history.timed ? history.invokedNs[op]! : Number.NEGATIVE_INFINITY,
    returnedNs: history.timed && outcome !== UNKNOWN ? history.completedNs[op]! : Number.POSITIVE_INFINITY,
  };
  if (history.key[op] !== ABSENT) operation.key = history.keys.get(history.key[op]!);
  // An operation that is only treated as indeterminate has no response at all.
  const error = outcome === history.outcome[op] ? history.error(op) : undefined;
  if (error !== undefined) operation.error = error;
  return operation;
}

/**
 * Checks that the model recognizes the failed operations. They are in no part, but an unrecognized one shows that the
 * history does not fit the model. Every distinct call is checked, so their order does not matter.
 */
export function refusalOfFailed(model: AnyModel, history: History): Refusal | undefined {
  /** By name, then by argument; 0 is for none. */
  const checked: Uint8Array[] = [];
  for (let op = history.outcome.indexOf(FAILED); op >= 0; op = history.outcome.indexOf(FAILED, op + 1)) {
    const name = history.f[op]!;
    const argument = history.input[op]! - ABSENT;
    checked[name] ??= new Uint8Array(history.values.size + 1);
    if (checked[name][argument] === 1) continue;
    checked[name][argument] = 1;
    const understood = model.understand({ ...recorded(history, op, UNKNOWN), outcome: 'failed' });
    if (understood.kind === 'refused') return refused(refusalMessage(history, op, understood.why));
  }
  return undefined;
}

export function refusalMessage(history: History, op: number, why: string): string {
  const f = history.names.get(history.f[op]!);
  return `${why}; but the operation at index ${history.index(op)} is "${f}" by process ${history.processName(op)}`;
}
