import { ABSENT, FAILED, type History, OK, UNKNOWN } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { same } from '../../../checkers/models/value.ts';
import { cellOf, inputOf, operationName, outputOf, startsBeforeEnd } from '../history-columns.ts';

/** Proof that the value an operation read had already been overwritten. */
export interface Overwrite {
  /** The newer value. */
  readonly by: Value;
  /** The operation that proves the overwrite: a write, if one completed early enough. */
  readonly cause: number;
  /** The write of the newer value, if only one operation may have written it. */
  readonly write: number | undefined;
  /** An earlier read of the old value, if only that proves that the old value was written first. */
  readonly witness: number | undefined;
}

/** The number of operations before the read to consider. */
const maxCandidates = 500;

/**
 * Finds the last operation before a read that shows a different value and was invoked after the value read had
 * definitely been written. Undefined if no single operation proves the read stale.
 */
export function findOverwrite(history: History, read: number): Overwrite | undefined {
  const found = valueRead(history, read);
  if (found === undefined) return undefined;
  const own = startedOnKey(history, read);
  const writers = writersOf(history, own, found);
  const readers = writers.length > 1 ? [] : own.filter((op) => isValue(valueRead(history, op), found));
  const before = own.filter((op) => history.outcome[op] === OK && history.precedes(op, read)).slice(-maxCandidates);
  const isWrite = (op: number): boolean => valueWritten(history, op) !== undefined;
  for (const cause of [...before.filter(isWrite).reverse(), ...before.filter((op) => !isWrite(op)).reverse()]) {
    const by = isWrite(cause) ? valueWritten(history, cause) : valueRead(history, cause);
    if (by === undefined || same(by, found)) continue;
    const isAfterWriters = writers.every((writer) => history.precedes(writer, cause));
    const witness = isAfterWriters ? undefined : readers.find((reader) => history.precedes(reader, cause));
    if (!isAfterWriters && witness === undefined) continue;
    const [write, ...others] = writersOf(history, own, by);
    return { by, cause, write: others.length === 0 ? write : undefined, witness };
  }
  return undefined;
}

/** The last operation that may have written the value which another one found. Its outcome may be unknown. */
export function findSource(history: History, read: number): number | undefined {
  const found = valueRead(history, read);
  return found === undefined ? undefined : writersOf(history, startedOnKey(history, read), found).at(-1);
}

/**
 * The source of a read and its rival, if the source is a swap with an unknown outcome, and an acknowledged swap replaced
 * the same value, which was there only once. The violation then dates from the two swaps, and not from the read.
 */
export function findConflict(history: History, source: number, read: number): number[] | undefined {
  const expected = history.outcome[source] === UNKNOWN ? valueExpected(history, source) : undefined;
  if (expected === undefined) return undefined;
  const own = startedOnKey(history, read);
  if (writersOf(history, own, expected).length > (expected === null ? 0 : 1)) return undefined;
  const rival = own.find((op) => history.outcome[op] === OK && isValue(valueExpected(history, op), expected));
  return rival === undefined ? undefined : [source, rival];
}

/** The last write of a value that differs from the one found only in its type, as 1 does from "1". */
export function findWriteOfOtherType(history: History, read: number): number | undefined {
  const textOf = (value: Value | undefined) => (typeof value === 'string' ? value : JSON.stringify(value));
  const found = valueRead(history, read);
  return startedOnKey(history, read).findLast((op) => {
    const written = valueWritten(history, op);
    return history.outcome[op] !== FAILED && typeof written !== typeof found && textOf(written) === textOf(found);
  });
}

/** The other operations on the key of a read that started before it completed. */
function startedOnKey(history: History, read: number): number[] {
  const own: number[] = [];
  for (let op = 0; op < history.length && startsBeforeEnd(history, op, read); op++) {
    if (history.key[op] === history.key[read] && op !== read) own.push(op);
  }
  return own;
}

const writersOf = (history: History, operations: readonly number[], value: Value): number[] =>
  operations.filter((op) => history.outcome[op] !== FAILED && isValue(valueWritten(history, op), value));

export const isValue = (one: Value | undefined, other: Value): boolean => one !== undefined && same(one, other);

export const isDelete = (history: History, op: number | undefined): boolean =>
  op !== undefined && ['delete', 'compare-and-delete'].includes(operationName(history, op));

/** The value that an operation writes, if it may have taken effect. */
export function valueWritten(history: History, op: number): Value | undefined {
  const f = operationName(history, op);
  if (isDelete(history, op)) return isRefused(history, op) ? undefined : null;
  const input = cellOf(history.input, op);
  if (input === ABSENT) return undefined;
  const value = history.values.get(input);
  switch (f) {
    case 'write':
      return value;
    case 'cas':
      return isRefused(history, op) || !Array.isArray(value) ? undefined : value[1];
    default:
      return undefined;
  }
}

export function valueRead(history: History, op: number): Value | undefined {
  if (history.outcome[op] !== OK) return undefined;
  const f = operationName(history, op);
  if (f === 'read') return history.output[op] === ABSENT ? undefined : outputOf(history, op);
  return valueExpected(history, op);
}

/** The value that a swap replaced, if it may have taken effect. */
export function valueExpected(history: History, op: number): Value | undefined {
  const mayHaveSwapped =
    operationName(history, op) === 'cas' && history.outcome[op] !== FAILED && !isRefused(history, op);
  const pair = mayHaveSwapped ? inputOf(history, op) : undefined;
  return Array.isArray(pair) ? pair[0] : undefined;
}

const isRefused = (history: History, op: number): boolean =>
  history.result[op] !== ABSENT && history.values.get(cellOf(history.result, op)) === false;
