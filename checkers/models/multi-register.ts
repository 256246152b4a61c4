import type { Value } from '../history/operation.ts';
import { canonical, isList } from '../history/tables/values.ts';
import {
  illegal,
  legal,
  type Model,
  operation,
  type Recorded,
  type Refusal,
  refused,
  type Understanding,
} from './model.ts';
import { same, show } from './value.ts';

/** `fresh` is the value of a register before its first write; `written` has only the registers that differ from it. */
interface Registers {
  readonly fresh: Value;
  readonly written: ReadonlyMap<string, Value>;
}

/** One step of a transaction. `register` is the canonical JSON of the register's name. */
export type MicroOperation =
  | { readonly kind: 'read'; readonly register: string }
  | { readonly kind: 'write'; readonly register: string; readonly value: Value };

/**
 * Transactions over registers. `txn`: a list of `["r", register, null]` and `["w", register, value]` (or `"read"` and
 * `"write"`); the value of the ok is the same list with the reads filled in. A transaction is atomic and sees its own
 * writes. Transactions with different keys share no registers. `--initial VALUE` sets the initial value of every
 * register.
 */
export const multiRegister: Model<Registers, readonly MicroOperation[], readonly Value[]> = {
  name: 'multi-register',
  summary: 'txn of reads and writes over several registers at once; strict serializability by search',
  operations: ['txn'],
  partition: 'key',
  timed: false,
  initial: { fresh: null, written: new Map() },
  startingFrom: (value) => ({ kind: 'state', state: { fresh: value, written: new Map() } }),
  understand(recorded) {
    if (recorded.f !== 'txn') return refused('the model multi-register supports only txn');
    return parseTransaction(recorded);
  },
  step(before, micros, seen) {
    const written = new Map(before.written);
    for (const [i, micro] of micros.entries()) {
      if (micro.kind === 'write') {
        if (same(micro.value, before.fresh)) written.delete(micro.register);
        else written.set(micro.register, micro.value);
        continue;
      }
      const current = written.has(micro.register) ? written.get(micro.register)! : before.fresh;
      const read = seen?.[i];
      if (read === undefined || same(read, current)) continue;
      return illegal(() => `it read ${show(read)} from ${micro.register}, which held ${show(current)}`);
    }
    return legal({ fresh: before.fresh, written });
  },
  key: ({ written }) => canonical([...written].sort(([a], [b]) => (a < b ? -1 : 1))),
  show: ({ fresh, written }) =>
    [...[...written].sort().map(([name, value]) => `${name} = ${show(value)}`), `any other = ${show(fresh)}`].join(
      ', ',
    ),
  observes: (micros) => micros.every((micro) => micro.kind === 'read'),
};

function parseTransaction({
  outcome,
  input,
  output,
}: Recorded): Understanding<readonly MicroOperation[], readonly Value[]> {
  const request = parseMicroOperations(input);
  if ('why' in request) return request;
  if (outcome !== 'ok') return operation(request.micros, undefined);
  const response = parseMicroOperations(output);
  if ('why' in response) return refused(`the ok of a txn: ${response.why}`);
  const matches =
    request.micros.length === response.micros.length &&
    request.micros.every((micro, i) => canonical(withoutValue(micro)) === canonical(withoutValue(response.micros[i]!)));
  if (!matches)
    return refused(
      `the ok of a txn must repeat the invocation's list; invoked with ${show(input)}, got ${show(output)}`,
    );
  if ((output as readonly Value[][]).some((step) => step.length < 3))
    return refused(`the ok of a txn must have the value of each read (null when there was none), got ${show(output)}`);
  if (request.micros.every((micro) => micro.kind === 'write')) return operation(request.micros, undefined);
  return operation(request.micros, response.values);
}

function parseMicroOperations(
  value: Value | undefined,
): { micros: readonly MicroOperation[]; values: readonly Value[] } | Refusal {
  const bad = refused('a txn must be a list of ["r", register, null] and ["w", register, value]');
  if (!isList(value)) return bad;
  const micros: MicroOperation[] = [];
  const values: Value[] = [];
  for (const step of value) {
    if (!isList(step) || step.length < 2) return bad;
    const [kind, name, operand] = step as readonly [Value, Value, Value | undefined];
    const register = canonical(name);
    if (kind === 'r' || kind === 'read') micros.push({ kind: 'read', register });
    else if ((kind === 'w' || kind === 'write') && operand !== undefined)
      micros.push({ kind: 'write', register, value: operand });
    else return bad;
    values.push(operand ?? null);
  }
  return { micros, values };
}

const withoutValue = (micro: MicroOperation): Value =>
  micro.kind === 'read' ? ['r', micro.register] : ['w', micro.register, micro.value];
