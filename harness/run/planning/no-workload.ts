import { systemNamed } from '../../config/systems.ts';
import { supportedWorkloads, workloadsFor } from '../../workloads/catalogue.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';

/** Explains what to do with a system that supports no built-in workload. Undefined for any other system. */
export function whyNoWorkload(name: string): string | undefined {
  const system = systemNamed(name);
  if (system.stdio !== undefined || workloadsFor(system).length > 0) return undefined;
  const [exclusion] = supportedWorkloads(system).flatMap(
    (workload) => exclusionOf({ kind: 'workload', workload }, { system }) ?? [],
  );
  if (exclusion !== undefined) return `${exclusion.reason}; ${exclusion.remedy}`;
  if (Object.keys(system.operations).length > 0)
    return `system '${system.name}' has the operations of no built-in workload: add them (see faultline list workloads), or name a workload of your own`;
  const race = system.topology === undefined ? '' : ', or test it with faultline race';
  return `system '${system.name}' has no workload: add 'operations' or 'requests' to it${race}`;
}
