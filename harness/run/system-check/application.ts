/** The parts of `system check` for a system with `requests`. */

import type { System } from '../../../system-under-test/contract/system.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { InvariantChecks } from '../../extensions/web-apps/observer/invariant-checks.ts';
import { openReaders } from '../../extensions/web-apps/observer/state-readers.ts';
import { defined } from '../../support/defined.ts';
import type { Time } from '../../support/time.ts';
import { placeIn, SystemFileError } from './experiment.ts';

export const hasOnlyRequests = ({ application, operations }: System): boolean =>
  application?.requests.length === Object.keys(operations).length;

/** @throws SystemFileError */
export async function checkInvariants(
  system: System,
  running: RunningCluster,
  time: Time,
  signal: AbortSignal,
): Promise<void> {
  const application = defined(system.application, 'only an application gets this check');
  const place = placeIn(system, 'invariants');
  if (application.invariants.length === 0)
    throw new SystemFileError(
      place,
      'expected at least one invariant for faultline run; faultline race needs neither invariants nor requests',
    );
  const readers = openReaders(system.topology, running, time, system.requestTimeoutMs);
  const checks = new InvariantChecks({ application, readers, time, signal, recorder: { evaluation: () => undefined } });
  await checks
    .beforeLoad()
    .catch((error: Error) => {
      throw new SystemFileError(place, error.message, { cause: error });
    })
    .finally(() => checks.close());
}
