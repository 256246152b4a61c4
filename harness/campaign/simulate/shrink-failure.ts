import { formatStory } from '../../diagnosis/story.ts';
import { plan, type RunRequest } from '../../run/plan.ts';
import { crashChecker } from '../../run/verdict/check-run.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import type { Finding, VerdictRecord } from '../../store/run-record.ts';
import { UsageError } from '../../support/errors.ts';
import { shrink } from '../shrinking/shrink.ts';
import { primaryChecker } from './catches.ts';
import { historyDigest, simulatedRun } from './one-run.ts';

export interface ScheduleSize {
  /** The number of fault actions. The field name is part of the `--json` output. */
  readonly deeds: number;
  readonly operations: number;
}

/** A failing run and the smallest run found that fails in the same way. */
export interface ShrunkFailure {
  /** The checker that finds a violation in both runs. */
  readonly checker: string;
  readonly why: string;
  /** The diagnosis of the smallest run: see `Diagnosis`. */
  readonly headline: string;
  readonly sentence: string;
  readonly from: ScheduleSize;
  readonly to: ScheduleSize;
  /** The number of runs that shrinking took. */
  readonly runs: number;
  readonly schedule: Schedule;
  /** The story of the smallest run, line by line. */
  readonly story: readonly string[];
  /** SHA-256 of the history of the smallest run, as `faultline replay` prints it. */
  readonly digest: string;
}

export interface ShrinkLimits {
  readonly maxRuns: number;
  readonly timeLimitMs: number;
  /** Monotonic. */
  readonly nowMs: () => number;
  readonly signal: AbortSignal;
  /** The smaller runs must also have the same kind of diagnosis, not only violate the same checker. */
  readonly keepsKind?: boolean;
  readonly onSmaller?: (size: ScheduleSize, runs: number) => void;
}

/** Shrinking usually finishes within a few hundred runs and a few seconds, but a user's program can need a minute. */
export const defaultShrinkLimits: Omit<ShrinkLimits, 'nowMs' | 'signal' | 'onSmaller'> = {
  maxRuns: 3000,
  timeLimitMs: 180_000,
};

/** Resolves to undefined if the run does not fail, or is interrupted before it fails. */
export async function shrinkFailure(request: RunRequest, limits: ShrinkLimits): Promise<ShrunkFailure | undefined> {
  const { signal } = limits;
  const first = await simulatedRun(request, { signal });
  if (signal.aborted) return undefined;
  const checker = primaryChecker(first.verdict.findings.filter(({ verdict }) => verdict === 'violation'));
  if (checker === undefined || first.schedule === undefined) return undefined;
  const stopAtCrash = checker === crashChecker;
  const kind = limits.keepsKind ? first.verdict.diagnosis?.kind : undefined;
  const options = { stopAtCrash, signal, ...(kind === undefined && { verdictOnly: true as const }) };
  const { schedule, runs } = await shrink({
    ...limits,
    // A run of a user's program takes much longer than that of a reference system.
    maxRunsWithoutProgress: plan(request).system.simulation === undefined ? 100 : undefined,
    schedule: first.schedule,
    async fails(schedule) {
      try {
        const { verdict } = await simulatedRun(schedule.request, { schedule, ...options });
        if (kind !== undefined && verdict.diagnosis?.kind !== kind) return false;
        return !signal.aborted && violated(verdict, checker) !== undefined;
      } catch (error) {
        // A smaller run may lead a program to something that the runtime refuses.
        if (error instanceof UsageError) return false;
        throw error;
      }
    },
    onSmaller: (smaller, runs) => limits.onSmaller?.(sizeOf(smaller), runs),
  });
  // If the failure does not reproduce from its schedule, report the original run.
  const again = schedule && (await simulatedRun(schedule.request, { schedule }));
  const [last, smallest] = again && violated(again.verdict, checker) ? [again, schedule] : [first, first.schedule];
  const { why } = violated(last.verdict, checker)!;
  const { headline = why, sentence = '', story = [] } = last.verdict.diagnosis ?? {};
  return {
    checker,
    why,
    headline,
    sentence,
    from: sizeOf(first.schedule),
    to: sizeOf(smallest),
    runs,
    schedule: smallest,
    story: formatStory(story),
    digest: historyDigest(last.history),
  };
}

export const violated = ({ findings }: VerdictRecord, name: string): Finding | undefined =>
  findings.find(({ verdict, checker }) => verdict === 'violation' && checker === name);

const sizeOf = ({ actions, operations }: Schedule): ScheduleSize => ({
  deeds: actions.length,
  operations: operations.length,
});
