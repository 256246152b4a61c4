/** Scores the default campaign: every bug gets the same runs, and nothing from its own entry. */
import type { PlantedBug } from '../../../../system-under-test/contract/planted-bug.ts';
import type { RunPlan, RunRequest } from '../../../run/plan.ts';
import { defined } from '../../../support/defined.ts';
import { counted } from '../../../support/format.ts';
import type { TrialRunner } from './measure.ts';
import type { Trial } from './score.ts';

const observers = { history: 'clients', progress: 'progress', state: 'internal state' } as const;

export interface BlindScore {
  readonly bug: string;
  /** A system without assertions and digests would not show `internal state`. */
  readonly caughtBy: (typeof observers)[keyof typeof observers] | 'nothing';
  /** The first run with such evidence, counted from 1. */
  readonly run?: number;
  readonly workload?: string;
  readonly nemesis?: string;
}

const isVisible = ({ catches }: Trial): boolean => catches.some(({ evidence }) => evidence !== 'state');

/** `plans` have consecutive seeds. Without a bug, any catch is a false alarm. */
export async function measureBlind(
  bug: PlantedBug | undefined,
  plans: readonly RunPlan[],
  runTrials: TrialRunner,
): Promise<BlindScore> {
  const { seed: firstSeed, system } = defined(plans[0], 'a campaign has runs');
  // A bug would otherwise switch on the options that it needs.
  const defaults = Object.fromEntries(Object.entries(system.options).map(([name, option]) => [name, option.default]));
  const requestOf = (seed: number): RunRequest => {
    const { request } = defined(plans[seed - firstSeed], 'only planned seeds are run');
    return { ...request, bugs: bug === undefined ? [] : [bug.name], options: { ...defaults, ...request.options } };
  };
  const trials = await runTrials(requestOf, { firstSeed, maxSeeds: plans.length, enough: 1, caught: isVisible });
  const trial = trials.find(isVisible) ?? trials.find(({ catches }) => catches.length > 0);
  const name = bug?.name ?? 'none';
  if (trial === undefined) return { bug: name, caughtBy: 'nothing' };
  const best = (['history', 'progress'] as const).find((kind) =>
    trial.catches.some(({ evidence }) => evidence === kind),
  );
  const { workload, nemesis } = requestOf(trial.seed);
  return { bug: name, caughtBy: observers[best ?? 'state'], run: trial.seed - firstSeed + 1, workload, nemesis };
}

export const isFound = ({ caughtBy }: BlindScore): boolean => caughtBy === 'clients' || caughtBy === 'progress';

export const blindLine = ({ bug, caughtBy, run, workload, nemesis }: BlindScore): string =>
  run === undefined ? `${bug}: missed` : `${bug}: by ${caughtBy}, in run ${run} (${workload} · ${nemesis})`;

export function blindSummary(scores: readonly BlindScore[], control: BlindScore, runs: number): string {
  const by = (observer: BlindScore['caughtBy']): number =>
    scores.filter(({ caughtBy }) => caughtBy === observer).length;
  return [
    `${counted(runs, 'run')} found ${scores.filter(isFound).length} of ${counted(scores.length, 'bug')}: ${by('clients')} by clients, ${by('progress')} by progress`,
    `${by('internal state')} more showed only in internal state`,
    control.run === undefined ? 'no false alarm without a bug' : `a false alarm without a bug, in run ${control.run}`,
  ].join('\n');
}
