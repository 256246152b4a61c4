import type { Refusal } from '../models/model.ts';
import { LimitReached, type Limits } from './limits.ts';
import { keyOfPart } from './part.ts';
import type { Decision, Procedure, Subproblem } from './procedure.ts';
import { ClassTable } from './search/class-table.ts';
import { Search } from './search/search.ts';
import { Transitions } from './search/transitions.ts';
import { type Window, windowOf } from './search/window.ts';

/** How one part was decided, or why it was not. */
export type Outcome =
  | (Decision & { readonly procedure: string })
  | { readonly kind: 'undecided'; readonly why: string; readonly procedure: string; readonly explained: number };

/** State shared by all parts of one history. */
export interface CheckContext {
  readonly classes: ClassTable;
  readonly procedures: readonly Procedure[];
  readonly limits: Limits;
  /** Set once all operations have a class, if there are few enough classes for all parts to share the states. */
  transitions: Transitions | undefined;
  /** Bytes held by the searches of all parts, excluding shared tables. */
  bytes: number;
  /** Set once the fast procedures have run. Parts that are still open are then searched. */
  searching: boolean;
  /** Set when a part that was delegated to a worker thread turns out to be illegal. */
  violatedElsewhere: boolean;
}

/** A search that found no linearization, with its inputs. */
export interface StuckSearch {
  readonly search: Search;
  readonly window: Window;
  readonly classes: ClassTable;
  readonly transitions: Transitions;
}

/** Search steps between checks of the limits: a few milliseconds, even with a slow model. */
export const stepsPerSlice = 250;

/** Memory needed by the linear procedures, and by a search before its first step, excluding operation classes. */
const procedureBytesPerOperation = 32;
const searchBytesPerOperation = 140;

/**
 * Decides one part: first with the procedures whose preconditions hold (`runProcedures`), then by search, in as many
 * turns as needed (`run`).
 */
export class Attempt {
  readonly subproblem: Subproblem;
  outcome: Outcome | undefined;
  /** The search has exhausted its memory budget. */
  full = false;
  /** Configurations visited by the search. */
  configurations = 0;
  /** The failed search, if any, kept for the explanation. */
  stuck: StuckSearch | undefined;
  /** The applicable fast procedures. Empty if the subproblem has its own model. */
  readonly procedures: readonly Procedure[];
  protected readonly shared: CheckContext;
  private readonly classes: ClassTable;
  private window: Window | undefined;
  private transitions: Transitions | undefined;
  private search: Search | undefined;
  private heldBytes = 0;
  private delegated = false;

  constructor(subproblem: Subproblem, shared: CheckContext) {
    this.subproblem = subproblem;
    this.shared = shared;
    const isCommon = subproblem.model === shared.classes.model;
    this.classes = isCommon ? shared.classes : new ClassTable(subproblem.model, subproblem.history);
    this.procedures = isCommon ? shared.procedures : [];
  }

  /** Whether another thread can rebuild the subproblem from the part's operations alone. */
  get portable(): boolean {
    return this.classes === this.shared.classes;
  }

  /** The attempt to report and explain in place of this one. */
  get reported(): Attempt {
    return this;
  }

  get length(): number {
    return this.subproblem.part.ops.length;
  }

  get key() {
    return keyOfPart(this.subproblem.history, this.subproblem.part);
  }

  /** True while the part is undecided and has not been delegated. */
  get open(): boolean {
    return this.outcome === undefined && !this.delegated;
  }

  /** Bytes held, excluding shared tables. */
  get bytes(): number {
    return this.heldBytes;
  }

  runProcedures(): void {
    const { procedures } = this;
    const { limits } = this.shared;
    if (procedures.length === 0) return;
    this.withinLimits(procedureBytesPerOperation, () => {
      for (const procedure of procedures) {
        const decision = procedure.decide(this.subproblem, limits.checkpoint);
        if (decision === undefined) continue;
        this.outcome = { ...decision, procedure: procedure.name };
        return;
      }
    });
  }

