/** `faultline scorecard --blind`. */
import type { PlantedBug } from '../../../../system-under-test/contract/planted-bug.ts';
import { expectedRuns } from '../../../campaign/planning/budget.ts';
import { expandCampaign } from '../../../campaign/planning/campaign-file.ts';
import { defaultMatrix, matrixOf } from '../../../campaign/planning/default-matrix.ts';
import { type Args, flag, number, text } from '../../../cli/command.ts';
import type { RunPlan } from '../../../run/plan.ts';
import { UsageError } from '../../../support/errors.ts';
import { type BlindScore, blindLine, blindSummary, isFound, measureBlind } from '../scorecard/blind.ts';
import type { TrialRunner } from '../scorecard/measure.ts';

export const blindOptions = {
  blind: { type: 'boolean', describe: "give every bug the default campaign's runs, instead of the run that it names" },
  seed: { type: 'number', describe: 'with --blind: seed of the campaign; default: 1' },
  budget: { type: 'number', describe: 'with --blind: search this many times as long; default: 1' },
  matrix: { type: 'boolean', describe: 'with --blind: score campaign --matrix instead of the search' },
} as const;

const maxBudget = 1000;

/** Undefined without `--blind`. @throws UsageError */
export function blindPlans(args: Args): RunPlan[] | undefined {
  const isBlind = flag(args, 'blind');
  const misplaced = (isBlind ? ['workload', 'page'] : ['seed', 'budget', 'matrix']).find(
    (name) => args[name] !== undefined,
  );
  if (misplaced !== undefined)
    throw new UsageError(`--${misplaced} ${isBlind ? 'cannot be combined with' : 'needs'} --blind`);
  if (!isBlind) return undefined;
  const seed = number(args, 'seed') ?? 1;
  const budget = number(args, 'budget') ?? 1;
  if (!Number.isInteger(budget) || budget < 1 || budget > maxBudget)
    throw new UsageError(`--budget: expected a whole number from 1 to ${maxBudget}, found ${budget}`);
  const overrides = {
    system: text(args, 'system'),
    environment: text(args, 'environment'),
    requestTimeout: text(args, 'request-timeout'),
  };
  const matrices = flag(args, 'matrix')
    ? Array.from({ length: budget }, () => defaultMatrix(overrides)).flat()
    : expectedRuns(overrides, seed, budget).map((run) => matrixOf(run, overrides));
  return expandCampaign(matrices, seed, overrides).flat();
}

interface BlindOptions {
  readonly runTrials: TrialRunner;
  readonly json: boolean;
  readonly signal: AbortSignal;
}

/** Prints the scores. Resolves to whether a bug was missed, or the correct build raised a false alarm. */
export async function scoreBlind(
  bugs: readonly PlantedBug[],
  plans: readonly RunPlan[],
  { runTrials, json, signal }: BlindOptions,
): Promise<boolean> {
  const control = await measureBlind(undefined, plans, runTrials);
  const scores: BlindScore[] = [];
  for (const bug of bugs) {
    const score = await measureBlind(bug, plans, runTrials);
    if (signal.aborted) return true;
    scores.push(score);
    process.stdout.write(`${json ? JSON.stringify(score) : blindLine(score)}\n`);
  }
  process.stdout.write(json ? `${JSON.stringify(control)}\n` : `\n${blindSummary(scores, control, plans.length)}\n`);
  return control.run !== undefined || !scores.every(isFound);
}
