import { Cell } from './cell.ts';
import type { ClassTable } from './class-table.ts';
import { Escapes } from './escapes.ts';
import { GrowthLookAhead } from './growth.ts';
import { isLock, LockCandidates } from './lock-candidates.ts';
import { LookAhead } from './look-ahead.ts';
import type { Reductions } from './reductions.ts';
import { ModelSteps, type Steps } from './steps.ts';
import { type Timing, timingOf } from './timing.ts';
import type { Transitions } from './transitions.ts';
import { IndeterminateOps } from './unknowns.ts';
import { WantedValues } from './wants.ts';
import type { Window } from './window.ts';

/** The inputs of one search: the operations, their effects, and the look-ahead indexes. */
export class SearchContext {
  readonly part: Window;
  readonly classes: ClassTable;
  readonly transitions: Transitions;
  readonly reductions: Reductions;
  /** Events from this position on are ignored. */
  readonly end: number;
  readonly timing: Timing;
  /** By operation: 1 while it is linearized. */
  readonly done: Uint8Array;
  readonly steps: Steps;
  readonly unknowns: IndeterminateOps;
  /** These four are set if the model declares the effect of every operation. */
  readonly cell: Cell | undefined;
  readonly lookAhead: LookAhead | undefined;
  readonly wants: WantedValues | undefined;
  readonly escapes: Escapes | undefined;
  readonly growth: GrowthLookAhead | undefined;
  readonly locks: LockCandidates | undefined;
  /** R7 is used. */
  readonly covers: boolean;
  /** R4 is used. */
  readonly absorbsDead: boolean;

  /** O(operations). See `Search` for the parameters. */
  constructor(
    part: Window,
    classes: ClassTable,
    transitions: Transitions,
    end: number,
    reductions: Reductions,
    initial: number | undefined,
  ) {
    this.part = part;
    this.classes = classes;
    this.transitions = transitions;
    this.reductions = reductions;
    this.end = end;
    this.timing = timingOf(part, end);
    this.done = new Uint8Array(part.ops.length);
    if (isLock(classes.model) && reductions.wanted && part.unknown.length > 0)
      this.locks = new LockCandidates(part, classes, this.timing);
    this.unknowns = this.locks?.unknowns ?? new IndeterminateOps(part);
    this.cell = Cell.of(part, classes.effects, transitions, initial);
    this.steps = this.cell ?? new ModelSteps(part, transitions);
    this.covers = this.cell !== undefined && reductions.covered;
    this.absorbsDead = this.cell !== undefined && !this.cell.denied && reductions.deadWrites !== undefined;
    if (this.cell !== undefined) {
      this.lookAhead = new LookAhead(this.cell, this.timing, this.done, part);
      this.wants = new WantedValues(this.cell, this.unknowns, this.timing.calls);
      this.escapes = new Escapes(this.cell, this.unknowns, this.timing);
    } else if (classes.model.growth !== undefined && reductions.growth) {
      this.growth = new GrowthLookAhead(part, classes, transitions, this.timing, this.done);
    }
  }

  /** Bytes held, excluding shared tables. */
  get bytes(): number {
    const { part, steps, unknowns, lookAhead, growth, wants, escapes } = this;
    const ahead = (lookAhead?.bytes ?? 0) + (growth?.bytes ?? 0) + (wants?.bytes ?? 0) + (escapes?.bytes ?? 0);
    return 9 * part.ops.length + steps.bytes + unknowns.bytes + ahead;
  }
}
