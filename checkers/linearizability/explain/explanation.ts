import { FAILED, type History, OK } from '../../history/history.ts';
import type { CheckContext, Outcome, Attempt as PartAttempt } from '../attempt.ts';
import type { LimitOptions } from '../limits.ts';
import type { Subproblem } from '../procedure.ts';
import type { InSteps } from '../turns.ts';
import { type Attempt, type DeadEnd, deadEndOf } from './dead-end.ts';
import { Decider } from './decider.ts';
import { capitalised, describe } from './describe.ts';
import { lawsOf } from './laws/registry.ts';
import { likeliestWriters } from './likeliest-writers.ts';
import { locateViolation } from './locate.ts';
import { misreported } from './misreported.ts';
import { misreportedClause, paragraph, placeholderClause } from './paragraph.ts';
import { type Shrunk, shrink } from './shrink.ts';
import { sourcesOf } from './sources.ts';
import { operationsCitedBy, returnedBefore, type ValueReason, valueReason } from './value-reason.ts';

export type { Attempt } from './dead-end.ts';
export { describe } from './describe.ts';

/** Why a key is not linearizable. Operations are given by their number in the history. */
export interface Explanation {
  /**
   * The violating operation.
   *
   * The first operation whose completion makes the history so far non-linearizable.
   */
  readonly operation: number;
  /**
   * The operation that no order explains; usually the same as `operation`.
   *
   * It differs if `operation` could have explained it while pending, but no longer can now that it has failed or
   * returned.
   */
  readonly unexplained: number;
  /**
   * The operations that were pending at that point, including `operation`.
   *
   * Only the last 100 indeterminate operations are listed.
   */
  readonly pending: readonly number[];
  /**
   * The operations to look at first, ascending.
   *
   * The definite operations of the shrunk history, `operation`, `misreported` and `sources`.
   */
  readonly involved: readonly number[];
  /** Acknowledged operations of `shrunk.maybe` that wrote the values which the others observed. */
  readonly sources?: readonly number[];
  /** Operations that were reported as failed, but plausibly took effect, which would explain the violation. */
  readonly misreported: readonly number[];
  /** A linearization of the history up to that point; missing if the limits left no time to find one. */
  readonly prefix: readonly number[] | undefined;
  /** The object's possible states at that point, as text. */
  readonly states: readonly string[];
  /** The result of applying each pending operation to each of these states. */
  readonly attempts: readonly Attempt[];
  /** The reason, in one sentence. */
  readonly why: string;
  /** The contradiction in full. */
  readonly paragraph: string;
  /** The smallest subhistory with the same contradiction; missing if the history was not shrunk. */
  readonly shrunk: ShrunkHistory | undefined;
}

/** A few operations of a history that contradict each other. Operations are named by their number in the history. */
export interface ShrunkHistory {
  /** Operations taken as recorded, in order of invocation. No order explains them. */
  readonly core: readonly number[];
  /** Operations treated as indeterminate, whatever their recorded outcome. */
  readonly maybe: readonly number[];
  /** The core operation that determines the starting state, if the history's prefix was truncated. */
  readonly anchor: number | undefined;
  /** The starting state, formatted by the model. */
  readonly begins: string;
  /** The set elements or registers that the history was restricted to, if any, as JSON. */
  readonly facets: readonly string[] | undefined;
  /** The number of operations on this key before and after shrinking. */
  readonly before: number;
  readonly after: number;
  /** The number of candidates tested. */
  readonly tests: number;
  /** Elapsed milliseconds; `undefined` for a check without a clock. */
  readonly ms: number | undefined;
  /** True if no single core operation can be weakened further; false if a limit ended shrinking early. */
  readonly minimal: boolean;
}

/** Default number of illegal parts per check that are explained in full. */
const defaultMaxExplained = 20;

/** Step budget per part for each of three phases: locating the violation, shrinking, and linearizing the prefix. */
const maxSteps = 40_000_000;
/** Time budget for all parts of one check. Each phase of a part may use a third of what remains. */
const maxTotalMs = 12_000;
/** The share of the check's remaining time that explaining one part may use. */
const timeShare = 0.5;

export interface ExplainOptions extends Pick<LimitOptions, 'cancelled'> {
  /** The number of parts to explain in full. Default: 20. */
  readonly explain?: number | false;
}

/** How many parts of one check were explained in full, and how long that took. */
const spentBy = new WeakMap<CheckContext, { parts: number; ms: number }>();

