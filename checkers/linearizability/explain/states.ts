import type { Subproblem } from '../procedure.ts';
import { allReductions, type Reductions } from '../search/reductions.ts';
import type { InSteps } from '../turns.ts';
import { indexInPart, singletonPart, suffixFrom } from './cuts.ts';
import { type Decider, prepareSearch } from './decider.ts';
import { classified, type Laws } from './laws/laws.ts';

/** The states in which the last operation of an illegal subproblem could not be linearized. */
export interface StatesAtEnd {
  readonly states: readonly unknown[];
  /** If true, unobserved pending operations may have produced further states. */
  readonly orUnnoticed: boolean;
}

/** Preserves every state in which an operation can be blocked, except those produced by unobserved operations. */
export const withoutLookAhead: Reductions = {
  ...allReductions,
  lookAhead: false,
  growth: false,
  covered: false,
  deadWrites: undefined,
  stretches: false,
};
export const exhaustive: Reductions = { ...withoutLookAhead, unobservable: false, wanted: false };

/** With more indeterminate operations than this, trying every subset would take too long. */
const maxIndeterminate = 6;

/** With more than this, a search for all states only uses up its budget. */
export const maxIndeterminateToSearch = 200;

/** Parts up to this size are searched from the start for their possible final states. */
const maxSearchedOps = 20_000;

/** Shorter parts are searched faster than they are cut. */
const minCutOps = 200;

/** Step budget of that search. A larger search finds too many states to read, so one example is reported instead. */
const baseSteps = 10_000;
const stepsPerOperation = 32;

/** The number of operations before the last that are examined as possible anchors. */
const maxAnchorsTried = 32;

/**
 * Finds all states that the object can be in when the final return of an illegal subproblem fails: every order that
 * explains the rest ends in one of them. Returns `undefined` if the decider's budget runs out.
 *
 * Usually the suffix from the last operation that determined the state suffices. Its reachable states include those of
 * the whole history, so a single resulting state must be the actual one. If that operation overlaps no other, they are
 * exactly those of the whole history. Otherwise all orders are tried from the start.
 */
export function* statesAtEnd(subproblem: Subproblem, laws: Laws, decider: Decider): InSteps<StatesAtEnd | undefined> {
  const { length } = subproblem.part.ops;
  const exact = length > minCutOps ? isolatedSuffix(subproblem, laws) : undefined;
  const late = latestSuffix(exact ?? subproblem, laws);
  yield;
  const found = late && (yield* blockedIn(late, decider));
  // The suffix makes completed operations indeterminate, so it must not omit the states of unobserved ones.
  if (found?.states.length === 1 && !(found.orUnnoticed && weakensAny(late!, subproblem))) return found;
  return exact !== undefined || length <= maxSearchedOps ? yield* blockedIn(exact ?? subproblem, decider) : undefined;
}

/** Whether a cut has an indeterminate operation that is definite in the whole. */
const weakensAny = ({ part }: Subproblem, whole: Subproblem): boolean =>
  part.ops.some((op, own) => part.definite[own] === 0 && whole.part.definite[indexInPart(whole.part, op)] === 1);

/** The states in which an exhaustive search is blocked at the last event. */
function* blockedIn(subproblem: Subproblem, decider: Decider): InSteps<StatesAtEnd | undefined> {
  const everything = prepareSearch(subproblem, exhaustive);
  yield;
  if (everything === undefined) return undefined;
  const orUnnoticed = everything.window.unknown.length > maxIndeterminate && subproblem.model.effect !== undefined;
  if (!orUnnoticed && everything.window.unknown.length > maxIndeterminateToSearch) return undefined;
  const reductions = orUnnoticed ? withoutLookAhead : exhaustive;
  const prepared = orUnnoticed ? prepareSearch(subproblem, reductions)! : everything;
  yield;
  const budget = baseSteps + stepsPerOperation * prepared.window.ops.length;
  const { search, end } = yield* decider.search(prepared, { reductions, budget });
  const states = search.statesAt(prepared.window.events.length - 1).map((state) => prepared.transitions.state(state));
  return end === 'stuck' && states.length > 0 ? { states, orUnnoticed } : undefined;
}

/** The suffix from the latest operation that determines the state and returned before the last operation started. */
function latestSuffix(subproblem: Subproblem, laws: Laws): Subproblem | undefined {
  const { events } = subproblem.part;
  let tried = 0;
  for (let at = events.lastIndexOf(events.at(-1)! - 1); at >= 0 && tried < maxAnchorsTried; at--) {
    if ((events[at]! & 1) === 0) continue;
    tried++;
    const start = stateBefore(subproblem, events[at]! >>> 1, laws);
    if (start !== undefined) return suffixFrom(subproblem, events[at]! >>> 1, start.state);
  }
  return undefined;
}

/** The suffix from the latest operation that determines the state while no other is pending, even indeterminately. */
function isolatedSuffix(subproblem: Subproblem, laws: Laws): Subproblem | undefined {
  const { key, ops, definite, events } = subproblem.part;
  let tried = 0;
  for (let at = events.length - 2; at > 0 && tried < maxAnchorsTried; at--) {
    const own = events[at]! >>> 1;
    // Operations are numbered in order of invocation, so all earlier ones have returned if they have two events each.
    if (at !== 2 * own + 1 || events[at - 1] !== 2 * own) continue;
    tried++;
    const start = stateBefore(subproblem, own, laws);
    if (start === undefined) continue;
    const rest = events.subarray(at - 1).map((event) => event - 2 * own);
    const part = { key, ops: ops.subarray(own), definite: definite.subarray(own), events: rest };
    return { ...subproblem, initial: start.state, part };
  }
  return undefined;
}

/** The state from which an operation starts, if the operation determines what follows it. */
function stateBefore(subproblem: Subproblem, own: number, { startsFrom, startIsState = true }: Laws) {
  if (startsFrom === undefined || !startIsState) return undefined;
  const { ops, key } = subproblem.part;
  const alone = classified({ ...subproblem, part: singletonPart(ops[own]!, key) });
  return alone && startsFrom(alone.inputs[alone.classOf[0]!], alone.seen[alone.classOf[0]!], subproblem);
}
