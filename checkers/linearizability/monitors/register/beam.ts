import { ABSENT } from '../../../history/history.ts';
import type { Value } from '../../../history/operation.ts';
import type { Procedure, Subproblem } from '../../procedure.ts';
import { NOTHING, READ, stride, WRITE } from '../../zones/cell.ts';
import { MALFORMED, MISMATCHED, Pairs } from '../../zones/pairs.ts';
import { rolesOf } from '../../zones/reading.ts';
import { Writers } from '../../zones/writers.ts';

/**
 * Proves a compare-and-set register legal when values repeat but few operations overlap, as is usual with many keys.
 * One sweep over the events keeps the possible configurations: a value, and the pending operations that took effect.
 * It needs no tables and little code, so it is done before the search would be compiled.
 *
 * Every configuration results from a legal order, so dropping some is sound. If none is left, or the work exceeds a
 * constant per event, the search decides. O(events) time, 1 byte per operation.
 */
export const registerBeam: Procedure = {
  name: 'register-beam',
  decide(subproblem, checkpoint) {
    if (!new Sweep(subproblem, undefined).run(checkpoint)) return undefined;
    return { kind: 'linearizable', order: () => orderOf(subproblem) };
  },
};

/** Repeats the sweep, so that nothing has to be retained for callers that never request the order. */
function orderOf(subproblem: Subproblem): Int32Array {
  const moves: number[] = [];
  const sweep = new Sweep(subproblem, moves);
  sweep.run(() => {});
  const order: number[] = [];
  for (let move = sweep.lastMoves[0]!; move !== NONE; move = moves[move + 1]!) order.push(moves[move]!);
  return Int32Array.from(order.reverse());
}

/** As a value: any value will do, or none is written. */
const NONE = -1;
/** The initial value, if no operation mentions it. */
const UNMENTIONED = -2;

/** Each pending operation has one bit of a small integer. Indeterminate ones keep theirs, so they get only some. */
const slotCount = 30;
const maxIndeterminate = 16;
const maxConfigurations = 128;
const baseSteps = 5000;
const stepsPerEvent = 24;

class Sweep {
  /** Per configuration: the value, the slots that took effect, and the position of its last move in `moves`. */
  private readonly values = new Int32Array(maxConfigurations);
  private readonly applied = new Int32Array(maxConfigurations);
  readonly lastMoves = new Int32Array(maxConfigurations);
  private count = 1;
  /** Per slot: the operation, the value that it expects, and the value that it writes. */
  private readonly ops = new Int32Array(slotCount);
  private readonly expects = new Int32Array(slotCount);
  private readonly writes = new Int32Array(slotCount);
  /** Sets of slots. An operation in `denying` found any value but the one that it expected. */
  private pending = 0;
  private indeterminate = 0;
  private denying = 0;
  private indeterminateCount = 0;
  private steps = 0;
  private readonly subproblem: Subproblem;
  private readonly roles: Uint8Array;
  private readonly pairs: Pairs;
  /** Pairs of an operation and the position of the move before it. */
  private readonly moves: number[] | undefined;

  constructor(subproblem: Subproblem, moves: number[] | undefined) {
    const { history, model, initial } = subproblem;
    const numbering = Writers.for(history, 0);
    const start = numbering.numberOf(initial as Value);
    this.subproblem = subproblem;
    this.moves = moves;
    this.roles = rolesOf(model, history);
    this.pairs = new Pairs(history, numbering, 0);
    this.values[0] = start === ABSENT ? UNMENTIONED : start;
    this.lastMoves[0] = NONE;
  }

  run(checkpoint: () => void): boolean {
    const { events, ops } = this.subproblem.part;
    const slots = new Uint8Array(ops.length);
    for (let at = 0; at < events.length; at++) {
      if ((at & (stride >>> 4)) === stride >>> 4) checkpoint();
      const own = events[at]! >>> 1;
      if ((events[at]! & 1) === 0) {
        const slot = lowestBit(~this.pending);
        if (slot === slotCount || !this.invoke(own, slot)) return false;
        slots[own] = slot;
      } else if (!this.complete(1 << slots[own]!) || this.steps > baseSteps + stepsPerEvent * at) return false;
    }
    return true;
  }

