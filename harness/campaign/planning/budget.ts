/** How long a search takes by default, with its trials. */
import { declaredSystem } from '../../config/systems.ts';
import { hasVirtualTime } from '../../environments/catalogue.ts';
import { hasElectingRole } from '../../run/availability/needs.ts';
import { defaults } from '../../run/plan.ts';
import { durationMs } from '../../support/units.ts';
import { hasLeaderAndFollowers } from '../../workloads/fault-obstacles.ts';
import { overheadsAt } from '../pace/estimate.ts';
import type { Pace } from '../pace/pace.ts';
import type { CampaignOverrides } from './campaign-file.ts';
import { type DefaultRun, isWalk, setupOf, timeLimitMsOf } from './default-matrix.ts';
import { searchRuns } from './default-runs.ts';
import { contextOf } from './drawn-run.ts';
import { openingRuns } from './opening-runs.ts';

/** The last runs may end a little late, and the campaign must still be over in ten minutes. */
export const maxBudgetMs = 540_000;
/** On local processes. A simulation searches a reference system far better, so a short campaign is enough. */
const referenceBudgetMs = 100_000;
/** A slower system gets the time for this many more starts, failovers and restarts. */
const rounds = 20;
/** If the user has set the length of the runs, there is time for this many after the opening ones, one after another. */
const runsOfGivenLength = 4;

/** For a system that starts and fails over at once. The deepest bugs need several elections in a row. */
function quickBudgetMs(overrides: CampaignOverrides): number {
  const { system, nodes } = setupOf(overrides, '', defaults.nodes);
  if (hasLeaderAndFollowers(system, nodes) || hasElectingRole(system)) return 450_000;
  return nodes === 1 && system.topology === undefined ? 60_000 : 120_000;
}

/** Shards divide the time, except what each needs because the system is slow. */
export function defaultBudgetMs(overrides: CampaignOverrides, pace: Pace | undefined, shards = 1): number {
  const { startMs = 0, failoverMs = 0, restartMs = 0 } = pace?.base ?? {};
  const slowMs = rounds * (startMs + failoverMs + restartMs);
  const timeLimit = overrides.settings?.['time-limit'];
  if (timeLimit === undefined) return rounded(Math.min(maxBudgetMs, leastBudgetMs(overrides) / shards + slowMs));
  const { beforeLoadMs, afterLoadMs } = overheadsAt(pace);
  const runMs = beforeLoadMs + durationMs(timeLimit, '--time-limit') + afterLoadMs;
  const runs = openingRuns(overrides).length / 2 + runsOfGivenLength;
  return rounded(Math.ceil(runs / shards) * runMs);
}

const rounded = (ms: number): number => 5000 * Math.ceil(ms / 5000);

function leastBudgetMs(overrides: CampaignOverrides): number {
  const quickMs = quickBudgetMs(overrides);
  if (declaredSystem(overrides.system ?? defaults.system).simulation === undefined) return quickMs;
  const { hosting } = contextOf(setupOf(overrides, 'register', defaults.nodes)).cluster;
  // Containers start slowly, and fewer run at once.
  return Math.min(quickMs, hosting === 'processes' ? referenceBudgetMs : 2 * referenceBudgetMs);
}

/** A machine with two cores executes about this many runs at once. */
const usualJobs = 2;

/** The runs that such a machine has time for. A simulation takes exactly these, and `--plan` lists them. */
export function expectedRuns(overrides: CampaignOverrides, seed: number, factor = 1): DefaultRun[] {
  const budgetMs = hasVirtualTime(overrides.environment) ? quickBudgetMs(overrides) : leastBudgetMs(overrides);
  const { beforeLoadMs, afterLoadMs } = overheadsAt();
  const runs: DefaultRun[] = [];
  let leftMs = factor * usualJobs * budgetMs;
  for (const run of searchRuns(overrides, seed)) {
    if (leftMs <= 0 && runs.some(isWalk)) break;
    leftMs -= beforeLoadMs + timeLimitMsOf(run) + afterLoadMs;
    runs.push(run);
  }
  return runs;
}
