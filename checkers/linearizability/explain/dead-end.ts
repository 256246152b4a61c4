import { FAILED, OK } from '../../history/history.ts';
import { GONE, KEPT, weakened } from '../part.ts';
import type { Subproblem } from '../procedure.ts';
import { DROPPED } from '../search/class-table.ts';
import { recorded } from '../search/recorded.ts';
import type { InSteps } from '../turns.ts';
import type { Decider } from './decider.ts';
import { type Classified, classified, type Laws } from './laws/laws.ts';
import { exhaustive, statesAtEnd } from './states.ts';

/** The point past which no linearization can be extended. Operations are identified by their number in the history. */
export interface DeadEnd {
  /** The operation that cannot be linearized. Its return is the subproblem's last event. */
  readonly operation: number;
  /** The operations pending at that point, including `operation`. Only the last 100 indeterminate ones are listed. */
  readonly pending: readonly number[];
  /** A linearization of everything before that return; `undefined` if none was found or searched for. */
  readonly prefix: readonly number[] | undefined;
  /** The possible states when `operation` had to take effect, formatted by the model. */
  readonly states: readonly string[];
  /** The number of possible states, including those not listed. */
  readonly stateCount: number;
  /**
   * `all`: there are no other states. `unnoticed`: none except those produced by unobserved pending operations. `some`:
   * there may be others.
   */
  readonly known: 'all' | 'unnoticed' | 'some';
  /** The result of applying each pending operation to each listed state. */
  readonly attempts: readonly Attempt[];
}

/** A pending operation, applied to a possible state. */
export interface Attempt {
  /** The operation, by its number in the history. */
  readonly operation: number;
  /** The state, formatted by the model. */
  readonly state: string;
  /** Why the model rejects the operation; missing if it is legal but does not help. */
  readonly refusal: string | undefined;
}

/** Caps the states described, since there can be thousands. */
const maxStates = 8;
/** Caps the pending operations tried in each state. The most recently invoked are kept. */
export const maxPending = 100;
/** The largest part for which a linearization of the prefix is searched for. */
const maxOpsForPrefix = 200_000;
/**
 * The budget for replaying that linearization, as the sum of the sizes of its states. A step copies the state, so the
 * replay of a growing queue or set takes quadratic time. Measuring a state is slow too, so it is done at intervals.
 */
const maxReplayedCharacters = 200_000_000;
const stepsPerMeasurement = 256;

/**
 * Finds the dead end of a subproblem that its final return makes illegal. Returns `undefined` if the decider's budget
 * runs out before any state is known.
 */
export function* deadEndOf(cut: Subproblem, laws: Laws, decider: Decider): InSteps<DeadEnd | undefined> {
  const ordered = cut.part.ops.length <= maxOpsForPrefix;
  let subproblem = withoutIneffective(cut);
  let prefix = ordered ? yield* decider.order(withoutLast(subproblem)) : undefined;
  if (ordered && prefix === undefined && subproblem !== cut) {
    // A client observed the effect of such an operation, so the object did have that state.
    prefix = yield* decider.order(withoutLast(cut));
    subproblem = withoutIneffective(cut, new Set(prefix));
  }
  const { part } = subproblem;
  const last = part.events.at(-1)! >>> 1;
  // Other operations may have observed this one's effect while it was pending, despite its result. Then no state
  // precedes it.
  if (ordered && prefix === undefined && !decider.exhausted) return undefined;
  const found = yield* statesAtEnd(subproblem, laws, decider);
  const open = classifiedOpen(subproblem);
  yield;
  if (open === undefined) return undefined;
  const met = found?.states ?? (prefix === undefined ? [] : statesAfter(subproblem, prefix));
  const states = new Map(met.map((state) => [subproblem.model.show(state), state]));
  if (states.size === 0) return undefined;
  const shown = [...states].slice(0, maxStates);
  const attempts: Attempt[] = [];
  for (const [text, state] of shown) {
    for (const [own, opClass] of open.classOf.entries()) {
      if (opClass === DROPPED) continue;
      const step = subproblem.model.step(state, open.inputs[opClass], open.seen[opClass]);
      const operation = open.subproblem.part.ops[own]!;
      attempts.push({ operation, state: text, refusal: step.legal ? undefined : step.why() });
    }
  }
  return {
    operation: part.ops[last]!,
    pending: Array.from(open.subproblem.part.ops).filter((_, own) => open.classOf[own] !== DROPPED),
    prefix,
    states: shown.map(([text]) => text),
    stateCount: states.size,
    known: found === undefined ? 'some' : found.orUnnoticed ? 'unnoticed' : 'all',
    attempts,
  };
}

/**
 * Removes the operations that are pending at the cut, but later fail or report that they changed nothing. The object
 * never had the states that they would have produced.
 */
function withoutIneffective(subproblem: Subproblem, except?: ReadonlySet<number>): Subproblem {
  const { part, history, model } = subproblem;
  const isIneffective = (op: number): boolean => {
    if (except?.has(op)) return false;
    if (history.outcome[op] !== OK) return history.outcome[op] === FAILED;
    const understood = model.understand(recorded(history, op, OK));
    return understood.kind === 'operation' && model.observes(understood.input, understood.seen);
  };
  const fate = Uint8Array.from(part.ops, (op, own) => (part.definite[own] === 0 && isIneffective(op) ? GONE : KEPT));
  return fate.includes(GONE) ? { ...subproblem, part: weakened(part, fate) } : subproblem;
}

function withoutLast(subproblem: Subproblem): Subproblem {
  const fate = new Uint8Array(subproblem.part.ops.length).fill(KEPT);
  fate[subproblem.part.events.at(-1)! >>> 1] = GONE;
  return { ...subproblem, part: weakened(subproblem.part, fate) };
}

/** The last operation and those still pending when it returned, excluding pending observers. */
function classifiedOpen(subproblem: Subproblem): Classified | undefined {
  const { part } = subproblem;
  const last = part.events.at(-1)! >>> 1;
  const shown: number[] = [];
  for (let own = part.ops.length - 1; own >= 0 && shown.length < maxPending; own--) {
    if (own === last || part.definite[own] === 0) shown.unshift(own);
  }
  if (!shown.includes(last)) shown.unshift(last);
  const ops = Int32Array.from(shown, (own) => part.ops[own]!);
  const definite = Uint8Array.from(shown, (own) => part.definite[own]!);
  const place = shown.indexOf(last);
  const events = Int32Array.from([...shown.keys()].map((own) => 2 * own).concat(2 * place + 1));
  return classified({ ...subproblem, part: { key: part.key, ops, definite, events } }, exhaustive);
}

/**
 * The state after applying `order`. Empty if the budget runs out, or if the model rejects a step, which means that it
 * breaks a law of its kind.
 */
function statesAfter(subproblem: Subproblem, order: readonly number[]): unknown[] {
  const known = classified(subproblem, exhaustive);
  if (known === undefined) return [];
  const classOf = new Map(Array.from(subproblem.part.ops, (op, own) => [op, known.classOf[own]!]));
  let state = subproblem.initial;
  let characters = 0;
  for (const [at, op] of order.entries()) {
    if (at % stepsPerMeasurement === 0) characters += stepsPerMeasurement * String(subproblem.model.key(state)).length;
    if (characters > maxReplayedCharacters) return [];
    const opClass = classOf.get(op)!;
    const step = subproblem.model.step(state, known.inputs[opClass], known.seen[opClass]);
    if (!step.legal) return [];
    state = step.state;
  }
  return [state];
}
