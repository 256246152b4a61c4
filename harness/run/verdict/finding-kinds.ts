/** Classifies findings by the names of their checkers. */
import { assertionsChecker } from './assertions.ts';
import { limitsChecker } from './figures.ts';
import { finalChecker } from './final-operations.ts';
import { logsChecker } from './logs.ts';
import {
  crashChecker,
  leadersChecker,
  progressChecker,
  repeatsChecker,
  replicasChecker,
  wellFormedChecker,
} from './witnesses.ts';

const stateCheckers = [replicasChecker, leadersChecker, crashChecker, assertionsChecker, logsChecker];

/** True if the checker's finding comes from the harness's own observations instead of the history. */
export const isWitness = (checker: string): boolean =>
  [progressChecker, ...stateCheckers, wellFormedChecker, repeatsChecker, limitsChecker, finalChecker].includes(checker);

/** The kind of evidence behind a checker's finding: the client history, node state (white-box), or lack of progress. */
export function evidenceOf(checker: string): 'history' | 'state' | 'progress' {
  if (checker === progressChecker) return 'progress';
  return stateCheckers.includes(checker) ? 'state' : 'history';
}
