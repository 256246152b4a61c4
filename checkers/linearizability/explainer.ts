import type { Attempt, CheckContext, Outcome } from './attempt.ts';
import { capitalised, describe } from './explain/describe.ts';
import { explainFully } from './explain/explain-fully.ts';
import { type Explanation, maxInvolved, sortedUnion } from './explain/explanation.ts';
import type { LimitOptions, Limits } from './limits.ts';
import type { Subproblem } from './procedure.ts';
import type { InSteps } from './turns.ts';

type Illegal = Extract<Outcome, { kind: 'illegal' }>;

export interface ExplainOptions extends Pick<LimitOptions, 'cancelled'> {
  /** See `LinearizabilityOptions`. */
  readonly explain?: number | false | 'verdict';
}

/** Default number of illegal parts per check that are explained in full. */
const defaultMaxExplained = 20;

/** Measured peak memory of an explanation, excluding the history and its parts. */
const bytesPerOperation = 200;

/** Collect garbage above this share of the memory limit. One step can leave as much garbage as the history's size. */
const gcThreshold = 0.7;
/** Shorter parts leave little garbage. */
const longPart = 10_000;

/** The time for all explanations of a check, and their share of its remaining time. They protect against slow models. */
const maxTotalMs = 16_000;
const timeShare = 0.75;
/** The share of that time that one phase of an explanation may use. A phase that is cut short still gives a result. */
const phaseShare = 0.25;

/**
 * Explains the illegal parts of one check within its limits. A verdict is never lost: after `explain` parts, or if time
 * or memory is short, the explanation is brief and uses only the evidence of the deciding procedure.
 */
export class Explainer {
  readonly shared: CheckContext;
  private readonly options: ExplainOptions;
  private readonly until: number;
  private fullExplanationsLeft: number;

  /** Starts the time budget for all violations of a check. */
  constructor(shared: CheckContext, options: ExplainOptions) {
    this.shared = shared;
    this.options = options;
    const { now, msLeft } = shared.limits;
    this.until = (now?.() ?? 0) + Math.min(maxTotalMs, timeShare * msLeft);
    const { explain = defaultMaxExplained } = options;
    this.fullExplanationsLeft = explain === 'verdict' ? 1 : Number(explain);
  }

  /** Whether time and memory remain for further analysis. */
  get canContinue(): boolean {
    const { limits } = this.shared;
    return (limits.now === undefined || limits.now() < this.until) && !isOutOfResources(limits);
  }

  /** Yields after each search slice, procedure, or pass over the part. */
  *explain(attempt: Attempt, illegal: Illegal): InSteps<Explanation> {
    const { limits } = this.shared;
    if (!this.canStart(attempt)) return explainBriefly(attempt.subproblem, illegal);
    this.fullExplanationsLeft--;
    const ms = phaseShare * (this.until - (limits.now?.() ?? 0));
    const work = explainFully(attempt, illegal.core, { limits, ms, textOnly: this.options.explain === 'verdict' });
    for (let step = work.next(); ; step = work.next()) {
      if (step.done === true) return step.value;
      yield;
      if (attempt.length > longPart) limits.collectGarbageAbove(gcThreshold);
      if (!this.canContinue || this.options.cancelled?.() === true) return explainBriefly(attempt.subproblem, illegal);
    }
  }

  private canStart(attempt: Attempt): boolean {
    const { limits } = this.shared;
    if (this.fullExplanationsLeft <= 0 || !this.canContinue || limits.exceeded() !== undefined) return false;
    return limits.checkAllocation(bytesPerOperation * attempt.length) === undefined;
  }
}

/** Ignores the step limit and cancellation, which each phase of an explanation handles by itself. */
function isOutOfResources(limits: Limits): boolean {
  const why = limits.exceeded();
  return why !== undefined && why !== 'out of steps' && why !== 'cancelled';
}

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
