import type { Definitions } from '../../config/definition-file.ts';
import { withConfig } from '../../config/in-use.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { fitToSystem } from '../../workloads/fit-to-system.ts';
import { atIsolation } from '../../workloads/isolation.ts';
import { workloadsIn } from '../../workloads/sharing.ts';
import { type RunPlan, withLimitsOf } from '../plan.ts';
import { withGuaranteesOf } from './checks.ts';

/** The same plan, with the system and workload from another evaluation of the user's code. */
export function reloadedPlan(plan: RunPlan, { system, config }: Definitions): RunPlan {
  const named = withConfig(config, () => workloadNamed(workloadsIn(plan.request.workload)[0]));
  const workload = atIsolation(fitToSystem(system, named, plan.workloadOptions), plan.isolation);
  const timed = withLimitsOf(plan.request, system);
  return { ...plan, system: timed, workload: withGuaranteesOf(timed, plan.options, workload) };
}