/**
 * Explains why a part is illegal: where linearization fails, which few operations contradict each other, and a
 * description of the contradiction. After `explain` parts of one check, or once the check is cancelled, the explanation
 * is brief and uses only the deciding procedure's evidence.
 *
 * Stays within the check's limits, and about ten seconds for all parts together. Results that a limit cuts short are
 * missing or marked as not minimal. Yields after each search slice, procedure, or pass over the part.
 */
export function* explain(
  attempt: PartAttempt,
  illegal: Illegal,
  shared: CheckContext,
  { explain: max = defaultMaxExplained, cancelled = () => false }: ExplainOptions = {},
): InSteps<Explanation> {
  const spent = spentBy.get(shared) ?? { parts: 0, ms: 0 };
  spentBy.set(shared, spent);
  const { limits } = shared;
  if (spent.parts++ >= Number(max) || limits.exceeded() !== undefined)
    return explainBriefly(attempt.subproblem, illegal);
  const startedMs = limits.now?.() ?? 0;
  const ms = Math.min(maxTotalMs - spent.ms, limits.msLeft * timeShare) / 3;
  const explained = yield* unlessCancelled(cancelled, explainFully(attempt, illegal, shared, ms));
  spent.ms += (limits.now?.() ?? 0) - startedMs;
  return explained ?? explainBriefly(attempt.subproblem, illegal);
}

/** Runs `work`, and returns `undefined` as soon as it is cancelled. */
function* unlessCancelled<Result>(cancelled: () => boolean, work: InSteps<Result>): InSteps<Result | undefined> {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    yield;
    if (cancelled()) return undefined;
  }
}

type Illegal = Extract<Outcome, { kind: 'illegal' }>;

function explainBriefly({ history, part }: Subproblem, { why: known, core, procedure }: Illegal): Explanation {
  const ops = core.filter((op) => part.definite[op] === 1).map((op) => part.ops[op]!);
  const operation = ops.reduce((last, op) => (history.completedAt[op]! > history.completedAt[last]! ? op : last));
  const named = known.includes(`(index ${history.index(operation)})`);
  const upTo = `no order explains the results up to ${describe(history, operation)}`;
  const why = procedure === 'search' ? upTo : named ? known : `${upTo}: ${known}`;
  return {
    operation,
    unexplained: operation,
    pending: [],
    involved: sortedUnion(ops.slice(-maxInvolved), [operation]),
    misreported: [],
    prefix: undefined,
    states: [],
    attempts: [],
    why,
    paragraph: `${capitalised(why)}.`,
    shrunk: undefined,
  };
}

const sortedUnion = (some: readonly number[], others: readonly number[]): number[] =>
  [...new Set([...some, ...others])].sort((a, b) => a - b);

/** Caps the operations listed. A shrunk history that is larger than this is not reported. */
const maxInvolved = 1000;

function* explainFully(attempt: PartAttempt, illegal: Illegal, shared: CheckContext, ms: number): InSteps<Explanation> {
  const { subproblem } = attempt;
  const { history } = subproblem;
  const { limits } = shared;
  const newDecider = () => new Decider(subproblem, attempt.procedures, limits, { steps: maxSteps, ms });
  const startedMs = limits.now?.();
  const laws = lawsOf(subproblem.model);
  const { operation, illegalPrefix, core } = yield* locateViolation(attempt, illegal.core, newDecider());
  yield;
  const guess = valueReason(illegalPrefix, returnedBefore(illegalPrefix), subproblem);
  yield;
  const shrinking = newDecider();
  const shrunk = yield* shrink(illegalPrefix, guess === undefined ? core : operationsCitedBy(guess), laws, shrinking);
  const left = shrunk.subproblem.part.ops;
  const last = lastIn(illegalPrefix);
  const isSmall = left.length <= maxInvolved;
  // Shrinking may drop the last operation. The others then contradict each other, because its result rules it out as
  // their explanation.
  const unexplained = isSmall ? lastIn(shrunk.subproblem) : last;
  const ruledOutByResult = unexplained === last ? undefined : last;
  const small = isSmall ? yield* deadEndOf(shrunk.subproblem, laws, shrinking) : undefined;
  const took = startedMs === undefined ? undefined : limits.now!() - startedMs;
  const shrunkHistory = isSmall ? toShrunkHistory(subproblem, shrunk, shrinking.tests, took) : undefined;
  const whole = ruledOutByResult === undefined ? yield* deadEndOf(illegalPrefix, laws, newDecider()) : undefined;
  const failures =
    history.outcome[operation] === FAILED && operation !== last
      ? [operation]
      : yield* misreported(illegalPrefix, shrunk.subproblem, newDecider());
  const hasReason = ruledOutByResult === undefined && isSmall && guess?.kind !== 'unwritten';
  const reason = hasReason ? valueReason(illegalPrefix, new Set(left), subproblem) : guess;
  yield;
  const why = sentence(history, { unexplained, ruledOutByResult, misreported: failures, reason }, whole);
  const end = reachableDeadEnd(shrunk, small, whole);
  const sources =
    shrunkHistory === undefined || reason !== undefined
      ? []
      : sourcesOf(subproblem, shrunkHistory.core, shrunkHistory.maybe);
  const sourceOps = sources.map(({ op }) => op);
  const findings = { history, ruledOutByResult, end, endIsOfWhole: end === whole, reason, misreported: failures };
  return {
    operation,
    unexplained,
    pending: whole?.pending ?? [],
    involved: sortedUnion(shrunkHistory?.core ?? (reason === undefined ? [] : operationsCitedBy(reason)), [
      operation,
      last,
      ...failures,
      ...sourceOps,
    ]),
    ...(sources.length > 0 && { sources: sourceOps }),
    misreported: failures,
    prefix: whole?.prefix,
    states: whole?.states ?? [],
    attempts: whole?.attempts ?? [],
    why,
    paragraph: isSmall || reason !== undefined ? paragraph({ ...findings, shrunk, sources }) : `${capitalised(why)}.`,
    shrunk: shrunkHistory,
  };
}

