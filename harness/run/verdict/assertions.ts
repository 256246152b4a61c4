/** Judges the assertions inside the nodes. Diagnosis reads the findings' `details`. */
import type { Checker, Finding } from '../../../checkers/checker.ts';
import { pass, violation } from '../../../checkers/verdict.ts';
import { type AssertionResult, isSafety } from '../../environments/cluster/assertions/tally.ts';
import { counted, seconds } from '../../support/format.ts';

export const assertionsChecker = 'assertions hold';

const maxListed = 20;

type Failure = AssertionResult['failures'][number];

interface FailedAssertion extends AssertionResult {
  readonly failures: readonly [Failure, ...Failure[]];
}

const hasFailures = (result: AssertionResult): result is FailedAssertion => result.failures.length > 0;

/**
 * One violation for each failed assertion, the earliest first, or else one pass. None if the nodes have no assertions.
 * An assertion that needs more testing, such as a `sometimes` that never held, is only a note.
 */
export function assertionCheckers(results: readonly AssertionResult[]): Checker[] {
  if (results.length === 0) return [];
  const failed = results
    .filter(hasFailures)
    .filter(({ kind }) => isSafety(kind))
    .sort((a, b) => a.failures[0].atNs - b.failures[0].atNs);
  const unmet = results.flatMap(describeUnmet);
  const notes = [
    ...(failed.length > maxListed ? [`${counted(failed.length - maxListed, 'more assertion')} failed`] : []),
    ...unmet.slice(0, maxListed),
    ...(unmet.length > maxListed ? [`${counted(unmet.length - maxListed, 'more assertion')} never held`] : []),
  ];
  const passed: Finding = { checker: assertionsChecker, verdict: pass };
  const [first = passed, ...others] = failed.slice(0, maxListed).map(findingOf);
  const details = { ...first.details, assertions: results.length, ...(notes.length > 0 && { notes }) };
  return [{ ...first, details }, ...others].map((finding) => ({ name: assertionsChecker, check: () => finding }));
}

const at = (location: string): string => (location === '' ? '' : ` at ${location}`);

function findingOf({ kind, message, failures }: FailedAssertion): Finding {
  const { node, atNs, location, details } = failures[0];
  const summary = `${kind} "${message}" ${kind === 'unreachable' ? 'was reached' : 'failed'}${at(location)}`;
  const others = failures.length === 1 ? '' : ` (and on ${counted(failures.length - 1, 'more node')})`;
  const why = `${summary}, on ${node} at ${seconds(atNs)}${others}${details && `: ${details}`}`;
  return { checker: assertionsChecker, verdict: violation(why, []), details: { kind, message, summary, failures } };
}

function describeUnmet({ kind, message, location, held, failures }: AssertionResult): string[] {
  const mayBeUnreached = kind === 'alwaysOrUnreachable' || kind === 'unreachable';
  const wasReached = failures.length > 0;
  if (held || mayBeUnreached || (kind === 'always' && wasReached)) return [];
  return [`${kind} "${message}"${at(location)} ${wasReached ? 'never held' : 'was never reached'}`];
}
