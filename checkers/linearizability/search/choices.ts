import type { Configuration } from './configuration.ts';
import type { SearchContext } from './context.ts';
import { type Moves, rank } from './moves.ts';
import { NO_OPERATION } from './pending.ts';
import { REFUSED } from './transitions.ts';

/** Generates the moves worth trying in a configuration, other than linearizing the blocked operation directly. */
export class Choices {
  private readonly setting: SearchContext;
  private readonly configuration: Configuration;
  private readonly moves: Moves;

  constructor(setting: SearchContext, configuration: Configuration, moves: Moves) {
    this.setting = setting;
    this.configuration = configuration;
    this.moves = moves;
  }

  /** Pushes the moves onto the stack, the best last (R2). */
  list(blocked: number): void {
    const { moves } = this;
    const { covers, cell, wants, timing } = this.setting;
    const { pending, position, state } = this.configuration;
    const from = moves.count;
    wants?.update(position, state, pending);
    for (let slot = 0; slot < pending.ops.length; slot++) {
      const op = pending.ops[slot]!;
      if (op === NO_OPERATION || op === blocked || pending.isObserver(op)) continue;
      if (pending.has(pending.linearized, op)) continue;
      if (covers && pending.isWrite(op) && !wants!.isWorthTrying(op, state, cell!.makes[op]!)) continue;
      this.push(op, blocked, timing.returns[op]!);
    }
    if (this.configuration.unknownOpen > 0) this.listUnknown(blocked);
    moves.sort(from);
  }

  private listUnknown(blocked: number): void {
    const { unknowns, wants, escapes, cell, locks, transitions, reductions } = this.setting;
    const { state, position } = this.configuration;
    if (locks !== undefined) {
      for (const group of locks.at(position, transitions.state(state))) this.listNext(group, blocked);
      return;
    }
    if (wants === undefined || !reductions.wanted) {
      for (let group = 0; group < unknowns.groupCount; group++) this.listNext(group, blocked);
      return;
    }
    for (const group of wants.escape ? escapes!.from(state, position) : wants.writersOfWanted()) {
      const sample = unknowns.sample(group);
      if (wants.isWorthTrying(sample, state, cell!.makes[sample]!)) this.listNext(group, blocked);
    }
  }

  private listNext(group: number, blocked: number): void {
    const { unknowns, timing, part } = this.setting;
    const op = unknowns.next(group);
    if (op >= 0 && timing.calls[op]! < this.configuration.position) this.push(op, blocked, -1 - part.slots[op]!);
  }

  private push(op: number, blocked: number, urgency: number): void {
    const { configuration } = this;
    const { steps, part, covers, reductions } = this.setting;
    const { state, pending } = configuration;
    const unknown = part.slots[op]! < 0;
    const next = steps.step(state, op);
    if (next === REFUSED || configuration.absorbs(op, next)) return;
    if (unknown && next === state && !(covers && pending.hasUncovered())) return;
    if (reductions.twins && this.twinReturnsBefore(op)) return;
    this.moves.push(op, next, rank(steps.step(next, blocked) !== REFUSED, unknown, urgency));
  }

  /** R5: a pending definite operation with the same class returns earlier (an indeterminate one never returns). */
  private twinReturnsBefore(op: number): boolean {
    const { ops, linearized } = this.configuration.pending;
    const { classOf, slots, optional } = this.setting.part;
    const { returns } = this.setting.timing;
    const definite = slots[op]! >= 0;
    for (let slot = 0; slot < ops.length; slot++) {
      const other = ops[slot]!;
      if (other === NO_OPERATION || classOf[other] !== classOf[op] || returns[other]! >= returns[op]!) continue;
      if (definite && optional !== undefined && optional[other] !== optional[op]) continue;
      if (((linearized[slot >>> 5]! >>> (slot & 31)) & 1) === 0) return true;
    }
    return false;
  }
}
