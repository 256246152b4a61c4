/** What all application checkers report about the parts of a history that their own rules do not read. */
import { Notes } from '../../framework/notes.ts';
import type { Skipped, Vocabulary } from '../../framework/skipped.ts';
import { ABSENT, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { isFinal } from '../common/final-reads.ts';
import { malformed, outputOf, placeOf } from '../common/operation-fields.ts';
import { resultOf } from '../locks/lock-operations.ts';

/**
 * Reports unexpected results and unanswered final reads, and returns the notes, to which the checker adds its own.
 * `withResult` names an operation whose `result` the checker reads.
 */
export function reviewOperations(history: History, spec: Vocabulary, skipped: Skipped, withResult?: string): Notes {
  const notes = new Notes(history);
  const idsOf = (names: readonly string[]): number[] => names.map((name) => history.names.find(name));
  const writes = idsOf(spec.writes.filter((name) => name !== withResult));
  const reads = idsOf(spec.reads);
  const finalReads: number[] = [];
  for (let op = 0; op < history.length; op++) {
    const isRead = reads.includes(history.f[op]!);
    if (!isRead && !writes.includes(history.f[op]!)) continue;
    if (!history.invocationsKnown)
      notes.add('completions', () => ['the history has no invocations, so real-time order was not checked', op]);
    if (isRead && isFinal(history, op)) finalReads.push(op);
    const result = resultOf(history, op) ?? true;
    // Elsewhere, false means that the operation did not apply.
    if (result === false)
      skipped.add(op, malformed(history, op, 'the type "fail" for a rejected operation', { result }).message);
    else if (result !== true)
      notes.add('result', () => [`${history.names.get(history.f[op]!)} has a "result", which was ignored`, op]);
  }
  checkFinalReads(history, finalReads, skipped, notes);
  return notes;
}

/** A final read is about its key or, if it has none, about its node. */
function checkFinalReads(history: History, reads: readonly number[], skipped: Skipped, notes: Notes): void {
  if (reads.every((op) => history.outcome[op] === OK)) return;
  const subjectOf = (op: number): string =>
    `${history.f[op]} ${history.key[op] === ABSENT ? `at ${history.node(op)}` : history.key[op]}`;
  for (const attempts of Map.groupBy(reads, subjectOf).values()) {
    const answered = attempts.filter((op) => history.outcome[op] === OK);
    if (answered.length === 0) {
      skipped.partly(`the final ${placeOf(history, attempts.at(-1)!)} did not succeed`);
      continue;
    }
    const lastByNode = new Map(answered.map((op) => [history.node(op), op]));
    for (const op of attempts) {
      const node = history.node(op);
      const isRetried = node !== undefined && (lastByNode.get(node) ?? -1) > op;
      if (history.outcome[op] !== OK && !isRetried)
        notes.add('final read', () => [`a final ${history.names.get(history.f[op]!)} did not succeed`, op]);
    }
  }
}

/**
 * The value of a response for which null, or no value, means that the object does not exist.
 * @throws CannotCheck if the response seems to be in `result` instead
 */
export function nullableOutputOf(history: History, op: number): Value {
  const output = outputOf(history, op) ?? null;
  const result = resultOf(history, op) ?? true;
  if (output === null && result !== true) throw malformed(history, op, 'the response in "value"', { result });
  return output;
}
