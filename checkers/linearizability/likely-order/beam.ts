import { REFUSED, type Transitions } from '../search/transitions.ts';
import type { Window } from '../search/window.ts';
import type { Plan } from './plan.ts';

export interface Breadth {
  /** Only this many of the latest indeterminate operations are tried. */
  readonly recentUnknown: number;
  /** Where indeterminate operations are needed, orders with this many more than the fewest are kept too. */
  readonly extraUnknown: number;
}

interface BeamInput {
  readonly window: Window;
  readonly plan: Plan;
  readonly breadth: Breadth;
  readonly transitions: Transitions;
  readonly checkpoint: () => void;
}

interface Trail {
  readonly op: number;
  readonly before: Trail | undefined;
}

/** A partial linearization. */
interface Candidate {
  readonly state: number;
  /** The pending operations that it contains, and the indeterminate ones that are still tried. Both are ascending. */
  readonly early: readonly number[];
  readonly used: readonly number[];
  readonly trail: Trail | undefined;
}

const maxCandidates = 1024;
/** Of candidates that differ only in the indeterminate operations that they used. */
const maxVariants = 3;
/** A token bucket of steps, so that a failure is noticed soon, also in a long history. */
const maxSteps = 400_000;
const stepsPerTarget = 4000;
const stepsPerCheckpoint = 1024;

/** A beam search that places one target after the other. It puts other operations first only if no candidate allows the target. */
export class Beam {
  private readonly input: BeamInput;
  /** The definite operations that were invoked, and have not been the target yet. */
  private pending: number[] = [];
  private readonly unknown: number[] = [];
  private invoked = 0;
  private stepsLeft = maxSteps;
  private steps = 0;

  constructor(input: BeamInput) {
    this.input = input;
  }

  /** A linearization, if one is found. */
  run(): number[] | undefined {
    const { plan, transitions } = this.input;
    let candidates: Candidate[] = [{ state: transitions.initial, early: [], used: [], trail: undefined }];
    for (const target of plan.targets) {
      this.stepsLeft = Math.min(maxSteps, this.stepsLeft + stepsPerTarget);
      this.invokeUpTo(plan.deadlines[target]!);
      this.pending = this.pending.filter((op) => op !== target);
      candidates = this.place(target, candidates);
      if (candidates.length === 0) return undefined;
    }
    const order: number[] = [];
    for (let { trail } = candidates[0]!; trail !== undefined; trail = trail.before) order.push(trail.op);
    return order.reverse();
  }

  private invokeUpTo(position: number): void {
    const { plan, window, breadth } = this.input;
    for (; this.invoked < plan.calls.length && plan.calls[this.invoked]! <= position; this.invoked++)
      (window.slots[this.invoked]! < 0 ? this.unknown : this.pending).push(this.invoked);
    this.unknown.splice(0, this.unknown.length - breadth.recentUnknown);
  }

  private place(target: number, candidates: readonly Candidate[]): Candidate[] {
    const { hints, readOnly } = this.input.plan;
    const helpers = this.pending.filter((op) => !(hints[op]! > hints[target]!));
    const reads = helpers.filter((op) => readOnly[op] === 1);
    const isNew = newFilter();
    const isNewResult = newFilter();
    const placed: Candidate[] = [];
    let maxUnknown = Number.POSITIVE_INFINITY;
    let level = [...candidates];
    // Breadth first: each level has one more indeterminate operation, and grows by the definite ones.
    for (let count = 0; level.length > 0; count++) {
      const blocked: Candidate[] = [];
      for (const each of level) {
        if (this.stepsLeft <= 0 || placed.length >= maxCandidates) return placed;
        const candidate = this.withReads(each, reads);
        const next = this.withTarget(candidate, target);
        if (next === undefined) {
          blocked.push(candidate);
          level.push(...this.successors(candidate, helpers).filter(isNew));
        } else if (isNewResult(next)) placed.push(next);
      }
      if (placed.length > 0)
        maxUnknown = Math.min(maxUnknown, count === 0 ? 0 : count + this.input.breadth.extraUnknown);
      if (count >= maxUnknown) break;
      level = blocked.flatMap((candidate) =>
        this.stepsLeft > 0 ? this.successors(candidate, this.unknown).filter(isNew) : [],
      );
    }
    return placed;
  }

  /** A read goes as soon as it is legal. If it rules out some of several possible states, that is a guess. */
  private withReads(candidate: Candidate, reads: readonly number[]): Candidate {
    let next = candidate;
    for (const op of reads) {
      const state = next.early.includes(op) ? REFUSED : this.step(next.state, op);
      if (state !== REFUSED) next = this.after(next, op, state);
    }
    return next;
  }

  private withTarget({ state, early, used: all, trail }: Candidate, op: number): Candidate | undefined {
    const used = all.filter((other) => other >= this.unknown[0]!);
    if (early.includes(op)) return { state, early: early.filter((other) => other !== op), used, trail };
    const next = this.step(state, op);
    return next === REFUSED ? undefined : { state: next, early, used, trail: { op, before: trail } };
  }

  private successors(candidate: Candidate, ops: readonly number[]): Candidate[] {
    const found: Candidate[] = [];
    for (const op of ops) {
      if (candidate.early.includes(op) || candidate.used.includes(op)) continue;
      const next = this.step(candidate.state, op);
      if (next !== REFUSED && next !== candidate.state) found.push(this.after(candidate, op, next));
    }
    return found;
  }

  private after({ early, used, trail: before }: Candidate, op: number, state: number): Candidate {
    const trail = { op, before };
    if (this.input.window.slots[op]! < 0) return { state, early, used: inserted(used, op), trail };
    return { state, early: inserted(early, op), used, trail };
  }

  private step(state: number, op: number): number {
    const { transitions, window, checkpoint } = this.input;
    this.stepsLeft--;
    if (++this.steps % stepsPerCheckpoint === 0) checkpoint();
    return transitions.step(state, window.classOf[op]!);
  }
}

const inserted = (ops: readonly number[], op: number): number[] => [...ops, op].sort((a, b) => a - b);

/** Accepts each candidate once, and only a few variants of it. */
function newFilter(): (candidate: Candidate) => boolean {
  const seen = new Map<string, string[]>();
  return ({ state, early, used }) => {
    const key = `${state} ${early}`;
    const variants = seen.get(key) ?? [];
    if (variants.length >= maxVariants || variants.includes(`${used}`)) return false;
    seen.set(key, [...variants, `${used}`]);
    return true;
  };
}
