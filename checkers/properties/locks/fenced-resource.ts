import type { Notes } from '../../framework/notes.ts';
import { checkWriteResult } from '../../framework/results.ts';
import type { Skipped } from '../../framework/skipped.ts';
import { SkippedWrites } from '../../framework/skipped-writes.ts';
import { ABSENT, FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import { ValueTable } from '../../history/tables/values.ts';
import { checkFieldNames } from '../common/field-names.ts';
import { inputOf, malformed, outputOf } from '../common/operation-fields.ts';
import { lockOperations, requestField, responseField, resultOf, type Token, tokenOf } from './lock-operations.ts';

const accessFields = ['token', 'value', 'owner'];

/** One `fenced-read` or `fenced-write` that may have reached its resource. */
export interface FencedAccess {
  readonly op: number;
  readonly isWrite: boolean;
  readonly token: Token;
  /** The outcome as the client observed it. */
  readonly status: 'accepted' | 'refused' | 'unknown';
  /** The id in the resource's `values` of the value written or read; `ABSENT` for a read with no definite value. */
  readonly value: number;
}

/** The accesses to one resource protected by fencing tokens. */
export interface FencedResource {
  readonly key: number;
  /** In invocation order. Failed accesses are omitted, because they never happened. */
  readonly accesses: readonly FencedAccess[];
  /** Writes that failed. */
  readonly failedWrites: readonly FencedAccess[];
  readonly values: ValueTable;
  /** Operations with other names that may have changed the resource. */
  readonly unfenced: SkippedWrites;
}

/** The resource of one key, or `undefined` if the key has no fenced access. */
export function resourceOf(
  history: History,
  key: number,
  operations: Int32Array,
  skipped: Skipped,
  notes: Notes,
): FencedResource | undefined {
  const read = history.names.find('fenced-read');
  const write = history.names.find('fenced-write');
  const values = new ValueTable();
  const accesses: FencedAccess[] = [];
  const failedWrites: FencedAccess[] = [];
  const others: number[] = [];
  for (const op of operations) {
    const isWrite = history.f[op] === write;
    if (!isWrite && history.f[op] !== read) {
      if (history.outcome[op] !== FAILED && !lockOperations.includes(history.names.get(history.f[op]!)))
        others.push(op);
      continue;
    }
    const access = skipped.operation(op, () => accessOf(history, op, isWrite, values, notes));
    if (access === undefined) continue;
    if (history.outcome[op] !== FAILED) accesses.push(access);
    else if (isWrite) failedWrites.push(access);
  }
  if (accesses.length + failedWrites.length === 0) return undefined;
  return { key, accesses, failedWrites, values, unfenced: new SkippedWrites(history, others, false) };
}

function accessOf(history: History, op: number, isWrite: boolean, values: ValueTable, notes: Notes): FencedAccess {
  const token = tokenOf(requestField(history, op, 'token'));
  if (token === undefined) throw malformed(history, op, 'an integer as "token"', requestField(history, op, 'token'));
  checkFieldNames(history, op, inputOf(history, op), accessFields, notes);
  const status = statusOf(history, op);
  if (status === 'accepted') checkWriteResult(history, op);
  if (status === 'accepted' && outputOf(history, op) === false)
    throw malformed(history, op, 'a refusal in "result"', { value: false });
  const seen = isWrite
    ? requestField(history, op, 'value')
    : status === 'accepted'
      ? responseField(history, op, 'value')
      : undefined;
  if (seen === undefined && (isWrite || status === 'accepted'))
    notes.add('no value', () => [
      `${history.names.get(history.f[op]!)} has no field "value", so only its token was checked`,
      op,
    ]);
  return { op, isWrite, token, status, value: seen === undefined ? ABSENT : values.intern(seen) };
}

function statusOf(history: History, op: number): FencedAccess['status'] {
  if (history.outcome[op] === UNKNOWN) return 'unknown';
  return history.outcome[op] === OK && resultOf(history, op) !== false ? 'accepted' : 'refused';
}

/**
 * Pairs each access with the highest-ranked access that completed before it started. Uses two pointers, one in
 * invocation order and one in completion order.
 */
export function* withHighestPredecessor(
  history: History,
  accesses: readonly FencedAccess[],
  rank: (access: FencedAccess) => Token,
): Generator<{ readonly earlier: FencedAccess; readonly later: FencedAccess }> {
  const byCompletion = [...accesses].sort((a, b) => history.completedAt[a.op]! - history.completedAt[b.op]!);
  let done = 0;
  let greatest: FencedAccess | undefined;
  for (const later of accesses) {
    while (done < byCompletion.length && history.precedes(byCompletion[done]!.op, later.op)) {
      const next = byCompletion[done++]!;
      if (greatest === undefined || rank(next) > rank(greatest)) greatest = next;
    }
    if (greatest !== undefined) yield { earlier: greatest, later };
  }
}
