import { type Args, warn } from '../../../cli/command.ts';
import { warnIgnoredSettings } from '../../../cli/ignored-settings.ts';
import type { RunPlan } from '../../../run/plan.ts';

/** `first` is the plan of the first seed. In a swarm, other seeds may have other workloads. */
export function warnIgnoredForSeeds(args: Args, first: RunPlan): void {
  warnIgnoredSettings(args, first);
  if (first.request.isolation === undefined && args.isolation !== undefined)
    warn(
      `--isolation is ignored for the seeds whose workload checks no isolation level, such as '${first.workload.name}'`,
    );
}
