import { simulateSeeds } from '../simulate/seeds.ts';
import type { Executor } from '../work/unit.ts';
import type { TrialRunner } from './measure.ts';

/** Runs trials in simulation. */
export const inSimulation =
  (executor: Executor, signal: AbortSignal): TrialRunner =>
  (request, { maxSeeds, enough, caught }) =>
    simulateSeeds({
      executor,
      requestOf: (seed) => ({ ...request, seed }),
      from: 1,
      to: maxSeeds,
      stopAfter: enough,
      failed: caught,
      signal,
    });
