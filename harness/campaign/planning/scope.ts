/** What a default campaign may test, and what it leaves out. */

import { withoutDurations } from '../../../nemesis/fault-length.ts';
import { formatFaults, walkBaseFaults, walkName } from '../../../nemesis/fault-list.ts';
import { faultKinds } from '../../../nemesis/faults/catalogue.ts';
import { resizeName } from '../../../nemesis/faults/resize.ts';
import { declaredSystem } from '../../config/systems.ts';
import { defaults } from '../../run/plan.ts';
import type { SkippedFault } from '../../store/run-record.ts';
import { setting } from '../../support/settings.ts';
import { knownWorkloads, requiredOperations, supportedWorkloads } from '../../workloads/catalogue.ts';
import { allowsFault, exclusionOf, type RunContext } from '../../workloads/exclusions.ts';
import { isBlind } from '../pace/pace.ts';
import type { CampaignScope } from '../record/record.ts';
import { aimedRuns } from './aimed-runs.ts';
import type { CampaignOverrides } from './campaign-file.ts';
import { setupOf } from './default-matrix.ts';
import { contextOf } from './drawn-run.ts';
import { searchedWorkloads } from './searched-workloads.ts';
import { walkFaults } from './walk-faults.ts';

const leaderFaults = faultKinds.filter(({ searchTimeLimit }) => searchTimeLimit).map(({ name }) => name);

export const excludedWorkloads = (context: RunContext): SkippedFault[] =>
  supportedWorkloads(context.system).flatMap((workload) => {
    const exclusion = exclusionOf({ kind: 'workload', workload }, context);
    return exclusion ? { name: workload.name, reason: exclusion.reason, remedy: exclusion.remedy } : [];
  });

export function scopeOfSearch(overrides: CampaignOverrides): CampaignScope {
  const { system: name = defaults.system, settings = {}, isolation } = overrides;
  const searched = searchedWorkloads(overrides).map((workload) =>
    contextOf({ ...setupOf(overrides, workload, defaults.nodes), canSkipFaults: true }),
  );
  const common = { system: declaredSystem(name), options: settings.options, isolation };
  const aimed = aimedRuns(overrides).map(({ faults }) => withoutDurations(formatFaults(faults)));
  const canWalk = searched.some(
    (context) => allowsFault(walkName, context) && walkBaseFaults.some((name) => allowsFault(name, context)),
  );
  return {
    ownRuns: [...new Set([...(canWalk ? [walkName] : []), ...aimed])],
    allowed: Object.fromEntries(
      searched.map((context) => [context.workload?.name, walkFaults.filter((fault) => allowsFault(fault, context))]),
    ),
    excluded: [
      ...(settings.workloads === undefined ? [...excludedWorkloads(common), ...otherWorkloads(common, searched)] : []),
      ...[walkName, ...walkFaults, ...leaderFaults].flatMap((fault) => exclusionsOfFault(fault, searched)),
      ...exclusionsOfFault(resizeName, searched.slice(0, 1)),
    ],
  };
}

/** The workloads whose operations the system has, but that the search does not draw. */
function otherWorkloads(context: RunContext, searched: readonly RunContext[]): SkippedFault[] {
  const { system } = context;
  const named = [
    ...searched.map(({ workload }) => workload?.name),
    ...excludedWorkloads(context).map(({ name }) => name),
  ];
  return knownWorkloads()
    .filter((workload) => !named.includes(workload.name) && workload.object !== 'request')
    .filter((workload) => requiredOperations(workload).every((name) => Object.hasOwn(system.operations, name)))
    .map((workload) => {
      const { reason, remedy } = exclusionOf({ kind: 'workload', workload }, context) ?? {
        reason: 'not in the default campaign',
        remedy: `name it in ${setting('workload')}`,
      };
      return { name: workload.name, reason, remedy };
    });
}

/** One for each reason. If it holds for only some of the workloads, the name says for which. */
function exclusionsOfFault(name: string, contexts: readonly RunContext[]): SkippedFault[] {
  const exclusions = contexts.flatMap((context) => {
    const exclusion = exclusionOf({ kind: 'fault', name }, context);
    return exclusion && exclusion.kind !== 'inapplicable' ? { ...exclusion, workload: context.workload?.name } : [];
  });
  const remedies = new Map(exclusions.map(({ reason, remedy }) => [reason, remedy]));
  return [...remedies].map(([reason, remedy]) => {
    const workloads = exclusions.filter((one) => one.reason === reason).map(({ workload }) => workload);
    const isForAll = workloads.length === contexts.length;
    return { name: isForAll ? name : `${name} with ${workloads.join(' or ')}`, reason, remedy };
  });
}

/** Leaves out the faults that a trial has found to miss the system. */
export function withoutBlindFaults(
  { allowed, ...scope }: CampaignScope,
  blind: readonly SkippedFault[],
): CampaignScope {
  const possible = new Set(Object.values(allowed).flat());
  const rest = Object.entries(allowed).map(([name, faults]) => [name, faults.filter((one) => !isBlind(one, blind))]);
  return { ...scope, allowed: Object.fromEntries(rest), blind: blind.filter(({ name }) => possible.has(name)) };
}
