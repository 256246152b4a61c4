import type { Value } from '../../../checkers/history/operation.ts';
import type { SequentialObject } from './objects.ts';
import type { Random } from './random.ts';
import type { Call } from './recording.ts';

/**
 * Calls that a model does not understand, and that may have changed the object: an unknown name, a malformed argument.
 */
export function havocCall(object: SequentialObject, random: Random): Pick<Call, 'f' | 'input'> {
  const f = malformed[object.model];
  return f !== undefined && random.chance(0.3) ? { f } : { f: 'reset', input: 1 };
}

/** Operations that need an argument. */
const malformed: Readonly<Record<string, string>> = {
  register: 'write',
  'cas-register': 'cas',
  'write-once': 'propose',
  kv: 'add',
  'multi-register': 'txn',
  'owner-mutex': 'acquire',
  'fenced-mutex': 'release',
  counter: 'add',
  set: 'add',
  'fifo-queue': 'enqueue',
  'unordered-queue': 'enqueue',
};

/** The name of the model's read, if it has one. */
export const readOf = ({ model }: SequentialObject): string | undefined =>
  model === 'write-once'
    ? 'get'
    : ['register', 'cas-register', 'kv', 'counter', 'set'].includes(model)
      ? 'read'
      : undefined;

/** The same object with an operation `havoc`, which may lead to any state that a short history can distinguish. */
export function withHavocCall(object: SequentialObject): SequentialObject {
  const effects = statesOf(object).map((state) => ({ state }));
  return {
    ...object,
    outcomes: (state, call) => (call.f === 'havoc' ? [{ state }, ...effects] : object.outcomes(state, call)),
  };
}

const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i);

function lists(length: number): Value[][] {
  if (length === 0) return [[]];
  return [[], ...lists(length - 1).flatMap((rest) => [0, 1, 2].map((first) => [first, ...rest]))];
}

function statesOf({ model }: SequentialObject): Value[] {
  const cells = [null, 0, 1, 2];
  switch (model) {
    case 'kv':
      return [null, ...range(-2, 6), '', 'a', 'b', [], ['a'], ['b'], [0], [1], [2]];
    case 'counter':
      return [null, ...range(-8, 10)];
    case 'set':
      return range(0, 7).map((bits) => [0, 1, 2].filter((element) => (bits >> element) & 1));
    case 'fifo-queue':
    case 'unordered-queue':
      return lists(4);
    case 'multi-register':
      return cells.flatMap((x) => cells.map((y) => ({ x, y })));
    case 'mutex':
      return [true, false];
    case 'owner-mutex':
    case 'fenced-mutex': {
      const grants = ['a', 'b'].flatMap((owner) =>
        [1, 2, 3].map((token) => ({ owner, token, ttlMs: 0, expiresNs: 0 })),
      );
      return [null, ...grants].map((held) => ({ held, last: -1, since: 0 }));
    }
    default:
      return [...cells, 'other'];
  }
}
