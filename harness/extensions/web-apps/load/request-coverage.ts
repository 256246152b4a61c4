/** Whether the requests of an application did enough for a pass. A refusal shows that it runs, but changes nothing. */

import { FAILED, type History, OK } from '../../../../checkers/history/history.ts';
import { evaluationsOf } from '../../../../checkers/properties/applications/invariants/evaluations.ts';
import { httpStatusIn } from '../../../../system-under-test/contract/client-errors.ts';
import { cellOf, endTimesOf } from '../../../diagnosis/history-columns.ts';
import type { Interval } from '../../../run/availability/periods.ts';
import { errorText } from '../../../run/verdict/frequent-errors.ts';
import { timeoutFlag } from '../../../run/verdict/timeouts.ts';
import type { CoverageCheck } from '../../../store/conditions.ts';
import { condition } from '../../../store/conditions.ts';
import { injectionsOf } from '../../../store/schedule/notes.ts';
import { defined } from '../../../support/defined.ts';
import { count } from '../../../support/format.ts';
import { unconfirmed } from './invariant-checks.ts';

/** With fewer refusals, a request that succeeds only now and then may have failed by chance. */
const minRefusals = 50;
/** Fewer failures may be a hiccup. */
const minFailures = { requests: 20, evaluations: 3 };
const minAnsweredShare = 1 / 10;

export function requestCoverage(history: History, names: readonly string[], isOverloaded: boolean): CoverageCheck[] {
  const all = Array.from({ length: history.length }, (_, op) => op);
  const inPhase = (phase: string): number[] => all.filter((op) => history.phase(op) === phase);
  const load = inPhase('load');
  const requestsNamed = (name: string): number[] => load.filter((op) => history.f[op] === history.names.find(name));
  return [
    ...unanswered(history, inPhase('final')),
    ...names.flatMap((name) => mostlyFailing(history, requestsNamed(name), name, isOverloaded)),
    ...barelyChecked(history),
    ...names.flatMap((name) => exhausted(history, requestsNamed(name), name)),
  ];
}

const isRefused = (history: History, op: number): boolean =>
  history.outcome[op] === FAILED && httpStatusIn(history.error(op)) !== undefined;

function unanswered(history: History, final: readonly number[]): CoverageCheck[] {
  const operations = final.map((op) => history.operation(op));
  const silent = [...Map.groupBy(operations, ({ f, node }) => `${f} ${node}`).values()].find(
    (tries) => !tries.some(({ op }) => history.outcome[op] === OK || isRefused(history, op)),
  );
  if (silent === undefined) return [];
  const { f, node, error } = defined(silent.at(-1), 'no group is empty');
  const what = `after the load, ${node} neither accepted nor refused ${f} in ${silent.length} tries: ${errorText(error)}`;
  return [{ ...condition('final-requests'), ok: false, what, ...timeoutFlag(errorText(error)) }];
}

interface Attempt extends Interval {
  readonly hasSucceeded: boolean;
}

/** The attempts that no fault explains. A fault explains those from its start until the first success after its heal. */
function outsideFaults<One extends Attempt>(history: History, attempts: readonly One[]): One[] {
  const explained = injectionsOf(history.named).map(({ fromNs, toNs = Infinity }) => ({
    fromNs,
    toNs: attempts.find((one) => one.hasSucceeded && one.fromNs >= toNs)?.toNs ?? Infinity,
  }));
  return attempts.filter((one) => !explained.some(({ fromNs, toNs }) => one.fromNs < toNs && one.toNs >= fromNs));
}

/** Finds invariants that were mostly not evaluated during the load. */
function barelyChecked(history: History): CoverageCheck[] {
  const inLoad = evaluationsOf(history).filter(({ phase }) => phase === 'load');
  return [...Map.groupBy(inLoad, ({ name }) => name)].flatMap(([name, all]): CoverageCheck[] => {
    // Requests in flight can make the reads of a correct state disagree, so the result of the repeated check counts.
    const attempts = all.map(({ ns, error }) => ({
      fromNs: ns,
      toNs: ns,
      error,
      hasSucceeded: error === undefined || error === unconfirmed,
    }));
    const mostlyErrors = (some: typeof attempts, when: string): string | undefined => {
      const errors = some.filter(({ hasSucceeded }) => !hasSucceeded);
      if (errors.length < minFailures.evaluations || errors.length <= some.length / 2) return undefined;
      return `invariant "${name}" could not be evaluated in ${errors.length} of ${some.length} checks ${when}: ${errorText(errors.at(-1)?.error)}`;
    };
    const about = condition('invariant-checks', name);
    const unexplained = mostlyErrors(outsideFaults(history, attempts), 'without a fault');
    if (unexplained !== undefined) return [{ ...about, ok: false, doubt: 'unchecked', what: unexplained }];
    const what = mostlyErrors(attempts, 'during the load');
    return what === undefined ? [] : [{ ...about, ok: true, what }];
  });
}

/** Finds a request that mostly ended with an error or without a response. `enough-successes` covers one that always did. */
function mostlyFailing(history: History, own: readonly number[], name: string, isOverloaded: boolean): CoverageCheck[] {
  if (!own.some((op) => history.outcome[op] === OK)) return [];
  const endedNs = endTimesOf(history);
  const attempts = own.map((op) => ({
    op,
    fromNs: cellOf(history.invokedNs, op),
    toNs: cellOf(endedNs, op),
    hasSucceeded: history.outcome[op] === OK || isRefused(history, op),
  }));
  const judged = outsideFaults(history, attempts);
  const failures = judged.filter(({ hasSucceeded }) => !hasSucceeded);
  const answered = judged.length - failures.length;
  if (failures.length < minFailures.requests || answered >= judged.length * minAnsweredShare) return [];
  const error = errorText(history.error(defined(failures.at(-1), 'there are failures').op));
  const { timedOut } = timeoutFlag(error);
  const what =
    `without a fault, the application accepted or refused only ${count(answered)} of ${count(judged.length)} ${name} requests; ` +
    `the last error: ${error}; if that is a refusal, add a 'failed' rule to the request's 'answers'`;
  const doubt = timedOut && isOverloaded ? 'overload' : 'outage';
  return [{ ...condition('success-share', name), ok: false, doubt, what, ...(timedOut && { timedOut }) }];
}

/** Finds a request that used up its data, such as the seats of a show, before the first fault could test it. */
function exhausted(history: History, own: readonly number[], name: string): CoverageCheck[] {
  const [firstFault] = injectionsOf(history.named);
  const lastOk = own.findLast((op) => history.outcome[op] === OK);
  if (firstFault === undefined || lastOk === undefined) return [];
  const refusals = own.filter((op) => op > lastOk && isRefused(history, op)).length;
  if (cellOf(history.completedNs, lastOk) > firstFault.fromNs || refusals < minRefusals) return [];
  const what =
    `${name} last succeeded before the first fault, and was then refused ${count(refusals)} times; ` +
    'add a request that creates new data for it';
  return [{ ...condition('success-share', name), ok: false, doubt: 'few-operations', what }];
}
