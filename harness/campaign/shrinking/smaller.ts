import { Arbitrary, type Random, Stream, stream, Value } from 'fast-check';
import type { Schedule } from '../../schedule/schedule.ts';
import { stages } from './stages.ts';

interface SearchPosition {
  readonly stage: number;
  readonly pass: number;
  /** The number of items removed at a time; undefined before a pass's first attempt. */
  readonly chunk: number | undefined;
  readonly at: number;
  /** Whether anything was removed in this round of the stage. */
  readonly progress: boolean;
}

const startOfStage = (stage: number): SearchPosition => ({ stage, pass: 0, chunk: undefined, at: 0, progress: false });

/**
 * A fast-check arbitrary of one schedule and its reductions. The built-in `subarray` restarts after every successful
 * removal, and needs 724 runs to find the five relevant operations among 5,000. This search resumes where it was, and
 * needs 112.
 */
export class SmallerSchedules extends Arbitrary<Schedule> {
  readonly #largest: Schedule;
  readonly #shouldContinue: () => boolean;

  /** Stops offering schedules once `shouldContinue` returns false. */
  constructor(largest: Schedule, shouldContinue: () => boolean) {
    super();
    this.#largest = largest;
    this.#shouldContinue = shouldContinue;
  }

  override generate(_: Random): Value<Schedule> {
    return new Value(this.#largest, startOfStage(0));
  }

  override canShrinkWithoutContext(_: unknown): _ is Schedule {
    return false;
  }

  override shrink(schedule: Schedule, context: unknown): Stream<Value<Schedule>> {
    return context === undefined ? Stream.nil() : stream(this.#smaller(schedule, context as SearchPosition));
  }

  *#smaller(schedule: Schedule, from: SearchPosition): IterableIterator<Value<Schedule>> {
    const { passes, extraSeeds, repeated } = stages[from.stage]!;
    for (let { pass, chunk, at } = from; pass < passes.length; pass++, chunk = undefined, at = 0) {
      const { size, without, alternatives } = passes[pass]!;
      const all = size(schedule);
      for (
        let chunkSize = Math.min(chunk ?? (alternatives ? 1 : all), all);
        chunkSize >= 1;
        chunkSize = Math.floor(chunkSize / 2), at = 0
      ) {
        for (; at < all; at += chunkSize) {
          const candidate = without(schedule, at, Math.min(chunkSize, all - at));
          if (candidate === undefined) continue;
          for (let stream = 0; stream <= extraSeeds; stream++) {
            if (!this.#shouldContinue()) return;
            const { request } = candidate;
            const position: SearchPosition = { stage: from.stage, pass, chunk: chunkSize, at, progress: true };
            yield new Value({ ...candidate, request: { ...request, seed: request.seed + stream } }, position);
          }
        }
      }
    }
    const next = repeated && from.progress ? from.stage : from.stage + 1;
    if (next < stages.length) yield* this.#smaller(schedule, startOfStage(next));
  }
}