  /** Prepares the search. Returns a refusal if the model does not recognize an operation. */
  classify(): Refusal | undefined {
    const { part } = this.subproblem;
    const { classes } = this;
    const { limits } = this.shared;
    const classOf = this.withinLimits(0, () => classes.classify(part, undefined, limits.checkpoint));
    if (classOf === undefined || 'kind' in classOf) return classOf;
    this.window = this.withinLimits(searchBytesPerOperation, () => windowOf(part, classOf));
    return undefined;
  }

  /** Continues the search for about `budget` steps. */
  run(budget: number): void {
    const { classes } = this;
    this.transitions ??= this.sharedTransitions() ?? new Transitions(this.subproblem.initial, classes);
    this.search ??= new Search(this.window!, classes, this.transitions);
    this.search.memoryBudget = this.memoryBudgetFor(this.transitions);
    const progress = this.search.run(budget);
    this.configurations = this.search.configurations;
    this.full = progress === 'full';
    switch (progress) {
      case 'paused':
      case 'full':
        this.hold(this.search.bytes + this.ownBytes(this.transitions));
        return;
      case 'linearizable':
        this.finish(this.linearizable(this.search));
        return;
      case 'stuck':
        this.stuck = { search: this.search, window: this.window!, classes, transitions: this.transitions };
        this.finish(this.illegal(this.search));
    }
  }

  abandon(why: string): void {
    if (!this.open) return;
    this.finish({ kind: 'undecided', why, procedure: 'search', explained: this.search?.explained ?? 0 });
  }

  /** Hands the part to a worker thread and discards the progress so far. The result arrives through `settle`. */
  delegate(): void {
    this.delegated = true;
    this.releaseSearch();
  }

  /** Records the worker thread's result. */
  settle(outcome: Outcome, configurations: number): void {
    this.outcome = outcome;
    this.configurations += configurations;
    if (outcome.kind === 'illegal') this.shared.violatedElsewhere = true;
  }

  /**
   * Runs `work`, which allocates its memory up front. If a limit is reached, abandons the part and returns `undefined`.
   */
  private withinLimits<Result>(bytesPerOperation: number, work: () => Result): Result | undefined {
    const tooLarge = this.shared.limits.checkAllocation(bytesPerOperation * this.length);
    if (tooLarge !== undefined) {
      this.abandon(tooLarge);
      return undefined;
    }
    try {
      return work();
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error;
      this.abandon(error.why);
      return undefined;
    }
  }

  private sharedTransitions(): Transitions | undefined {
    const { transitions, classes } = this.shared;
    const fits = this.classes === classes && transitions?.state(transitions.initial) === this.subproblem.initial;
    return fits ? transitions : undefined;
  }

  /** The search's memory budget: the limit, minus the memory of other parts and of the state tables. */
  private memoryBudgetFor(transitions: Transitions): number {
    const { limits, bytes, transitions: common } = this.shared;
    return limits.memoryBytes - (bytes - this.heldBytes) - (common?.bytes ?? 0) - this.ownBytes(transitions);
  }

  private ownBytes(transitions: Transitions): number {
    return transitions === this.shared.transitions ? 0 : transitions.bytes;
  }

  private linearizable(search: Search): Outcome {
    const { ops } = this.window!;
    const order = search.linearization;
    return { kind: 'linearizable', procedure: 'search', order: () => order.map((op) => ops[op]!) };
  }

  private illegal(search: Search): Outcome {
    const { ops, events } = this.window!;
    const core: number[] = [];
    for (let at = 0; at <= search.refutedAt; at++) if ((events[at]! & 1) === 0) core.push(ops[events[at]! >>> 1]!);
    const why = 'no order of these operations explains the results';
    return { kind: 'illegal', procedure: 'search', why, core };
  }

  protected finish(outcome: Outcome): void {
    this.outcome = outcome;
    this.releaseSearch();
  }

  private releaseSearch(): void {
    this.hold(0);
    this.search = undefined;
    this.window = undefined;
    this.transitions = undefined;
  }

  private hold(bytes: number): void {
    this.shared.bytes += bytes - this.heldBytes;
    this.heldBytes = bytes;
  }
}
