/** When an outage began that lasted until the end of its run. */
import { type History, OK } from '../../checkers/history/history.ts';
import { canonical } from '../../checkers/history/tables/values.ts';

/**
 * The first failure after the last success of whatever was still failing after the load: a key at a node, or else a kind
 * of operation at a node. `nodes` are those that did not recover according to their status. Failures before `fromNs`
 * have another cause.
 */
export function endOfService(history: History, nodes: readonly string[], fromNs: number): number | undefined {
  const all = Array.from({ length: history.length }, (_, op) => op);
  const ofKey = (op: number): string => `${history.node(op)} ${canonical(history.operation(op).key ?? null)}`;
  const ofKind = (op: number): string => `${history.node(op)} ${history.f[op]}`;
  const isOk = (op: number): boolean => history.outcome[op] === OK;

  function failingIn(phase: string, subjectOf: (op: number) => string): number[] {
    const last = new Map(all.filter((op) => history.phase(op) === phase).map((op) => [subjectOf(op), op]));
    const subjects = new Set([...last].flatMap(([subject, op]) => (isOk(op) ? [] : subject)));
    return subjects.size === 0 ? [] : all.filter((op) => subjects.has(subjectOf(op)));
  }
  const affected = [
    failingIn('final', ofKey),
    failingIn('recover', ofKind),
    all.filter((op) => nodes.includes(history.node(op) ?? '')),
  ].find(({ length }) => length > 0);
  if (affected === undefined) return undefined;
  const lastSuccess = affected.findLastIndex(isOk);
  const firstFailure = affected.slice(lastSuccess + 1).find((op) => (history.invokedNs[op] ?? 0) >= fromNs);
  return firstFailure === undefined ? undefined : history.invokedNs[firstFailure];
}
