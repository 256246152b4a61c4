import { faultNameIn } from '../../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../../nemesis/fault-list.ts';
import { scenarioSummaries } from '../../../../nemesis/parse-nemesis.ts';
import type { PlantedBug } from '../../../../system-under-test/contract/planted-bug.ts';
import { requestForBug } from '../../../cli/bug-request.ts';
import { systemNamed } from '../../../config/systems.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { workloadNamed } from '../../../workloads/catalogue.ts';
import { allowedOptions, allowsFault } from '../../../workloads/exclusions.ts';
import { workloadsIn } from '../../../workloads/sharing.ts';
import { isValidEvidence, type Score, scoreOf, type Trial } from './score.ts';

/**
 * Runs the requests for consecutive seeds from `firstSeed` (default: 1), at most `maxSeeds`, until `enough` trials are `caught`. Resolves to all trials in
 * seed order, which may include a few more than needed.
 */
export type TrialRunner = (
  requestOf: (seed: number) => Omit<RunRequest, 'seed'>,
  until: {
    readonly firstSeed?: number;
    readonly maxSeeds: number;
    readonly enough: number;
    readonly caught: (trial: Trial) => boolean;
  },
) => Promise<readonly Trial[]>;

export interface MeasureOptions {
  readonly system: string;
  readonly environment: string;
  /** Overrides the workload that each bug specifies. */
  readonly workload?: string | undefined;
  readonly requestTimeout?: string | undefined;
  readonly maxSeeds: number;
  /** Stop after catching a bug this many times. */
  readonly enough: number;
  readonly runTrials: TrialRunner;
}

/** Scores one bug, and the correct build with the same seeds. The result does not depend on the number of threads. */
export async function measureBug(bug: PlantedBug, options: MeasureOptions): Promise<Score> {
  const { system, environment, workload, requestTimeout, maxSeeds, enough, runTrials } = options;
  const usual = requestForBug(system, bug, environment);
  const request = { ...usual, workload: workload ?? usual.workload, ...(requestTimeout && { requestTimeout }) };
  const caught = ({ catches }: Trial): boolean => catches.some(({ evidence }) => isValidEvidence(bug, evidence));
  const trials = trimTrials(await runTrials(() => request, { maxSeeds, enough, caught }), enough, caught);
  const alarmed = ({ catches }: Trial): boolean => catches.length > 0;
  const correct = controlOf(request);
  const without = await runTrials(() => correct, {
    maxSeeds: trials.length,
    enough: Number.POSITIVE_INFINITY,
    caught: alarmed,
  });
  return { ...scoreOf(bug, trials, scenarioIn(bug)), falseAlarms: without.filter(alarmed).length };
}

/** Drops the trials after the one that reached `enough`, because their number depends on scheduling. */
function trimTrials(trials: readonly Trial[], enough: number, caught: (trial: Trial) => boolean): readonly Trial[] {
  let count = 0;
  const last = trials.findIndex((trial) => caught(trial) && ++count === enough);
  return last < 0 ? trials : trials.slice(0, last + 1);
}

function scenarioIn({ caughtBy }: PlantedBug): string | undefined {
  const faults = caughtBy.nemesis.split(',');
  return scenarioSummaries.map(([name]) => name).find((name) => faults.includes(name));
}

/** The same run without the bug, and without the options and faults under which the correct system may fail too. */
function controlOf(request: Omit<RunRequest, 'seed'>): Omit<RunRequest, 'seed'> {
  const context = { system: systemNamed(request.system), workload: workloadNamed(workloadsIn(request.workload)[0]) };
  const options = allowedOptions(request.options, context);
  const faults = splitFaults(request.nemesis).filter((fault) =>
    allowsFault(faultNameIn(fault), { ...context, options }),
  );
  return { ...request, bugs: [], options, nemesis: faults.join(',') || 'none' };
}
