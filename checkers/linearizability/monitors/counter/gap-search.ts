import type { Part } from '../../part.ts';
import type { Intervals } from '../intervals.ts';
import { type Gap, gapsOf } from './gaps.ts';
import { splits } from './splits.ts';
import { SubsetSums } from './subset-sums.ts';
import { IRRELEVANT, type Tally, UNIT } from './tally.ts';
import { UnknownAdds } from './unknown-adds.ts';

/** Choices that lie this many gaps behind the furthest one are final. */
const maxRetreat = 256;
/** Of fillings that leave the same definite adds, and differ only in the indeterminate ones that they use. */
const maxVariants = 4;
/** A token bucket of steps, so that a failure is noticed soon, also in a long history. */
const maxSteps = 3_000_000;
const stepsPerGap = 20_000;

/** The adds that explain one gap, and what they leave for the next. */
interface Filling {
  readonly adds: readonly number[];
  /** The definite adds that were invoked in time for this gap, but come later. */
  readonly left: readonly number[];
  /** By amount: the indeterminate adds used so far. */
  readonly used: readonly number[];
}

/** The search's state at one gap. */
interface Frame {
  /** The definite adds whose first chance is this gap. */
  readonly invoked: readonly number[];
  /** The untried fillings, and the variants of those that were tried. Both are dropped once the choice is final. */
  untried?: Iterator<Filling, void> | undefined;
  tried?: Map<string, string[]> | undefined;
  filling?: Filling;
}

/**
 * Looks for a linearization of a monotonic counter whose adds have different amounts and return no total. Which adds fill
 * each gap between observed totals is a subset-sum problem, and depends on what follows. This depth-first search prefers
 * definite adds, and those that return first. It gives up early, so finding no order proves nothing.
 */
export function orderByGaps(
  part: Part,
  tally: Tally,
  intervals: Intervals,
  checkpoint: () => void,
): number[] | undefined {
  const gaps = gapsOf(part, tally, intervals);
  return gaps && new GapSearch(gaps, part, tally, intervals).run(checkpoint);
}

class GapSearch {
  private readonly gaps: readonly Gap[];
  private readonly frames: readonly Frame[];
  private readonly delta: Float64Array;
  private readonly intervals: Intervals;
  /** The definite adds that come after all gaps. */
  private readonly lastAdds: readonly number[];
  private readonly unknown: UnknownAdds;
  private readonly sums: SubsetSums;
  private lastStep = maxSteps;

  constructor(gaps: readonly Gap[], { definite }: Part, { kind, delta }: Tally, intervals: Intervals) {
    const { call } = intervals;
    const silent = [...kind.keys()].filter((op) => kind[op] === UNIT || kind[op] === IRRELEVANT);
    const certain = silent.filter((op) => definite[op] === 1);
    const uncertain = silent.filter((op) => definite[op] === 0 && delta[op] !== 0);
    let next = 0;
    this.frames = gaps.map(({ deadline }) => {
      const first = next;
      while (next < certain.length && call[certain[next]!]! < deadline) next++;
      return { invoked: certain.slice(first, next) };
    });
    this.lastAdds = certain.slice(next);
    this.gaps = gaps;
    this.delta = delta;
    this.intervals = intervals;
    this.unknown = new UnknownAdds(uncertain, delta, call);
    this.sums = new SubsetSums(this.unknown.amounts);
  }

  run(checkpoint: () => void): number[] | undefined {
    const { frames, sums } = this;
    let furthest = 0;
    for (let at = 0; at < frames.length; ) {
      checkpoint();
      if (at < 0 || at < furthest - maxRetreat || sums.steps > this.lastStep) return undefined;
      at += this.advance(at) ? 1 : -1;
      if (at <= furthest) continue;
      furthest = at;
      this.lastStep = Math.min(this.lastStep + stepsPerGap, sums.steps + maxSteps);
      const final = frames[at - maxRetreat - 1];
      if (final === undefined) continue;
      final.untried = undefined;
      final.tried = undefined;
    }
    return this.order();
  }

  /** Takes the next new filling of a gap. Returns false if none is left. */
  private advance(at: number): boolean {
    const frame = this.frames[at]!;
    frame.untried ??= this.fillings(at);
    frame.tried ??= new Map();
    for (let next = frame.untried.next(); !next.done; next = frame.untried.next()) {
      const { left, used } = next.value;
      const key = left.join();
      const variants = frame.tried.get(key) ?? [];
      if (variants.length === maxVariants || variants.includes(used.join())) continue;
      frame.tried.set(key, [...variants, used.join()]);
      frame.filling = next.value;
      return true;
    }
    frame.untried = undefined;
    return false;
  }

  private *fillings(at: number): Generator<Filling, void> {
    const { frames, sums, unknown, delta } = this;
    const { ret } = this.intervals;
    const gap = this.gaps[at]!;
    if ((frames[at + 1]?.invoked ?? this.lastAdds).some((op) => ret[op]! < gap.through)) return;
    const { left: earlier, used } = frames[at - 1]?.filling ?? { left: [], used: unknown.noneUsed };
    const candidates = [...earlier, ...frames[at]!.invoked].sort((a, b) => ret[a]! - ret[b]!);
    const choice = { gap, candidates, delta, intervals: this.intervals, budget: sums };
    for (const { adds, left } of splits(choice, 0)) yield { adds, left, used };
    const maxRest = gap.slack - unknown.sumOf(used);
    if (maxRest <= 0 || unknown.amounts.length === 0) return;
    for (const { adds, left, rest, deadline } of splits(choice, maxRest)) {
      if (rest === 0) continue;
      if (sums.steps > this.lastStep) return;
      for (const counts of sums.smallest(rest, unknown.available(used, deadline)))
        yield { adds, left, used: counts.map((count, amount) => count + used[amount]!) };
    }
  }

  private order(): number[] {
    const byInvocation = (ops: number[]): number[] => ops.sort((a, b) => a - b);
    const order: number[] = [];
    let previous: Filling = { adds: [], left: [], used: this.unknown.noneUsed };
    for (const [at, { observers }] of this.gaps.entries()) {
      const filling = this.frames[at]!.filling!;
      const adds = byInvocation([...filling.adds, ...this.unknown.between(previous.used, filling.used)]);
      for (const op of [...adds, ...observers]) order.push(op);
      previous = filling;
    }
    return [...order, ...byInvocation([...previous.left, ...this.lastAdds])];
  }
}
