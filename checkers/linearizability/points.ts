import { type History, UNKNOWN } from '../history/history.ts';
import type { Value } from '../history/operation.ts';
import { type CustomModel, toModel } from '../models/custom-model.ts';
import type { Step } from '../models/model.ts';
import { same } from '../models/value.ts';
import type { Attempt, CheckContext } from './attempt.ts';
import { indexInPart, upTo } from './explain/cuts.ts';
import { Decider } from './explain/decider.ts';
import { firstProof } from './explain/first-proof.ts';
import { startCheck } from './linearizability.ts';
import type { LinearizabilityOptions } from './options.ts';
import { GONE, KEPT, outcomeIn, weakened } from './part.ts';
import type { Subproblem } from './procedure.ts';
import { recorded } from './search/recorded.ts';
import { atOnce, decideAll } from './turns.ts';

/** Selects the object and limits the search. */
export interface PointsOptions
  extends Pick<
    LinearizabilityOptions,
    'failedCas' | 'nilReads' | 'initial' | 'now' | 'timeLimitMs' | 'stepLimit' | 'memoryLimitBytes'
  > {
  /** The key of the object. Default: the first in the history. */
  readonly key?: Value;
  /** The maximum number of steps to return, counted from the end. Default: 200. */
  readonly stepsMax?: number;
}

/** An order in which the operations on one object may have taken effect. */
export interface LinearizationPoints {
  /** False if the history is not linearizable. The steps then cover the longest legal prefix. */
  readonly legal: boolean;
  /** Number of steps before those that are returned. */
  readonly omitted: number;
  /** The state before the first step, as text. */
  readonly initial: string;
  /** The operations, in order. */
  readonly steps: readonly LinearizationPoint[];
  /** The operations that could have come next, if the history is not linearizable. */
  readonly refused: readonly RefusedStep[];
}

/** One operation in that order. */
export interface LinearizationPoint {
  /** The operation, by its number in the history. */
  readonly operation: number;
  /**
   * A time at which it may have taken effect, in nanoseconds since the run started.
   *
   * It lies between the invocation and the completion, and is not before that of any earlier step.
   */
  readonly atNs: number;
  /** The state after it, as text. */
  readonly state: string;
}

/** An operation that could have come next. */
export interface RefusedStep {
  /** The operation, by its number in the history. */
  readonly operation: number;
  /**
   * Why the model rejects the operation; missing if it is legal but does not help.
   *
   * It is tried after the last step. If it is itself among the steps, it is tried there, with its recorded result.
   */
  readonly why?: string;
}

/** A longer linearization is impractical to inspect. */
const maxOperations = 20_000;
const defaultMaxSteps = 200;
/** The default search budget, which lasts a few seconds. */
const stepLimitDefault = 4_000_000;
/** Caps the operations tried where the order ends. The most recently invoked are kept. */
const maxTried = 20;

/**
 * Finds an order in which the operations on one object may have taken effect, with the time and state after each.
 *
 * If the object is not linearizable, the order stops at the result that no order explains, and `refused` reports on the
 * operations pending at that point.
 *
 * Returns `undefined` if the object has too many operations, the model cannot check them, or a limit is reached.
 *
 * @example
 * import { linearizationPoints, models, readHistory } from 'faultline/checkers';
 *
 * const read = readHistory(`
 * {"process":0,"type":"invoke","f":"write","key":"x","value":1}
 * {"process":1,"type":"invoke","f":"read","key":"x"}
 * {"process":1,"type":"ok","f":"read","key":"x","value":1}
 * {"process":0,"type":"ok","f":"write","key":"x","value":1}
 * `);
 * if (read.kind === 'history') {
 *   const { steps = [] } = linearizationPoints(models.get('kv')!, read.history, { key: 'x' }) ?? {};
 *   console.log(steps.map(({ operation }) => operation)); // [ 0, 1 ]
 * }
 */
