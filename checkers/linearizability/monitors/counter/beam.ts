import { unknownCountOf } from '../../part.ts';
import type { Decision, Procedure, Subproblem } from '../../procedure.ts';
import { type Intervals, intervalsOf } from '../intervals.ts';
import { SubsetSums } from './subset-sums.ts';
import { type Amounts, amountsOf } from './tally.ts';
import { UnknownAdds } from './unknown-adds.ts';

/** With fewer indeterminate adds, the general search tries all their subsets quickly. */
const minUnknownAdds = 12;
const widths = [8, 64, 512];
/** About half a second for all widths together. */
const maxSteps = 3_000_000;

/**
 * Looks for a linearization of a counter with many indeterminate adds, of any amounts and signs.
 *
 * The general search is depth-first. It can explain almost any wrong order of the definite operations by spending
 * indeterminate adds, and notices only much later that they have run out. This beam search extends many orders at once,
 * and keeps those that have spent the fewest. It is incomplete, so it never decides that a history is illegal.
 */
export const counterBeam: Procedure = {
  name: 'counter-beam',
  decide(subproblem, checkpoint): Decision | undefined {
    const problem = problemOf(subproblem, checkpoint);
    if (problem === undefined) return undefined;
    const sums = new SubsetSums(problem.unknown.amounts);
    for (const width of widths) {
      let beam = [firstOrder(problem)];
      for (let depth = 0; depth < problem.definite.length && beam.length > 0; depth++) {
        checkpoint();
        if (sums.steps > maxSteps) return undefined;
        const moves = beam.flatMap((order) => movesAfter(order, problem, sums));
        beam = cheapest(moves, width);
      }
      const [found] = beam;
      if (found === undefined) continue;
      const order = operationsOf(found, problem);
      return readsAbsentAfterAdd(order, problem) ? undefined : { kind: 'linearizable', order: () => order };
    }
    return undefined;
  },
};

/** The search takes null for 0. It places such reads as early as possible, so no other order would do better. */
function readsAbsentAfterAdd(order: Int32Array, { delta, absentReads }: Problem): boolean {
  const firstAdd = order.findIndex((op) => delta[op] !== 0);
  return firstAdd !== -1 && order.subarray(firstAdd).some((op) => absentReads.has(op));
}

interface Problem extends Intervals, Amounts {
  /** The definite operations, in order of invocation. */
  readonly definite: readonly number[];
  readonly unknown: UnknownAdds;
}

/** Undefined unless there are many indeterminate adds, and all sums are exact integers. */
function problemOf(subproblem: Subproblem, checkpoint: () => void): Problem | undefined {
  const { part } = subproblem;
  const columns = unknownCountOf(part) < minUnknownAdds ? undefined : amountsOf(subproblem, checkpoint);
  if (columns === undefined) return undefined;
  const { initial, delta } = columns;
  const reach = delta.reduce((sum, amount) => sum + Math.abs(amount), Math.abs(initial));
  if (reach > 2 ** 50 || !Number.isInteger(initial) || !delta.every(Number.isInteger)) return undefined;
  const ops = [...part.ops.keys()];
  const unknown = ops.filter((op) => part.definite[op] === 0 && delta[op] !== 0);
  if (unknown.length < minUnknownAdds) return undefined;
  const definite = ops.filter((op) => part.definite[op] === 1);
  const { call, ret } = intervalsOf(part);
  return { ...columns, call, ret, definite, unknown: new UnknownAdds(unknown, delta, call) };
}

/** A linearization of some operations. */
interface Order {
  readonly previous: Order | undefined;
  /** The definite operation that comes last. */
  readonly op: number;
  readonly total: number;
  /** The remaining operations are `pending`, and those of `definite` from `next` on. */
  readonly pending: readonly number[];
  readonly next: number;
  /** The number of indeterminate adds that it uses, by amount and in all. */
  readonly used: readonly number[];
  readonly cost: number;
}

const firstOrder = ({ initial, unknown }: Problem): Order => ({
  previous: undefined,
  op: -1,
  total: initial,
  pending: [],
  next: 0,
  cost: 0,
  used: unknown.noneUsed,
});

/** A definite operation that could come next. */
interface Move {
  /** No order that makes it costs less. */
  readonly minCost: number;
  orders(): Order[];
}

/** Most moves are out of order, and the search for the adds that could explain one is slow. So the costly ones are skipped. */
function cheapest(moves: readonly Move[], width: number): Order[] {
  let beam: Order[] = [];
  for (const [minCost, same] of [...Map.groupBy(moves, (move) => move.minCost)].sort(([a], [b]) => a - b)) {
    if (minCost === Infinity || (beam.length === width && beam.every(({ cost }) => cost <= minCost))) break;
    beam = best([...beam, ...same.flatMap((move) => move.orders())], width);
  }
  return beam;
}

/** Each operation takes effect as late as possible, just before the first remaining one returns. */
function movesAfter(previous: Order, problem: Problem, sums: SubsetSums): Move[] {
  const { call, ret, totals, delta, definite, unknown } = problem;
  const { total, used, cost } = previous;
  const candidates = [...previous.pending];
  let { next } = previous;
  let deadline = candidates.reduce((first, op) => Math.min(first, ret[op]!), Number.POSITIVE_INFINITY);
  for (; next < definite.length && call[definite[next]!]! < deadline; next++) {
    candidates.push(definite[next]!);
    deadline = Math.min(deadline, ret[definite[next]!]!);
  }
  const available = unknown.available(used, deadline);
  // A read of the current total loses nothing by coming first.
  const read = candidates.find((op) => delta[op] === 0 && totals[op] === total);
  return (read === undefined ? candidates : [read]).map((op) => {
    const gap = Number.isNaN(totals[op]) ? 0 : totals[op]! - delta[op]! - total;
    const pending = candidates.filter((other) => other !== op);
    sums.steps += candidates.length + available.length;
    const orderWith = (counts: readonly number[]): Order => ({
      previous,
      op,
      pending,
      next,
      total: total + gap + delta[op]!,
      used: counts.map((count, at) => count + used[at]!),
      cost: counts.reduce((sum, count) => sum + count, cost),
    });
    return { minCost: cost + sums.minSize(gap, available), orders: () => sums.smallest(gap, available).map(orderWith) };
  });
}

/** The cheapest distinct orders. Those that differ only in their indeterminate adds get a limited share. */
function best(orders: Order[], width: number): Order[] {
  const kept: Order[] = [];
  const variants = new Map<string, Set<string>>();
  for (const order of orders.sort((a, b) => a.cost - b.cost)) {
    const key = `${order.total} ${order.next} ${order.pending}`;
    const known = variants.get(key) ?? new Set();
    const { size } = known;
    if (size >= width / 4 || known.add(String(order.used)).size === size) continue;
    variants.set(key, known);
    if (kept.push(order) === width) break;
  }
  return kept;
}

function operationsOf(last: Order, { unknown }: Problem): Int32Array {
  const reversed: number[] = [];
  for (let order = last; order.previous !== undefined; order = order.previous) {
    const { op, used, previous } = order;
    reversed.push(op, ...unknown.between(previous.used, used));
  }
  return Int32Array.from(reversed.reverse());
}
