import { ABSENT, type History, OK } from '../../history/history.ts';
import type { AnyModel, Recorded } from '../../models/model.ts';
import { models } from '../../models/models.ts';
import { withOwnOutcomes } from '../interpret.ts';
import type { Subproblem } from '../procedure.ts';
import { recorded } from '../search/recorded.ts';
import type { InSteps } from '../turns.ts';
import { CellView, NO_VALUE } from './cell-view.ts';
import { indexInPart } from './cuts.ts';
import type { Decider } from './decider.ts';
import { describeInvocation, listed } from './describe.ts';
import { failuresBefore, withFailures } from './failures.ts';

/** Larger subproblems are not checked again. */
const maxOperations = 200_000;

/**
 * Up to this size, candidates are tested against the whole subproblem. The shrunk one may lack the write that a
 * compare-and-set needs in order to take effect.
 */
export const maxOpsForWhole = 2000;

/** Caps the failed operations that are tried individually. */
const maxTried = 16;

/**
 * Finds operations that were reported as failed, but would make an illegal subproblem legal if they had taken effect.
 * Reporting an indeterminate outcome as a failure is a common client bug. Returns numbers in the history; empty if
 * there are none, if that explanation is not plausible, or if the decider's budget runs out.
 *
 * `small` is a smaller subproblem that is illegal for the same reason. For a long subproblem, candidates that do not
 * explain `small` are skipped.
 */
export function* misreported(subproblem: Subproblem, small: Subproblem, decider: Decider): InSteps<readonly number[]> {
  if (subproblem.part.ops.length > maxOperations) return [];
  const { history, part } = subproblem;
  const last = part.ops[part.events.at(-1)! >>> 1]!;
  const known = new Set(part.ops);
  const failures = failuresBefore(subproblem, history.completedAt[last]!).filter((op) => !known.has(op));
  yield;
  const tried = part.ops.length <= maxOpsForWhole ? subproblem : small;
  if (failures.length === 0 || (yield* decider.illegal(withIndeterminate(tried, failures)))) return [];
  for (const one of failures.slice(-maxTried).reverse()) {
    if (yield* decider.illegal(withIndeterminate(tried, [one]))) continue;
    if ((yield* decider.order(withIndeterminate(subproblem, [one]))) === undefined) continue;
    if (yield* isPlausible(subproblem, [one], decider)) return [one];
  }
  const order = yield* decider.order(withIndeterminate(subproblem, failures));
  const used = failures.filter((op) => order?.includes(op));
  return used.length > 0 && used.length <= maxTried && (yield* isPlausible(subproblem, used, decider)) ? used : [];
}

/** The history cannot show whether the object or the report of a failure is wrong, so this is only an alternative. */
export function misreportedClause(history: History, failures: readonly number[]): string {
  const names = listed(failures.map((op) => describeInvocation(history, op)));
  return `alternatively, ${names} ${failures.length > 1 ? 'were' : 'was'} reported as failed but took effect`;
}

/**
 * Where values recur, almost any old failure explains a stale read, if it may take effect arbitrarily late. So failures
 * count only if nothing else has their effect, or if they explain the history within their own intervals.
 */
function* isPlausible(subproblem: Subproblem, failures: readonly number[], decider: Decider): InSteps<boolean> {
  const wide = withIndeterminate(subproblem, failures);
  if (failures.every((op) => isOnlySource(wide, op))) return true;
  const succeeded = withSuccesses(subproblem, failures);
  return succeeded !== undefined && (yield* decider.order(succeeded)) !== undefined;
}

/** Whether no other operation writes the same value or, for other objects, is the same call with an argument. */
function isOnlySource(subproblem: Subproblem, op: number): boolean {
  const { part, history } = subproblem;
  const { f, input } = history;
  const view = CellView.of(subproblem);
  const made = view?.makes(indexInPart(part, op)) ?? NO_VALUE;
  if (view !== undefined && made !== NO_VALUE)
    return made !== view.initial && part.ops.every((other, own) => other === op || view.makes(own) !== made);
  if ((history.operation(op).input ?? null) === null) return false;
  return part.ops.every((other) => other === op || f[other] !== f[op] || input[other] !== input[op]);
}

/** The subproblem with the given failed operations added as indeterminate. */
function withIndeterminate(subproblem: Subproblem, failures: readonly number[]): Subproblem {
  const wide = withFailures(subproblem, failures);
  const { part } = wide.subproblem;
  const definite = part.definite.map((known, own) => (wide.failed[own] === 1 ? 0 : known));
  const events = part.events.filter((event) => (event & 1) === 0 || wide.failed[event >>> 1] === 0);
  return { ...wide.subproblem, part: { ...part, definite, events } };
}

/** The subproblem with the given failed operations added as successful; `undefined` if the model cannot express that. */
function withSuccesses(subproblem: Subproblem, failures: readonly number[]): Subproblem | undefined {
  const history = withOwnOutcomes(subproblem.history);
  for (const op of failures) {
    history.outcome[op] = OK;
    history.result[op] = ABSENT;
  }
  const wide = { ...withFailures(subproblem, failures).subproblem, history };
  const { model } = subproblem;
  if (failures.every((op) => model.understand(recorded(history, op, OK)).kind === 'operation')) return wide;
  return models.get(model.name) === model ? { ...wide, model: withOptionalResponses(model) } : undefined;
}

/** A failed dequeue or transaction has no recorded response, which its model requires of a successful one. */
const withOptionalResponses = (model: AnyModel): AnyModel => ({
  ...model,
  understand(operation: Recorded) {
    const understood = model.understand(operation);
    return understood.kind === 'refused' ? model.understand({ ...operation, outcome: 'unknown' }) : understood;
  },
});
