import type { PlantedBug } from '../../system-under-test/contract/planted-bug.ts';
import { hasVirtualTime } from '../environments/catalogue.ts';
import { defaults, type RunRequest } from '../run/plan.ts';

/**
 * Operations per virtual second: high enough to hit a window of tens of milliseconds, low enough to simulate quickly.
 */
const simulatedRate = 300;

/** The run request that must catch this bug with any seed. Without `bugs`, it is the same run on the correct build. */
export const requestForBug = (
  system: string,
  bug: PlantedBug,
  environment: string = defaults.environment,
): Omit<RunRequest, 'seed'> => ({
  ...defaults,
  environment,
  rate: hasVirtualTime(environment) ? simulatedRate : defaults.rate,
  system,
  workload: bug.caughtBy.workload,
  nemesis: bug.caughtBy.nemesis,
  nodes: bug.caughtBy.nodes ?? defaults.nodes,
  timeLimit: bug.caughtBy.timeLimit ?? defaults.timeLimit,
  bugs: [bug.name],
  options: { ...bug.options, ...bug.caughtBy.options },
});
