import type { Checker } from '../checker.ts';
import type { LinearizabilityChecker } from '../linearizability/checker.ts';
import type { CheckUnit } from './key-tracker.ts';

/** Properties that hold for a history if and only if they hold for each of its keys. */
const perKeyProperties = ['set-full', 'counter-bounds', 'bank', 'definite-hold', 'token-order', 'lost-updates'];

/**
 * Properties of sets and transactional lists that, if they hold for all keys, hold for any subset. A violation that
 * spans several keys is missed once one of them is evicted.
 */
const keySubsetProperties = [
  'causal-reverse',
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
];

/** Properties whose violations no later event can undo, whatever their options. */
const prefixClosedProperties = [
  'counter-bounds',
  'definite-hold',
  'token-order',
  'fencing',
  'lost-updates',
  'unique-ids',
  'idempotency',
  'job-queue',
  'watch',
  ...keySubsetProperties,
];

/** True if a violation in a prefix is also a violation of the whole history. */
export const isPrefixClosed = (checker: Checker): boolean =>
  isLinearizabilityChecker(checker) || 'isolates' in checker || prefixClosedProperties.includes(checker.name);

export const isLinearizabilityChecker = (checker: Checker): checker is LinearizabilityChecker => 'asks' in checker;

/** The smallest unit that these checkers can check independently, and whether doing so yields the same verdict. */
export function unitOf(checkers: readonly Checker[]): { readonly unit: CheckUnit; readonly isExact: boolean } {
  const isExact = checkers.every((checker) =>
    isLinearizabilityChecker(checker)
      ? checker.asks.model.partition === 'key'
      : perKeyProperties.includes(checker.name),
  );
  if (isExact) return { unit: 'key', isExact };
  const holdsForKeySubsets = ({ name, ...checker }: Checker): boolean =>
    'isolates' in checker || keySubsetProperties.includes(name) || name === 'set-full';
  return { unit: checkers.every(holdsForKeySubsets) ? 'step' : 'history', isExact };
}
