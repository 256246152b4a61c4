/** Finds what still failed once the bound had passed after the load, although every fault was healed. */

import { type History, OK } from '../../../checkers/history/history.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { brief } from '../../../system-under-test/contract/json.ts';
import { isTimeout } from '../../client/request-timeout.ts';
import { errorText } from '../verdict/frequent-errors.ts';
import { minAttempts } from './outages.ts';

export interface LastingFailure {
  /** `the read of "r1" at n2`. */
  readonly subject: string;
  /** The attempts that began after the bound. */
  readonly attempts: readonly number[];
}

/**
 * It must have worked before, and never since `healedNs`. A response that is too large for the client proves nothing,
 * nor does a key that times out while others are served, since it may only have grown.
 */
export function lastingFailure(history: History, healedNs: number, boundNs: number): LastingFailure | undefined {
  const all = Array.from({ length: history.length }, (_, op) => op);
  const isOk = (op: number): boolean => history.outcome[op] === OK;
  const invokedNs = (op: number): number => history.invokedNs[op] ?? 0;
  const errorOf = (op: number): string => errorText(history.error(op));
  const ofNode = (op: number): string => `${history.f[op]} at ${history.node(op)}`;
  const ofKey = (op: number): string => `${history.f[op]} of ${canonical(history.operation(op).key ?? null)}`;
  const { before = [], after = [] } = Object.groupBy(all, (op) => (invokedNs(op) < healedNs ? 'before' : 'after'));
  if (after.every(isOk)) return undefined;
  const served = new Set(before.filter(isOk).flatMap((op) => [ofNode(op), ofKey(op)]));

  for (const subjectOf of [ofNode, ofKey])
    for (const [subject, own] of Map.groupBy(after, subjectOf)) {
      const attempts = own.filter((op) => invokedNs(op) > healedNs + boundNs);
      const [first] = attempts;
      if (first === undefined || attempts.length < minAttempts || !served.has(subject) || own.some(isOk)) continue;
      const isExcused = (op: number): boolean =>
        errorOf(op).includes('too-large') || (subjectOf === ofKey && isTimeout(errorOf(op)));
      if (attempts.some(isExcused)) continue;
      const { f, key = null, node } = history.operation(first);
      return { subject: subjectOf === ofNode ? `${f} at ${node}` : `${f} of ${brief(key)}`, attempts };
    }
  return undefined;
}
