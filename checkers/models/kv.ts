import type { Value } from '../history/operation.ts';
import { isList } from '../history/tables/values.ts';
import { matchesTotal, plus } from './amounts.ts';
import { type CasRegisterInput, casRegister, parseCas } from './cas-register.ts';
import {
  illegal,
  legal,
  type Model,
  operation,
  type Recorded,
  refused,
  type Step,
  type Understanding,
  unreachable,
} from './model.ts';
import { parseRead, parseWrite } from './register.ts';
import { keyOf, same, show } from './value.ts';

export type KvInput =
  | CasRegisterInput
  | { readonly kind: 'delete' }
  | { readonly kind: 'compare-and-delete'; readonly from: Value }
  | { readonly kind: 'append'; readonly value: Value }
  | { readonly kind: 'add'; readonly delta: number };

/**
 * One key of a key-value store; null means that the key is absent. Besides read, write and cas: `delete` (ok `result`
 * reports whether the key existed), `compare-and-delete` (of a key with the given value; ok `result` is false if it has
 * another, and either if it is absent), `append` (to a list; to a string if both the current and the appended value are
 * strings; an absent key becomes a list) and `add` (a number to a number, an absent key counting as 0; ok `result` is
 * the new total).
 *
 * An `append` or `add` to a value of another type is illegal, because an ok response to it has no meaning.
 */
export const kv: Model<Value, KvInput, Value> = {
  name: 'kv',
  summary: 'read, write, cas, delete, compare-and-delete, append (lists and strings), add; null when absent',
  operations: ['read', 'write', 'cas', 'delete', 'compare-and-delete', 'append', 'add'],
  partition: 'key',
  timed: false,
  initial: null,
  cell: { read: 'read', write: 'write', cas: 'cas' },
  startingFrom: (value) => ({ kind: 'state', state: value }),
  understand(recorded) {
    switch (recorded.f) {
      case 'read':
        return parseRead(recorded);
      case 'write':
        return parseWrite(recorded);
      case 'cas':
        return parseCas(recorded);
      case 'delete':
        return parseDelete(recorded);
      case 'compare-and-delete':
        return parseCompareAndDelete(recorded);
      case 'append':
        return parseAppend(recorded);
      case 'add':
        return parseAdd(recorded);
      default:
        return refused('the model kv supports only read, write, cas, delete, compare-and-delete, append and add');
    }
  },
  step(current, input, seen) {
    switch (input.kind) {
      case 'read':
      case 'write':
      case 'cas':
        return casRegister.step(current, input, seen);
      case 'delete':
        if (seen === undefined || seen === (current !== null)) return legal(null);
        return illegal(() => `it ${seen ? 'deleted an existing' : 'found no'} key while it held ${show(current)}`);
      case 'compare-and-delete':
        return compareAndDelete(current, input.from, seen);
      case 'append':
        return append(current, input.value);
      case 'add':
        return add(current, input.delta, seen);
      default:
        return unreachable(input);
    }
  },
  key: keyOf,
  show,
  observes(input, seen) {
    switch (input.kind) {
      case 'read':
      case 'write':
      case 'cas':
        return casRegister.observes(input, seen);
      case 'delete':
      case 'compare-and-delete':
        return seen === false;
      case 'append':
      case 'add':
        // An addition of 0 creates an absent key.
        return false;
      default:
        return unreachable(input);
    }
  },
  effect(input, seen) {
    switch (input.kind) {
      case 'read':
      case 'write':
      case 'cas':
        return casRegister.effect!(input, seen);
      case 'delete':
        if (seen === undefined) return { kind: 'writes', makes: null };
        return seen ? { kind: 'replaces', unlike: null, makes: null } : { kind: 'observes', needs: null };
      case 'compare-and-delete':
      case 'append':
      case 'add':
        return undefined;
      default:
        return unreachable(input);
    }
  },
  growth: {
    grows: (input) => input.kind === 'append',
    mayBecome: (current, input, seen) =>
      input.kind !== 'read' || seen === undefined || current === null || isPrefix(current, seen),
  },
};

/** Whether appends can turn the first value into the second. */
function isPrefix(current: Value, whole: Value): boolean {
  if (typeof current === 'string' && typeof whole === 'string') return whole.startsWith(current);
  if (!isList(current) || !isList(whole)) return same(current, whole);
  return current.length <= whole.length && current.every((element, at) => same(element, whole[at]!));
}

function compareAndDelete(current: Value, from: Value, seen: Value | undefined): Step<Value> {
  if (current === null) return legal(null);
  const matches = same(current, from);
  if (seen === undefined || seen === matches) return legal(matches ? null : current);
  return illegal(() => `it ${seen ? 'deleted' : 'did not find'} ${show(from)} while the value was ${show(current)}`);
}

function append(current: Value, value: Value): Step<Value> {
  if (current === null) return legal([value]);
  if (isList(current)) return legal([...current, value]);
  if (typeof current === 'string' && typeof value === 'string') return legal(current + value);
  return illegal(() => `it appended ${show(value)} while the key held ${show(current)}`);
}

function add(current: Value, delta: number, seen: Value | undefined): Step<Value> {
  if (current !== null && typeof current !== 'number') {
    return illegal(() => `it added ${delta} while the key held ${show(current)}`);
  }
  const total = plus(current ?? 0, delta);
  if (seen === undefined) return legal(total);
  // Later reads return the total as the store rounded it.
  if (matchesTotal(seen, total)) return legal(seen);
  return illegal(() => `it added ${delta} to ${show(current)} and got ${show(seen)}`);
}

function parseDelete({ outcome, result }: Recorded): Understanding<{ readonly kind: 'delete' }, Value> {
  if (outcome !== 'ok' || result === undefined) return operation({ kind: 'delete' }, undefined);
  if (typeof result !== 'boolean') return refused(`the result of a delete must be true or false, got ${show(result)}`);
  return operation({ kind: 'delete' }, result);
}

function parseCompareAndDelete({ outcome, input, result = true }: Recorded): Understanding<KvInput, Value> {
  if (input === undefined) return refused('a compare-and-delete must have the value that it expects');
  if (typeof result !== 'boolean')
    return refused(`the result of a compare-and-delete must be true or false, got ${show(result)}`);
  return operation({ kind: 'compare-and-delete', from: input }, outcome === 'ok' ? result : undefined);
}

function parseAppend({ input }: Recorded): Understanding<KvInput, Value> {
  if (input === undefined) return refused('an append must have the value to append');
  return operation({ kind: 'append', value: input }, undefined);
}

function parseAdd({ outcome, input, result }: Recorded): Understanding<KvInput, Value> {
  if (typeof input !== 'number') return refused('the value of an add must be a number');
  return operation({ kind: 'add', delta: input }, outcome === 'ok' ? result : undefined);
}
