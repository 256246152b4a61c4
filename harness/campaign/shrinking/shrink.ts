import { asyncProperty, check } from 'fast-check';
import { plan } from '../../run/plan.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { SmallerSchedules } from './smaller.ts';

export interface ShrinkOptions {
  readonly schedule: Schedule;
  /** Runs a schedule and returns whether it fails like the original. */
  readonly fails: (schedule: Schedule) => Promise<boolean>;
  readonly maxRuns: number;
  /** Gives up after this many runs in a row that removed no action and no operation. Default: no limit. */
  readonly maxRunsWithoutProgress?: number | undefined;
  readonly timeLimitMs: number;
  /** Monotonic. */
  readonly nowMs: () => number;
  readonly signal: AbortSignal;
  /** Called for each smaller schedule that also fails. */
  readonly onSmaller?: (schedule: Schedule, runs: number) => void;
}

export interface ShrinkResult {
  /** The smallest failing schedule; undefined if the original did not fail. */
  readonly schedule: Schedule | undefined;
  readonly runs: number;
}

/** Searches for a smaller schedule that still fails, until none is left to try or the limits are reached. */
export async function shrink(options: ShrinkOptions): Promise<ShrinkResult> {
  const { fails, maxRuns, timeLimitMs, nowMs, signal, onSmaller, maxRunsWithoutProgress = maxRuns } = options;
  const endMs = nowMs() + timeLimitMs;
  let runs = 0;
  let smallest = { size: Number.POSITIVE_INFINITY, runs };
  const shouldContinue = (): boolean =>
    runs < Math.min(maxRuns, smallest.runs + maxRunsWithoutProgress) && nowMs() < endMs && !signal.aborted;
  const property = asyncProperty(
    new SmallerSchedules(withFixedConcurrency(options.schedule), shouldContinue),
    async (schedule) => {
      runs++;
      const failed = await fails(schedule);
      const size = schedule.actions.length + schedule.operations.length;
      if (failed && size < smallest.size) smallest = { size, runs };
      if (failed) onSmaller?.(schedule, runs);
      return !failed;
    },
  );
  const { counterexample } = await check(property, { numRuns: 1 });
  return { schedule: counterexample?.[0], runs };
}

/** Resolves the concurrency to a number, because `2n` would change when nodes are removed. */
const withFixedConcurrency = (schedule: Schedule): Schedule => ({
  ...schedule,
  request: { ...schedule.request, concurrency: String(plan(schedule.request).concurrency) },
});
