import type { Schedule } from '../../../store/schedule/schedule.ts';
import { defined } from '../../../support/defined.ts';
import type { ShrinkStage } from './stages.ts';

interface SearchPosition {
  readonly stage: number;
  readonly pass: number;
  /** The number of items removed at a time; undefined before a pass's first attempt. */
  readonly chunk: number | undefined;
  readonly at: number;
  /** Whether anything was removed in this round of the stage. */
  readonly progress: boolean;
}

export interface Candidate {
  readonly schedule: Schedule;
  /** Where the search continues if the schedule fails. */
  readonly position: SearchPosition;
}

export const startOfStage = (stage: number): SearchPosition => ({
  stage,
  pass: 0,
  chunk: undefined,
  at: 0,
  progress: false,
});

/** The reductions of a schedule, in the order in which they are tried. */
export function* smallerSchedules(
  stages: readonly ShrinkStage[],
  schedule: Schedule,
  from: SearchPosition,
): Generator<Candidate> {
  const { passes, extraSeeds, repeated } = defined(stages[from.stage], 'the search is at one of the stages');
  for (let { pass, chunk, at } = from; pass < passes.length; pass++, chunk = undefined, at = 0) {
    const { size, without, alternatives } = defined(passes[pass], 'the search is at one of the passes');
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
          const { request } = candidate;
          const position: SearchPosition = { stage: from.stage, pass, chunk: chunkSize, at, progress: true };
          yield { schedule: { ...candidate, request: { ...request, seed: request.seed + stream } }, position };
        }
      }
    }
  }
  const next = repeated && from.progress ? from.stage : from.stage + 1;
  if (next < stages.length) yield* smallerSchedules(stages, schedule, startOfStage(next));
}
