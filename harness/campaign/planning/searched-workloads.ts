/** The workloads of a search, and which of them can run beside another. */
import { hasBuiltIn } from '../../../system-under-test/contract/system.ts';
import { declaredSystem } from '../../config/systems.ts';
import { defaults } from '../../run/plan.ts';
import { requiredOperations, workloadNamed, workloadsFor } from '../../workloads/catalogue.ts';
import { allowsFault, exclusionOf } from '../../workloads/exclusions.ts';
import { canHaveCompanions, canShare, workloadsIn } from '../../workloads/sharing.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { CampaignOverrides } from './campaign-file.ts';
import { matrixWorkloads } from './default-matrix.ts';
import { contextOf, type DrawnRun } from './drawn-run.ts';

/** A user's own operation, such as `lookup`, may mean anything. Only those of brokers have unmistakable names. */
const ofBrokers = ['queue', 'log'];
/**
 * One subtracts, which a system need not allow just because it has a counter. The other needs more load than a companion
 * gets, and `set` finds the same bugs.
 */
const onlyByName = ['pn-counter', 'sessions'];

/** Those that the user has named, or else all that the system supports. The most common come first. */
export function searchedWorkloads(overrides: CampaignOverrides): string[] {
  const { system: name = defaults.system, settings, isolation } = overrides;
  if (settings?.workloads !== undefined) return [...new Set(settings.workloads.flatMap(workloadsIn))];
  const system = declaredSystem(name);
  const isKnown = (workload: Workload): boolean =>
    ofBrokers.includes(workload.name) || requiredOperations(workload).every((f) => hasBuiltIn(system, f));
  const others = workloadsFor(system, { options: settings?.options, isolation })
    .filter(isKnown)
    // A config may replace a workload with one of its own.
    .filter((workload) => !onlyByName.includes(workload.name) && workloadNamed(workload.name) === workload)
    .map((workload) => workload.name);
  return [...new Set([...matrixWorkloads(overrides), ...others])];
}

/** Those of `workloads` that can share the run's cluster, and whose checks hold under its faults and options. */
export function possibleCompanions(run: DrawnRun, workloads: readonly string[]): string[] {
  if (!canHaveCompanions(run.system, workloadNamed(run.workload))) return [];
  const faults = run.faults.map(({ name }) => name).filter((name) => name !== 'client-pause');
  return workloads.filter((name) => {
    const workload = workloadNamed(name);
    if (name === run.workload || !canShare(run.system, workload)) return false;
    const context = contextOf({ ...run, workload: name });
    const isExcluded = exclusionOf({ kind: 'workload', workload }, context) !== undefined;
    return !isExcluded && faults.every((fault) => allowsFault(fault, context));
  });
}