export function linearizationPoints(
  by: CustomModel,
  history: History,
  { key, stepsMax = defaultMaxSteps, ...options }: PointsOptions = {},
): LinearizationPoints | undefined {
  const model = toModel(by);
  const running = startCheck(model, history, { stepLimit: stepLimitDefault, ...options });
  if ('why' in running || running.refusal !== undefined) return undefined;
  const attempt = running.attempts.find((each) => key === undefined || (each.key !== undefined && same(each.key, key)));
  if (attempt === undefined || attempt.length > maxOperations) return undefined;
  if (atOnce(decideAll([attempt], running.shared)) !== undefined) return undefined;
  const order = orderIn(attempt, running.shared);
  const replay = order && replayed(attempt.subproblem, order);
  if (order === undefined || replay === undefined) return undefined;
  const omitted = Math.max(0, replay.points.length - stepsMax);
  return {
    legal: order.unexplained === undefined,
    omitted,
    initial: omitted === 0 ? model.show(attempt.subproblem.initial) : replay.points[omitted - 1]!.state,
    steps: replay.points.slice(omitted),
    refused: replay.refused,
  };
}

/** A linearization of the longest legal prefix. Operations are identified by their number in the history. */
interface Order {
  readonly operations: readonly number[];
  /** The operation whose result ends the prefix. It is in `operations` if others observed its effect. */
  readonly unexplained?: number;
  /** The other operations pending at that point. */
  readonly open: readonly number[];
}

function orderIn({ subproblem, outcome }: Attempt, { procedures, limits }: CheckContext): Order | undefined {
  const { ops, events } = subproblem.part;
  if (outcome?.kind === 'linearizable') {
    return { operations: Array.from(outcome.order(), (own) => ops[own]!), open: [] };
  }
  if (outcome?.kind !== 'illegal') return undefined;
  const budget = { steps: stepLimitDefault, ms: Number.POSITIVE_INFINITY };
  const decider = new Decider(subproblem, procedures, limits, budget);
  const { at } = atOnce(firstProof(subproblem, { core: outcome.core }, decider));
  const unexplained = ops[events[at]! >>> 1]!;
  const before = upTo(subproblem, at);
  const operations = atOnce(decider.order(without(before, unexplained))) ?? atOnce(decider.order(before));
  if (operations === undefined) return undefined;
  const done = new Set(operations).add(unexplained);
  const open = Array.from(before.part.ops).filter((op, own) => before.part.definite[own] === 0 && !done.has(op));
  return { operations, unexplained, open: open.slice(-maxTried) };
}

function without(subproblem: Subproblem, operation: number): Subproblem {
  const fate = Uint8Array.from(subproblem.part.ops, (op) => (op === operation ? GONE : KEPT));
  return { ...subproblem, part: weakened(subproblem.part, fate) };
}

/**
 * Applies the operations in order. Returns `undefined` if the model rejects one, which means that it breaks a law of
 * its kind.
 */
function replayed(subproblem: Subproblem, { operations, unexplained, open }: Order) {
  const { model, history } = subproblem;
  const points: LinearizationPoint[] = [];
  const refused: RefusedStep[] = [];
  let state = subproblem.initial;
  let atNs = 0;
  const tried = (operation: number): RefusedStep => {
    const step = stepOf(subproblem, operation, state);
    return step.legal ? { operation } : { operation, why: step.why() };
  };
  for (const operation of operations) {
    if (operation === unexplained) refused.push(tried(operation));
    const step = stepOf(subproblem, operation, state, operation === unexplained);
    if (!step.legal) return undefined;
    state = step.state;
    atNs = Math.max(atNs, history.invokedNs[operation]!);
    points.push({ operation, atNs, state: model.show(state) });
  }
  if (unexplained !== undefined && refused.length === 0) refused.push(tried(unexplained), ...open.map(tried));
  return { points, refused };
}

/** Applies one operation to `state`. With `unseen`, its result is ignored. */
function stepOf(
  { history, part, model }: Subproblem,
  operation: number,
  state: unknown,
  unseen = false,
): Step<unknown> {
  const outcome = unseen ? UNKNOWN : outcomeIn(history, part, indexInPart(part, operation));
  const understood = model.understand(recorded(history, operation, outcome));
  if (understood.kind === 'refused') return { legal: false, why: () => understood.why };
  return model.step(state, understood.input, understood.seen);
}
