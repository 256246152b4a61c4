import { ABSENT } from './absent.ts';
import { isTransaction } from './formats/transaction-event.ts';
import type { History } from './history.ts';
import { keysOutOfValues } from './keyed-values.ts';
import { plainNames } from './plain-names.ts';
import type { Problem } from './problem.ts';
import type { ReadOptions } from './read-options.ts';

/** Translates the conventions of other tools in a freshly paired history, in place. Returns a warning, if any. */
export function normalize(history: History, options: ReadOptions): Problem | undefined {
  if (options.plainNames === true) plainNames(history, options);
  const warning = keysOutOfValues(history, options.keyed);
  if (options.operations?.includes('txn')) {
    for (const name of ['read', 'write']) if (!options.operations.includes(name)) renameToTxn(history, name);
  }
  return warning;
}

/**
 * Jepsen's multi-register tests name a transaction `read` or `write`, after its micro-operations. A read may be invoked
 * with nil, and then reads the registers that its result lists.
 */
function renameToTxn({ names, f, input, output, values }: History, name: string): void {
  const from = names.find(name);
  if (from === ABSENT) return;
  const valueAt = (id: number) => (id === ABSENT ? null : values.get(id));
  for (let op = 0; op < f.length; op++) {
    if (f[op] !== from) continue;
    const argument = valueAt(input[op]!);
    if (name === 'read' && argument === null) {
      const steps = valueAt(output[op]!);
      if (output[op] === ABSENT) input[op] = values.intern([]);
      else if (isTransaction(steps) && steps.every(([kind]) => kind === 'r' || kind === 'read'))
        input[op] = values.intern(steps.map(([kind, register]) => [kind, register, null]));
      else continue;
    } else if (!isTransaction(argument)) continue;
    f[op] = names.intern('txn');
  }
}
