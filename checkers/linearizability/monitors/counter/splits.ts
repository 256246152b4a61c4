import type { Intervals } from '../intervals.ts';
import type { Gap } from './gaps.ts';

const maxStepsPerGap = 20_000;

interface Choice {
  readonly gap: Gap;
  /** The definite adds that may fill the gap, in order of return. */
  readonly candidates: readonly number[];
  readonly delta: Float64Array;
  readonly intervals: Intervals;
  /** Counts the work. */
  readonly budget: { steps: number };
}

/** Divides the candidates into those that take effect in the gap, and those that come later. */
interface Split {
  readonly adds: readonly number[];
  readonly left: readonly number[];
  /** What is missing from the gap. Whatever adds it must be invoked before `deadline`. */
  readonly rest: number;
  readonly deadline: number;
}

/**
 * The splits that respect real time and miss at most `maxRest` of the gap, the fullest first. Of adds with one amount, it
 * takes those that return first. Among very many candidates, it finds only some splits.
 */
export function splits({ gap, candidates, delta, intervals, budget }: Choice, maxRest: number): Split[] {
  const { call, ret } = intervals;
  const lastStep = budget.steps + maxStepsPerGap;
  const found: Split[] = [];
  const adds: number[] = [];
  const left: number[] = [];
  const choose = (at: number, rest: number, remaining: number, deadline: number): void => {
    if (++budget.steps > lastStep || rest - remaining > maxRest) return;
    const op = candidates[at];
    if (op === undefined) {
      found.push({ adds: [...adds], left: [...left], rest, deadline });
      return;
    }
    const amount = delta[op]!;
    const skipsTwin = left.some((other) => delta[other] === amount && call[other]! < deadline);
    if (amount <= rest && call[op]! < deadline && !skipsTwin) {
      adds.push(op);
      choose(at + 1, rest - amount, remaining - amount, deadline);
      adds.pop();
    }
    if (ret[op]! < gap.through) return;
    left.push(op);
    choose(at + 1, rest, remaining - amount, Math.min(deadline, ret[op]!));
    left.pop();
  };
  const all = candidates.reduce((sum, op) => sum + delta[op]!, 0);
  choose(0, gap.size, all, gap.deadline);
  return found.sort((a, b) => a.rest - b.rest);
}
