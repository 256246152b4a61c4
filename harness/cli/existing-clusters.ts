import type { System } from '../../system-under-test/contract/system.ts';
import { UsageError } from '../support/errors.ts';

/** The environments that inject built-in faults into the user's cluster. Each needs the system's field of its name. */
export const existingClusters = ['compose', 'ssh'] as const;

/** @throws UsageError */
export function requireField(system: System, name: (typeof existingClusters)[number]): void {
  if (system[name] === undefined)
    throw new UsageError(`--environment ${name} needs a field '${name}' in the definition of system '${system.name}'`);
}
