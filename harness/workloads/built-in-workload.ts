import { unknownName } from '../support/errors.ts';
import { workloads } from './catalogue.ts';
import type { WorkloadDefinition } from './workload-file.ts';

/**
 * Returns a built-in workload, to be adjusted under a new name.
 *
 * @throws Error if there is none with this name
 *
 * @example
 * import { builtInWorkload, defineWorkload } from 'faultline';
 *
 * export default defineWorkload({ ...builtInWorkload('register'), name: 'slow-register', timeoutMs: 5000 });
 */
export function builtInWorkload(name: string): WorkloadDefinition {
  const found = workloads.find((workload) => workload.name === name);
  if (found !== undefined) {
    const { traits: _, fromSystem: __, ...definition } = found;
    return definition;
  }
  throw unknownName(
    'workload',
    name,
    workloads.map((workload) => workload.name),
  );
}
