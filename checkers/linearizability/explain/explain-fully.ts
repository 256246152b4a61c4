import { FAILED, type History, OK } from '../../history/history.ts';
import { hasMember } from '../../models/optional-members.ts';
import { show } from '../../models/value.ts';
import type { Attempt } from '../attempt.ts';
import { likelyOrder } from '../likely-order/likely-order.ts';
import type { Limits } from '../limits.ts';
import type { Subproblem } from '../procedure.ts';
import { isOpaque } from '../procedures.ts';
import type { InSteps } from '../turns.ts';
import { explainBlocked } from './blocked.ts';
import { type DeadEnd, deadEndOf } from './dead-end.ts';
import { Decider } from './decider.ts';
import { capitalised, describe, describeWithTimes } from './describe.ts';
import { type DirectProof, directProof } from './direct-proof.ts';
import { type Explanation, maxInvolved, type ShrunkHistory, sortedUnion } from './explanation.ts';
import { lawsOf } from './laws/registry.ts';
import { likeliestWriters } from './likeliest-writers.ts';
import { locateViolation, type ViolationLocation } from './locate.ts';
import { maxOpsForWhole, misreported, misreportedClause } from './misreported.ts';
import { describeContradiction, maxDescribed } from './paragraph.ts';
import { type Shrunk, shrink } from './shrink.ts';
import { type Source, sourcesOf } from './sources.ts';
import { outdatedObservation, staleAnomaly } from './value-reason.ts';

/**
 * The step budget of shrinking, and of each later phase: a multiple of the steps that decided the part, plus enough to
 * shrink a short part completely. Unlike a timeout, it gives the same explanation on every machine.
 */
const baseSteps = 400_000;
const stepsPerConfiguration = 32;
const stepsPerOperation = 8;

/** Locating usually takes one or two tests. Its budget is large, because the verdict cites its result. */
const locatingSteps = 40_000_000;

const maxOpaqueOps = 8;

export interface FullExplanationOptions {
  readonly limits: Limits;
  /** The time limit of each phase. */
  readonly ms: number;
  /** Omit the shrunk history and the dead end if the text does not need them. */
  readonly textOnly: boolean;
}

