import { type History, OK } from '../history/history.ts';
import type { Notes } from './notes.ts';

/**
 * The final operations with one of these names that did not succeed, and that their reader did not repeat with success.
 * The reader is the node or, if the history names none, the process. `isAnswered` replaces the test for success.
 */
export function unansweredFinalReads(
  history: History,
  names: readonly string[],
  isAnswered = (op: number): boolean => history.outcome[op] === OK,
): number[] {
  const ids = names.map((name) => history.names.find(name));
  const open = new Map<string, number>();
  for (let op = 0; op < history.length; op++) {
    const isOk = isAnswered(op);
    if ((isOk && open.size === 0) || history.phase(op) !== 'final' || !ids.includes(history.f[op]!)) continue;
    const request = `${history.f[op]} ${history.key[op]} ${history.input[op]} ${history.node(op) ?? history.process[op]}`;
    if (isOk) open.delete(request);
    else open.set(request, op);
  }
  return [...open.values()];
}

/** `a final read on n1 did not succeed` */
export function describeUnanswered(history: History, op: number): string {
  const node = history.node(op);
  return `a final ${history.names.get(history.f[op]!)}${node === undefined ? '' : ` on ${node}`} did not succeed`;
}

export function noteUnansweredFinalReads(
  history: History,
  names: readonly string[],
  notes: Notes,
  isAnswered?: (op: number) => boolean,
): void {
  for (const op of unansweredFinalReads(history, names, isAnswered))
    notes.add('unanswered final read', () => [describeUnanswered(history, op), op]);
}
