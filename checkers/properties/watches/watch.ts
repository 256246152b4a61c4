import type { Checker } from '../../checker.ts';
import { undecided } from '../../verdict.ts';

/** Checks a change feed. */
export const watch = (): Checker => ({
  name: 'watch',
  operations: ['put', 'delete', 'batch', 'compact', 'subscribe', 'watch'],
  check: () => ({ checker: 'watch', verdict: undecided('watches are not checked yet') }),
});
