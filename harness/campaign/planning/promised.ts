/** What a system promises, as far as that is known before a run. It follows from its operations and its fields. */
import { invariantsChecker } from '../../../checkers/properties/applications/invariants.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { RunRequest } from '../../config/request.ts';
import type { RunPlan } from '../../run/plan.ts';
import { isolationFor, isolationWhereChecked, withGuaranteesOf } from '../../run/planning/checks.ts';
import { clusterPromises, promisesOfChecker } from '../../run/verdict/promises.ts';
import { UsageError } from '../../support/errors.ts';
import { workloadNamed } from '../../workloads/catalogue.ts';
import { fitToSystem } from '../../workloads/fit-to-system.ts';
import { atIsolation } from '../../workloads/isolation.ts';
import { workloadsIn } from '../../workloads/sharing.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { Promised } from '../record/record.ts';
import { searchedWorkloads } from './searched-workloads.ts';

/** `searched` names the workloads that a search may draw later. */
export const promisedInPlans = (plans: readonly RunPlan[], searched: readonly string[]): Promised[] =>
  [...Map.groupBy(plans, ({ system }) => system.name).values()].flatMap((own) =>
    own[0] === undefined ? [] : promisedBy(own[0].system, workloadsOfPlans(own, searched)),
  );

/** For the plans of one system: their workloads, and the others that test its promises. */
export function workloadsOfPlans(plans: readonly RunPlan[], searched: readonly string[] = []): Workload[] {
  const planned = [...new Map(plans.map(({ workload, isolation }) => [workload.name + isolation, workload])).values()];
  const [first] = plans;
  if (first === undefined || first.system.stdio !== undefined) return planned;
  const { system, options, request } = first;
  const isolation = plans.find((plan) => plan.request.isolation !== undefined)?.request.isolation;
  const names = new Set([
    ...searchedWorkloads({ system: request.system, isolation, settings: { options: request.options } }),
    ...searched,
    ...plans.flatMap((plan) => workloadsIn(plan.request.workload).slice(1)),
  ]);
  const others = [...names].filter((name) => !planned.some((workload) => workload.name === name));
  return [...planned, ...workloadsAsRun(system, others, options, isolation)];
}

/** With the checkers that a run of this system would have. Omits those that its options rule out. */
export const workloadsAsRun = (
  system: System,
  names: readonly string[],
  options: RunPlan['options'] = {},
  isolation: RunRequest['isolation'] = undefined,
): Workload[] =>
  names.flatMap((workload) => {
    try {
      const fitted = fitToSystem(system, workloadNamed(workload));
      const level = isolationFor({ workload, ...isolationWhereChecked(workload, isolation) }, system, fitted);
      return withGuaranteesOf(system, options, atIsolation(fitted, level));
    } catch (error) {
      if (error instanceof UsageError) return [];
      throw error;
    }
  });

/** Only the `statuses` of running nodes show whether their replicas and terms can be compared. */
export function promisedBy(
  system: System,
  workloads: readonly Workload[],
  statuses: readonly NodeStatus[] = [],
): Promised[] {
  const { name, health, logPatterns, requestIds } = system;
  const replicas = statuses.flatMap((status) => health.replicas?.(status) ?? []);
  const ofCluster = [
    ...(replicas.filter(({ digest }) => digest !== undefined).length > 1 ? [clusterPromises.replicas] : []),
    ...(replicas.some(({ role, term }) => role === 'leader' && term !== undefined) ? [clusterPromises.leaders] : []),
    ...(requestIds === undefined ? [] : [clusterPromises.repeats]),
    ...(health.progress?.isDeclared && health.progress.withinMs ? [clusterPromises.progress] : []),
    ...(logPatterns?.errors?.length ? [clusterPromises.logs] : []),
    clusterPromises.crash,
  ];
  return [
    ...workloads.flatMap((workload) =>
      promisesOfWorkload(workload, system).map((promise) => ({ system: name, promise, workload: workload.name })),
    ),
    ...ofCluster.map((promise) => ({ system: name, promise })),
  ];
}

function promisesOfWorkload(workload: Workload, { application }: System): string[] {
  const invariants = application?.invariants.map(({ name }) => name) ?? [];
  const promises = workload
    .checkers()
    // The system may lack the optional operations that a checker reads.
    .filter(({ operations }) => operations?.some((f) => workload.operations.includes(f)) ?? true)
    .flatMap((checker) => (checker.name === invariantsChecker ? invariants : promisesOfChecker(checker)));
  return [...new Set(promises)];
}
