import type { SeedExecutor } from '../seeds/seed-kind.ts';
import { simulateSeeds } from '../seeds/seeds.ts';
import type { TrialRunner } from './measure.ts';

/** Runs trials in simulation. */
export const inSimulation =
  (executor: SeedExecutor, signal: AbortSignal): TrialRunner =>
  (requestOf, { firstSeed = 1, maxSeeds, enough, caught }) =>
    simulateSeeds({
      executor,
      requestOf: (seed) => ({ ...requestOf(seed), seed }),
      from: firstSeed,
      to: firstSeed + maxSeeds - 1,
      stopAfter: enough,
      failed: caught,
      signal,
    });
