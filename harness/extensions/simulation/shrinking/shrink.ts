import { createHash } from 'node:crypto';
import { asBasicFault } from '../../../../nemesis/actions/basic-fault.ts';
import { withoutDurations } from '../../../../nemesis/fault-length.ts';
import { plan } from '../../../run/plan.ts';
import type { Schedule } from '../../../store/schedule/schedule.ts';
import { defined } from '../../../support/defined.ts';
import { withoutReads } from './passes.ts';
import { type Candidate, smallerSchedules, startOfStage } from './smaller.ts';
import { quickStages, type ShrinkStage } from './stages.ts';

export interface ShrinkOptions {
  /** The search starts from the first of these that fails. */
  readonly starts: readonly Schedule[];
  readonly stages: readonly ShrinkStage[];
  /** Runs a schedule and returns whether it fails like the original. */
  readonly fails: (schedule: Schedule) => Promise<boolean>;
  readonly maxRuns: number;
  /** Gives up after this many runs in a row that removed no action and no operation. Default: no limit. */
  readonly maxRunsWithoutProgress?: number | undefined;
  /** The number of candidates that are tried at once. It does not affect the result. */
  readonly parallelRuns: number;
  readonly signal: AbortSignal;
  /** Called for each smaller schedule that also fails. */
  readonly onSmaller?: (schedule: Schedule, runs: number) => void;
}

/** Why a search ended while it had candidates left. */
export type EarlyStop = 'run-limit' | 'interrupted';

export interface ShrinkResult {
  /** The smallest failing schedule that was found; undefined if no start failed. */
  readonly schedule: Schedule | undefined;
  /** Does not include runs that were started ahead and turned out to be unnecessary. */
  readonly runs: number;
  readonly stoppedEarly?: EarlyStop;
}

interface Attempt {
  readonly candidate: Candidate;
  readonly key: string;
  readonly fails: Promise<boolean>;
}

/**
 * Searches for a smaller schedule that still fails, until none is left to try or a limit is reached. Candidates are
 * started ahead on the assumption that the earlier ones pass, and their results are used strictly in order.
 */
export async function shrink(options: ShrinkOptions): Promise<ShrinkResult> {
  const { starts, stages, maxRuns, maxRunsWithoutProgress = maxRuns, parallelRuns, signal } = options;
  const passed = new Set<string>();
  let candidates: Iterator<Candidate> = starts
    .map((start) => ({ schedule: shrinkable(start), position: startOfStage(0) }))
    .values();
  let started: Attempt[] = [];
  let schedule: Schedule | undefined;
  let runs = 0;
  let runsAtProgress = 0;

  function nextUntried(): Omit<Attempt, 'fails'> | undefined {
    for (let next = candidates.next(); !next.done; next = candidates.next()) {
      const key = createHash('sha256').update(JSON.stringify(next.value.schedule)).digest('base64');
      if (!passed.has(key) && !started.some((attempt) => attempt.key === key)) return { candidate: next.value, key };
    }
    return undefined;
  }

  for (;;) {
    const runsLeft = Math.min(maxRuns, runsAtProgress + maxRunsWithoutProgress) - runs;
    while (started.length < Math.min(parallelRuns, runsLeft)) {
      const next = nextUntried();
      if (next === undefined) break;
      const fails = options.fails(next.candidate.schedule);
      fails.catch(() => undefined); // an error counts only if the result is used
      started.push({ ...next, fails });
    }
    const attempt = started.shift();
    if (attempt === undefined) return { schedule, runs, ...(nextUntried() && { stoppedEarly: 'run-limit' }) };
    const hasFailed = await attempt.fails;
    if (signal.aborted) return { schedule, runs, stoppedEarly: 'interrupted' };
    runs++;
    if (!hasFailed) {
      passed.add(attempt.key);
      continue;
    }
    const { candidate } = attempt;
    if (schedule === undefined || eventsIn(candidate.schedule) < eventsIn(schedule)) runsAtProgress = runs;
    schedule = candidate.schedule;
    options.onSmaller?.(schedule, runs);
    candidates = smallerSchedules(stages, schedule, candidate.position);
    started = [];
  }
}

/** A result of this many actions and operations is easy to read. */
const maxShortEvents = 6;

/**
 * For expensive runs: tries `quickStages` first. If their result is long, it is probably a local minimum, so the given
 * stages start from the beginning.
 */
export async function shrinkQuickly(options: ShrinkOptions): Promise<ShrinkResult> {
  const { starts, maxRuns, onSmaller, signal } = options;
  // A crash or a lost write rarely needs the reads, which are often half of the work.
  const quick = await shrink({
    ...options,
    starts: [withoutReads(defined(starts[0], 'shrinking has a start')), ...starts],
    stages: quickStages,
  });
  const best = quick.schedule;
  if (best === undefined || eventsIn(best) <= maxShortEvents || signal.aborted) return quick;
  const isBetter = (schedule: Schedule): boolean => eventsIn(schedule) < eventsIn(best);
  const {
    schedule = best,
    runs,
    stoppedEarly = quick.stoppedEarly,
  } = await shrink({
    ...options,
    maxRuns: maxRuns - quick.runs,
    onSmaller: (smaller, runs) => isBetter(smaller) && onSmaller?.(smaller, quick.runs + runs),
  });
  return {
    schedule: isBetter(schedule) ? schedule : best,
    runs: quick.runs + runs,
    ...(stoppedEarly && { stoppedEarly }),
  };
}

const eventsIn = ({ actions, operations }: Schedule): number => actions.length + operations.length;

/**
 * Resolves the concurrency to a number, because `2n` would change when nodes are removed. Drops the durations of the
 * faults, which need not fit into a shorter time limit: the actions have their own.
 */
function shrinkable(schedule: Schedule): Schedule {
  const request = { ...schedule.request, nemesis: withoutDurations(schedule.request.nemesis) };
  const actions = schedule.actions.map(asBasicFault);
  return { ...schedule, actions, request: { ...request, concurrency: String(plan(request).concurrency) } };
}