  /** Returns false if the operation is malformed or not a register's, which the model reports. */
  private invoke(own: number, slot: number): boolean {
    const { history, part } = this.subproblem;
    const op = part.ops[own]!;
    const isDefinite = part.definite[own] === 1;
    const role = this.roles[history.f[op]!];
    let expected = NONE;
    let written = NONE;
    let denies = 0;
    if (role === READ) {
      expected = history.output[op]!;
      if (isDefinite && expected === ABSENT) return false;
    } else if (role === WRITE) {
      written = history.input[op]!;
      if (written === ABSENT) return false;
    } else {
      const match = role === NOTHING ? MALFORMED : this.pairs.read(op, isDefinite);
      if (match === MALFORMED) return false;
      expected = this.pairs.from;
      if (match === MISMATCHED) denies = 1;
      else written = this.pairs.to;
    }
    if (!isDefinite) {
      // It may never take effect, so it can be left out.
      if (written === NONE || this.indeterminateCount++ >= maxIndeterminate) return true;
      this.indeterminate |= 1 << slot;
    }
    this.pending |= 1 << slot;
    this.denying = (this.denying & ~(1 << slot)) | (denies << slot);
    this.ops[slot] = own;
    this.expects[slot] = expected;
    this.writes[slot] = written;
    return true;
  }

  /** Keeps the configurations in which the returning operation took effect. Indeterminate ones are the last resort. */
  private complete(returning: number): boolean {
    const before = this.count;
    if (!this.expand(returning, this.pending & ~this.indeterminate)) {
      this.count = before;
      if (!this.expand(returning, this.pending)) return false;
    }
    const { values, applied, lastMoves } = this;
    let kept = 0;
    for (let at = 0; at < this.count; at++) {
      if ((applied[at]! & returning) === 0) continue;
      values[kept] = values[at]!;
      applied[kept] = applied[at]! & ~returning;
      lastMoves[kept++] = lastMoves[at]!;
    }
    this.count = kept;
    this.pending &= ~returning;
    return true;
  }

  /** Applies `usable` operations in every order, up to the returning one. Returns whether that was reached. */
  private expand(returning: number, usable: number): boolean {
    const { values, applied, expects, writes, denying } = this;
    let isReached = false;
    for (let at = 0; at < this.count; at++) {
      const value = values[at]!;
      if ((applied[at]! & returning) !== 0) {
        isReached = true;
        continue;
      }
      let legal = 0;
      for (let left = usable & ~applied[at]!; left !== 0; left &= left - 1) {
        const slot = lowestBit(left);
        const matches = expects[slot] === NONE || expects[slot] === value;
        if (matches === (((denying >>> slot) & 1) === 1)) continue;
        legal |= 1 << slot;
        if (writes[slot] !== NONE) continue;
        // An operation that changes nothing can always go first.
        legal = 1 << slot;
        break;
      }
      for (; legal !== 0; legal &= legal - 1) this.apply(at, lowestBit(legal));
    }
    return isReached;
  }

  /** Adds the configuration that follows from another, unless it is known or there are too many. */
  private apply(from: number, slot: number): void {
    const { values, applied, lastMoves, moves, count } = this;
    const value = this.writes[slot] === NONE ? values[from]! : this.writes[slot]!;
    const slots = applied[from]! | (1 << slot);
    this.steps += count;
    for (let at = 0; at < count; at++) if (applied[at] === slots && values[at] === value) return;
    if (count === maxConfigurations) return;
    values[count] = value;
    applied[count] = slots;
    if (moves !== undefined) lastMoves[count] = moves.push(this.ops[slot]!, lastMoves[from]!) - 2;
    this.count++;
  }
}

const lowestBit = (bits: number): number => 31 - Math.clz32(bits & -bits);
