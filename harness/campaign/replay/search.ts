/**
 * Shrinks a failure on real processes. Their replays differ, so a smaller schedule must fail several times, and the rate
 * of the result is measured on replays that had no part in choosing it.
 */
import { plan } from '../../run/plan.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { type ShrinkResult, shrink } from '../shrinking/shrink.ts';
import { stagesOnProcesses } from '../shrinking/stages.ts';
import type { CheckedRun, Replayer } from './attempts.ts';

/** A schedule is accepted after `failures` replays with the violation, and rejected after more than `misses` without. */
interface Standard {
  readonly failures: number;
  readonly misses: number;
  /** Most candidates never fail, so one replay should be enough to reject them. */
  readonly firstMustFail: boolean;
}

const standards = {
  usual: { failures: 3, misses: 1, firstMustFail: true },
  /** For a step that removes no fault, which is not worth a lower rate. */
  strict: { failures: 4, misses: 0, firstMustFail: true },
  /** For a run that does not meet the usual standard even before it is shrunk. */
  rare: { failures: 2, misses: 3, firstMustFail: false },
} satisfies Record<string, Standard>;

export interface SearchOptions {
  /** See `windowsOf`. */
  readonly starts: readonly Schedule[];
  /** See `Diagnosis.kind`. */
  readonly kind: string;
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
  readonly onReplay: (replays: number) => void;
  readonly onSmaller: (best: Best, replays: number) => void;
}

/** An accepted schedule, and a stored run in which it failed. */
export interface Best {
  readonly schedule: Schedule;
  readonly run: CheckedRun;
  readonly wallMs: number;
}

export interface SearchResult extends Pick<ShrinkResult, 'stoppedEarly'> {
  /** Undefined if no schedule failed often enough. */
  readonly best: Best | undefined;
  readonly replays: number;
  /** Those of the replays that showed the violation. */
  readonly failed: number;
  /** The first run of each other kind of violation. These stay in the store. */
  readonly others: readonly CheckedRun[];
  /** The error that ended the search. */
  readonly error?: string;
}

export const showsKind = ({ verdict, diagnosis }: VerdictRecord, kind: string): boolean =>
  verdict === 'violation' && diagnosis?.kind === kind;

/** One error may be the candidate's fault, but several in a row are the machine's. */
const maxErrorsInARow = 3;

export async function searchSmaller(options: SearchOptions): Promise<SearchResult> {
  const { starts, kind, replayer, onReplay, onSmaller } = options;
  const broken = new AbortController();
  const signal = AbortSignal.any([options.signal, broken.signal]);
  const failing = new Map<Schedule, Best>();
  const others = new Map<string | undefined, CheckedRun>();
  const judging: Promise<unknown>[] = [];
  let best: Best | undefined;
  let replays = 0;
  let failed = 0;
  let errorsInARow = 0;

  async function failsOnce(schedule: Schedule, stop: AbortSignal): Promise<boolean> {
    const attempt = await replayer.replay(schedule, stop);
    if (attempt.outcome === 'interrupted') return false;
    onReplay(++replays);
    if (attempt.outcome === 'error') {
      if (++errorsInARow >= maxErrorsInARow) broken.abort(attempt.why);
      return false;
    }
    errorsInARow = 0;
    const { run, wallMs } = attempt;
    const { verdict, diagnosis } = run.verdict;
    const hasFailed = showsKind(run.verdict, kind);
    if (hasFailed) failed++;
    if (hasFailed && !failing.has(schedule)) failing.set(schedule, { schedule, run, wallMs });
    else if (!hasFailed && verdict === 'violation' && !others.has(diagnosis?.kind)) others.set(diagnosis?.kind, run);
    else await replayer.discard(run);
    return hasFailed;
  }

  async function meets(standard: Standard, schedule: Schedule, stop: AbortSignal): Promise<boolean> {
    if (!isValid(schedule)) return false;
    let failures = 0;
    let misses = 0;
    while (failures < standard.failures) {
      const count = failures === 0 ? 1 : Math.min(standard.failures - failures, replayer.slots);
      const results = await Promise.all(Array.from({ length: count }, () => failsOnce(schedule, stop)));
      failures += results.filter(Boolean).length;
      misses += results.filter((hasFailed) => !hasFailed).length;
      if (stop.aborted || misses > standard.misses || (standard.firstMustFail && failures === 0)) return false;
    }
    return true;
  }

  const search = (standardOf: (schedule: Schedule) => Standard): Promise<ShrinkResult> =>
    shrink({
      starts,
      stages: stagesOnProcesses,
      maxRuns: Number.POSITIVE_INFINITY,
      parallelRuns: replayer.slots,
      signal,
      fails(schedule, isObsolete) {
        const verdict = meets(standardOf(schedule), schedule, AbortSignal.any([signal, isObsolete]));
        judging.push(verdict);
        return verdict;
      },
      onSmaller(schedule) {
        best = failing.get(schedule)!;
        onSmaller(best, replays);
      },
    });

  try {
    const removesFault = ({ actions }: Schedule): boolean =>
      actions.length < (best?.schedule.actions.length ?? Infinity);
    let { stoppedEarly } = await search((schedule) => (removesFault(schedule) ? standards.usual : standards.strict));
    if (best === undefined && !signal.aborted) ({ stoppedEarly } = await search(() => standards.rare));
    await Promise.allSettled(judging);
    const error = broken.signal.aborted && { error: String(broken.signal.reason) };
    return { best, replays, failed, others: [...others.values()], ...(stoppedEarly && { stoppedEarly }), ...error };
  } finally {
    await Promise.allSettled(judging);
    for (const { run } of failing.values()) if (run !== best?.run) await replayer.discard(run);
  }
}

/** A smaller cluster, or fewer clients, may not suit the system or the workload. */
function isValid({ request }: Schedule): boolean {
  try {
    plan(request);
    return true;
  } catch (error) {
    if (error instanceof UsageError || error instanceof EnvironmentError) return false;
    throw error;
  }
}
