/** What another machine sends may select among the code of this one, but never supply any. */

import { stdioSystemsOf } from '../../config/stdio-systems.ts';
import { UsageError } from '../../support/errors.ts';
import { isModulePath } from '../../support/module-file.ts';
import type { RunRequest } from '../plan.ts';

/** @throws UsageError if `plan` would treat the system or the workload as a file or a program */
export function requireNoPaths({ system, workload }: Pick<RunRequest, 'system' | 'workload'>): void {
  if (stdioSystemsOf(system) !== undefined)
    throw new UsageError(
      `workers do not run a command that a job names, found '${system}'; for several machines, use faultline campaign --shard or faultline simulate --shard`,
    );
  if (/[/\\.]/.test(system))
    throw new UsageError(
      `expected the name of a system, found the path '${system}'; add it to 'systems' in faultline.config.ts, and use its name`,
    );
  if (isModulePath(workload))
    throw new UsageError(
      `expected the name of a workload, found the path '${workload}'; add it to 'workloads' in faultline.config.ts, and use its name`,
    );
}
