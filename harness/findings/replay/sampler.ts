/** Measures how often a schedule or a recipe shows a violation. */
import { isSchedule, type Repeatable } from '../../run/recipe.ts';
import type { Recurrence } from '../../store/recurrence.ts';
import { monotonicMs } from '../../support/host.ts';
import { type Attempt, type CheckedRun, type Replayer, variantOf } from './attempts.ts';
import { type Hits, hitsOf, sumOfHits } from './hits.ts';
import { isEvidenceOfAbsence } from './judge-replays.ts';
import { failuresOf, recurrenceIn, type Sought, type Symptom } from './same-violation.ts';

export interface SamplerOptions {
  readonly replayer: Replayer;
  readonly sought: Sought;
  /** An earlier measurement of the same subject. */
  readonly before?: Partial<Recurrence> | undefined;
  /** A replay without the violation counts only if it could have shown it. */
  readonly needsEvidence?: boolean;
  /** Returns whether the run stays in the store. By default, none does. */
  readonly keeps?: (run: CheckedRun, hasFailed: boolean, wallMs: number) => boolean;
}

export class Sampler<Subject extends Repeatable = Repeatable> implements Recurrence {
  readonly subject: Subject;
  readonly #options: SamplerOptions;
  readonly #seen = new Map<string, Symptom>();
  /** The failures that lacked the sought kind, by their own. */
  readonly otherKinds: Record<string, number> = {};
  failed: number;
  replays: number;
  seconds: number;
  hits: Hits;
  started: number;
  /** The time of the runs that were cut short. They have not failed, but their hits are unknown. */
  #unfinishedSeconds = 0;

  constructor(subject: Subject, options: SamplerOptions) {
    const { failed = 0, replays = 0, seconds = 0, hits = {} } = options.before ?? {};
    this.subject = subject;
    this.#options = options;
    this.failed = failed;
    this.replays = replays;
    this.seconds = seconds;
    this.hits = hits;
    this.started = replays;
  }

  /** Every failure of the runs that showed the violation. */
  get seen(): Symptom[] {
    return [...this.#seen.values()];
  }

  get recurrence(): Recurrence {
    const { failed, replays, seconds } = this;
    const all = seconds + this.#unfinishedSeconds;
    const hits = Object.entries(this.hits).map(([name, count]) => [name, Math.round((count * all) / seconds)]);
    return { failed, replays, seconds: Math.round(all * 10) / 10, hits: Object.fromEntries(hits) };
  }

  /** Several calls may overlap. */
  async next(signal: AbortSignal): Promise<Attempt> {
    const { replayer, sought, needsEvidence, keeps } = this.#options;
    const startMs = monotonicMs();
    const attempt = await replayer.replay(variantOf(this.subject, this.started++), signal);
    // Runs that fail end early, so leaving these out would raise the rate.
    if (attempt.outcome === 'interrupted' && !isSchedule(this.subject))
      this.#unfinishedSeconds += (monotonicMs() - startMs) / 1000;
    if (attempt.outcome !== 'checked') return attempt;
    const { run, wallMs } = attempt;
    const failure = recurrenceIn(run.verdict, sought);
    const hits = isSchedule(this.subject) ? {} : await hitsOf(run.directory);
    if (failure !== undefined || !needsEvidence || isEvidenceOfAbsence(run.verdict)) {
      this.replays++;
      this.seconds += wallMs / 1000;
      this.hits = sumOfHits(this.hits, hits);
    }
    if (failure !== undefined) {
      this.failed++;
      if (failure.kind !== sought.kind) this.otherKinds[failure.kind] = (this.otherKinds[failure.kind] ?? 0) + 1;
      for (const { kind, messages } of failuresOf(run.verdict))
        this.#seen.set(JSON.stringify([kind, messages]), { kind, ...(messages && { messages }) });
    }
    if (!keeps?.(run, failure !== undefined, wallMs)) await replayer.discard(run);
    return attempt;
  }

  /** `jobs` runs at a time. Resolves to the error, if one ended the measurement. */
  async until(isEnough: (sampler: this) => boolean, signal: AbortSignal, jobs = 1): Promise<string | undefined> {
    while (!isEnough(this) && !signal.aborted) {
      const attempts = await Promise.all(Array.from({ length: jobs }, () => this.next(signal)));
      const stopped = attempts.find(({ outcome }) => outcome !== 'checked');
      if (stopped !== undefined) return stopped.outcome === 'error' ? stopped.why : undefined;
    }
    return undefined;
  }
}
