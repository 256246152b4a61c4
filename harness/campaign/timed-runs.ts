import { monotonicMs } from '../support/host.ts';
import { maxCampaignRuns } from './campaign-file.ts';
import type { PlannedRun } from './planning.ts';
import type { Checkpoint } from './work/checkpoint.ts';

/** Hands out the runs of `--for` until its time is over. The time before a `--resume` counts. */
export class TimedRuns {
  /** Those handed out so far. */
  readonly runs: PlannedRun[] = [];
  readonly #source: Iterator<PlannedRun, undefined>;
  /** The index of the last run that was finished before a `--resume`, or 0. */
  readonly #lastFinished: number;
  readonly #durationMs: number;
  #next: PlannedRun | undefined;
  #startMs: number | undefined;

  /** @throws UsageError if the campaign cannot go on */
  constructor(source: Iterator<PlannedRun, undefined>, durationMs: number, checkpoint: Checkpoint) {
    this.#source = source;
    this.#durationMs = durationMs - checkpoint.earlierMs;
    this.#lastFinished = [...checkpoint.earlier.values()].reduce<number>(
      (last, result) => Math.max(last, (result as { readonly place?: number }).place ?? 0),
      0,
    );
    this.#next = source.next().value;
  }

  readonly leftMs = (): number => {
    this.#startMs ??= monotonicMs();
    return this.#durationMs - (monotonicMs() - this.#startMs);
  };

  next(): PlannedRun | undefined {
    const run = this.#next;
    // A result from before a `--resume` may be a violation, so all of them are collected, however late it is.
    const isDue = this.leftMs() > 0 || this.runs.length <= this.#lastFinished;
    if (run === undefined || !isDue || this.runs.length === maxCampaignRuns) return undefined;
    this.runs.push(run);
    this.#next = this.#source.next().value;
    return run;
  }
}
