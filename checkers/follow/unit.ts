import type { Checker } from '../checker.ts';
import type { LinearizabilityChecker } from '../linearizability/checker.ts';
import type { CheckUnit } from './key-tracker.ts';

/** True if a violation in a prefix is also a violation of the whole history. */
export const isPrefixClosed = ({ traits }: Checker): boolean => traits?.prefixClosed === true;

export const isLinearizabilityChecker = (checker: Checker): checker is LinearizabilityChecker => 'asks' in checker;

/** The smallest unit that these checkers can check independently, and whether doing so yields the same verdict. */
export function unitOf(checkers: readonly Checker[]): { readonly unit: CheckUnit; readonly isExact: boolean } {
  const isExact = checkers.every(({ traits }) => traits?.perKey);
  if (isExact) return { unit: 'key', isExact };
  return { unit: checkers.every(({ traits }) => traits?.keySubsets) ? 'step' : 'history', isExact };
}
