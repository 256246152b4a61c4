/** Shrinks a failure on real processes: replays the smaller runs that `Candidates` chooses, several at a time. */
import type { Repeatable } from '../../run/recipe.ts';
import { failuresIn } from '../../store/diagnosis.ts';
import { type CheckedRun, type Replayer, variantOf } from './attempts.ts';
import { Candidates, keyOf, type Trial } from './candidates.ts';
import type { Rate } from './luck.ts';
import { recurs, type Sought } from './same-violation.ts';
import type { Shrinkable } from './shrinkable.ts';

export interface SearchOptions<Subject extends Repeatable> {
  readonly parts: Shrinkable<Subject>;
  /** How often the whole run has failed. With this, only a run that fails about as often is a result. */
  readonly known?: Rate;
  /** How often the run, or a part of it, has failed with the machine to itself. */
  readonly alone?: Rate | undefined;
  readonly sought: Sought;
  /** See `momentsOf` and `momentsOfReplay`. */
  readonly momentsMs: readonly number[];
  readonly momentsOf: (run: CheckedRun, given: Subject, sought: Sought) => Promise<readonly number[]>;
  readonly replayer: Replayer;
  readonly signal: AbortSignal;
  readonly onReplay: (replays: number) => void;
  readonly onBest: (best: Best<Subject>, replays: number) => void;
}

/** A schedule or a recipe, and a stored run in which it failed. */
export interface Best<Subject extends Repeatable = Repeatable> {
  readonly subject: Subject;
  readonly run: CheckedRun;
  readonly wallMs: number;
}

export interface SearchResult<Subject extends Repeatable = Repeatable> {
  /** Undefined if no replay failed, or if the search ended before any but that of the whole run had. */
  readonly best: Best<Subject> | undefined;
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

/** Replays side by side stop once the rate of a run alone would have shown the violation with this probability. */
const minChanceAlone = 0.98;
const minMisses = 6;

export async function searchSmaller<Subject extends Repeatable>(
  options: SearchOptions<Subject>,
): Promise<SearchResult<Subject>> {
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

async function search<Subject extends Repeatable>(
  options: SearchOptions<Subject>,
  onOverload?: () => void,
): Promise<SearchResult<Subject>> {
  const { parts, known, alone, sought, replayer, onReplay, onBest } = options;
  const { kind } = sought;
  const candidates = new Candidates(parts, options.momentsMs, known);
  const missRate = alone === undefined ? 1 : 1 - (alone.failed + 1) / (alone.replays + 2);
  const isRateLost = (misses: number): boolean => misses >= minMisses && missRate ** misses < 1 - minChanceAlone;
  const broken = new AbortController();
  const signal = AbortSignal.any([options.signal, broken.signal]);
  const running = new Map<Trial, { readonly done: Promise<void>; readonly obsolete: AbortController }>();
  /** By the key of the removed parts. */
  const failing = new Map<string, Best<Subject>>();
  const others = new Map<string, CheckedRun>();
  const stored: CheckedRun[] = [];
  const overheadsMs: number[] = [];
  let best: Best<Subject> | undefined;
  let failed = 0;
  let replays = 0;
  let errorsInARow = 0;
  let overloaded = 0;
  let started = 0;
  let missesOfBest = 0;

  /** Returns whether the run may be part of the result. */
  function keep(trial: Trial, found: Best<Subject>): boolean {
    const shown = failuresIn(found.run.verdict.diagnosis).find((failure) => !sought.ignores?.(failure))?.kind;
    const isNewKind = shown !== undefined && shown !== kind && !others.has(shown);
    if (isNewKind) others.set(shown, found.run);
    const earlier = failing.get(keyOf(trial.removed));
    const isBetter = earlier === undefined || (shown === kind && earlier.run.verdict.diagnosis?.kind !== kind);
    if (trial.hasFailed && isBetter) failing.set(keyOf(trial.removed), found);
    return isNewKind || (trial.hasFailed === true && isBetter);
  }

  async function replay(trial: Trial, obsolete: AbortSignal): Promise<void> {
    const subject = parts.without(trial.removed);
    if (subject === undefined) return candidates.forget(trial, true);
    const attempt = await replayer.replay(variantOf(subject, ++started), AbortSignal.any([signal, obsolete]));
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
    const momentsMs = hasFailed ? await options.momentsOf(run, subject, sought) : [];
    if (hasFailed) failed++;
    if (run.verdict.coverage.some(({ cause }) => cause === 'overload')) overloaded++;
    if (failed === 0 && (overloaded === maxOverloaded || isRateLost(replays))) onOverload?.();
    if (keyOf(trial.removed) === keyOf(candidates.best ?? [])) missesOfBest = hasFailed ? 0 : missesOfBest + 1;
    if (failed > 0 && isRateLost(missesOfBest)) replayer.runAlone?.();
    trial.hasFailed = hasFailed;
    trial.momentsMs = momentsMs.map((ms) => parts.wholeTimeOf(ms, trial.removed));
    overheadsMs.push(Math.max(0, wallMs - parts.lengthMs(trial.removed)));
    candidates.overheadMs = overheadsMs.toSorted((a, b) => a - b)[Math.floor(overheadsMs.length / 2)] ?? 0;
    const isKept = keep(trial, { subject, run, wallMs });
    updateBest();
    if (isKept) stored.push(run);
    else await replayer.discard(run);
  }

  function updateBest(): void {
    candidates.update();
    if (known !== undefined && !candidates.hasAccepted) best = undefined;
    const removed = known === undefined || candidates.hasAccepted ? candidates.best : undefined;
    const found = removed && failing.get(keyOf(removed));
    if (removed === undefined || found === undefined || found === best) return;
    best = found;
    onBest(best, replays);
    for (const [trial, { obsolete }] of running)
      if (candidates.costMs(trial.removed) > 3 * candidates.costMs(removed)) obsolete.abort();
  }

  /** The whole run is a result only if nothing can be removed from it. */
  const result = (): Best<Subject> | undefined => (signal.aborted && candidates.best?.size === 0 ? undefined : best);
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