/** Locates the violation of an illegal part, and explains it by a direct proof or else by a shrunk history. */
export function* explainFully(
  attempt: Attempt,
  core: readonly number[],
  { limits, ms, textOnly }: FullExplanationOptions,
): InSteps<Explanation> {
  const { subproblem } = attempt;
  // It proves nothing illegal, and has no step budget.
  const procedures = attempt.procedures.filter((procedure) => procedure !== likelyOrder);
  const budget = baseSteps + stepsPerOperation * attempt.length + stepsPerConfiguration * attempt.configurations;
  const newDecider = (steps = budget) => new Decider(subproblem, procedures, limits, { steps, ms });
  const { model } = subproblem;
  // Without laws, shrinking can only make operations indeterminate, which leaves a history long and makes it hard.
  if ((isOpaque(model) && attempt.length > maxOpaqueOps) || hasMember(model, 'showOperation')) {
    const blocked = yield* explainBlocked(subproblem, isOpaque(model) ? attempt.stuck : undefined, newDecider());
    if (blocked !== undefined)
      return textOnly ? blocked : { ...blocked, shrunk: yield* shrunkHistoryOf(attempt, core, limits, newDecider) };
  }
  const startedMs = limits.now?.();
  const location = yield* locateViolation(attempt, core, newDecider(locatingSteps));
  const { illegalPrefix } = location;
  yield;
  const proof = yield* directProof(illegalPrefix, subproblem, newDecider());
  if (proof !== undefined && textOnly && illegalPrefix.part.ops.length <= maxOpsForWhole) {
    const failures = yield* misreportedAt(location, illegalPrefix, newDecider());
    return { ...byProof(location, proof, failures), ...deadEndFields(undefined), shrunk: undefined };
  }
  const laws = lawsOf(subproblem.model);
  const shrinking = newDecider();
  const shrunk = yield* shrink(illegalPrefix, proof?.operations ?? location.core, laws, shrinking);
  const isSmall = shrunk.subproblem.part.ops.length <= maxInvolved;
  const took = startedMs === undefined ? undefined : limits.now!() - startedMs;
  const shrunkHistory = isSmall ? toShrunkHistory(subproblem, shrunk, shrinking.tests, took) : undefined;
  const failures = yield* misreportedAt(location, shrunk.subproblem, newDecider());
  const sources = shrunkHistory === undefined ? [] : sourcesOf(subproblem, shrunkHistory.core, shrunkHistory.maybe);
  const shrunkFields = { shrunk: shrunkHistory, ...(sources.length > 0 && { sources: sources.map(({ op }) => op) }) };
  if (proof !== undefined) {
    const whole = textOnly ? undefined : yield* deadEndOf(illegalPrefix, laws, newDecider());
    return { ...byProof(location, proof, failures), ...deadEndFields(whole), ...shrunkFields };
  }
  if ((shrunkHistory?.core.length ?? maxInvolved) > maxDescribed && failures.length === 0) {
    const blocked = yield* explainBlocked(illegalPrefix, undefined, newDecider(baseSteps));
    if (blocked?.operation === location.operation) return { ...blocked, shrunk: shrunkHistory };
  }
  const keepsLast = !isSmall || lastIn(shrunk.subproblem) === lastIn(illegalPrefix);
  const small = isSmall ? yield* deadEndOf(shrunk.subproblem, laws, newDecider()) : undefined;
  const whole = keepsLast ? yield* deadEndOf(illegalPrefix, laws, newDecider()) : undefined;
  yield;
  const text = byShrunkHistory(location, { shrunk, shrunkHistory, sources, small, whole, failures });
  return { ...text, ...deadEndFields(whole), ...shrunkFields };
}

/** For programs that read `shrunk`, although the text does not need it. */
function* shrunkHistoryOf(
  attempt: Attempt,
  core: readonly number[],
  { now }: Limits,
  newDecider: () => Decider,
): InSteps<ShrunkHistory | undefined> {
  const startedMs = now?.() ?? 0;
  const location = yield* locateViolation(attempt, core, newDecider());
  const shrinking = newDecider();
  const shrunk = yield* shrink(location.illegalPrefix, location.core, lawsOf(attempt.subproblem.model), shrinking);
  if (shrunk.subproblem.part.ops.length > maxInvolved) return undefined;
  return toShrunkHistory(attempt.subproblem, shrunk, shrinking.tests, now && now() - startedMs);
}

/** The failed operations that would explain the violation had they taken effect. */
function* misreportedAt(
  { operation, illegalPrefix }: ViolationLocation,
  small: Subproblem,
  decider: Decider,
): InSteps<readonly number[]> {
  if (illegalPrefix.history.outcome[operation] === FAILED && operation !== lastIn(illegalPrefix)) return [operation];
  return yield* misreported(illegalPrefix, small, decider);
}

type DeadEndFields = Pick<Explanation, 'pending' | 'prefix' | 'states' | 'attempts'>;

type TextFields = Omit<Explanation, keyof DeadEndFields | 'shrunk' | 'sources'>;

const deadEndFields = (end: DeadEnd | undefined): DeadEndFields => ({
  pending: end?.pending ?? [],
  prefix: end?.prefix,
  states: end?.states ?? [],
  attempts: end?.attempts ?? [],
});

const asSentence = (clause: string): string => `${capitalised(clause)}.`;

function byProof(
  { operation, illegalPrefix }: ViolationLocation,
  proof: DirectProof,
  failures: readonly number[],
): TextFields {
  const alternative = failures.length > 0 ? misreportedClause(illegalPrefix.history, failures) : proof.advice;
  const alternatives = alternative === undefined ? [] : [alternative];
  return {
    operation,
    unexplained: lastIn(illegalPrefix),
    anomaly: proof.anomaly,
    proof: sortedUnion(proof.operations, []),
    involved: sortedUnion(proof.operations, [operation, ...failures]),
    misreported: failures,
    why: [proof.why, ...alternatives].join('; '),
    paragraph: [...proof.sentences, ...alternatives.map(asSentence)].join(' '),
  };
}

