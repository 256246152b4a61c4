/** Checkers for the harness's observations outside the history. Diagnosis reads their `details`. */

import type { Checker, Finding } from '../../../checkers/checker.ts';
import { pass, undecided, violation } from '../../../checkers/verdict.ts';
import type { ProtocolError } from '../../client/client.ts';
import { operationName } from '../../diagnosis/history-columns.ts';
import type { Crash } from '../../environments/cluster/environment.ts';
import { exitMessage } from '../../environments/cluster/node-log.ts';
import type { ExitUnderFault } from '../../store/observations.ts';
import { counted, seconds } from '../../support/format.ts';
import type { ProgressFailure } from '../drivers/progress-test.ts';

/** The checker of progress; all others check safety. */
export const progressChecker = 'makes progress';
export const crashChecker = 'nodes stayed up';
export const replicasChecker = 'replicas agree';
export const leadersChecker = 'one leader per term';
export const repeatsChecker = 'repeated requests';
export const wellFormedChecker = 'answers are well-formed';

export const witness = (
  name: string,
  why: string | undefined,
  details: NonNullable<Finding['details']>,
  operations: readonly number[] = [],
): Checker => ({
  name,
  check: () =>
    why === undefined
      ? { checker: name, verdict: pass }
      : { checker: name, verdict: violation(why, operations), details },
});

/** An observation that looks wrong, but proves nothing. */
export const doubtfulWitness = (name: string, why: string, details?: Finding['details']): Checker => ({
  name,
  check: () => ({ checker: name, verdict: undecided(why), ...(details && { details }) }),
});

export function makesProgress(failure: ProgressFailure | undefined): Checker {
  const { why, operations, ...details } = failure ?? {};
  return witness(progressChecker, why, details, operations);
}

const maxCrashDetails = 20;

/** Reports nodes that exited without being killed, because of a failed assertion or another bug. */
export function stayedUp(all: readonly (Crash & Pick<ExitUnderFault, 'child'>)[]): Checker {
  const crashes = all.slice(0, maxCrashDetails).map(({ node, atNs, how, logTail, child }) => ({
    node,
    atNs,
    how,
    lastWords: exitMessage(logTail),
    ...(child !== undefined && { child }),
  }));
  const [first] = crashes;
  const more = all.length <= 1 ? '' : ` (and ${all.length - 1} more)`;
  const where = first?.child === undefined ? '' : ` in its child process '${first.child}'`;
  const why =
    first && `${first.node} crashed at ${seconds(first.atNs)} with ${first.how}${where}: ${first.lastWords}${more}`;
  return witness(crashChecker, why, { crashes });
}

const maxListedOperations = 100;

const describe = ({ f, error }: ProtocolError): string => (f === undefined ? error : `${f}: ${error}`);

/**
 * Reports malformed responses, and the operations that received them. With `quotesNode`, each error names the node and
 * quotes the offending line, so the first one explains the failure.
 */
export const wellFormed = (errors: readonly ProtocolError[], { quotesNode = false } = {}): Checker => ({
  name: wellFormedChecker,
  check(history): Finding {
    const [first] = errors;
    if (first === undefined) return { checker: wellFormedChecker, verdict: pass };
    const all = new Set(errors.map(describe));
    const affected: number[] = [];
    for (let op = 0; op < history.length && affected.length < maxListedOperations; op++) {
      const error = history.error(op);
      if (typeof error === 'string' && all.has(describe({ f: operationName(history, op), error })))
        affected.push(history.index(op));
    }
    const why = `${counted(errors.length, 'response')} violated the protocol; the first: ${describe(first)}`;
    return {
      checker: wellFormedChecker,
      verdict: violation(why, affected),
      details: { count: errors.length, ...(quotesNode && { mistake: first.error }) },
    };
  },
});
