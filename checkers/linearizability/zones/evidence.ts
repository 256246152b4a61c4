import type { Value } from '../../history/operation.ts';
import type { Subproblem } from '../procedure.ts';
import { DENIAL, READ } from './cell.ts';
import type { Illegal } from './illegal.ts';
import { NO_OP, type Segments } from './segments.ts';

/**
 * Collects the operations that prove a contradiction, such that it persists when all others become indeterminate. An
 * indeterminate operation brings in the operation that proves that it took effect. A value brings in the failed
 * compare-and-sets that would be possible writers of it if they were indeterminate.
 */
export class Evidence {
  readonly subproblem: Subproblem;
  readonly finding: Illegal;
  readonly segments: Segments;
  private readonly core = new Set<number>();
  private readonly values = new Set<number>();
  private allBefore = 0;
  /** Per segment, a read of it. */
  private readonly readers: Int32Array;

  constructor(subproblem: Subproblem, finding: Illegal) {
    this.subproblem = subproblem;
    this.finding = finding;
    this.segments = finding.segments;
    const { cell, of, start } = finding.segments;
    this.readers = new Int32Array(start + 1).fill(NO_OP);
    for (let op = 0; op < start; op++) if (cell.kinds[op] === READ && of[op] !== NO_OP) this.readers[of[op]!] = op;
  }

  add(...ops: readonly number[]): this {
    for (const op of ops) {
      for (let next = op; !this.core.has(next); ) {
        this.core.add(next);
        this.addValues(next);
        if (this.definite(next)) break;
        next = this.proofOf(next);
      }
    }
    return this;
  }

  /** Adds the writer of a value; the initial value has none. */
  addWriter(segment: number): this {
    return segment === this.segments.start ? this : this.add(segment);
  }

  /** Adds every definite operation numbered below `op`. */
  addAllBefore(op: number): this {
    this.allBefore = op;
    return this;
  }

  /** The collected operations, ascending. */
  ops(): number[] {
    const { kinds } = this.segments.cell;
    const ops: number[] = [];
    for (let op = 0; op < kinds.length; op++) {
      const writesToo = kinds[op] === DENIAL && this.values.has(this.valuesOf(op)[1]!);
      if (writesToo || this.core.has(op) || (op < this.allBefore && this.definite(op))) ops.push(op);
    }
    return ops;
  }

  definite(op: number): boolean {
    return this.subproblem.part.definite[op] === 1;
  }

  /** An operation that proves that the indeterminate `op` took effect, by reading or exchanging its value. */
  proofOf(op: number): number {
    const reader = this.readers[op]!;
    return reader === NO_OP ? this.segments.next[op]! : reader;
  }

  private addValues(op: number): void {
    for (const value of this.valuesOf(op)) this.values.add(value);
  }

  /** The numbers of the values that an operation mentions; two for a compare-and-set. */
  private valuesOf(op: number): readonly number[] {
    const { history, part, model } = this.subproblem;
    const inHistory = part.ops[op]!;
    const input = history.input[inHistory]!;
    const role = model.cell?.[history.names.get(history.f[inHistory]!)];
    if (role !== 'cas') return [role === 'read' ? history.output[inHistory]! : input];
    return (history.values.get(input) as readonly Value[]).map((value) => this.segments.cell.writers.numberOf(value));
  }
}
