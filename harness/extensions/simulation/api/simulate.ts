import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { type RunOptions, settingsOf } from '../../../api/run.ts';
import { activateConfig, isInline } from '../../../config/in-use.ts';
import type { LoadApi } from '../../../config/load.ts';
import { LocalExecutor } from '../../../run/jobs/local-executor.ts';
import { defaults, defaultsFor, type RunRequest } from '../../../run/plan.ts';
import { UsageError } from '../../../support/errors.ts';
import { atLeastOne } from '../../../support/units.ts';
import { patchNodeFor } from '../environment/patch-node.ts';
import { defaultRate } from '../seeds/default-rate.ts';
import { seedKindOn } from '../seeds/seed-kind.ts';
import { seedRange } from '../seeds/seeds.ts';
import { formatShrunkSeed } from '../seeds/shrink-seed.ts';
import { Simulators, threadProgramFor } from '../seeds/simulators.ts';
import { formatSeedsSummary } from '../seeds/summary.ts';
import { swarmRequest } from '../seeds/swarm.ts';
import { sweep } from '../seeds/sweep.ts';
import { threadProgram } from './thread-program.ts';

/** Options of `simulate`. They match the flags of `faultline simulate`, and the others are those of `run`. */
export interface SimulateOptions
  extends Omit<RunOptions, 'workload' | 'rate' | 'seed' | 'environment' | 'network' | 'signal'> {
  /** The workload: a name, or the path of a module. Required unless `swarm` is set. */
  readonly workload?: string;
  /** Total operations per second across all clients. Default: 50. */
  readonly rate?: number;
  /** A range such as `'1..100'`, one seed such as `'7'`, or a count: `100` means `'1..100'`. */
  readonly seeds: string | number;
  /** Each seed chooses the options that you leave out: workload, size, clients and faults. Default: false. */
  readonly swarm?: boolean;
  /** Stops after this many failing seeds. Default: 1. */
  readonly stopAfter?: number;
  /** Reduces the first failing seed to the smallest run that still fails, and stores that run. Default: true. */
  readonly shrink?: boolean;
  /** Stops shrinking after this many runs. Default: 3,000, or 100 runs of your own server without progress. */
  readonly shrinkRuns?: number;
  /** Number of threads. Default: one per core. The result of `defineSystem` always runs in the calling thread. */
  readonly jobs?: number;
  /** Stops the simulation when aborted. The result covers the seeds that have finished. */
  readonly signal?: AbortSignal;
}

/** The result of `simulate`. */
export interface SimulateResult {
  /** The verdict on all seeds. It is never `pass` if two runs of a seed differ. */
  readonly verdict: 'pass' | 'violation' | 'undecided';
  /** The number of seeds that were simulated. */
  readonly seeds: number;
  /** The seeds with a violation, in order. `replay` is the command that repeats one, unless its two runs differ. */
  readonly failures: readonly { readonly seed: number; readonly headline: string; readonly replay?: string }[];
  /** The seeds whose two runs differ, with the index and both versions of the first event that differs. */
  readonly nondeterministic: readonly {
    readonly seed: number;
    readonly event: number;
    readonly first: string;
    readonly second: string;
  }[];
  /** A hash of all histories. It does not depend on the number of threads. */
  readonly digest: string;
  /**
   * The shrunk run, its story line by line, and the command that replays it. `stoppedEarly` is present if shrinking
   * ended with smaller runs left to try.
   */
  readonly shrunk?: {
    readonly seed: number;
    readonly headline: string;
    readonly story: readonly string[];
    readonly replay: string;
    readonly stoppedEarly?: 'run-limit' | 'interrupted';
  };
  /** The human-readable result, as printed by `faultline simulate`. */
  readonly explanation: string;
}

/** @throws Error if the options are invalid, the system cannot be simulated, or an infrastructure error occurs */
export async function simulate(given: SimulateOptions, loadApi: LoadApi): Promise<SimulateResult> {
  const { seeds, swarm, stopAfter = 1, shrink = true, jobs = availableParallelism(), store = 'store' } = given;
  const range =
    typeof seeds === 'number' ? { from: 1, to: atLeastOne(seeds, 'seeds') } : seedRange(String(seeds), 'seeds');
  await patchNodeFor(typeof given.system === 'string' ? given.system : undefined);
  await activateConfig(given.config, loadApi);
  const settings = settingsOf(given);
  const requestOf = (seed: number): RunRequest => {
    if (swarm) return swarmRequest(settings, seed);
    const { workload, ...chosen } = {
      ...defaults,
      rate: defaultRate,
      ...defaultsFor(settings.system, settings.workload),
      ...settings,
    };
    if (workload === undefined) throw new UsageError('missing workload: name one, or set swarm');
    return { ...chosen, workload, environment: 'simulated', seed };
  };
  const simulators = new Simulators(jobs, threadProgramFor(settings.system, jobs, threadProgram));
  await using executor = new LocalExecutor({
    kinds: [seedKindOn(simulators)],
    store: resolve(store),
    jobs: Math.min(atLeastOne(jobs, 'jobs'), range.to - range.from + 1),
  });
  const { summary, shrunk } = await sweep({
    ...range,
    requestOf,
    executor,
    simulators,
    stopAfter: atLeastOne(stopAfter, 'stopAfter'),
    shrink,
    shrinkRuns: given.shrinkRuns === undefined ? undefined : atLeastOne(given.shrinkRuns, 'shrinkRuns'),
    store: resolve(store),
    signal: given.signal ?? new AbortController().signal,
  });
  const bySeed = new Map([...summary.progressFailures, ...summary.violations].map((one) => [one.seed, one]));
  const failures = [...bySeed.values()]
    .sort((a, b) => a.seed - b.seed)
    .map(({ seed, why, headline = why, replay }) => ({ seed, headline, ...(replay !== undefined && { replay }) }));
  const needsConfig = isInline(settings.system) && failures.some(({ replay }) => replay !== undefined);
  return {
    verdict: summary.verdict,
    seeds: summary.seeds,
    failures,
    nondeterministic: summary.nondeterministic ?? [],
    digest: summary.digest,
    ...(shrunk && {
      shrunk: {
        seed: shrunk.seed,
        headline: shrunk.headline,
        story: shrunk.story,
        replay: shrunk.replay,
        ...(shrunk.stoppedEarly && { stoppedEarly: shrunk.stoppedEarly }),
      },
    }),
    explanation: [
      formatSeedsSummary(summary),
      ...(shrunk ? [formatShrunkSeed(shrunk)] : []),
      ...(needsConfig ? [`The commands find '${settings.system}' only if faultline.config.ts lists it.\n`] : []),
    ].join('\n'),
  };
}
