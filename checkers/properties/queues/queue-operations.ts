/** Parses the operations that all queue checkers share. */

import { CannotCheck } from '../../framework/budget.ts';
import { ofKey } from '../../framework/keyed.ts';
import type { Notes } from '../../framework/notes.ts';
import { checkReadResult, checkWriteResult } from '../../framework/results.ts';
import { noteUnansweredFinalReads } from '../../framework/unanswered-reads.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical, isList } from '../../history/tables/values.ts';
import { inputOf } from '../../linearizability/search/recorded.ts';
import { outputOf, placeOf } from '../common/operation-fields.ts';

/** The operations that have failed if their `result` is false. For a dequeue, it means that the queue was empty. */
export const refusable = ['enqueue', 'drain'];

/** Null is not an element, because dequeuing it would look like an empty queue. @throws CannotCheck */
export function enqueuedBy(history: History, op: number): Value {
  const input = inputOf(history, op);
  const element = input === ABSENT ? null : history.values.get(input);
  if (element === null) throw new CannotCheck(`${placeOf(history, op)} has no element`);
  checkWriteResult(history, op);
  return element;
}

/** The response of a successful dequeue: null if the queue was empty. @throws CannotCheck */
export function dequeuedBy(history: History, op: number): Value {
  const response = outputOf(history, op) ?? null;
  const isRefused = history.result[op] !== ABSENT && history.values.get(history.result[op]!) === false;
  if (response !== null || !isRefused) checkReadResult(history, op);
  return response;
}

/** The elements of a successful drain. @throws CannotCheck */
export function drainedBy(history: History, op: number): readonly Value[] {
  checkReadResult(history, op);
  const elements = outputOf(history, op);
  if (elements === null || isList(elements)) return elements ?? [];
  throw new CannotCheck(`${placeOf(history, op)} did not return a list of elements`);
}

/** `operations` are those of one queue, and `emptiedBy` proves it empty, or is `ABSENT`. */
export function noteUnemptied(history: History, operations: Int32Array, emptiedBy: number, notes: Notes): void {
  if (emptiedBy !== ABSENT) return;
  const last = operations.at(-1)!;
  const queue = `the queue${ofKey(history, history.key[last]!)}`;
  notes.add('unemptied', () => [`${queue} was not found empty at the end, so it may still hold elements`, last]);
}

const emptyQueuePattern =
  /^\W*(empty|exhausted|drained|nothing)\W*$|queue\W*(is|was)?\W*empty|empty\W*queue|\bno (more )?(message|element|item|job|task)s?\b/i;

/** Whether a failed dequeue's error indicates an empty queue. A refused connection, for example, does not. */
export function indicatesEmptyQueue(error: Value | undefined): boolean {
  return (
    error === undefined ||
    error === null ||
    emptyQueuePattern.test(typeof error === 'string' ? error : canonical(error))
  );
}

export function noteUnansweredFinalDequeues(history: History, notes: Notes): void {
  const dequeue = history.names.find('dequeue');
  const isAnswered = (op: number): boolean =>
    history.outcome[op] === OK ||
    (history.outcome[op] === FAILED && history.f[op] === dequeue && indicatesEmptyQueue(history.error(op)));
  noteUnansweredFinalReads(history, ['dequeue', 'drain'], notes, isAnswered);
}
