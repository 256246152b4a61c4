import { hasNoSpace, namesDiskError } from '../../support/disk-errors.ts';
import { forwarding } from './forwarding.ts';
import type { Executor, RunResult } from '../../run/jobs/job.ts';

/** Calls `onDiskError` when a disk of this machine has spoiled a run, because it would spoil all further runs too. */
export function watchingDisk(inner: Executor, store: string, onDiskError: (why: string) => void): Executor {
  return forwarding(inner, {
    async run(unit, signal) {
      const done = await inner.run(unit, signal);
      const why = errorOf(done);
      // The disk of a worker is a machine failure, and other workers continue.
      if (why !== undefined && ((namesDiskError(why) && !done.isWorkerFailure) || hasNoSpace(store))) onDiskError(why);
      return done;
    },
  });
}

function errorOf({ result }: RunResult): string | undefined {
  if (result.kind === 'error') return result.why;
  return result.kind === 'summary' ? result.summary.infrastructureError : undefined;
}
