import type { RunRequest } from '../../../run/plan.ts';
import { defined } from '../../../support/defined.ts';
import type { SoakGroup, SoakRecord } from './record.ts';
import type { Shrink, ShrinkResult } from './shrink-example.ts';

/** Later failures of a group are shrunk only while shrinking has taken less than this share of the time. */
const maxShare = 0.1;

export interface ShrinkerOptions {
  readonly record: SoakRecord;
  readonly requestOf: (seed: number) => RunRequest;
  readonly shrink: Shrink;
  nowMs(): number;
  /** `replaced` is the stored run of the previous example. */
  onSettled(replaced: string | undefined): void;
}

interface Attempt {
  readonly group: SoakGroup;
  readonly startMs: number;
  readonly stop: AbortController;
}

/** Decides which failure is shrunk when, one at a time, and keeps the smallest example of each group. */
export class GroupShrinker {
  readonly #options: ShrinkerOptions;
  #attempt: Attempt | undefined;

  constructor(options: ShrinkerOptions) {
    this.#options = options;
  }

  get isBusy(): boolean {
    return this.#attempt !== undefined;
  }

  /** Starts an attempt if one is due. Once the soak has stopped starting seeds, only first attempts continue. */
  advance(hasStopped: boolean): void {
    const { record } = this.#options;
    if (hasStopped && (this.#attempt?.group.shrinkAttempts ?? 0) > 0) this.abandon();
    if (this.isBusy) return;
    const hasTime = !hasStopped && record.shrinkingMs < maxShare * record.elapsedMs;
    const [group] = record.groups
      .filter(({ candidate, shrinkAttempts }) => candidate !== undefined && (hasTime || shrinkAttempts === 0))
      .sort((a, b) => a.shrinkAttempts - b.shrinkAttempts);
    if (group !== undefined) void this.#shrink(group);
  }

  /** The group keeps its candidate, for a resumed soak. */
  abandon(): void {
    this.#attempt?.stop.abort();
    this.#attempt = undefined;
  }

  async #shrink(group: SoakGroup): Promise<void> {
    const { record, requestOf, shrink, nowMs, onSettled } = this.#options;
    const { seed } = defined(group.candidate, 'only a group with a candidate is shrunk');
    const before = group.example.shrunk;
    const attempt = { group, startMs: nowMs(), stop: new AbortController() };
    this.#attempt = attempt;
    const task = { request: requestOf(seed), toBeat: before?.size };
    const { example, problem } = await shrink(task, attempt.stop.signal).catch(
      (error: unknown): ShrinkResult => ({ problem: `shrinking failed: ${error}` }),
    );
    if (this.#attempt !== attempt) return;
    this.#attempt = undefined;
    record.shrinkingMs += Math.round(nowMs() - attempt.startMs);
    group.shrinkAttempts++;
    if (group.candidate?.seed === seed) delete group.candidate;
    if (example !== undefined) {
      group.example = example;
      delete group.shrinkProblem;
    } else if (problem !== undefined && before === undefined) group.shrinkProblem = problem;
    onSettled(example && before?.run);
  }
}
