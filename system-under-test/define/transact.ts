import type { Json } from '../contract/json.ts';
import type { MicroOperation } from '../kit/service/command.ts';
import { Keys } from '../kit/service/keys.ts';
import { rules } from '../kit/service/rules.ts';

export interface Transacted {
  /** The micro-operations, with the values that the reads returned. */
  readonly ops: Json;
  /** The final value of every modified key. */
  readonly written: Readonly<Record<string, Json>>;
}

/**
 * Applies a transaction to the given values with the semantics of the reference service. For systems whose only atomic
 * operation is compare-and-write.
 * @throws Error on an append to a value that is not a list, or an add to one that is not a number
 */
export function transact(ops: readonly MicroOperation[], values: Readonly<Record<string, Json>> = {}): Transacted {
  const keys = new Keys(rules);
  keys.restore(Object.entries(values));
  const response = keys.apply({ op: 'txn', ops });
  if (!response.ok) throw new Error(response.text);
  const written = ops.filter(([kind]) => kind !== 'r').map(([, key]) => [key, keys.read(key)] as const);
  return { ops: response.value, written: Object.fromEntries(written) };
}
