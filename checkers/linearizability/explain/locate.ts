import type { Attempt } from '../attempt.ts';
import type { Subproblem } from '../procedure.ts';
import type { InSteps } from '../turns.ts';
import { indexInPart, upTo } from './cuts.ts';
import type { Decider } from './decider.ts';
import { failuresBefore, withFailures } from './failures.ts';
import { firstProof, type StartHint } from './first-proof.ts';
import { operationsCitedBy, valueReason } from './value-reason.ts';

/** The location of a violation. Operations are identified by their number in the history. */
export interface ViolationLocation {
  /** The first operation whose completion makes the history so far illegal. */
  readonly operation: number;
  /** The subproblem as known at that point, ending in a return. It is illegal, but legal without that return. */
  readonly illegalPrefix: Subproblem;
  /** Operations that probably suffice as proof; empty if not known. */
  readonly core: readonly number[];
}

/**
 * Determines the violating operation. Messages, diagrams and indexes all take it from here.
 *
 * It can be a failed operation. While pending, it might have taken effect and so explained what others observed; the
 * report of its failure removes that explanation. `illegalPrefix` then ends with the return of another operation.
 *
 * If the decider's budget runs out, the result may be a later operation that also ends an illegal prefix.
 */
export function* locateViolation(
  attempt: Attempt,
  core: readonly number[],
  decider: Decider,
): InSteps<ViolationLocation> {
  const { subproblem } = attempt;
  const { history, part } = subproblem;
  const proof = yield* firstProof(subproblem, startHintOf(attempt, core), decider);
  const last = part.ops[part.events[proof.at]! >>> 1]!;
  const found = { operation: last, illegalPrefix: upTo(subproblem, proof.at + 1), core: proof.core };
  yield;
  const moment = history.completedAt[last]!;
  const open = failuresBefore(subproblem, moment).filter((op) => history.completedAt[op]! > moment);
  return open.length === 0 ? found : ((yield* amongFailures(subproblem, open, last, decider)) ?? found);
}

/**
 * Locates the violation again, taking into account operations that were pending at the first location and failed later.
 * Returns `undefined` if the decider's budget runs out.
 */
function* amongFailures(
  subproblem: Subproblem,
  open: readonly number[],
  last: number,
  decider: Decider,
): InSteps<ViolationLocation | undefined> {
  const { subproblem: wide, failed } = withFailures(subproblem, open);
  const { ops, events } = wide.part;
  yield;
  const proof = yield* firstProof(
    wide,
    { near: events.indexOf(2 * indexInPart(wide.part, last) + 1) },
    decider,
    failed,
  );
  const illegalPrefix = upTo(wide, proof.at + 1, failed);
  yield;
  const own = events[proof.at]! >>> 1;
  const rest = failed[own] === 1 ? yield* firstProof(illegalPrefix, { core: [] }, decider) : undefined;
  if (decider.exhausted) return undefined;
  if (rest === undefined) return { operation: ops[own]!, illegalPrefix, core: proof.core };
  return { operation: ops[own]!, illegalPrefix: upTo(illegalPrefix, rest.at + 1), core: rest.core };
}

/**
 * Where to start looking: at a procedure's core, or at the furthest point that a search reached. For a register, a
 * simple reason can usually be found at that point, which saves a search.
 */
function startHintOf({ subproblem, stuck }: Attempt, core: readonly number[]): StartHint {
  if (stuck === undefined) return { core };
  const { search, window } = stuck;
  const { part } = subproblem;
  const near = part.events.indexOf(2 * window.ops[window.events[search.refutedAt]! >>> 1]! + 1);
  const illegalPrefix = upTo(subproblem, near + 1);
  const reason = valueReason(illegalPrefix, subproblem);
  return reason === undefined ? { near } : { core: operationsCitedBy(reason).map((op) => indexInPart(part, op)) };
}
