import { ABSENT, type History } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import type { AnyModel } from '../../models/model.ts';
import type { Subproblem } from '../procedure.ts';
import { type Cell, DENIAL, EXCHANGE, MAYBE_EXCHANGE, MAYBE_WRITE, NOTHING, READ, stride, WRITE } from './cell.ts';
import type { Extent } from './extent.ts';
import { MALFORMED, MISMATCHED, Pairs } from './pairs.ts';
import { Writers } from './writers.ts';

/**
 * Reads a part from the history's columns. Returns `undefined` if zones cannot decide it: an operation is not a
 * compare-and-set register operation or is malformed (which the model reports), two operations may have written the
 * same value, or one may have written the initial value. O(operations), with no allocation per operation.
 */
export function readCell(subproblem: Subproblem, extent: Extent, checkpoint: () => void): Cell | undefined {
  return new CellReader(subproblem, extent).run(checkpoint);
}

/** No value has this number. */
const NAMELESS = -2;

class CellReader {
  private readonly subproblem: Subproblem;
  private readonly extent: Extent;
  private readonly writers: Writers;
  private readonly initial: number;
  private readonly kinds: Uint8Array;
  private readonly values: Int32Array;
  private pairs: Pairs | undefined;
  private denials = false;

  constructor(subproblem: Subproblem, extent: Extent) {
    this.subproblem = subproblem;
    this.extent = extent;
    this.writers = Writers.for(subproblem.history, extent.length);
    const initial = this.writers.numberOf(subproblem.initial as Value);
    this.initial = initial === ABSENT ? NAMELESS : initial;
    this.kinds = new Uint8Array(extent.length);
    this.values = new Int32Array(extent.length + 1);
    this.values[extent.length] = extent.length;
  }

  run(checkpoint: () => void): Cell | undefined {
    const { history, part, model } = this.subproblem;
    const roles = rolesOf(model, history);
    for (let op = 0; op < this.extent.length; op++) {
      if ((op & stride) === stride) checkpoint();
      const inHistory = part.ops[op]!;
      const definite = part.definite[op] === 1;
      const known = definite && history.completedAt[inHistory]! < this.extent.cut;
      const role = roles[history.f[inHistory]!]!;
      if (role === READ) {
        const value = history.output[inHistory]!;
        if (definite && value === ABSENT) return undefined;
        if (known) this.take(op, READ, value);
      } else if (role === WRITE) {
        const value = history.input[inHistory]!;
        if (value === ABSENT || !this.write(op, known ? WRITE : MAYBE_WRITE, value)) return undefined;
      } else if (role === NOTHING || !this.compare(op, inHistory, definite, known)) return undefined;
    }
    const { kinds, values, denials, initial, writers, pairs } = this;
    return { kinds, values, from: pairs?.froms ?? none, exchanges: pairs !== undefined, denials, initial, writers };
  }

  private take(op: number, kind: number, value: number): void {
    this.kinds[op] = kind;
    this.values[op] = value;
  }

  private write(op: number, kind: number, value: number): boolean {
    if (value === this.initial || !this.writers.enter(value, op)) return false;
    this.take(op, kind, value);
    return true;
  }

  /**
   * An exchange of a value for itself is a read. A mismatch reported after the cut still means that nothing was
   * written.
   */
  private compare(op: number, inHistory: number, definite: boolean, known: boolean): boolean {
    this.pairs ??= new Pairs(this.subproblem.history, this.writers, this.extent.length);
    const match = this.pairs.read(inHistory, definite);
    const { from, to, froms } = this.pairs;
    if (match === MALFORMED) return false;
    if (match === MISMATCHED) {
      if (known) this.take(op, DENIAL, from);
      this.denials ||= known;
      return true;
    }
    if (from === to) {
      if (known) this.take(op, READ, from);
      return true;
    }
    froms[op] = from;
    return this.write(op, known ? EXCHANGE : MAYBE_EXCHANGE, to);
  }
}

const none = new Int32Array(0);

/** Maps each operation name in the history to its kind, or `NOTHING` if the model's `cell` does not list it. */
export function rolesOf({ cell = {} }: AnyModel, { names }: History): Uint8Array {
  const roles = new Uint8Array(names.size);
  const codes = { read: READ, write: WRITE, cas: EXCHANGE } as const;
  for (const [name, role] of Object.entries(cell)) {
    const id = names.find(name);
    if (id !== ABSENT) roles[id] = codes[role];
  }
  return roles;
}
