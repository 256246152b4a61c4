import { type Executor, idOf, type JobKind, kindNamed, type WorkUnit } from '../../run/jobs/job.ts';
import { hasNoSpace, namesDiskError } from '../../support/disk-errors.ts';
import type { Checkpoint } from './checkpoint.ts';
import { forwarding } from './forwarding.ts';

/** Records the results of `inner` in the checkpoint, and answers from it what was finished before an interruption. */
export function resumingExecutor<Unit extends WorkUnit, Result>(
  inner: Executor<Unit, Result>,
  kinds: readonly JobKind<Unit, Result>[],
  checkpoint: Checkpoint,
): Executor<Unit, Result> {
  return forwarding(inner, {
    async run(unit, signal) {
      const id = idOf(unit);
      const earlier = checkpoint.earlier.get(id);
      if (earlier !== undefined) return earlier as Result;
      const done = await inner.run(unit, signal);
      const kept = kindNamed(kinds, unit.kind).toCheckpoint(done, signal.aborted);
      if (kept !== undefined) checkpoint.add(id, { ...kept, place: unit.place });
      return done;
    },
  });
}

/** Calls `onDiskError` when a disk of this machine has spoiled a job, because it would spoil all further jobs too. */
export function watchingDisk<Unit extends WorkUnit, Result>(
  inner: Executor<Unit, Result>,
  kinds: readonly JobKind<Unit, Result>[],
  store: string,
  onDiskError: (why: string) => void,
): Executor<Unit, Result> {
  return forwarding(inner, {
    async run(unit, signal) {
      const done = await inner.run(unit, signal);
      const { infrastructureError: why, isWorkerFailure } = kindNamed(kinds, unit.kind).outcomeOf(done);
      // The disk of a worker is a machine failure, and other workers continue.
      if (why !== undefined && ((namesDiskError(why) && !isWorkerFailure) || hasNoSpace(store))) onDiskError(why);
      return done;
    },
  });
}
