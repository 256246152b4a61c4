/** An outage that goes on after the load, where the periods of the load cannot measure it. */
import { type History, OK } from '../../../checkers/history/history.ts';
import { isRead, valueAt } from '../../workloads/effects.ts';
import type { Interval } from './periods.ts';

export interface OutageAtEnd extends Interval {
  readonly kind: 'write' | 'read';
  /** The unsuccessful attempts, in order. The outage lasted at least from the first to the last. */
  readonly attempts: readonly number[];
  readonly longestPauseNs: number;
}

/** `calmNs` is the end of the last fault. Only a kind of operation that has succeeded before counts. */
export function outagesAtEnd(history: History, calmNs: number, loadEndNs: number): OutageAtEnd[] {
  const invokedNs = (op: number): number => history.invokedNs[op] ?? 0;
  const completedNs = (op: number): number => history.completedNs[op] ?? Infinity;
  const kindOf = (op: number): OutageAtEnd['kind'] =>
    isRead(history.names.get(history.f[op] ?? 0), valueAt(history, history.input[op])) ? 'read' : 'write';
  const all = Array.from({ length: history.length }, (_, op) => op);
  return [...Map.groupBy(all, kindOf)].flatMap(([kind, own]) => {
    const successesNs = own.filter((op) => history.outcome[op] === OK).map(completedNs);
    const lastNs = successesNs.reduce((last, ns) => (ns <= loadEndNs ? Math.max(last, ns) : last), -Infinity);
    const nextNs = successesNs.reduce((next, ns) => (ns > loadEndNs ? Math.min(next, ns) : next), Infinity);
    const attempts = own.filter(
      (op) => history.outcome[op] !== OK && invokedNs(op) >= Math.max(lastNs, calmNs) && invokedNs(op) < nextNs,
    );
    const timesNs = attempts.map(invokedNs);
    const [fromNs] = timesNs;
    if (fromNs === undefined || lastNs === -Infinity) return [];
    const longestPauseNs = timesNs.reduce((longest, ns, at) => Math.max(longest, ns - (timesNs[at - 1] ?? ns)), 0);
    return { kind, fromNs, toNs: timesNs.at(-1) ?? fromNs, attempts, longestPauseNs };
  });
}