/**
 * Chooses the dead end whose states the paragraph lists. Shrinking weakens or drops completed operations, so the shrunk
 * history may reach states that the recorded one cannot. In that case the recorded history's states are listed.
 */
function reachableDeadEnd(shrunk: Shrunk, small: DeadEnd | undefined, whole: DeadEnd | undefined): DeadEnd | undefined {
  if (small === undefined) return undefined;
  const { history, part } = shrunk.subproblem;
  const moment = history.completedAt[small.operation]!;
  const isWeakened = part.ops.some(
    (op, own) => part.definite[own] === 0 && history.outcome[op] === OK && history.completedAt[op]! < moment,
  );
  if (whole?.operation !== small.operation) return isWeakened ? undefined : small;
  // The states of a few elements or registers cannot be compared with those of the whole object.
  const isPartial = shrunk.facets !== undefined || lawsOf(shrunk.subproblem.model).facets !== undefined;
  if (isPartial && !isWeakened) return small;
  return small.states.every((state) => whole.states.includes(state)) ? small : whole;
}

function toShrunkHistory(whole: Subproblem, shrunk: Shrunk, tests: number, ms: number | undefined): ShrunkHistory {
  const { subproblem, anchor, facets, minimal } = shrunk;
  const { ops, definite } = subproblem.part;
  return {
    core: Array.from(ops).filter((_, own) => definite[own] === 1),
    maybe: likeliestWriters(whole, subproblem),
    anchor,
    begins: subproblem.model.show(subproblem.initial),
    facets,
    before: whole.part.ops.length,
    after: ops.length,
    tests,
    ms,
    minimal,
  };
}

/** The operation whose return is the subproblem's last event. */
const lastIn = ({ part }: Subproblem): number => part.ops[part.events.at(-1)! >>> 1]!;

interface SentenceParts {
  readonly unexplained: number;
  readonly ruledOutByResult: number | undefined;
  readonly misreported: readonly number[];
  readonly reason: ValueReason | undefined;
}

function sentence(
  history: History,
  { unexplained, ruledOutByResult, misreported, reason }: SentenceParts,
  end: DeadEnd | undefined,
): string {
  const own = end?.attempts.filter(({ operation, refusal }) => operation === unexplained && refusal !== undefined);
  const reasons = [...new Set(own?.map(({ refusal }) => refusal))];
  const example = end?.known === 'some' ? 'in one possible order, ' : '';
  const others = end === undefined ? 0 : end.stateCount - end.states.length;
  const clauses = [
    ...(reasons.length === 0 ? [] : [example + reasons.join('; or ')]),
    ...(others > 0 ? [`and likewise in ${others} more states`] : []),
    ...(ruledOutByResult === undefined
      ? []
      : [`${describe(history, ruledOutByResult)} would explain it with a different result`]),
    ...(misreported.length > 0 ? [misreportedClause(history, misreported)] : placeholderClause(reason)),
  ];
  const known = `no order explains ${describe(history, unexplained)}`;
  return clauses.length === 0 ? known : `${known}: ${clauses.join('; ')}`;
}
