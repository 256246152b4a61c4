import { stepsPerSlice } from '../attempt.ts';
import { LimitReached, type Limits } from '../limits.ts';
import { registerBeam } from '../monitors/register/beam.ts';
import type { Decision, Procedure, Subproblem } from '../procedure.ts';
import { ClassTable } from '../search/class-table.ts';
import { allReductions, type Reductions } from '../search/reductions.ts';
import { Search } from '../search/search.ts';
import { Transitions } from '../search/transitions.ts';
import { type Window, windowOf } from '../search/window.ts';
import type { InSteps } from '../turns.ts';

/** A subproblem, prepared for search. */
export interface PreparedSearch {
  readonly subproblem: Subproblem;
  readonly window: Window;
  readonly classes: ClassTable;
  readonly transitions: Transitions;
}

/** `undefined` if the model refuses an operation. O(operations). */
export function prepareSearch(
  subproblem: Subproblem,
  reductions: Reductions = allReductions,
  classes: ClassTable = new ClassTable(subproblem.model, subproblem.history),
): PreparedSearch | undefined {
  const classOf = classes.classify(subproblem.part, reductions);
  if ('kind' in classOf) return undefined;
  const window = windowOf(subproblem.part, classOf);
  return { subproblem, window, classes, transitions: new Transitions(subproblem.initial, classes) };
}

/** Budget for deciding many small subproblems. The limits of the whole check also apply. */
export interface Budget {
  readonly steps: number;
  readonly ms: number;
}

/** A search and its result. `end` is `undefined` if the budget ran out. */
export interface SearchResult {
  readonly search: Search;
  readonly end: 'linearizable' | 'stuck' | undefined;
}

export interface SearchOptions {
  /** Search only the window's events before this position. Default: all. */
  readonly end?: number;
  readonly reductions?: Reductions;
  /** Step budget for this search. The decider's overall budget also applies. */
  readonly budget?: number;
}

/**
 * Default step budget of one search: enough unless the history is highly ambiguous. Beyond it, the result is undecided.
 */
const baseSteps = 100_000;
const stepsPerOperation = 32;

/**
 * Decides shrink candidates: first with the original model's procedures, then by a search with a small budget. Yields
 * after each search slice or procedure. Stops permanently when its budget or a limit of the check is exhausted.
 */
export class Decider {
  /** The number of subproblems tested. */
  tests = 0;
  /** The number of those that were proven legal. */
  legal = 0;
  readonly limits: Limits;
  private readonly original: Subproblem;
  private readonly procedures: readonly Procedure[];
  private readonly deadline: number;
  private steps: number;

  /**
   * The procedures read the history's columns directly, so they apply to the model of `original` but not to
   * restrictions of it.
   */
  constructor(original: Subproblem, procedures: readonly Procedure[], limits: Limits, allowance: Budget) {
    this.original = original;
    this.procedures = procedures;
    this.limits = limits;
    this.steps = allowance.steps;
    this.deadline = (limits.now?.() ?? 0) + allowance.ms;
  }

  get exhausted(): boolean {
    if (this.steps <= 0 || this.limits.exceeded() !== undefined) return true;
    return this.limits.now !== undefined && this.limits.now() >= this.deadline;
  }

  /** True if the subproblem is proven illegal; false if it is legal or undecided. */
  *illegal(subproblem: Subproblem): InSteps<boolean> {
    return (yield* this.refutation(subproblem)) !== undefined;
  }

  /**
   * If the subproblem is proven illegal, returns the procedure's core (by number in the part), or an empty list if a
   * search proved it. Returns `undefined` if it is legal or undecided.
   */
  *refutation(subproblem: Subproblem): InSteps<readonly number[] | undefined> {
    if (this.exhausted) return undefined;
    this.tests++;
    this.steps -= subproblem.part.ops.length;
    const decision = yield* this.byProcedure(subproblem);
    if (decision === 'limit') return undefined;
    if (decision?.kind === 'illegal') return decision.core;
    const end = decision === undefined ? yield* this.bySearch(subproblem) : 'linearizable';
    if (end === 'linearizable') this.legal++;
    return end === 'stuck' ? [] : undefined;
  }

  /** The decision of a procedure that proves the subproblem illegal and names the anomaly. Does not search. */
  *namedAnomaly(subproblem: Subproblem): InSteps<Extract<Decision, { kind: 'illegal' }> | undefined> {
    const decision = yield* this.byProcedure(
      subproblem,
      this.procedures.filter(({ namesAnomalies }) => namesAnomalies),
    );
    return decision !== 'limit' && decision?.kind === 'illegal' ? decision : undefined;
  }

  *search(prepared: PreparedSearch, { end, reductions, budget }: SearchOptions = {}): InSteps<SearchResult> {
    const { window, classes, transitions } = prepared;
    const search = new Search(window, classes, transitions, end, reductions);
    search.memoryBudget = this.limits.memoryBytes;
    const allowed = Math.min(this.steps, budget ?? baseSteps + stepsPerOperation * window.ops.length);
    yield;
    for (let spent = 0; spent < allowed && !this.exhausted; spent += stepsPerSlice) {
      const progress = search.run(stepsPerSlice);
      this.steps -= stepsPerSlice;
      this.limits.spend(stepsPerSlice);
      yield;
      if (progress === 'linearizable' || progress === 'stuck') return { search, end: progress };
      if (progress === 'full') break;
    }
    return { search, end: undefined };
  }

  /** A linearization of the subproblem, as numbers in the history; `undefined` if none was found. */
  *order(subproblem: Subproblem): InSteps<number[] | undefined> {
    const { ops } = subproblem.part;
    const decision = yield* this.byProcedure(subproblem);
    if (decision === 'limit' || decision?.kind === 'illegal') return undefined;
    if (decision !== undefined) return Array.from(decision.order(), (op) => ops[op]!);
    const prepared = prepareSearch(subproblem);
    yield;
    const found = prepared && (yield* this.search(prepared));
    if (prepared === undefined || found?.end !== 'linearizable') return undefined;
    return Array.from(found.search.linearization, (op) => ops[prepared.window.ops[op]!]!);
  }

  private *bySearch(subproblem: Subproblem): InSteps<SearchResult['end']> {
    const prepared = prepareSearch(subproblem, allReductions, ClassTable.of(subproblem));
    yield;
    return prepared && (yield* this.search(prepared)).end;
  }

  private *byProcedure(subproblem: Subproblem, procedures = this.procedures): InSteps<Decision | 'limit' | undefined> {
    if (subproblem.model !== this.original.model) return undefined;
    yield;
    try {
      for (const procedure of procedures) {
        // On short shrink candidates the search is faster: the beam tries every subset of the indeterminate operations.
        if (procedure === registerBeam && subproblem.classes !== undefined) continue;
        const decision = procedure.decide(subproblem, this.limits.checkpoint);
        yield;
        if (decision !== undefined) return decision;
      }
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error;
      return 'limit';
    }
    return undefined;
  }
}
