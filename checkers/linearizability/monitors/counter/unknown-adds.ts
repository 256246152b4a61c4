import { countBelow } from '../positions.ts';

/** The indeterminate adds by amount. Those of one amount are used in order of invocation. */
export class UnknownAdds {
  /** Distinct and descending. */
  readonly amounts: readonly number[];
  /** How many of each amount have been used, at the start. */
  readonly noneUsed: readonly number[];
  private readonly adds: readonly (readonly number[])[];
  private readonly calls: readonly (readonly number[])[];

  /** `ops` are in order of invocation. */
  constructor(ops: readonly number[], delta: Float64Array, call: Int32Array) {
    const byAmount = Map.groupBy(ops, (op) => delta[op]!);
    this.amounts = [...byAmount.keys()].sort((a, b) => b - a);
    this.noneUsed = this.amounts.map(() => 0);
    this.adds = this.amounts.map((amount) => byAmount.get(amount)!);
    this.calls = this.adds.map((adds) => adds.map((op) => call[op]!));
  }

  /** By amount: how many unused adds were invoked before the deadline. */
  available(used: readonly number[], deadline: number): number[] {
    return this.calls.map((calls, at) => Math.max(0, countBelow(calls, deadline) - used[at]!));
  }

  sumOf(used: readonly number[]): number {
    return used.reduce((sum, count, at) => sum + count * this.amounts[at]!, 0);
  }

  /** The adds that were used between two counts. */
  between(earlier: readonly number[], later: readonly number[]): number[] {
    return earlier === later ? [] : this.adds.flatMap((ops, at) => ops.slice(earlier[at], later[at]));
  }
}
