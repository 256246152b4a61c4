/** Shrinks a failure on real processes: replays the smaller runs that `Candidates` chooses, several at a time. */
import { plan } from '../../run/plan.ts';
import type { Schedule } from '../../schedule/schedule.ts';
import { limitMs } from '../../schedule/times.ts';
import { failuresIn } from '../../store/diagnosis.ts';
import type { CheckedRun, Replayer } from './attempts.ts';
import { Candidates, keyOf, type Trial } from './candidates.ts';
import { RunParts } from './parts.ts';
import { recurs, type Sought } from './same-violation.ts';

export interface SearchOptions {
  readonly schedule: Schedule;
  readonly sought: Sought;
  /** See `momentsOf` and `momentsOfReplay`. */
  readonly momentsMs: readonly number[];
  readonly momentsOf: (run: CheckedRun, given: Schedule, sought: Sought) => Promise<readonly number[]>;
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
  readonly onReplay: (replays: number) => void;
  readonly onBest: (best: Best, replays: number) => void;
}

/** A schedule, and a stored run in which it failed. */
export interface Best {
  readonly schedule: Schedule;
  readonly run: CheckedRun;
  readonly wallMs: number;
}

export interface SearchResult {
  /** Undefined if no replay failed, or if the search ended before any but that of the whole run had. */
  readonly best: Best | undefined;
  /** An estimate for `best`, from the replays that chose it. It tends to be too high. */
  readonly estimatedRate: number;
  readonly replays: number;
  /** Those of the replays that showed the violation. */
  readonly failed: number;
  /** The first run of each other kind of violation. These stay in the store. */
  readonly others: readonly CheckedRun[];
  /** It had candidates left. */
  readonly isIncomplete: boolean;
  /** The error that ended the search. */
  readonly error?: string;
}

/** One error may be the candidate's fault, but several in a row are the machine's. */
const maxErrorsInARow = 3;

/** If this many replays were overloaded, and none has failed, the replays may be hiding the bug from each other. */
const maxOverloaded = 4;

export async function searchSmaller(options: SearchOptions): Promise<SearchResult> {
  const { replayer, signal, onReplay, onBest } = options;
  const overloaded = new AbortController();
  const first = await search({ ...options, signal: AbortSignal.any([signal, overloaded.signal]) }, () => {
    if (replayer.runAlone?.()) overloaded.abort();
  });
  if (!overloaded.signal.aborted || signal.aborted) return first;
  if (first.best !== undefined) await replayer.discard(first.best.run);
  const alone = await search({
    ...options,
    onReplay: (replays) => onReplay(first.replays + replays),
    onBest: (best, replays) => onBest(best, first.replays + replays),
  });
  const totals = { replays: first.replays + alone.replays, failed: first.failed + alone.failed };
  return { ...alone, ...totals, others: [...first.others, ...alone.others] };
}

async function search(options: SearchOptions, onOverload?: () => void): Promise<SearchResult> {
  const { sought, replayer, onReplay, onBest } = options;
  const { kind } = sought;
  const parts = new RunParts(options.schedule);
  const candidates = new Candidates(parts, options.momentsMs, plan(parts.whole.request).failoverMs);
  const broken = new AbortController();
  const signal = AbortSignal.any([options.signal, broken.signal]);
  const running = new Map<Trial, { readonly done: Promise<void>; readonly obsolete: AbortController }>();
  /** By the key of the removed parts. */
  const failing = new Map<string, Best>();
  const others = new Map<string, CheckedRun>();
  const stored: CheckedRun[] = [];
  const overheadsMs: number[] = [];
  let best: Best | undefined;
  let failed = 0;
  let replays = 0;
  let errorsInARow = 0;
  let overloaded = 0;

  /** Returns whether the run may be part of the result. */
  function keep(trial: Trial, found: Best): boolean {
    const shown = failuresIn(found.run.verdict.diagnosis).find((failure) => !sought.ignores?.(failure))?.kind;
    const isNewKind = shown !== undefined && shown !== kind && !others.has(shown);
    if (isNewKind) others.set(shown, found.run);
    const earlier = failing.get(keyOf(trial.removed));
    const isBetter = earlier === undefined || (shown === kind && earlier.run.verdict.diagnosis?.kind !== kind);
    if (trial.hasFailed && isBetter) failing.set(keyOf(trial.removed), found);
    return isNewKind || (trial.hasFailed === true && isBetter);
  }

  async function replay(trial: Trial, obsolete: AbortSignal): Promise<void> {
    const schedule = parts.without(trial.removed);
    if (schedule === undefined) return candidates.forget(trial, true);
    const attempt = await replayer.replay(schedule, AbortSignal.any([signal, obsolete]));
    if (attempt.outcome === 'interrupted') return candidates.forget(trial, !obsolete.aborted);
    onReplay(++replays);
    if (attempt.outcome === 'error') {
      if (++errorsInARow >= maxErrorsInARow) broken.abort(attempt.why);
      trial.hasFailed = false;
      return;
    }
    errorsInARow = 0;
    const { run, wallMs } = attempt;
    const hasFailed = recurs(run.verdict, sought);
    const momentsMs = hasFailed ? await options.momentsOf(run, schedule, sought) : [];
    if (hasFailed) failed++;
    if (run.verdict.vacuity.some(({ cause }) => cause === 'overload')) overloaded++;
    if (failed === 0 && overloaded === maxOverloaded) onOverload?.();
    trial.hasFailed = hasFailed;
    trial.momentsMs = momentsMs.map((ms) => parts.wholeTimeOf(ms, trial.removed));
    overheadsMs.push(Math.max(0, wallMs - limitMs(schedule)));
    candidates.overheadMs = overheadsMs.toSorted((a, b) => a - b)[Math.floor(overheadsMs.length / 2)] ?? 0;
    const isKept = keep(trial, { schedule, run, wallMs });
    updateBest();
    if (isKept) stored.push(run);
    else await replayer.discard(run);
  }

  function updateBest(): void {
    candidates.update();
    const removed = candidates.best;
    const found = removed && failing.get(keyOf(removed));
    if (removed === undefined || found === undefined || found === best) return;
    best = found;
    onBest(best, replays);
    for (const [trial, { obsolete }] of running)
      if (candidates.costMs(trial.removed) > 3 * candidates.costMs(removed)) obsolete.abort();
  }

  /** The whole run is a result only if nothing can be removed from it. */
  const result = (): Best | undefined => (signal.aborted && candidates.best?.size === 0 ? undefined : best);
  const pending = (): Promise<void>[] => Array.from(running.values(), ({ done }) => done);
  try {
    while (await replayer.untilRoom(signal)) {
      const trial = candidates.next();
      if (trial === undefined && running.size === 0) break;
      if (trial === undefined) await Promise.race(pending());
      else {
        const obsolete = new AbortController();
        const done = replay(trial, obsolete.signal)
          .catch((error: Error) => broken.abort(error.message))
          .finally(() => running.delete(trial));
        running.set(trial, { done, obsolete });
      }
    }
  } finally {
    await Promise.all(pending());
    const kept = [result()?.run, ...others.values()];
    for (const run of stored) if (!kept.includes(run)) await replayer.discard(run);
  }
  return {
    best: result(),
    estimatedRate: candidates.rate,
    replays,
    failed,
    others: [...others.values()].filter((run) => run !== result()?.run),
    isIncomplete: signal.aborted,
    ...(broken.signal.aborted && { error: String(broken.signal.reason) }),
  };
}
