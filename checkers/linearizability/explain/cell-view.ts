import { ABSENT, FAILED, type History } from '../../history/history.ts';
import type { Value } from '../../history/operation.ts';
import type { Part } from '../part.ts';
import type { Subproblem } from '../procedure.ts';

/** Sentinel: the operation observes, or writes, no value. */
export const NO_VALUE = -1;

/**
 * The values that operations on a register or compare-and-set register observe and write, read directly from the
 * history's columns. Supports claims about all operations of a long part ("nothing else wrote 5"), for which calling
 * the model would be too slow. Equal values have the same number.
 */
export class CellView {
  readonly initial: number;
  private readonly history: History;
  private readonly part: Part;
  private readonly roles: readonly ('read' | 'write' | 'cas' | 'delete' | undefined)[];
  private readonly falseId: number;
  /** Maps a component of a pair, by its number in `history.values.parts`, to its value number. */
  private readonly halves = new Map<number, number>();

  private constructor({ history, part, model, initial }: Subproblem, deletes: readonly string[]) {
    this.history = history;
    this.part = part;
    this.roles = Array.from({ length: history.names.size }, (_, f) =>
      deletes.includes(history.names.get(f)) ? 'delete' : model.cell?.[history.names.get(f)],
    );
    this.falseId = history.values.find(false);
    this.initial = this.numberOf(initial as Value);
  }

  /** Returns `undefined` if the part contains an operation that a compare-and-set register does not have, other than `deletes`. */
  static of(subproblem: Subproblem, deletes: readonly string[] = []): CellView | undefined {
    const { model, part, history } = subproblem;
    if (model.cell === undefined) return undefined;
    const view = new CellView(subproblem, deletes);
    return part.ops.every((op) => view.roles[history.f[op]!] !== undefined) ? view : undefined;
  }

  /** The value that an operation observed: a read's result, or the expected value of a successful compare-and-set. */
  finds(own: number): number {
    const op = this.part.ops[own]!;
    if (this.part.definite[own] === 0) return NO_VALUE;
    if (this.role(op) === 'read') return this.history.output[op]!;
    return this.role(op) === 'cas' && !this.refused(op) ? this.half(op, 0) : NO_VALUE;
  }

  /** The value that an operation writes or may write. `NO_VALUE` for a compare-and-set that keeps the value. */
  makes(own: number): number {
    const op = this.part.ops[own]!;
    if (this.role(op) === 'write') return this.history.input[op]!;
    if (this.role(op) === 'delete') {
      const result = this.history.result[op];
      return result !== ABSENT && result === this.falseId ? NO_VALUE : this.numberOf(null);
    }
    if (this.role(op) !== 'cas' || (this.part.definite[own] === 1 && this.refused(op))) return NO_VALUE;
    const to = this.half(op, 1);
    return to === this.half(op, 0) ? NO_VALUE : to;
  }

  /** The value that a compare-and-set needs in order to take effect, whatever its outcome. */
  expects(own: number): number {
    const op = this.part.ops[own]!;
    return this.role(op) === 'cas' ? this.half(op, 0) : NO_VALUE;
  }

  /** The expected value of a failed compare-and-set, which the register therefore did not hold. */
  denies(own: number): number {
    const op = this.part.ops[own]!;
    return this.part.definite[own] === 1 && this.refused(op) ? this.half(op, 0) : NO_VALUE;
  }

  valueOf(number: number): Value {
    const { values } = this.history;
    return number < values.size ? values.get(number) : values.parts.get(number - values.size);
  }

  private role(op: number) {
    return this.roles[this.history.f[op]!];
  }

  private refused(op: number): boolean {
    const { result, outcome } = this.history;
    return (
      this.role(op) === 'cas' && (outcome[op] === FAILED || (result[op] !== ABSENT && result[op] === this.falseId))
    );
  }

  private half(op: number, which: 0 | 1): number {
    const { values, input } = this.history;
    const part = input[op] === ABSENT ? ABSENT : values.part(input[op]!, which);
    if (part === ABSENT) return NO_VALUE;
    const known = this.halves.get(part) ?? this.numberOf(values.parts.get(part));
    this.halves.set(part, known);
    return known;
  }

  /** The value's number in the history, or a number past those if it occurs only in compare-and-sets. */
  private numberOf(value: Value): number {
    const { values } = this.history;
    const number = values.find(value);
    if (number !== ABSENT) return number;
    const part = values.parts.find(value);
    return part === ABSENT ? NO_VALUE : values.size + part;
  }
}
