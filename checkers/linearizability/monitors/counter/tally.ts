import { ABSENT, type History } from '../../../history/history.ts';
import { kv } from '../../../models/kv.ts';
import type { Subproblem } from '../../procedure.ts';
import { checkpointMask } from '../evidence.ts';

/** The kinds of counter operation. The total is normalized to count up from 0. */
export const IRRELEVANT = 0;
/** Observed the total `before`. */
export const OBSERVES = 1;
/** Moves the total from `before` to `after`. */
export const PINNED = 2;
/** Adds one unit to any total (any amount, if `mixed`). */
export const UNIT = 3;

/** The operations of a part as steps of a total that only grows, from 0. */
export interface Tally {
  /** One of the four kinds above. */
  readonly kind: Uint8Array;
  /** The total before and after the operation, if its result reveals them. */
  readonly before: Float64Array;
  readonly after: Float64Array;
  /** The amount that each operation adds. */
  readonly delta: Float64Array;
  /** The amount of every `UNIT` operation, unless `mixed`. */
  readonly unit: number;
  /** True if the adds that returned no total have different amounts. */
  readonly mixed: boolean;
}

/**
 * Returns `undefined` if deltas have different signs, if numbers have too many digits for exact sums, or if an
 * operation is not a counter operation. O(operations).
 */
export function tallyOf(subproblem: Subproblem, checkpoint: () => void): Tally | undefined {
  const amounts = amountsOf(subproblem, checkpoint);
  if (amounts === undefined) return undefined;
  const { totals, delta } = amounts;
  const { part } = subproblem;
  const start = Float64Array.of(amounts.initial);
  if (!scaleToIntegers([start, totals, delta])) return undefined;
  const initial = start[0]!;
  const sign = signOf(delta);
  if (sign === undefined) return undefined;
  const unit = unitOf(part.definite, totals, delta) * sign;
  const kind = new Uint8Array(delta.length);
  const before = new Float64Array(delta.length);
  const after = new Float64Array(delta.length);
  let mixed = false;
  for (let op = 0; op < delta.length; op++) {
    delta[op]! *= sign;
    if (!Number.isNaN(totals[op]!)) {
      after[op] = (totals[op]! - initial) * sign;
      before[op] = after[op]! - delta[op]!;
      kind[op] = delta[op] === 0 ? OBSERVES : PINNED;
    } else if (delta[op] === unit) kind[op] = unit === 0 ? IRRELEVANT : UNIT;
    else if (delta[op] !== 0) {
      kind[op] = UNIT;
      mixed = true;
    }
  }
  return { kind, before, after, delta, unit, mixed };
}

export interface Amounts {
  readonly initial: number;
  /** The total that each operation returned, or NaN. */
  readonly totals: Float64Array;
  readonly delta: Float64Array;
  /** The reads of null. Their total is 0, which is equivalent only if the counter never returns to 0. */
  readonly absentReads: ReadonlySet<number>;
}

/** A counter that starts absent counts as 0. Undefined if an operation could distinguish the two without changing it. */
export function amountsOf({ history, part, initial, model }: Subproblem, checkpoint: () => void): Amounts | undefined {
  if (initial !== null && typeof initial !== 'number') return undefined;
  const absentReads = new Set<number>();
  let addsZero = false;
  const add = history.names.find('add');
  const read = history.names.find('read');
  const totals = new Float64Array(part.ops.length).fill(Number.NaN);
  const delta = new Float64Array(part.ops.length);
  for (let op = 0; op < part.ops.length; op++) {
    if ((op & checkpointMask) === 0) checkpoint();
    const row = part.ops[op]!;
    const definite = part.definite[op] === 1;
    if (history.f[row] === add) {
      const amount = numberOf(history, history.input[row]!);
      if (amount === undefined) return undefined;
      delta[op] = amount;
      addsZero ||= amount === 0;
      if (!definite || history.result[row] === ABSENT) continue;
    } else if (history.f[row] !== read) return undefined;
    else if (!definite) continue;
    else if (initial === null && history.output[row] !== ABSENT) {
      const value = history.values.get(history.output[row]!);
      // An absent key of `kv` never reads as 0.
      if (value === 0 && model.step === kv.step) return undefined;
      if (value === null) {
        absentReads.add(op);
        totals[op] = 0;
        continue;
      }
    }
    const total = numberOf(history, history.f[row] === add ? history.result[row]! : history.output[row]!);
    if (total === undefined) return undefined;
    totals[op] = total;
  }
  return absentReads.size > 0 && addsZero ? undefined : { initial: initial ?? 0, totals, delta, absentReads };
}

function numberOf(history: History, id: number): number | undefined {
  const value = id === ABSENT ? undefined : history.values.get(id);
  return typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : undefined;
}

const maxDecimalPlaces = 12;
/** Below this many units, the model's decimal sums are exact and it allows for no rounding (`models/amounts.ts`). */
const maxUnits = 1e14;

/**
 * Expresses decimal amounts in their smallest unit, in place: 0.7 and 0.15 become 70 and 15. Returns false if they have
 * too many digits. NaN stays.
 */
function scaleToIntegers(columns: readonly [start: Float64Array, totals: Float64Array, delta: Float64Array]): boolean {
  let scale = 1;
  for (const column of columns) {
    for (const amount of column) {
      while (!Number.isNaN(amount) && Math.round(amount * scale) / scale !== amount) {
        if (scale === 10 ** maxDecimalPlaces) return false;
        scale *= 10;
      }
    }
  }
  const [start, totals, delta] = columns;
  if (scale === 1) return Number.isSafeInteger(start[0]);
  for (const column of columns) column.set(column.map((amount) => Math.round(amount * scale)));
  const reach = delta.reduce((sum, units) => sum + Math.abs(units), Math.abs(start[0]!));
  return reach < maxUnits && !totals.some((units) => Math.abs(units) >= maxUnits);
}

/** The common sign of all deltas; `undefined` if there is none or their sum is inexact. */
function signOf(delta: Float64Array): 1 | -1 | undefined {
  let up = false;
  let down = false;
  let sum = 0;
  for (const amount of delta) {
    if (amount > 0) up = true;
    if (amount < 0) down = true;
    sum += Math.abs(amount);
  }
  if ((up && down) || sum > 2 ** 52) return undefined;
  return down ? -1 : 1;
}

/** The delta of the first definite add that returned no total, else of the first indeterminate add, else 0. */
function unitOf(definite: Uint8Array, totals: Float64Array, delta: Float64Array): number {
  let unit = 0;
  for (let op = 0; op < delta.length; op++) {
    if (delta[op] === 0 || !Number.isNaN(totals[op]!)) continue;
    if (definite[op] === 1) return delta[op]!;
    if (unit === 0) unit = delta[op]!;
  }
  return unit;
}
