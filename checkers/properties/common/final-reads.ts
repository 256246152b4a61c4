import { FAILED, type History, NEVER, OK } from '../../history/history.ts';

/** Whether the operation is marked as one that ran after the system had time to settle. */
export const isFinal = (history: History, op: number): boolean => history.phase(op) === 'final';

/**
 * The position at which a read was invoked. A completions-only history does not record it, but a final read starts
 * after every event listed before it.
 */
export const readStartOf = (history: History, read: number): number =>
  !history.invocationsKnown && isFinal(history, read) ? history.completedAt[read]! - 0.5 : history.invokedAt[read]!;

/**
 * Whether a read was invoked after a write had completed or, if the write is indeterminate, had been invoked. In a
 * completions-only history, the order of the completions decides.
 */
export const isReadAfter = (history: History, write: number, read: number): boolean =>
  (history.invocationsKnown ? history.invokedAt : history.completedAt)[read]! > endOf(history, write);

const endOf = (history: History, op: number): number =>
  history.completedAt[op] === NEVER ? history.invokedAt[op]! : history.completedAt[op]!;

/** Of the writes that did not fail, the one that a read must follow in order to follow them all. */
export const lastPossibleWrite = (history: History, writes: Iterable<number>): number | undefined => {
  let last: number | undefined;
  for (const op of writes)
    if (history.outcome[op] !== FAILED && (last === undefined || endOf(history, op) > endOf(history, last))) last = op;
  return last;
};

/** Whether the operations include a possible write but no successful read. */
export function isWrittenAndUnread(
  history: History,
  operations: Int32Array,
  writes: readonly string[],
  reads: readonly string[],
): boolean {
  const numbers = (names: readonly string[]): number[] => names.map((name) => history.names.find(name));
  const isWrite = numbers(writes);
  const isRead = numbers(reads);
  const { f, outcome } = history;
  return (
    operations.some((op) => outcome[op] !== FAILED && isWrite.includes(f[op]!)) &&
    !operations.some((op) => outcome[op] === OK && isRead.includes(f[op]!))
  );
}
