import type { System } from '../../system-under-test/contract/system.ts';
import { defined } from '../support/defined.ts';
import { UsageError } from '../support/errors.ts';
import { operationNames, requiredOperations } from './catalogue.ts';
import { without } from './generator/combinators.ts';
import { withJobGuarantees } from './job-queue.ts';
import { onSystem } from './lock-generators.ts';
import type { Workload } from './workload.ts';

/** Adapts a workload to the system's operations and guarantees. @throws UsageError if it lacks a required operation */
export function fitToSystem(
  system: System,
  workload: Workload,
  options: Readonly<Record<string, string>> = {},
): Workload {
  if (workload.protocol !== undefined)
    throw new UsageError(`workload '${workload.name}' is for Maelstrom nodes: expected the system maelstrom:PATH`);
  if (workload.fromSystem !== undefined) {
    const { name } = workload;
    const fitted = workload.fromSystem(system);
    if (fitted !== undefined) return fitted;
    throw new UsageError(`system '${system.name}' has no field '${name}', which workload '${name}' requires`);
  }
  const hasIds = operationNames(workload).some((name) => system.requestIds?.operations?.includes(name));
  const attempts = Math.max(workload.attempts, hasIds ? 2 : 1);
  const configured = { ...workload, attempts, ...workload.configured?.(options, system) };
  const supported = withoutUnsupported(system, workload.isOwn ? withSystem(system, configured) : configured);
  const submitsJobs = supported.operations.includes('job-submit');
  const jobs = system.guarantees?.jobs;
  return submitsJobs && jobs !== undefined ? withJobGuarantees(supported, jobs) : supported;
}

const withSystem = (system: System, workload: Workload): Workload => ({
  ...workload,
  load: (series, nodes) => onSystem(system, workload.load(series, nodes)),
  final: (nodes, keys) => onSystem(system, workload.final(nodes, keys)),
});

function withoutUnsupported(system: System, workload: Workload): Workload {
  const offered = (name: string): boolean => Object.hasOwn(system.operations, name);
  const needed = requiredOperations(workload).find((name) => !offered(name));
  if (needed !== undefined)
    throw new UsageError(
      `system '${system.name}' does not support '${needed}', which workload '${workload.name}' requires`,
    );
  const operations = [...workload.operations, ...(workload.occasional ?? [])];
  const names = operationNames({ ...workload, operations });
  const lacking = operations.filter((_, at) => !offered(defined(names[at], 'each operation has a name')));
  if (lacking.length === 0) return workload;
  return {
    ...workload,
    operations: workload.operations.filter((f) => !lacking.includes(f)),
    load: (series, nodes) => without(lacking, workload.load(series, nodes)),
    final: (nodes, keys) => without(lacking, workload.final(nodes, keys)),
  };
}
