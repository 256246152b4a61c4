import type { RunRequest } from '../../run/plan.ts';
import type { SoakGroup, SoakRecord } from './record.ts';
import type { Shrink, ShrinkResult } from './shrink-example.ts';

/** Later failures of a group are shrunk only while shrinking has taken less than this share of the time. */
const maxShare = 0.1;
/** The search ends itself after a minute, so an attempt that takes this long hangs. */
const maxAttemptMs = 180_000;
/** The search time that groups without an attempt share after the deadline. */
const finalSearchMs = 20_000;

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
  readonly hurry: AbortController;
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

  /** Starts or ends an attempt if that is due. `stoppedMs` is when the soak stopped starting seeds. */
  advance(stoppedMs: number | undefined): void {
    const { record, nowMs } = this.#options;
    const waiting = record.groups.filter(({ candidate }) => candidate !== undefined);
    const untried = waiting.filter(({ shrinkAttempts }) => shrinkAttempts === 0);
    if (this.#attempt === undefined) {
      const hasTime = stoppedMs === undefined && record.shrinkingMs < maxShare * record.elapsedMs;
      const [group] = hasTime ? waiting.sort((a, b) => a.shrinkAttempts - b.shrinkAttempts) : untried;
      if (group !== undefined) void this.#shrink(group);
      return;
    }
    const { group, startMs, hurry, stop } = this.#attempt;
    if (nowMs() - startMs > maxAttemptMs) stop.abort(new Error(`it took more than ${maxAttemptMs / 1000} s`));
    if (stoppedMs === undefined) return;
    const fromMs = Math.max(startMs, stoppedMs);
    const shareMs = group.shrinkAttempts > 0 ? 0 : (stoppedMs + finalSearchMs - fromMs) / untried.length;
    if (nowMs() - fromMs >= shareMs) hurry.abort();
  }

  /** The group keeps its candidate, for a resumed soak. */
  abandon(): void {
    this.#attempt?.stop.abort();
    this.#attempt = undefined;
  }

  async #shrink(group: SoakGroup): Promise<void> {
    const { record, requestOf, shrink, nowMs, onSettled } = this.#options;
    const { seed } = group.candidate!;
    const before = group.example.shrunk;
    const attempt = { group, startMs: nowMs(), hurry: new AbortController(), stop: new AbortController() };
    this.#attempt = attempt;
    const { hurry, stop } = attempt;
    const task = { request: requestOf(seed), toBeat: before?.size };
    const { example, problem } = await shrink(task, hurry.signal, stop.signal).catch(
      (error: unknown): ShrinkResult => ({ problem: `shrinking failed: ${stop.signal.reason ?? error}` }),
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
