import type { Cell } from './cell.ts';
import { EXCHANGES, MAY_EXCHANGE, NO_VALUE, WRITES } from './effects.ts';
import type { Timing } from './timing.ts';
import type { IndeterminateOps } from './unknowns.ts';

/**
 * The indeterminate operations worth trying when a pending operation needs any value but the current one.
 *
 * A value is *retired* once every operation that needs or denies it has returned. No later step can distinguish two
 * retired values, so indeterminate operations that differ only in the retired value that they write are twins (R5).
 * Diagrams are as in `configuration.ts`:
 *
 *     write 1     |----...
 *     write 2       |----...
 *     read null          |--|
 *     delete: true            |--|
 *     order: read null, write 1, delete
 *
 * `write 2` is not tried. Otherwise a wrong order would be refuted once for each choice among all earlier timeouts.
 */
export class Escapes {
  private readonly cell: Cell;
  private readonly unknowns: IndeterminateOps;
  private readonly calls: Int32Array;
  /** By value: the last return of an operation that needs or denies it. */
  private readonly retiredAfter: Int32Array;

  constructor(cell: Cell, unknowns: IndeterminateOps, { calls, returns }: Timing) {
    this.cell = cell;
    this.unknowns = unknowns;
    this.calls = calls;
    this.retiredAfter = new Int32Array(cell.valueCount).fill(-1);
    for (let op = 0; op < returns.length; op++) {
      const value = cell.needs[op]!;
      if (value !== NO_VALUE) this.retiredAfter[value] = Math.max(this.retiredAfter[value]!, returns[op]!);
    }
  }

  get bytes(): number {
    return 4 * this.retiredAfter.length;
  }

  /** The groups whose next member can leave the state, without twins. */
  from(state: number, position: number): number[] {
    const { unknowns, calls, retiredAfter } = this;
    const { kinds, needs, makes } = this.cell;
    const found: number[] = [];
    let hasWrite = false;
    let hasExchange = false;
    for (let group = 0; group < unknowns.groupCount && calls[unknowns.sample(group)]! < position; group++) {
      const op = unknowns.next(group);
      if (op < 0 || calls[op]! > position) continue;
      const isRetired = retiredAfter[makes[op]!]! < position;
      if (kinds[op] === WRITES) {
        if (isRetired && hasWrite) continue;
        hasWrite ||= isRetired;
      } else if (kinds[op] === EXCHANGES || kinds[op] === MAY_EXCHANGE) {
        if (needs[op] !== state || (isRetired && hasExchange)) continue;
        hasExchange ||= isRetired;
      }
      found.push(group);
    }
    return found;
  }
}
