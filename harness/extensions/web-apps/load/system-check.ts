/** The part of `system check` for a system with `requests`. */
import type { Application } from '../../../../system-under-test/contract/application.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { placeIn, SystemFileError } from '../../../run/system-check/experiment.ts';
import type { SystemCheck } from '../../extension.ts';
import { InvariantChecks } from './invariant-checks.ts';
import { openReaders } from './state-readers.ts';

export const invariantsCheck = (system: System, application: Application): SystemCheck => ({
  title: 'every invariant can be evaluated',
  async run(running, time, signal) {
    const place = placeIn(system, 'invariants');
    if (application.invariants.length === 0)
      throw new SystemFileError(
        place,
        'expected at least one invariant for faultline run; faultline race needs neither invariants nor requests',
      );
    const readers = openReaders(system.topology, running, time, system.requestTimeoutMs);
    const checks = new InvariantChecks({
      application,
      readers,
      time,
      signal,
      recorder: { evaluation: () => undefined },
    });
    await checks
      .beforeLoad()
      .catch((error: Error) => {
        throw new SystemFileError(place, error.message, { cause: error });
      })
      .finally(() => checks.close());
  },
});