interface ShrinkingResult {
  readonly shrunk: Shrunk;
  /** Undefined if the shrunk history is too large to list. */
  readonly shrunkHistory: ShrunkHistory | undefined;
  readonly sources: readonly Source[];
  /** The dead ends of the shrunk history and of the whole one. */
  readonly small: DeadEnd | undefined;
  readonly whole: DeadEnd | undefined;
  readonly failures: readonly number[];
}

function byShrunkHistory(
  { operation, illegalPrefix }: ViolationLocation,
  { shrunk, shrunkHistory, sources, small, whole, failures }: ShrinkingResult,
): TextFields {
  const { history } = illegalPrefix;
  const last = lastIn(illegalPrefix);
  // Shrinking may drop the last operation. The others then contradict each other, because its result rules it out as
  // their explanation.
  const unexplained = shrunkHistory === undefined ? last : lastIn(shrunk.subproblem);
  const ruledOutByResult = unexplained === last ? undefined : last;
  const stale = whole === undefined ? undefined : staleHeadline(illegalPrefix);
  const alternatives = failures.length > 0 ? [misreportedClause(history, failures)] : [];
  const clauses = [
    ...(stale === undefined ? [] : [stale.anomaly]),
    ...refusalClauses(history, unexplained, ruledOutByResult, whole),
    ...alternatives,
  ];
  const known = `no order explains ${describe(history, unexplained)}`;
  const why = clauses.length === 0 ? known : `${known}: ${clauses.join('; ')}`;
  const common = { operation, unexplained, ...(stale && { anomaly: stale.anomaly }), misreported: failures, why };
  if (shrunkHistory === undefined)
    return { ...common, involved: sortedUnion([operation, last], failures), paragraph: asSentence(why) };
  const end = reachableDeadEnd(shrunk, small, whole);
  const sourceOps = sources.map(({ op }) => op);
  const sentences = [
    ...(stale === undefined ? [] : [stale.sentence]),
    ...describeContradiction({ history, ruledOutByResult, end, endIsOfWhole: end === whole, shrunk, sources }),
    ...alternatives.map(asSentence),
  ];
  return {
    ...common,
    involved: sortedUnion(shrunkHistory.core, [operation, last, ...failures, ...sourceOps]),
    paragraph: sentences.join(' '),
  };
}

/** Names the anomaly if the last operation observed a value that the register had earlier. */
function staleHeadline(illegalPrefix: Subproblem): { anomaly: string; sentence: string } | undefined {
  const outdated = outdatedObservation(illegalPrefix);
  if (outdated === undefined) return undefined;
  const anomaly = staleAnomaly(illegalPrefix, outdated.finder);
  const found = `${describeWithTimes(illegalPrefix.history, outdated.finder)} found ${show(outdated.value)}`;
  const sentence = asSentence(`${anomaly}: ${found}, which had been replaced in every order that explains the rest`);
  return { anomaly, sentence };
}

function refusalClauses(
  history: History,
  unexplained: number,
  ruledOutByResult: number | undefined,
  end: DeadEnd | undefined,
): string[] {
  if (ruledOutByResult !== undefined)
    return [`${describe(history, ruledOutByResult)} would explain it with a different result`];
  if (end === undefined) return [];
  const own = end.attempts.filter(({ operation, refusal }) => operation === unexplained && refusal !== undefined);
  const reasons = [...new Set(own.map(({ refusal }) => refusal))];
  const example = end.known === 'some' ? 'in one possible order, ' : '';
  const others = end.stateCount - end.states.length;
  return [
    ...(reasons.length === 0 ? [] : [example + reasons.join('; or ')]),
    ...(others > 0 ? [`and likewise in ${others} more states`] : []),
  ];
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
