/** Checks of registers whose writes are linearizable and unique, but whose reads may be stale. */
import { unpackOperations } from '../../affected.ts';
import type { Checker } from '../../checker.ts';
import { ABSENT, FAILED, type History, OK } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import { canonical } from '../../history/tables/values.ts';
import { registerAnomalies } from '../../linearizability/affected/affected.ts';
import { models } from '../../models/models.ts';
import { pass, violation } from '../../verdict.ts';

/** Every value that is read was written before, by a write that did not fail. */
export const writtenValues = (): Checker => ({
  name: 'written values',
  check(history) {
    const [op] = unpackOperations(registerAnomalies(models.get('kv')!, history).unwritten ?? '');
    if (op === undefined) return { checker: this.name, verdict: pass };
    const { f, key = null, index } = history.operation(op);
    const why = `A ${f} of ${canonical(key)} found a value that was never written`;
    return { checker: this.name, verdict: violation(why, [index]) };
  },
});

/**
 * No client reads a value that was overwritten before one that it has already read or written. A session is one client on
 * one node, and ends with an unsuccessful operation. Does not detect clients that see concurrent writes in different
 * orders.
 */
export const orderedReads = (): Checker => ({
  name: 'ordered reads',
  check(history) {
    const writers = writersOf(history);
    /** By session and key: the operation that showed the value which was written last. */
    const sessions = new Map<string, Map<number, { readonly op: number; readonly writer: number }>>();
    for (let op = 0; op < history.length; op++) {
      const session = `${history.process[op]} ${history.node(op)}`;
      if (history.outcome[op] !== OK) {
        sessions.delete(session);
        continue;
      }
      const seen = sessions.get(session) ?? new Map();
      sessions.set(session, seen);
      const key = history.key[op]!;
      const isRead = history.names.get(history.f[op]!) === 'read';
      const value = isRead ? outputOf(history, op) : writtenBy(history, op);
      if (value === undefined) continue;
      const writer = writers.get(`${key} ${canonical(value)}`);
      const newest = seen.get(key);
      if (
        newest !== undefined &&
        isRead &&
        (writer === undefined ? value === null : history.precedes(writer, newest.writer))
      )
        return { checker: this.name, verdict: wentBack(history, newest.op, op) };
      if (writer !== undefined && writer > (newest?.writer ?? ABSENT)) seen.set(key, { op, writer });
    }
    return { checker: this.name, verdict: pass };
  },
});

function wentBack(history: History, earlier: number, read: number): ReturnType<typeof violation> {
  const { key = null, process, index } = history.operation(read);
  const why = `Client ${process} read an older value of ${canonical(key)} than it had seen`;
  return violation(why, [history.index(earlier), index]);
}

/** By key and value, the operation that may have written it. */
function writersOf(history: History): Map<string, number> {
  const writers = new Map<string, number>();
  for (let op = 0; op < history.length; op++) {
    const value = history.outcome[op] === FAILED ? undefined : writtenBy(history, op);
    if (value !== undefined) writers.set(`${history.key[op]} ${canonical(value)}`, op);
  }
  return writers;
}

function writtenBy(history: History, op: number): Value | undefined {
  const { f, input, result } = history.operation(op);
  if (result === false) return undefined;
  return f === 'write' ? input : f === 'cas' && Array.isArray(input) ? input[1] : undefined;
}

const outputOf = ({ output, values }: History, op: number): Value | undefined =>
  output[op] === ABSENT ? undefined : values.get(output[op]!);
